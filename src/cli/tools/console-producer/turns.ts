import type { Producer } from '../../../client/producer.ts'
import type { Clock } from '../../../host/clock.ts'
import type { InterruptibleInput } from '../../run/interruptible-input.ts'
import { Pace } from '../../time/pace.ts'

/** Without a response for this long, beyond the usual waits, the brokers count as stalled. */
const stallMs = 500
const stallCheckMs = 10

type Interruption = Pick<InterruptibleInput, 'signal' | 'signalled'>

/**
 * Decides when a write with `--rate` hands records to its producer. It holds them back while the
 * brokers are stalled, because what piles up in the buffer would arrive as a burst, with old times.
 */
export class Turns {
  readonly #pace: Pace
  readonly #producer: Producer
  readonly #clock: Clock
  readonly #interruption: Interruption
  #endWait = () => {}
  #isOver = false

  constructor(rate: number, producer: Producer, clock: Clock, interruption: Interruption) {
    this.#pace = new Pace(clock, rate)
    this.#producer = producer
    this.#clock = clock
    this.#interruption = interruption
    // A race with this promise for each record would keep all those races in memory.
    void interruption.signalled.then(() => this.#endWait())
  }

  /** Waits until records may be sent, and returns how many. Returns 0 after a signal or `end`. */
  async next(countMax: number): Promise<number> {
    while (this.#interruption.signal === null && !this.#isOver) {
      const waitMs = this.#pace.waitMs || (this.#isStalled ? stallCheckMs : 0)
      if (waitMs === 0) return this.#pace.admit(countMax)
      await this.#wait(waitMs)
    }
    return 0
  }

  end(): void {
    this.#isOver = true
    this.#endWait()
  }

  get #isStalled(): boolean {
    const { oldestBatchAgeMs, settings, cluster } = this.#producer
    const lateMs = oldestBatchAgeMs - settings.lingerMs - stallMs
    // A write takes one round trip to the leader, and one from there to its followers.
    return lateMs > 0 && lateMs > 2 * cluster.longestRoundTripMs
  }

  #wait(ms: number): Promise<void> {
    return new Promise((resolve) => {
      const cancel = this.#clock.schedule(ms, resolve, { keepAlive: true })
      this.#endWait = () => {
        cancel()
        resolve()
      }
    })
  }
}
