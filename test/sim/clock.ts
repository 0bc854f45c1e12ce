import type { Cancel, Clock } from '../../src/host/clock.ts'

interface Timer {
  readonly at: number
  readonly run: () => void
}

/** A clock that moves only by `advance`. Timers run in the order of their times. */
export class SimClock implements Clock {
  #now: number
  readonly #start: number
  readonly #timers = new Set<Timer>()

  constructor(now = 1_800_000_000_000) {
    this.#now = now
    this.#start = now
  }

  now(): number {
    return this.#now
  }

  monotonic(): number {
    return this.#now - this.#start
  }

  schedule(delayMs: number, run: () => void): Cancel {
    const timer = { at: this.#now + Math.max(0, delayMs), run }
    this.#timers.add(timer)
    return () => this.#timers.delete(timer)
  }

  advance(ms: number): void {
    const end = this.#now + ms
    for (let next = this.#next(end); next !== null; next = this.#next(end)) {
      this.#timers.delete(next)
      this.#now = Math.max(this.#now, next.at)
      next.run()
    }
    this.#now = Math.max(this.#now, end)
  }

  hasTimerWithin(ms: number): boolean {
    return this.#next(this.#now + ms) !== null
  }

  /** Moves on without running any timer, as for a suspended process. The next `advance` runs them. */
  skip(ms: number): void {
    this.#now += ms
  }

  #next(end: number): Timer | null {
    let first: Timer | null = null
    for (const timer of this.#timers) {
      if (timer.at <= end && (first === null || timer.at < first.at)) first = timer
    }
    return first
  }
}
