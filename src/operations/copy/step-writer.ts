/**
 * Writes the records of one topic to the target, and with each transaction its steps to the
 * journal. All copies into a topic have the same transactional id. So a new copy fences the one
 * before, whether that was killed or still runs, and aborts its open transaction.
 */
import { describeTransaction } from '../../client/admin/transactions.ts'
import type { Cluster } from '../../client/cluster.ts'
import type { Delivery } from '../../client/producer/settings.ts'
import { Producer, type ProducerTopic } from '../../client/producer.ts'
import { pause } from '../../host/clock.ts'
import type { Slices } from '../../protocol/batch/spans.ts'
import { KafkaError } from '../../protocol/errors.ts'
import { journalTopic } from '../journal-topic.ts'
import { journalValue, type Link, linkKey, transactionTimeoutMs } from './journal.ts'
import { pairStretches, type Step, type Stretch } from './offset-map.ts'
import { addRange, type Range } from './ranges.ts'

export const transactionalIdPrefix = 'jackdaw-copy-'

/** Above the largest record that a cluster is likely to have. */
const recordBytesMax = 32 * 1024 * 1024
/** The records that wait for the target. A slow network must take them within a transaction. */
const bufferBytes = 8 * 1024 * 1024
const batchBytesMax = 512 * 1024
/** A transaction is committed after this time. */
const commitMs = 2000
/** Or at this number of stretches, which keeps a step below the usual `max.message.bytes`. */
const stretchesMax = 20_000
/** The time for finding the coordinator, whose topic a new cluster has to create first. */
const maxBlockMs = 30_000
const markerCheckMs = 10

/** A partition in the open transaction. */
type Open = {
  readonly read: Range[]
  readonly stretches: Stretch[]
  /** The offset after the last stretch. */
  next: bigint
  readonly deliveries: Delivery[]
}

export class StepWriter {
  /** The first batch that the target has refused. */
  failure: KafkaError | null = null
  /** The records and the offsets of the source that are committed. */
  records = 0
  readonly committed = new Map<number, Range[]>()
  readonly #producer: Producer
  readonly #name: string
  readonly #key: Buffer
  readonly #open = new Map<number, Open>()
  #topic: ProducerTopic | null = null
  #partitions = new Int32Array(0)
  #stretchCount = 0
  #openedAt = 0

