/**
 * A machine of the simulated world. Its clock may run fast or slow, and its process may be paused
 * or end. Everything that happens to a process goes through this class: a dead process gets no
 * events, and a paused one gets them later.
 */
import type { Cancel, Clock } from '../../../src/host/clock.ts'
import type { WorldTime } from './time.ts'

/** Identifies one process of a machine. */
export interface Life {
  dead: boolean
}

export class Machine implements Clock {
  readonly name: string
  readonly #time: WorldTime
  /** How fast the clock of the machine runs. */
  readonly #rate: number
  life: Life = { dead: false }
  /**
   * Counts the callbacks that ran in the process. While the number stays the same, so does the
   * state of the process.
   */
  turns = 0
  /** Counts the timers that the process has set, and the requests that it has sent. */
  initiatives = 0
  /** The time of the world at which the process has done the work that it has begun. */
  #busyUntil = 0
  /** How late the next timer runs. */
  latenessMs = () => 0
  /** How far the wall clock has been set forward. */
  clockOffsetMs = 0
  /** Called whenever the process reads its clock. */
  onClockRead = () => {}
  #isPaused = false
  #missed: (() => void)[] = []

  constructor(name: string, time: WorldTime, rate = 1) {
    this.name = name
    this.#time = time
    this.#rate = rate
  }

  get isPaused(): boolean {
    return this.#isPaused
  }

  now(): number {
    return Math.floor(1_800_000_000_000 + this.clockOffsetMs + this.monotonic())
  }

  monotonic(): number {
    this.onClockRead()
    return (this.#time.now + this.#aheadMs) * this.#rate
  }

  /** How far the process is ahead of the world, because its code runs in no time. */
  get #aheadMs(): number {
    return Math.max(0, this.#busyUntil - this.#time.now)
  }

  /** The running code takes this much of the world's time. All else in the process waits. */
  work(worldMs: number): void {
    this.#busyUntil = this.#time.now + this.#aheadMs + worldMs
  }

  schedule(delayMs: number, run: () => void): Cancel {
    this.initiatives++
    return this.after(Math.max(0, delayMs) / this.#rate + this.latenessMs(), run)
  }

  /**
   * Runs a callback after this much of the world's time, if the present process still lives then.
   */
  after(worldMs: number, run: () => void): Cancel {
    const { life } = this
    let isCancelled = false
    const take = () => {
      if (life.dead || isCancelled) return
      if (this.#isPaused) return void this.#missed.push(take)
      if (this.#aheadMs > 0) return void this.#time.after(this.#aheadMs, take)
      this.turns++
      run()
    }
    const cancel = this.#time.after(this.#aheadMs + worldMs, take)
    return () => {
      isCancelled = true
      cancel()
    }
  }

  pause(): void {
    this.#isPaused = true
  }

  resume(): void {
    if (!this.#isPaused) return
    this.#isPaused = false
    for (const take of this.#missed.splice(0)) this.#time.after(0, take)
  }

  /** Ends the process at once. */
  end(): void {
    this.life.dead = true
    this.turns++
    this.#isPaused = false
    this.#missed = []
  }

  begin(): void {
    this.life = { dead: false }
    this.#busyUntil = 0
  }
}
