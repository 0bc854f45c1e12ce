import { brokerIds, stopBrokers } from '../../../cluster/brokers.ts'
import { pauseOrResume } from '../../../cluster/pause.ts'
import { warnIfMajorityTaken } from '../../local/absent-brokers.ts'
import { brokersNamed } from '../../local/ids.ts'
import { announceBrokers } from '../../local/introduction.ts'
import { shows } from '../../output/display.ts'
import { announce } from '../../output/messages.ts'
import type { Context } from '../../run/context.ts'

/** Stops brokers. With `hard` it kills them (SIGKILL), as a crash would. */
export async function kill(
  context: Context,
  named: readonly string[],
  { hard = false }: { hard?: boolean },
): Promise<void> {
  const { machine, host, home } = context
  const ids = brokersNamed(brokerIds(host, home), named)
  await warnIfMajorityTaken(context, async () => {
    const stopped = await stopBrokers(host, home, ids, hard ? 'SIGKILL' : 'SIGTERM')
    announceBrokers(machine, stopped, hard ? 'killed' : 'stopped')
    if (!shows('remarks', machine)) return
    for (const id of ids.filter((id) => !stopped.includes(id))) {
      machine.stderr.write(`Broker ${id} is not running.\n`)
    }
  })
}

/**
 * To the other brokers, a paused broker looks like one with a long garbage collection or on an
 * overloaded machine.
 */
export function pauseBrokers(context: Context, named: readonly string[]): Promise<void> {
  return warnIfMajorityTaken(context, () => send(context, named, 'SIGSTOP'))
}

export function resumeBrokers(context: Context, named: readonly string[]): Promise<void> {
  return send(context, named, 'SIGCONT')
}

const words = {
  SIGSTOP: { done: 'paused', wasSo: 'was already paused' },
  SIGCONT: { done: 'resumed', wasSo: 'was not paused' },
}

async function send(
  { machine, host, home }: Context,
  named: readonly string[],
  signal: 'SIGSTOP' | 'SIGCONT',
): Promise<void> {
  for (const id of brokersNamed(brokerIds(host, home), named)) {
    const { done, wasSo } = words[signal]
    const isDone = await pauseOrResume(host, home, id, signal)
    if (isDone) announceBrokers(machine, [id], done)
    else announce({ machine }, `Broker ${id} ${wasSo}.`, `broker ${id} ${wasSo}\n`)
  }
}
