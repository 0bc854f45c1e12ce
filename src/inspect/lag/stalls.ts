/**
 * Decides what a wait for a commit means if a reader has several partitions. A partition may only
 * be waiting for its turn, and their sum has uneven gaps if each is committed on its own timer.
 */
import { stallMinMs } from './commit-period.ts'
import type { Trail } from './trail.ts'

/** How far a commit may be from its timer. It's small enough not to delay the news of a stall. */
const slackMs = stallMinMs / 2

export class Stalls {
  readonly #sum: Trail
  readonly #trails: readonly Trail[]
  /** When a commit last left out each partition although it had lag. */
  readonly #skippedAt = new Map<Trail, number>()

  constructor(sum: Trail, trails: readonly Trail[]) {
    this.#sum = sum
    this.#trails = trails
  }

  /** Sets the trails' verdicts. Partitions without a member may have several readers. */
  judge({ isMember }: { isMember: boolean }): void {
    const sum = this.#sum
    if (sum.periodMs === null) return
    const lagging = this.#trails.filter(({ last }) => last!.lag > 0)
    for (const trail of lagging) {
      if (trail.waitedMs > sum.waitedMs) this.#skippedAt.set(trail, sum.last!.at - sum.waitedMs)
    }
    const isStalled =
      sum.isOverdue(sum.periodMs) && !lagging.every((trail) => isOnTime(trail, isMember))
    sum.stallVerdict = isStalled
    if (isStalled) {
      for (const trail of lagging) trail.stallVerdict = isMember ? true : null
    } else if (this.#takesTurns()) {
      for (const trail of lagging) {
        if (trail.periodMs !== null) trail.stallVerdict = trail.isOverdue(Math.max(...trail.gapsMs))
      }
    }
  }

  /** Whether several partitions were left out during their last gaps. A single one is stuck. */
  #takesTurns(): boolean {
    const skipped = [...this.#skippedAt].filter(
      ([{ committedAt, gapsMs }, at]) =>
        at > gapsMs.reduce((from, ms) => from - ms, committedAt ?? 0),
    )
    return skipped.length > 1
  }
}

/** Whether the partition keeps to a timer of its own, and its next commit isn't due yet. */
function isOnTime(trail: Trail, isMember: boolean): boolean {
  const { periodMs, waitedMs, gapsMs } = trail
  if (periodMs === null) return false
  if (!isMember) return !trail.isOverdue(periodMs)
  return gapsMs.at(-1)! >= periodMs - slackMs && waitedMs <= periodMs + slackMs
}
