import { brokerIds, ClusterError, stopBrokers } from '../../../cluster/brokers.ts'
import { madeTopicsPath, propertiesPath, socketPath } from '../../../cluster/home.ts'
import { withHome } from '../../../cluster/start.ts'
import { confirm } from '../../output/confirm.ts'
import type { Context } from '../../run/context.ts'
import { isForPerson } from '../../run/machine.ts'

/**
 * Stops the brokers and deletes all data in the home. This cannot be undone, so the user has to
 * confirm it.
 */
export async function reset(
  { machine, host, home }: Context,
  { yes = false }: { yes?: boolean },
): Promise<void> {
  if (host.disk.stat(home.root) === null) {
    machine.stdout.write(`nothing to remove: there is no ${home.root}\n`)
    return
  }
  if (brokerIds(host, home).length === 0) {
    throw new ClusterError(`${home.root} is not a Jackdaw cluster directory; nothing was removed`)
  }
  if (!yes && !(await confirmReset(machine, home.root))) {
    machine.stdout.write('nothing was removed\n')
    return
  }
  await withHome(host, home, async () => {
    const ids = brokerIds(host, home)
    await stopBrokers(host, home, ids)
    // Deletes only files that Jackdaw has created, because the user may have added others.
    for (const name of ['data', 'logs', 'history', 'checkpoints', 'security', 'graduation']) {
      host.disk.removeTree(`${home.root}/${name}`)
    }
    host.disk.remove(madeTopicsPath(home))
    host.disk.removeTree(home.run)
    for (const id of ids) {
      // A broker that was killed does not remove its socket.
      host.disk.remove(socketPath(home, id))
      host.disk.remove(propertiesPath(home, id))
    }
  })
  machine.stdout.write(`removed the cluster in ${home.root}\n`)
}

async function confirmReset(machine: Context['machine'], root: string): Promise<boolean> {
  if (!machine.stdin.isTerminal || !isForPerson(machine)) {
    throw new ClusterError(
      'removing all topics and groups requires confirmation\nAdd --yes to run without a terminal.',
    )
  }
  return confirm(machine, `Remove all topics, groups and records in ${root}?`)
}
