import { brokerIds, ClusterError } from '../../../cluster/brokers.ts'
import { ForegroundCluster, isCrash } from '../../../cluster/foreground.ts'
import { forgetService, rememberService } from '../../../cluster/service.ts'
import type { Cancel } from '../../../host/clock.ts'
import { LogFiles, logPollMs } from '../../local/log-files.ts'
import { type StartOptions, start } from '../../local/start.ts'
import { shows } from '../../output/display.ts'
import type { Context } from '../../run/context.ts'
import { applies } from '../../run/terminal-rules.ts'

/** Runs the local cluster and prints its logs, until a signal arrives or no broker is left. */
export async function startForeground(
  context: Context,
  options: StartOptions,
  ids: readonly string[],
): Promise<void> {
  const { machine, host, home } = context
  const logs = new LogFiles(context, { isText: shows('layout', machine) })
  logs.skip(brokerIds(host, home))
  const printLogs = () => tolerate(() => machine.stdout.write(logs.read(brokerIds(host, home))))
  const cluster = await ForegroundCluster.open(host, home, (exit) => {
    printLogs()
    if (!isCrash(exit)) return
    const cause = exit.signal ?? `code ${exit.code}`
    tolerate(() => machine.stderr.write(`jackdaw: broker ${exit.id} exited with ${cause}\n`))
  })
  let cancel: Cancel = () => {}
  const poll = () => {
    printLogs()
    tolerate(() => cluster.restoreSocket())
    cancel = host.clock.schedule(logPollMs, poll, { keepAlive: true })
  }
  const run = async () => {
    if (applies('keepAutoStart', machine)) forgetService(host, home)
    else rememberService(host, home)
    await start(context, options, ids).catch((error) => {
      // "jackdaw stop" during the start makes it fail.
      if (!cluster.wasStopped) throw error
    })
    const { failure } = await cluster.awaitEnd()
    if (failure !== null) throw new ClusterError(`no broker is left, and ${failure}`)
  }
  let isClean: boolean
  try {
    poll()
    await Promise.race([new Promise((resolve) => machine.onSignal(resolve)), run()])
  } finally {
    isClean = await cluster.close()
    cancel()
  }
  if (!isClean) throw new ClusterError('not every broker has shut down cleanly')
}

/** A deleted log file or a closed output is no reason to end the cluster. */
function tolerate(work: () => void): void {
  try {
    work()
  } catch {
    // The next poll tries again.
  }
}
