/** The replicas whose last fetch failed, and when each is due for a retry. */
import type { ErrorName } from '../../protocol/errors.ts'

/** The leader does not have the latest metadata yet. It will get them in a moment. */
const transientErrors: readonly ErrorName[] = [
  'NOT_LEADER_OR_FOLLOWER',
  'UNKNOWN_LEADER_EPOCH',
  'UNKNOWN_TOPIC_ID',
  'UNKNOWN_TOPIC_OR_PARTITION',
]
/** This broker doesn't have the latest metadata yet. */
const outdatedErrors: readonly ErrorName[] = ['FENCED_LEADER_EPOCH', 'INCONSISTENT_TOPIC_ID']
const firstDelayMs = 20
/** A replica counts as stuck after this many failures that no election explains. */
const stuckAfterFailures = 3

export class FetchBackoff {
  readonly #waiting = new Map<string, { until: number; failures: number; faults: number }>()

  /**
   * Delays the next fetch by `backoffMs`. After a transient error the first delay is short and
   * doubles with each failure. `hasGotStuck` is true once, until the next `reset`.
   */
  failed(
    name: string,
    error: ErrorName,
    { now, backoffMs }: { now: number; backoffMs: number },
  ): { hasGotStuck: boolean } {
    const before = this.#waiting.get(name)
    const failures = (before?.failures ?? 0) + 1
    const isFault = !transientErrors.includes(error) && !outdatedErrors.includes(error)
    const faults = (before?.faults ?? 0) + Number(isFault)
    const growingMs = firstDelayMs * 2 ** Math.min(failures - 1, 16)
    const delayMs = transientErrors.includes(error) ? Math.min(growingMs, backoffMs) : backoffMs
    this.#waiting.set(name, { until: now + delayMs, failures, faults })
    return { hasGotStuck: isFault && faults === stuckAfterFailures }
  }

  /** Called after a successful fetch, or when the replica gets another leader. */
  reset(name: string): void {
    this.#waiting.delete(name)
  }

  isWaiting(name: string, now: number): boolean {
    return (this.#waiting.get(name)?.until ?? now) > now
  }

  /** The time until the next replica is due; null if none is waiting. */
  nextRetryMs(now: number): number | null {
    let next: number | null = null
    for (const { until } of this.#waiting.values()) {
      const leftMs = until - now
      if (leftMs > 0 && leftMs < (next ?? Number.POSITIVE_INFINITY)) next = leftMs
    }
    return next
  }
}
