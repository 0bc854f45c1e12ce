import { refused } from '../../compat/tool-error.ts'
import type { Clock } from '../../host/clock.ts'

/**
 * Timers fire late, and at most once a millisecond, so a delay of up to this is made up for. A
 * longer one is a stall.
 */
const latenessMsMax = 20
/** Node's timers fire at once after a longer delay. */
const timerMsMax = 2 ** 31 - 1

/** Spaces records evenly for `--rate`. After a stall, the schedule starts again without a burst. */
export class Pace {
  readonly #clock: Clock
  readonly #intervalMs: number
  /** When the next record may pass, on the monotonic clock. */
  #dueAt = Number.NEGATIVE_INFINITY
  #admittedAt = Number.POSITIVE_INFINITY

  constructor(clock: Clock, perSecond: number) {
    this.#clock = clock
    this.#intervalMs = 1000 / perSecond
  }

  /** The whole milliseconds until the next record may pass. */
  get waitMs(): number {
    return Math.min(timerMsMax, Math.max(0, Math.ceil(this.#dueAt - this.#clock.monotonic())))
  }

  /** Lets the records pass that are due, but at least one. Call it when `waitMs` is 0. */
  admit(countMax: number): number {
    const now = this.#clock.monotonic()
    if (now - this.#dueAt > latenessMsMax) this.#dueAt = now
    const dueCount = Math.floor((now - this.#dueAt) / this.#intervalMs) + 1
    const count = Math.max(1, Math.min(countMax, dueCount))
    this.#dueAt += count * this.#intervalMs
    this.#admittedAt = now
    return count
  }

  /** Says that the admitted records have only left now. If that is late, the next one waits too. */
  noteDeparture(): void {
    const now = this.#clock.monotonic()
    if (now - this.#admittedAt > latenessMsMax) this.#dueAt = now + this.#intervalMs
  }
}

/** The value of `--rate`, in records per second. */
export function parseRate(text: string | undefined): number | undefined {
  if (text === undefined) return undefined
  if (/^(\d{1,12}|\d{0,12}\.\d+)(e-\d+)?$/i.test(text) && Number(text) > 0) return Number(text)
  throw refused(
    `--rate must be a positive number of records per second, such as 10 or 0.5, not "${text}"`,
  )
}
