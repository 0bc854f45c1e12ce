/**
 * The clients of the simulated world: a real idempotent producer with acks=all, and a real admin
 * client.
 */
import { Cluster } from '../../../src/client/cluster.ts'
import type { ProducerOptions } from '../../../src/client/producer/settings.ts'
import { Producer, type ProducerTopic } from '../../../src/client/producer.ts'
import { SeededRandom } from '../random.ts'
import { reached } from '../reach.ts'
import type { Trace } from '../trace.ts'
import { bootstrapOf } from './broker.ts'
import { Machine } from './machine.ts'
import type { SimNet } from './net.ts'
import type { WorldTime } from './time.ts'

export class SimClient {
  readonly machine: Machine
  readonly admin: Cluster
  readonly #trace: Trace
  readonly #producer: Producer
  /** A producer for topics that may lose records. */
  readonly #scribbler: Producer
  #into: ProducerTopic | null = null
  readonly written: string[] = []
  readonly acknowledged = new Set<string>()
  /** The records that have failed although they shouldn't have. */
  readonly refused: string[] = []
  /** The records that the producer may give up on. Each is written once or not at all. */
  readonly abandoned = new Set<string>()

  constructor(
    brokers: readonly number[],
    { time, net, random }: { time: WorldTime; net: SimNet; random: SeededRandom },
    settings: ProducerOptions = {},
  ) {
    this.#trace = net.trace
    this.machine = new Machine('client', time)
    const host = {
      clock: this.machine,
      net: net.of(this.machine),
      random: new SeededRandom(random.below(2 ** 31)),
    }
    const options = {
      bootstrap: bootstrapOf(brokers),
      host,
      requestTimeoutMs: 1000,
      socketConnectionSetupTimeoutMs: 500,
      metadataMaxAgeMs: 5000,
    }
    this.admin = new Cluster(options)
    this.#scribbler = new Producer(options, {
      lingerMs: 0,
      maxBlockMs: 1000,
      deliveryTimeoutMs: 3000,
      onFailure: () => {},
    })
    this.#producer = new Producer(options, {
      deliveryTimeoutMs: 3_600_000,
      ...settings,
      lingerMs: 0,
      onDelivered: ({ ranges }) => {
        for (const { first, count } of ranges) {
          for (let i = first; i < first + count; i++) this.acknowledged.add(this.written[i]!)
          net.trace.add('client', count, 'records are acknowledged, from', this.written[first])
        }
      },
      onFailure: ({ ranges, error }) => {
        // A part of a split batch can't get a new sequence if its first attempt may have arrived.
        const isPinned = error.error === 'OUT_OF_ORDER_SEQUENCE_NUMBER' && 'batchSize' in settings
        const isLate = error.error === 'REQUEST_TIMED_OUT' && 'deliveryTimeoutMs' in settings
        if (isPinned || isLate) reached.add('a producer gave up on a record')
        for (const { first, count } of ranges) {
          if (!isPinned && !isLate) this.refused.push(`${first}+${count} ${error.message}`)
          else
            for (const value of this.written.slice(first, first + count)) this.abandoned.add(value)
        }
      },
    })
  }

  /** Whether every record is acknowledged or abandoned. */
  get isSettled(): boolean {
    return this.acknowledged.size + this.abandoned.size === this.written.length
  }

  async open(topic: string): Promise<void> {
    this.#into = await this.#producer.topic(topic)
  }

  /** Sends one record. It is acknowledged or refused later. */
  write(partition: number): void {
    if (this.#into === null) return
    const value = String(this.written.length)
    this.written.push(value)
    this.#trace.add('client', 'writes', value, 'to partition', partition)
    this.#into.append(this.machine.now(), null, Buffer.from(value), [], partition)
  }

  /** Sends one record to a topic that may not exist or may lose it. */
  async scribble(topic: string): Promise<void> {
    const into = await this.#scribbler.topic(topic).catch(() => null)
    into?.append(this.machine.now(), null, Buffer.from('a scribble'), [], 0)
  }
}
