/** `--until-lag` waits for a stopped or paused local cluster, as for any unreachable broker. */
import { pause } from '../../../../host/clock.ts'
import { findAddresses, type Server } from '../../../connect/server.ts'
import type { Call } from '../../../run/invocation.ts'
import { formatTimeout, intervalOf, parseAwaitedLimits, warn } from './lag.ts'

/** Resolves with the part of `--timeout` that it has used, or with null if no broker came. */
export async function awaitLocalCluster(
  server: Server,
  { options, machine }: Call,
): Promise<number | null> {
  // An invalid limit is refused before the wait.
  parseAwaitedLimits(options)
  const { clock } = machine
  const timeoutMs = Number(options.long('timeout'))
  const intervalMs = intervalOf(options)
  const findObstacle = (env = machine.env) =>
    findAddresses(server, options, { ...machine, env }).then(
      () => null,
      (error: Error) => (error.name === 'ClusterError' ? error : Promise.reject(error)),
    )
  const obstacle = await findObstacle()
  if (obstacle === null) return 0
  warn(`waiting for a broker: ${obstacle.message}`.split('\n'), machine)
  const since = clock.monotonic()
  const countWaitedMs = () => clock.monotonic() - since
  while (countWaitedMs() < timeoutMs) {
    await pause(clock, Math.min(intervalMs, timeoutMs - countWaitedMs()))
    // A start that has failed isn't repeated.
    if (!(await findObstacle({ ...machine.env, JACKDAW_NO_START: '1' }))) return countWaitedMs()
  }
  warn([formatTimeout(timeoutMs)], machine)
  return null
}
