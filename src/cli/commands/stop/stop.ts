import { brokerIds, isSupervised, statusOf, stopBrokers } from '../../../cluster/brokers.ts'
import { stopOnPurpose, withForeground } from '../../../cluster/foreground-link.ts'
import { assertRestartable, listRestartAdvice } from '../../../cluster/other-builds.ts'
import { warnIfMajorityTaken } from '../../local/absent-brokers.ts'
import { brokersNamed } from '../../local/ids.ts'
import { announceBrokers } from '../../local/introduction.ts'
import { start } from '../../local/start.ts'
import { announce } from '../../output/messages.ts'
import type { Context } from '../../run/context.ts'

export async function stop(context: Context, named: readonly string[] = []): Promise<void> {
  const { machine, host, home } = context
  await warnIfMajorityTaken(context, async () => {
    const stopped = await stopOnPurpose(host, home, brokersNamed(brokerIds(host, home), named))
    const none = `broker is running in ${home.root}`
    if (stopped.length === 0) announce(context, `No ${none}.`, `no ${none}\n`)
    else announceBrokers(machine, stopped, 'stopped')
  })
}

/** Restarts only the brokers that were running. */
export function restart(context: Context): Promise<void> {
  const { machine, host, home } = context
  return withForeground(host, home, async (link) => {
    assertRestartable(host, home, { isForeground: link !== null })
    await stopAndStart(context)
    if (link === null) return
    for (const advice of listRestartAdvice(host, home)) machine.stderr.write(`jackdaw: ${advice}\n`)
  })
}

async function stopAndStart(context: Context): Promise<void> {
  const { host, home } = context
  const running = statusOf(host, home).filter(({ state }) => state !== 'stopped')
  const ids = running.map(({ id }) => id)
  const supervised = ids.filter((id) => isSupervised(host, home, id))
  await stopBrokers(host, home, ids)
  if (ids.length === 0)
    announce(context, `No broker is running in ${home.root}. Run "jackdaw start".`)
  else await start(context, { restart: supervised }, ids.map(String))
}
