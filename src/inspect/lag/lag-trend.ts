/**
 * Determines whether the lag of a group grows or shrinks. Consumers commit every few seconds, and
 * every lag grows between two commits. So this compares the smallest lag of an earlier period with
 * that of a later one.
 */
import { computePace, type Pace } from './compute.ts'

const windowMs = 30_000
/** Consumers commit twice in this time by default. */
const spanMinMs = 10_000
/**
 * The longest time between a commit and the next measurement. The lag may have grown since the
 * commit.
 */
const measuredAfterMs = 1000

/** The time over which rates are averaged. Over less time, they would jump with each commit. */
export const rateWindowMs = 15_000
/** The consume rate can be off by the records of one commit. */
const commitIntervalMs = 5000
/** At low rates, a few records more or less change the rate by more than that. */
const noiseMinPerSecond = 0.2

type Sample = { readonly at: number; readonly lag: number }

export class LagTrend {
  #samples: Sample[] = []
  /** The rates only go back to here, even if `begin` has added earlier samples. */
  #firstAt: number | null = null

  add(at: number, lag: number): void {
    this.#firstAt ??= at
    this.#samples.push({ at, lag })
    while (this.#samples[0]!.at < at - windowMs) this.#samples.shift()
  }

  /** Adds earlier samples, which the brokers have recorded. */
  begin(earlier: readonly Sample[]): void {
    const first = this.#samples[0]?.at ?? Number.POSITIVE_INFINITY
    this.#samples = [...earlier.filter(({ at }) => at < first), ...this.#samples]
  }

  /**
   * `written` and `read` are the rates that are shown next to the trend. Once both are known, they
   * decide, so that the trend, the rates and the remaining time agree. The samples then only filter
   * out the noise in the rates of a group that keeps up.
   */
  pace(written: number | null, read: number | null): Pace {
    const sampled = this.#compareSamples(written)
    if (sampled.trend === null || written === null || read === null) return sampled
    const { at, lag } = this.#samples.at(-1)!
    const coveredMs = Math.min(rateWindowMs, at - (this.#firstAt ?? at))
    const noiseShare = commitIntervalMs / Math.max(commitIntervalMs, coveredMs)
    const isNoise = Math.abs(read - written) <= Math.max(written * noiseShare, noiseMinPerSecond)
    const pace = computePace({ unread: BigInt(lag), produced: written, consumed: read })
    // A difference within the noise gives a direction only if the samples show the same one.
    const isUnconfirmed = isNoise && lag > 0 && pace.trend !== sampled.trend
    return isUnconfirmed ? { trend: 'steady', drainedInMs: null } : pace
  }

  #compareSamples(written: number | null): Pace {
    const [first, last] = [this.#samples[0], this.#samples.at(-1)]
    if (first === undefined || last === undefined) return { trend: null, drainedInMs: null }
    if (last.lag === 0) return { trend: 'drained', drainedInMs: 0 }
    const spanMs = last.at - first.at
    if (spanMs < spanMinMs) return { trend: null, drainedInMs: null }
    const middle = first.at + spanMs / 2
    const least = (isLater: boolean) =>
      Math.min(...this.#samples.filter(({ at }) => at > middle === isLater).map(({ lag }) => lag))
    const growth = least(true) - least(false)
    const noise = ((written ?? 0) * measuredAfterMs) / 1000
    if (Math.abs(growth) <= noise) return { trend: 'steady', drainedInMs: null }
    if (growth > 0) return { trend: 'growing', drainedInMs: null }
    return { trend: 'draining', drainedInMs: (last.lag / -growth) * (spanMs / 2) }
  }
}
