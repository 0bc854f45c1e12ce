/** Cuts a graceful shutdown short if it's only waiting for an unreachable cluster. */
import { deferred } from '../../base/deferred.ts'
import { type Within, within } from '../../client/within.ts'
import type { Clock } from '../../host/clock.ts'

const checkIntervalMs = 250
/** Two seconds, which lets a connection open or a leader change. */
const stuckChecksMax = 8

/**
 * Waits for `work`. Once `stop` is aborted, abandons it if `isStuck` stays true for two seconds.
 * The caller must then exit. Work that changes nothing needs no `isStuck`.
 */
export async function unlessStuck<T>(
  work: Promise<T>,
  { stop, clock, isStuck }: { stop: AbortSignal; clock: Clock; isStuck?: () => boolean },
): Promise<Within<T>> {
  if (!stop.aborted) {
    const stopped = deferred<unknown>()
    stop.addEventListener('abort', stopped.resolve)
    await Promise.race([work, stopped.promise]).finally(() =>
      stop.removeEventListener('abort', stopped.resolve),
    )
  }
  for (let checks = 0; checks < stuckChecksMax; checks = (isStuck?.() ?? true) ? checks + 1 : 0) {
    const outcome = await within(clock, checkIntervalMs, work)
    if (outcome.ended) return outcome
  }
  return { ended: false }
}
