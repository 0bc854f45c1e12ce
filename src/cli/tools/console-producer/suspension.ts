/** Notices that the process didn't run for a while, as after Ctrl-Z or on a closed laptop. */
import type { Cancel, Clock } from '../../../host/clock.ts'

const tickMs = 250
/** A longer time between two ticks counts as a suspension. */
const gapMsMax = 3 * tickMs

export class SuspensionWatch {
  readonly #clock: Clock
  #tickedAt: number
  #hasSeenGap = false
  #cancel: Cancel = () => {}

  constructor(clock: Clock) {
    this.#clock = clock
    this.#tickedAt = clock.monotonic()
    this.#tick()
  }

  /** This doesn't wait for the next tick, because other overdue timers may run before it. */
  get wasSuspended(): boolean {
    return this.#hasSeenGap || this.#clock.monotonic() - this.#tickedAt > gapMsMax
  }

  stop(): void {
    this.#cancel()
  }

  #tick(): void {
    this.#hasSeenGap = this.wasSuspended
    this.#tickedAt = this.#clock.monotonic()
    this.#cancel = this.#clock.schedule(tickMs, () => this.#tick())
  }
}
