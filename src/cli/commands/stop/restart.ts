import {
  type BrokerProcess,
  ClusterError,
  isSupervised,
  settledStatusOf,
  statusOf,
  stopBrokers,
} from '../../../cluster/brokers.ts'
import { withForeground } from '../../../cluster/foreground-link.ts'
import { assertRestartable, listRestartAdvice } from '../../../cluster/other-builds.ts'
import { assertOwner } from '../../../cluster/ownership.ts'
import {
  checkVariables,
  loginFileOverride,
  type Overrides,
  type OverridesByBroker,
  parseOverrides,
  readKeptOverrides,
  readSettings,
} from '../../../cluster/settings/overrides.ts'
import { withStartLock } from '../../../cluster/start.ts'
import { noticeSignals } from '../../../host/postponed-signals.ts'
import { recoverOverrides } from '../../../operations/broker-settings.ts'
import { formatLocalCommand } from '../../local/local-command.ts'
import { warnAfterRestart } from '../../local/recovery-notes.ts'
import { settleCluster, startAndAnnounce } from '../../local/start.ts'
import { announce, printWarning } from '../../output/messages.ts'
import type { Context } from '../../run/context.ts'

/** Restarts only the brokers that were running, with their overrides. */
export function restart(context: Context): Promise<void> {
  const { machine, host, home } = context
  return withForeground(host, home, async (link) => {
    assertRestartable(host, home, { isForeground: link !== null })
    const exists = (await settledStatusOf(host, home)).length > 0
    // Between the stop and the start, another command would start them without their overrides.
    const started = exists
      ? await withStartLock(host, home, () =>
          stopAndStart(context, { isForeground: link !== null }),
        )
      : []
    if (started.length > 0) {
      await settleCluster(context)
      await warnAfterRestart(context, started)
    } else announce(context, `No broker is running in ${home.root}. Run "jackdaw start".`)
    if (link === null) return
    for (const advice of listRestartAdvice(host, home)) machine.stderr.write(`jackdaw: ${advice}\n`)
  })
}

async function stopAndStart(
  context: Context,
  { isForeground }: { isForeground: boolean },
): Promise<BrokerProcess[]> {
  const { machine, host, home } = context
  const inherited = new Map<number, Overrides>()
  const warn = (text: string) => printWarning(machine, text)
  const running = statusOf(host, home).flatMap(({ brokerProcess }) => brokerProcess ?? [])
  if (running.length === 0) return []
  assertOwner(home)
  for (const broker of running)
    inherited.set(broker.id, await recoverOverrides(context, broker, { warn, appliesEdits: true }))
  const ids = [...inherited.keys()]
  // The brokers of `start --foreground` get that process's environment.
  for (const [id, overrides] of isForeground ? [] : inherited) {
    await checkVariables(readSettings(host, home, id, overrides), overrides, machine.env).catch(
      (cause) => {
        const remedy =
          'Set the variable, or run "jackdaw stop" and "jackdaw start" to end the override.'
        throw new ClusterError(`no broker was restarted: ${cause.message}\n${remedy}`, { cause })
      },
    )
  }
  const supervised = ids.filter((id) => isSupervised(host, home, id))
  const names = listEndingOverrides(context, inherited).join(', ')
  const advice = `At the next start, repeat your --override for ${names}.`
  const unlaunched = new Set(ids)
  const replaceBrokers = async () => {
    await stopBrokers(host, home, ids)
    const onLaunched = (id: number) => unlaunched.delete(id)
    const options = { restart: supervised, inherited, onLaunched }
    return (await startAndAnnounce(context, options, ids.map(String))).brokerProcesses
  }
  try {
    return await noticeSignals(replaceBrokers, () => {
      if (names === '') return
      // A launched broker comes up by itself, unless it fails or Ctrl-C hits it before it detaches.
      const status = formatLocalCommand(context, ['status'])
      const ifStopped = `If a broker stays stopped in "${status}", start it with your --override for ${names}.`
      warn(`the restart was interrupted\n${unlaunched.size > 0 ? advice : ifStopped}`)
    })
  } catch (error) {
    if (names === '' || !(error instanceof ClusterError)) throw error
    throw new ClusterError(`${error.message}\n${advice}`, { cause: error })
  }
}

/** The overrides that these brokers lose by stopping, without the values, which may be secret. */
function listEndingOverrides({ home }: Context, stopped: OverridesByBroker): string[] {
  const ended = [...stopped].flatMap(([id, overrides]) =>
    readKeptOverrides(home, id) ? [] : overrides,
  )
  return [...parseOverrides(ended).keys()].filter((name) => name !== loginFileOverride)
}
