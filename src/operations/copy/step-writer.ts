/**
 * Writes the records of one topic to the target, and with each transaction its steps to the
 * journal. All copies into a topic have the same transactional id. So a new copy fences the one
 * before, whether that was killed or still runs, and aborts its open transaction.
 */

import { listOffsets } from '../../client/admin/offsets.ts'
import { describeTransaction } from '../../client/admin/transactions.ts'
import type { Cluster } from '../../client/cluster.ts'
import { addRange, type Range } from '../../client/offset-ranges.ts'
import type { Delivery } from '../../client/producer/settings.ts'
import { Producer, type ProducerTopic } from '../../client/producer.ts'
import { orThrow } from '../../client/result.ts'
import { pollUntil } from '../../host/clock.ts'
import type { Compression } from '../../protocol/batch/compression/codecs.ts'
import type { Slices } from '../../protocol/batch/spans.ts'
import { ignoreKafkaError, KafkaError } from '../../protocol/errors.ts'
import { journalTopic } from '../journal-topic.ts'
import { type Journal, type Link, linkKey, transactionTimeoutMs } from './journal.ts'
import { type Entry, encodeEntry } from './link-history.ts'
import { pairStretches, type Step, type Stretch } from './offset-map.ts'
import { SendWindow } from './send-window.ts'

export const transactionalIdPrefix = 'jackdaw-copy-'

/** Above the largest record that a cluster is likely to have. */
const recordBytesMax = 32 * 1024 * 1024
const batchBytesMax = 512 * 1024
/** A transaction is committed after this time. */
const commitMs = 2000
/** Or at this number of stretches, which keeps a step below the usual `max.message.bytes`. */
const stretchesMax = 20_000
/** The time for finding the coordinator, whose topic a new cluster has to create first. */
const maxBlockMs = 30_000
const markerCheckMs = 10
/** A record without a timestamp doesn't get one. */
const noTimestamp = -1

