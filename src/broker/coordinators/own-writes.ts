/**
 * The writes that no client waits for, such as clean-ups and timeouts. Nobody else would repeat
 * one that can't be written, and repeating it at once would spin.
 */
import type { Cancel, Clock } from '../../host/clock.ts'

export const retryDelayMs = 500
const backoffMsMax = 30_000

export class OwnWrites {
  readonly #clock: Clock
  #postponed = new Map<string, () => void>()
  #cancelRetry: Cancel | null = null
  #backoffMs = retryDelayMs
  #pausedUntil = Number.NEGATIVE_INFINITY

  constructor(clock: Clock) {
    this.#clock = clock
  }

  get isPaused(): boolean {
    return this.#clock.monotonic() < this.#pausedUntil
  }

  /** Called after a failed write. The next load would otherwise lead straight to the same one. */
  pause(): void {
    this.#pausedUntil = this.#clock.monotonic() + this.#backoffMs
    this.#backoffMs = Math.min(this.#backoffMs * 2, backoffMsMax)
  }

  /** Called after a successful write. */
  resetBackoff(): void {
    this.#backoffMs = retryDelayMs
    this.#pausedUntil = Number.NEGATIVE_INFINITY
  }

  postpone(key: string, retry: () => void): void {
    this.#postponed.set(key, retry)
    this.#cancelRetry ??= this.#clock.schedule(retryDelayMs, () => {
      const due = this.#postponed
      this.clear()
      for (const run of due.values()) run()
    })
  }

  /** Forgets what is postponed. A newly loaded state finds that work again by itself. */
  clear(): void {
    this.#cancelRetry?.()
    this.#cancelRetry = null
    this.#postponed = new Map()
  }
}