  constructor(
    cluster: Cluster,
    { name, link, isTransactional }: { name: string; link: Link; isTransactional: boolean },
  ) {
    this.#name = name
    this.#key = Buffer.from(linkKey(link))
    this.#producer = new Producer(cluster, {
      ...{ transactionTimeoutMs, maxBlockMs },
      transactionalId: isTransactional ? transactionalIdPrefix + name : null,
      addsPartitions: true,
      bufferMemory: bufferBytes,
      batchSizeMax: batchBytesMax,
      maxRequestSize: recordBytesMax,
      onFailure: ({ error }) => {
        this.failure ??= error
      },
      onDelivered: (delivery) => {
        if (delivery.topic === name) this.#open.get(delivery.partition)!.deliveries.push(delivery)
      },
    })
  }

  /** Whether the last transaction of an earlier copy is aborted, or will be by `fence`. */
  async followsAbort(): Promise<boolean> {
    if (this.#transactionalId === null) return false
    try {
      const { state } = await describeTransaction(this.#producer.cluster, this.#transactionalId)
      return state === 'Ongoing' || state.endsWith('Abort')
    } catch (error) {
      // There was no earlier copy, or the cluster does not tell.
      if (error instanceof KafkaError) return false
      throw error
    }
  }

  /** Afterwards no earlier copy can commit records of the topic. */
  async fence(): Promise<void> {
    if (this.#transactionalId !== null) await this.#producer.initTransactions()
  }

  /** Call this before the records of each fetched run. */
  async prepare(partition: number): Promise<void> {
    this.#topic ??= await this.#producer.topic(this.#name)
    await this.#producer.addToTransaction({ topic: this.#name, partition })
  }

  /** Notes the offset in the source of the next record that `append` gets. */
  noteRecord(partition: number, offset: bigint): void {
    const open = this.#openOf(partition)
    if (offset === open.next) open.stretches.at(-1)!.count++
    else {
      open.stretches.push({ offset, count: 1 })
      this.#stretchCount++
    }
    open.next = offset + 1n
  }

  append(partition: number, slices: Slices): void {
    if (this.#partitions.length < slices.count) this.#partitions = new Int32Array(slices.count)
    this.#topic!.appendSpans(this.#clock.now(), slices, this.#partitions.fill(partition))
  }

  /** All records of this range have been appended. */
  noteRead(partition: number, range: Range): void {
    addRange(this.#openOf(partition).read, range)
  }

  room(): Promise<void> | null {
    return this.#producer.hasRoom ? null : this.#producer.room()
  }

  get isDue(): boolean {
    if (this.#open.size === 0) return false
    return (
      this.#stretchCount >= stretchesMax || this.#clock.monotonic() - this.#openedAt >= commitMs
    )
  }

  /** Lets all later copies ignore what earlier ones have brought. */
  forget(): Promise<void> {
    return this.#commit([null])
  }

  async commit(): Promise<void> {
    if (this.#open.size === 0) return
    await this.#flush()
    const steps = [...this.#open].map(([partition, open]) => this.#stepOf(partition, open))
    await this.#commit(steps)
    for (const { partition, read, runs } of steps) {
      const committed = this.committed.get(partition) ?? []
      for (const range of read) addRange(committed, range)
      this.committed.set(partition, committed)
      for (const { count } of runs) this.records += count
    }
    this.#open.clear()
    this.#stretchCount = 0
  }

  /** Aborts what is not committed, and waits until readers can see the rest. */
  async close(): Promise<void> {
    try {
      if (this.#transactionalId === null) return
      await this.#producer.endTransaction({ committed: false })
      if (this.records > 0) await this.#awaitMarkers(this.#transactionalId)
    } catch (error) {
      // The next copy or the timeout aborts the transaction.
      if (!(error instanceof KafkaError)) throw error
    } finally {
      await this.#producer.close()
    }
  }

  /** The coordinator answers a commit before it writes the markers. */
  async #awaitMarkers(id: string): Promise<void> {
    const deadline = this.#clock.monotonic() + maxBlockMs
    while (this.#clock.monotonic() < deadline) {
      const { state } = await describeTransaction(this.#producer.cluster, id)
      if (!state.startsWith('Prepare')) return
      await pause(this.#clock, markerCheckMs)
    }
  }

  #stepOf(partition: number, { read, stretches, deliveries }: Open): Step {
    // After a change of the leader, the responses may come in another order than the batches.
    const written = deliveries
      .sort((a, b) => a.ranges[0]!.first - b.ranges[0]!.first)
      .map(({ baseOffset, ranges }) => ({
        offset: baseOffset,
        count: ranges.reduce((sum, { count }) => sum + count, 0),
      }))
    if (written.some(({ offset }) => offset < 0n)) {
      throw new KafkaError('DUPLICATE_SEQUENCE_NUMBER', 'the target did not return the new offsets')
    }
    const runs = pairStretches(stretches, written)
    return { partition, read, runs, hasMarker: this.#transactionalId !== null }
  }

  async #commit(steps: readonly (Step | null)[]): Promise<void> {
    const journal = await this.#producer.topic(journalTopic)
    await this.#producer.addToTransaction({ topic: journalTopic, partition: 0 })
    for (const step of steps)
      journal.append(this.#clock.now(), this.#key, journalValue(step), [], 0)
    await this.#flush()
    if (this.#transactionalId !== null) await this.#producer.endTransaction({ committed: true })
  }

  async #flush(): Promise<void> {
    await this.#producer.flush()
    if (this.failure !== null) throw this.failure
  }

  #openOf(partition: number): Open {
    let open = this.#open.get(partition)
    if (open === undefined) {
      if (this.#open.size === 0) this.#openedAt = this.#clock.monotonic()
      open = { read: [], stretches: [], next: -1n, deliveries: [] }
      this.#open.set(partition, open)
    }
    return open
  }

  get #transactionalId(): string | null {
    return this.#producer.settings.transactionalId
  }

  get #clock() {
    return this.#producer.cluster.settings.host.clock
  }
}

/** Whether another copy has taken the transactional id, or the transaction has timed out. */
export const isFenced = (error: unknown): boolean =>
  error instanceof KafkaError &&
  [
    'PRODUCER_FENCED',
    'INVALID_PRODUCER_EPOCH',
    'INVALID_TXN_STATE',
    'INVALID_PRODUCER_ID_MAPPING',
    'TRANSACTION_ABORTABLE',
  ].includes(error.error)

/** Null if the cluster takes transactions. The id of the attempt belongs to no topic. */
export async function refusalOfTransactions(cluster: Cluster): Promise<KafkaError | null> {
  const options = { transactionalId: transactionalIdPrefix, transactionTimeoutMs, maxBlockMs }
  const producer = new Producer(cluster, { ...options, addsPartitions: true })
  try {
    await producer.initTransactions()
    return null
  } catch (error) {
    if (error instanceof KafkaError) return error
    throw error
  } finally {
    await producer.close()
  }
}
