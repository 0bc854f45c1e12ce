/**
 * A program with a real consumer: it polls, spends some time on each record, and remembers the
 * records.
 */
import type { ConsumerOptions } from '../../../src/client/consumer/settings.ts'
import { Consumer } from '../../../src/client/consumer.ts'
import { pause } from '../../../src/host/clock.ts'
import { recordValue } from '../../../src/protocol/batch/reader.ts'
import { KafkaError } from '../../../src/protocol/errors.ts'
import { SeededRandom } from '../random.ts'
import { bootstrapOf } from './broker.ts'
import { Machine } from './machine.ts'
import type { ClusterWorld } from './world.ts'

const pollMs = 50

interface Habits {
  /** The time that the program spends on each record. */
  readonly msPerRecord?: number
  readonly socketConnectionSetupTimeoutMs?: number
}

export class Poller {
  readonly machine: Machine
  readonly #consumer: Consumer
  readonly #msPerRecord: number
  readonly values = new Set<string>()
  /** The number of records, including those that were read again. */
  count = 0
  #isOver = false

  constructor(
    { brokers, time, net, random }: ClusterWorld,
    options: ConsumerOptions,
    { msPerRecord = 0, socketConnectionSetupTimeoutMs = 500 }: Habits = {},
  ) {
    this.machine = new Machine(`poller of ${time.steps}`, time)
    this.#msPerRecord = msPerRecord
    const host = {
      clock: this.machine,
      net: net.of(this.machine),
      random: new SeededRandom(random.below(2 ** 31)),
    }
    const connecting = {
      ...{ bootstrap: bootstrapOf(brokers.map(({ id }) => id)), host },
      ...{ requestTimeoutMs: 1000, socketConnectionSetupTimeoutMs },
      ...{ metadataMaxAgeMs: 1000, defaultApiTimeoutMs: 2000 },
    }
    const usual = { autoOffsetReset: 'earliest', fetchMaxWaitMs: 200 } as const
    this.#consumer = new Consumer(connecting, { ...usual, ...options })
  }

  subscribe(topic: string): void {
    this.#consumer.subscribe({ topics: [topic] })
    void this.#run()
  }

  assign(topic: string): void {
    this.#consumer.assign([{ topic, partition: 0 }])
    void this.#run()
  }

  /** Commits an offset for the partition of `assign`. */
  commit(topic: string, offset: bigint): Promise<void> {
    return this.#consumer.commit([{ topic, partition: 0, offset, leaderEpoch: null }])
  }

  close(): void {
    this.#isOver = true
    this.#consumer.wakeup()
  }

  async #run(): Promise<void> {
    while (!this.#isOver) {
      const run = await this.#consumer.poll(pollMs).catch((error) => {
        if (!(error instanceof KafkaError)) throw error
        return pause(this.machine, pollMs).then(() => null)
      })
      while (!this.#isOver && run?.next()) {
        this.count++
        this.values.add(Buffer.from(recordValue(run.cursor)!).toString())
        if (this.#msPerRecord === 0) continue
        await pause(this.machine, this.#msPerRecord)
        // A slow program polls in between to stay in its group.
        await this.#consumer.poll(0)
      }
    }
    await this.#consumer.close()
  }
}
