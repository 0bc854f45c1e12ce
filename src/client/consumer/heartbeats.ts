import type { Cancel, Clock } from '../../host/clock.ts'

/** Repeats heartbeats. The pause begins when the last heartbeat has its response. */
export class Heartbeats {
  readonly #clock: Clock
  readonly #send: () => Promise<number>
  #cancel: Cancel = () => {}
  /** Grows with each `stop`, so that a heartbeat from before it schedules no other one. */
  #stopCount = 0
  /** `overdue`: one is being sent, and the next one follows it without a pause. */
  #state: 'stopped' | 'waiting' | 'sending' | 'overdue' = 'stopped'

  /** `send` returns the milliseconds until the next heartbeat. */
  constructor(clock: Clock, send: () => Promise<number>) {
    this.#clock = clock
    this.#send = send
  }

  start(delayMs: number): void {
    this.stop()
    this.#schedule(delayMs)
  }

  /**
   * Skips the pause, unless the heartbeats are stopped. It never overtakes a running heartbeat,
   * whose response may change the epoch that the next one has to carry.
   */
  skipPause(): void {
    if (this.#state === 'waiting') this.start(0)
    else if (this.#state === 'sending') this.#state = 'overdue'
  }

  stop(): void {
    this.#state = 'stopped'
    this.#stopCount++
    this.#cancel()
  }

  #schedule(delayMs: number): void {
    const stopCount = this.#stopCount
    const scheduleNext = (pauseMs: number) => {
      if (stopCount === this.#stopCount) this.#schedule(this.#state === 'overdue' ? 0 : pauseMs)
    }
    const run = async () => {
      this.#state = 'sending'
      scheduleNext(await this.#send())
    }
    this.#state = 'waiting'
    this.#cancel = this.#clock.schedule(delayMs, run, { keepAlive: true })
  }
}
