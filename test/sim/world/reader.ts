/**
 * A member of a group: a real consumer that commits what it has processed. All members note in a
 * shared ledger what they have read and committed.
 */
import type { ConsumerOptions } from '../../../src/client/consumer/settings.ts'
import { Consumer } from '../../../src/client/consumer.ts'
import type { TopicPartition } from '../../../src/client/topic-partition.ts'
import { pause } from '../../../src/host/clock.ts'
import { KafkaError } from '../../../src/protocol/errors.ts'
import { SeededRandom } from '../random.ts'
import { bootstrapOf } from './broker.ts'
import { ensure } from './history.ts'
import { Machine } from './machine.ts'
import type { SimNet } from './net.ts'
import type { WorldTime } from './time.ts'
import { topic } from './topics.ts'

/** What all members together have read and committed. */
export class Ledger {
  readonly read = new Set<string>()
  /** The last acknowledged commit of each partition. */
  readonly committed = new Map<number, bigint>()
  /** How often a member continued a partition from the commit of another member. */
  handOvers = 0
  commits = 0

  took(partition: number, offset: bigint): void {
    this.commits++
    if (offset > (this.committed.get(partition) ?? 0n)) this.committed.set(partition, offset)
  }
}

export interface ReaderOptions {
  readonly name: string
  readonly groupId: string
  readonly consumer: ConsumerOptions
  readonly ledger: Ledger
  readonly brokers: readonly number[]
  readonly time: WorldTime
  readonly net: SimNet
  readonly random: SeededRandom
}

const pollMs = 50

export class Reader {
  readonly machine: Machine
  readonly consumer: Consumer
  readonly #options: ReaderOptions
  readonly #random: SeededRandom
  /**
   * The committed offset of each partition when it was assigned. The member must not start before
   * it.
   */
  readonly #floors = new Map<number, bigint>()
  readonly #positions = new Map<number, bigint>()
  /** Of the last record before each position. Without it, a replaced leader can reset a member. */
  readonly #epochs = new Map<number, number>()
  #isOver = false
  /** True when the member has ended. It has left the group, unless it was refused. */
  isGone = false
  /** True after an error that no retry can fix. A real program would exit with its message. */
  isRefused = false
  failure: unknown = null

  constructor(options: ReaderOptions) {
    const { name, groupId, brokers, time, net, random } = options
    this.#options = options
    this.machine = new Machine(name, time)
    this.#random = new SeededRandom(random.below(2 ** 31))
    const host = { clock: this.machine, net: net.of(this.machine), random: this.#random }
    this.consumer = new Consumer(
      {
        bootstrap: bootstrapOf(brokers),
        host,
        requestTimeoutMs: 1000,
        socketConnectionSetupTimeoutMs: 500,
        metadataMaxAgeMs: 2000,
        defaultApiTimeoutMs: 2000,
      },
      {
        groupId,
        autoOffsetReset: 'earliest',
        enableAutoCommit: false,
        sessionTimeoutMs: 3000,
        heartbeatIntervalMs: 500,
        maxPollIntervalMs: 6000,
        fetchMaxWaitMs: 200,
        ...options.consumer,
      },
    )
  }

  get instanceId(): string | null {
    return this.consumer.settings.groupInstanceId
  }

  run(): void {
    this.#run().catch((error) => {
      this.failure = error
    })
  }

  /** Commits, leaves the group and ends. */
  close(): void {
    this.#isOver = true
    this.consumer.wakeup()
  }

  /** Ends the process without leaving the group, as `kill -9` does. */
  kill(): void {
    this.machine.end()
    this.#options.net.ended(this.machine)
  }

  async #run(): Promise<void> {
    this.consumer.subscribe(
      { topics: [topic] },
      {
        assigned: (partitions) => this.#assigned(partitions),
        revoked: (partitions) => this.#commit(partitions),
        lost: () => {},
      },
    )
    while (!this.#isOver && !this.isRefused) {
      const run = await this.#poll()
      while (run?.next()) {
        this.#process(run.partition, run.offset())
        this.#epochs.set(run.partition, run.leaderEpoch)
      }
      if (this.#random.chance(0.5)) await this.#commit(this.consumer.assignment())
    }
    if (!this.isRefused) await this.consumer.close()
    this.isGone = true
  }

  async #poll() {
    try {
      return await this.consumer.poll(pollMs)
    } catch (error) {
      ensureKafka(error)
      this.isRefused = error.fate === 'final'
      // A refusal comes at once. Without a pause this loop would stop the virtual time.
      await pause(this.machine, pollMs)
      return null
    }
  }

  #assigned(partitions: readonly TopicPartition[]): void {
    for (const { partition } of partitions) {
      this.#positions.delete(partition)
      this.#floors.set(partition, this.#options.ledger.committed.get(partition) ?? 0n)
    }
  }

  #process(partition: number, offset: bigint): void {
    const { name, ledger } = this.#options
    const position = this.#positions.get(partition)
    if (position === undefined) {
      const floor = this.#floors.get(partition) ?? 0n
      ensure(
        offset >= floor,
        `${name} reads partition ${partition} from ${offset}, although ${floor} was committed before`,
      )
      if (floor > 0n && offset === floor) ledger.handOvers++
    } else
      ensure(
        offset === position,
        `${name} reads partition ${partition} at ${offset}, not at ${position}`,
      )
    this.#positions.set(partition, offset + 1n)
    ledger.read.add(`${partition}: ${offset}`)
  }

  async #commit(partitions: readonly TopicPartition[]): Promise<void> {
    const offsets = partitions.flatMap((at) => {
      const offset = this.#positions.get(at.partition)
      const leaderEpoch = this.#epochs.get(at.partition) ?? null
      return offset === undefined ? [] : [{ ...at, offset, leaderEpoch }]
    })
    if (offsets.length === 0) return
    try {
      await this.consumer.commit(offsets)
      for (const { partition, offset } of offsets) this.#options.ledger.took(partition, offset)
    } catch (error) {
      ensureKafka(error)
    }
  }
}

/** Kafka errors are expected while the cluster suffers failures. Any other error is a bug. */
function ensureKafka(error: unknown): asserts error is KafkaError {
  if (!(error instanceof KafkaError)) throw error
}