/** A partition in the open transaction. */
type Open = {
  readonly read: Range[]
  readonly lost: Range[]
  empty?: Pick<Step, 'emptyAt' | 'targetEnd'>
  readonly stretches: Stretch[]
  /** The source's leader epoch of the last record, and the ends of earlier epochs. */
  epoch: number
  readonly epochs: Map<number, bigint>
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
  readonly #link: Link
  readonly #journal: Journal
  readonly #window = new SendWindow()
  readonly #open = new Map<number, Open>()
  #topic: ProducerTopic | null = null
  #partitions = new Int32Array(0)
  #stretchCount = 0
  #openedAt = 0
  /** The producer's buffered bytes after the last append or delivery. */
  #bufferedBytes = 0
  #onSettled = () => {}
  /** Those of the next step. They are taken from the journal at the first commit. */
  #numbers: { generation: number; sequence: number } | null = null

  constructor(
    cluster: Cluster,
    options: { name: string; link: Link; journal: Journal; isTransactional: boolean },
  ) {
    const { name, link, journal, isTransactional } = options
    this.#name = name
    this.#link = link
    this.#journal = journal
    this.#producer = new Producer(cluster, {
      ...{ transactionTimeoutMs, maxBlockMs },
      transactionalId: isTransactional ? transactionalIdPrefix + name : null,
      addsPartitions: true,
      // The send window is the real limit.
      bufferMemory: recordBytesMax,
      batchSizeMax: batchBytesMax,
      maxRequestSize: recordBytesMax,
      onFailure: ({ error }) => {
        this.failure ??= error
        this.#onSettled()
      },
      onDelivered: (delivery) => {
        if (delivery.topic !== name) return
        this.#open.get(delivery.partition)!.deliveries.push(delivery)
        const { bufferedBytes } = this.#producer
        this.#window.noteDelivered(this.#bufferedBytes - bufferedBytes, this.#clock.monotonic())
        this.#bufferedBytes = bufferedBytes
        this.#onSettled()
      },
    })
  }

  /** Whether the last transaction of an earlier copy is aborted, or will be by `fence`. */
  async followsAbort(): Promise<boolean> {
    if (this.#transactionalId === null) return false
    // This fails if there was no earlier copy, or the cluster does not tell.
    const asking = describeTransaction(this.#producer.cluster, this.#transactionalId)
    const state = (await asking.catch(ignoreKafkaError))?.state ?? ''
    return state === 'Ongoing' || state.endsWith('Abort')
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

  /** Notes the source offsets of the next records that `append` or `appendBatch` gets. */
  noteRecords(partition: number, offset: bigint, count: number, leaderEpoch: number): void {
    const open = this.#ensureOpen(partition)
    if (leaderEpoch !== open.epoch) {
      closeEpoch(open)
      open.epoch = leaderEpoch
    }
    if (offset === open.next) open.stretches.at(-1)!.count += count
    else {
      open.stretches.push({ offset, count })
      this.#stretchCount++
    }
    open.next = offset + (count === 1 ? 1n : BigInt(count))
  }

  append(partition: number, slices: Slices, compression: Compression): void {
    if (this.#partitions.length < slices.count) this.#partitions = new Int32Array(slices.count)
    this.#topic!.useCompression(partition, compression)
    this.#topic!.appendSpans(noTimestamp, slices, this.#partitions.fill(partition, 0, slices.count))
    this.#bufferedBytes = this.#producer.bufferedBytes
  }

  appendBatch(partition: number, batch: Uint8Array): void {
    this.#topic!.appendBatch(partition, batch)
    this.#bufferedBytes = this.#producer.bufferedBytes
  }

  noteLost(partition: number, range: Range): void {
    addRange(this.#ensureOpen(partition).lost, range)
  }

  noteEmpty(partition: number, emptyAt: bigint, targetEnd: bigint): void {
    this.#ensureOpen(partition).empty = { emptyAt, targetEnd }
  }

  /** All records of this range have been appended. */
  noteRead(partition: number, range: Range): void {
    addRange(this.#ensureOpen(partition).read, range)
  }

  /** The number of bytes that may wait for the target. */
  get windowBytes(): number {
    return this.#window.sizeAt(this.#clock.monotonic())
  }

  /** Null if more records may be appended at once. */
  room(): Promise<void> | null {
    const hasRoom = () => this.failure !== null || this.#producer.bufferedBytes < this.windowBytes
    if (hasRoom()) return null
    return new Promise((resolve) => {
      this.#onSettled = () => hasRoom() && resolve()
    })
  }

  get isDue(): boolean {
    if (this.#open.size === 0) return false
    return (
      this.#stretchCount >= stretchesMax || this.#clock.monotonic() - this.#openedAt >= commitMs
    )
  }

  /** Lets all later copies ignore what earlier ones did, in either direction. */
  forget(): Promise<void> {
    // The time exceeds any generation in a journal that this user can't read.
    const generation = Math.max(this.#journal.generation(this.#link) + 1, this.#clock.now())
    return this.#commit([{ step: null, generation }])
  }

  async commit(): Promise<void> {
    if (this.#open.size === 0) return
    await this.#flush()
    const targetEpochs = await this.#readTargetEpochs()
    const steps = [...this.#open].map(([partition, open]) => ({
      ...this.#buildStep(partition, open),
      ...(targetEpochs.has(partition) && { targetEpoch: targetEpochs.get(partition)! }),
    }))
    this.#numbers ??= {
      generation: this.#journal.generation(this.#link),
      sequence: this.#journal.history(this.#link)?.sequence ?? 0,
    }
    const { generation, sequence } = this.#numbers
    await this.#commit(
      steps.map((step, index) => ({ step, generation, sequence: sequence + index })),
    )
    this.#numbers.sequence += steps.length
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
    const areWritten = async () =>
      !(await describeTransaction(this.#producer.cluster, id)).state.startsWith('Prepare')
    await pollUntil(this.#clock, areWritten, { timeoutMs: maxBlockMs, intervalMs: markerCheckMs })
  }

  /** A Produce response has no epoch, and the cached one may be older than the records. */
  async #readTargetEpochs(): Promise<Map<number, number>> {
    const asked = [...this.#open]
      .filter(([, { deliveries }]) => deliveries.length > 0)
      .map(([partition]) => ({ topic: this.#name, partition, spec: 'latest' }) as const)
    const epochs = new Map<number, number>()
    for (const [{ partition }, found] of await listOffsets(this.#producer.cluster, asked)) {
      const { leaderEpoch } = orThrow(found)
      if (leaderEpoch !== null) epochs.set(partition, leaderEpoch)
    }
    return epochs
  }

  #buildStep(partition: number, open: Open): Step {
    const { read, lost, empty, epochs, stretches, deliveries } = open
    closeEpoch(open)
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
    const hasMarker = this.#transactionalId !== null
    return { partition, read, lost, ...empty, epochs, runs, hasMarker }
  }

  async #commit(entries: readonly Entry[]): Promise<void> {
    const journal = await this.#producer.topic(journalTopic)
    await this.#producer.addToTransaction({ topic: journalTopic, partition: 0 })
    const key = Buffer.from(linkKey(this.#link))
    for (const entry of entries) journal.append(this.#clock.now(), key, encodeEntry(entry), [], 0)
    await this.#flush()
    if (this.#transactionalId !== null) await this.#producer.endTransaction({ committed: true })
  }

  async #flush(): Promise<void> {
    await this.#producer.flush()
    if (this.failure !== null) throw this.failure
  }

  #ensureOpen(partition: number): Open {
    let open = this.#open.get(partition)
    if (open === undefined) {
      if (this.#open.size === 0) this.#openedAt = this.#clock.monotonic()
      open = {
        read: [],
        lost: [],
        stretches: [],
        epoch: -1,
        epochs: new Map(),
        next: -1n,
        deliveries: [],
      }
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

function closeEpoch({ epoch, epochs, next }: Open): void {
  if (epoch >= 0) epochs.set(epoch, next)
}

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
