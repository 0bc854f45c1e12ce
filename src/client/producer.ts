/**
 * Writes records. Call `topic()` once and then `append` or `appendSpans` for each record or chunk.
 * When they return false, wait for `room()`. Call `flush()` or `close()` at the end. There is no
 * promise for each record: `onDelivered` and `onFailure` report records by their numbers.
 */

import { assert } from '../base/assert.ts'
import { pause } from '../host/clock.ts'
import type { Compression } from '../protocol/batch/compression/codecs.ts'
import type { Header } from '../protocol/batch/headers.ts'
import type { Slices } from '../protocol/batch/spans.ts'
import { KafkaError } from '../protocol/errors.ts'
import { retryWaitMs } from './backoff.ts'
import { Cluster } from './cluster.ts'
import { describeLastAttempt } from './last-attempt.ts'
import { PartitionQueue, ProducerBuffer } from './producer/partition-queue.ts'
import { Partitioner, type TopicPartitions } from './producer/partitioner.ts'
import { Sender } from './producer/sender.ts'
import {
  type ProducerOptions,
  type ProducerSettings,
  producerSettings,
  type Unconfirmed,
} from './producer/settings.ts'
import { type TopicEvents, TopicFollower } from './producer/topic-follower.ts'
import { requestIdentity, Transaction } from './producer/transaction.ts'
import type { ClientOptions } from './settings.ts'
import type { TopicPartition } from './topic-partition.ts'
import { within } from './within.ts'

/** How long before the end of `max.block.ms` a missing topic is looked up for the last time. */
const lastLookMs = 100

export class Producer {
  readonly cluster: Cluster
  readonly settings: ProducerSettings
  readonly #ownsCluster: boolean
  readonly #buffer: ProducerBuffer
  readonly #partitioner: Partitioner
  readonly #sender: Sender
  readonly #transaction: Transaction | null
  readonly #topics = new Map<string, TopicPartitions>()
  readonly #invalidTopics = new Set<string>()
  #follower: TopicFollower | null = null
  /** The generation of the metadata that `#topics` reflects. */
  #generation = -1
  /** The record count at the end of the last transaction. */
  #transactionEnd = 0
  #isClosed = false

  constructor(options: ClientOptions | Cluster, producerOptions: ProducerOptions = {}) {
    this.#ownsCluster = !(options instanceof Cluster)
    this.cluster = options instanceof Cluster ? options : new Cluster(options)
    this.settings = producerSettings(producerOptions, this.cluster.settings)
    const { transactionalId } = this.settings
    const { clock, random } = this.cluster.settings.host
    this.#transaction =
      transactionalId === null
        ? null
        : new Transaction(this.cluster, { ...this.settings, transactionalId })
    this.#buffer = new ProducerBuffer(this.settings, clock)
    this.#partitioner = new Partitioner(this.settings, random, this.#buffer)
    this.#sender = new Sender(
      this.cluster,
      this.#buffer,
      () => this.#transaction?.begin() ?? requestIdentity(this.cluster),
    )
  }

  /** The number of records so far, which is the number of the next one. */
  get recordCount(): number {
    return this.#buffer.recordCount
  }

  /** Bytes of records that are neither delivered nor failed. */
  get bufferedBytes(): number {
    return this.#buffer.bytes
  }

  /**
   * How long ago the oldest finished batch without an outcome was begun. 0 if there is none.
   * A partition whose last batch has timed out doesn't count.
   */
  get oldestBatchAgeMs(): number {
    return this.#buffer.oldestBatchAgeMs
  }

  /** The batches that are neither delivered nor failed, in no particular order. */
  listUnconfirmed(): Unconfirmed[] {
    return this.#buffer.listUnconfirmed()
  }

  get hasRoom(): boolean {
    return this.#buffer.hasRoom
  }

  /** Resolves when there is room for more records. */
  room(): Promise<void> {
    const room = this.#buffer.room()
    this.#sender.awaitRoom()
    return room
  }

  /**
   * Waits for the topic's partitions, for what the caller has left of `max.block.ms`. A broker
   * with `auto.create.topics.enable` creates a missing topic.
   */
  async topic(name: string, leftMs = this.settings.maxBlockMs): Promise<ProducerTopic> {
    this.#sender.prepare()
    if (this.#invalidTopics.has(name)) throw new KafkaError('INVALID_TOPIC_EXCEPTION', name)
    if (!this.#topics.has(name)) await this.#findTopic(name, leftMs)
    return new ProducerTopic(this, this.#partitioner, this.#sender, this.#topics.get(name)!)
  }

  /** Lets the producer go on in a recreated topic, and in a new cluster. Call it before `topic`. */
  followTopics(events: TopicEvents): void {
    this.#follower = new TopicFollower(this.cluster, events)
    this.#sender.beforeSending = () => this.updatePartitions()
  }

  /** Sends nothing more. Once the requests under way have ended, all other records fail. */
  abort(error: KafkaError): void {
    this.#sender.abort(error)
  }

  /** Keeps a `LiveFeed` from waiting longer than `delivery.timeout.ms` for what it has got. */
  interrupt(): void {
    this.#sender.interrupt()
  }

  /** Sends all records, and resolves when each is delivered or has failed. It ends a `LiveFeed`. */
  flush(): Promise<void> {
    return this.#sender.flush()
  }

  /** Fences earlier producers with the transactional id now. Call it before `topic`. */
  async initTransactions(): Promise<void> {
    assert(this.#transaction !== null, 'only with a transactionalId')
    this.#sender.useIdentity(await this.#transaction.begin())
  }

  /** With `addsPartitions`: call it after `initTransactions`, before records for the partition. */
  async addToTransaction(at: TopicPartition): Promise<void> {
    await this.#transaction?.add(at)
  }

  /** Flushes, and ends the transaction of the records since the last call, if there are any. */
  async endTransaction({ committed }: { committed: boolean }): Promise<void> {
    assert(this.#transaction !== null, 'only with a transactionalId')
    await this.flush()
    if (this.#transactionEnd === this.recordCount) return
    this.#transactionEnd = this.recordCount
    const identity = await this.#transaction.end(committed)
    if (identity.isBeforeVersion2) return
    this.#sender.useIdentity(identity)
    for (const { queues } of this.#topics.values()) {
      for (const queue of queues) queue.resetIdentity()
    }
  }

  async close(): Promise<void> {
    if (this.#isClosed) return
    await this.flush()
    this.#isClosed = true
    this.#sender.close()
    if (this.#ownsCluster) this.cluster.close()
  }

  /** Takes new partitions and leaders from the metadata. */
  updatePartitions(): void {
    const { generation } = this.cluster.cache
    if (generation === this.#generation) return
    this.#generation = generation
    if (this.#follower?.checkCluster()) this.#sender.useIdentity(null)
    for (const topic of this.#topics.values()) this.#update(topic)
  }

  #update(topic: TopicPartitions): void {
    this.#follower?.update(topic)
    const partitions = this.cluster.cache.topics.get(topic.topic)?.partitions ?? []
    while (topic.queues.length < partitions.length) {
      topic.queues.push(new PartitionQueue(topic.topic, topic.queues.length, this.#buffer))
    }
    topic.available = partitions
      .filter(({ leaderId }) => leaderId >= 0)
      .map(({ partition }) => partition)
  }

  async #findTopic(name: string, leftMs: number): Promise<void> {
    const { clock } = this.cluster.settings.host
    const { maxBlockMs } = this.settings
    const deadline = clock.monotonic() + leftMs
    this.cluster.watch([name])
    for (let attempt = 0; ; attempt++) {
      const cause = await this.#refreshTopic(name, deadline)
      const found = this.cluster.cache.topics.get(name)
      if (found !== undefined && found.partitions.length > 0) break
      const backoffMs = retryWaitMs(this.cluster.settings, attempt)
      // A topic may appear during the last back-off, so that one is cut short.
      const untilLastLookMs = deadline - lastLookMs - clock.monotonic()
      const mayCut = !this.cluster.settings.imitatesKafka && untilLastLookMs > lastLookMs
      const waitMs = mayCut ? Math.min(backoffMs, untilLastLookMs) : backoffMs
      if (clock.monotonic() + waitMs >= deadline) {
        this.cluster.unwatch([name])
        const text = `Topic ${name} not present in metadata after ${maxBlockMs} ms.`
        if (cause === null) throw new KafkaError('REQUEST_TIMED_OUT', text)
        const sentence = this.cluster.settings.imitatesKafka
          ? text
          : `${text.slice(0, -1)}; ${describeLastAttempt(cause)}`
        throw new KafkaError('REQUEST_TIMED_OUT', sentence, { cause })
      }
      await pause(clock, waitMs)
    }
    const topic: TopicPartitions = {
      topic: name,
      queues: [],
      available: [],
      stickyQueue: null,
      stickyBytesLeft: 0,
      roundRobinCount: 0,
    }
    this.#update(topic)
    this.#topics.set(name, topic)
  }

  /** Requests metadata once. Returns an error that a retry may solve, and throws any other. */
  async #refreshTopic(name: string, deadline: number): Promise<KafkaError | null> {
    const { clock } = this.cluster.settings.host
    try {
      await within(clock, deadline - clock.monotonic(), this.cluster.refresh({ create: true }))
    } catch (error) {
      if (!(error instanceof KafkaError) || error.fate === 'final') throw error
      return error
    }
    const error = this.cluster.cache.topics.get(name)?.error ?? 'NONE'
    switch (error) {
      case 'NONE':
        return null
      case 'INVALID_TOPIC_EXCEPTION':
        this.#invalidTopics.add(name)
        throw new KafkaError(error, `Invalid topics: [${name}]`)
      case 'TOPIC_AUTHORIZATION_FAILED':
        // The cause tells that the metadata has the error, which Kafka's producer logs.
        throw new KafkaError(error, `Not authorized to access topics: [${name}]`, {
          cause: new KafkaError(error),
        })
      default:
        return new KafkaError(error)
    }
  }
}

/** Each call takes all its records, and returns whether there is room for more. */
export class ProducerTopic {
  readonly #producer: Producer
  readonly #partitioner: Partitioner
  readonly #sender: Sender
  readonly #partitions: TopicPartitions

  constructor(
    producer: Producer,
    partitioner: Partitioner,
    sender: Sender,
    partitions: TopicPartitions,
  ) {
    this.#producer = producer
    this.#partitioner = partitioner
    this.#sender = sender
    this.#partitions = partitions
  }

  get partitionCount(): number {
    this.#producer.updatePartitions()
    return this.#partitions.queues.length
  }

  /** Makes the partitioner's choice for a record, for a caller that needs to know it. */
  choosePartition(key: Uint8Array): number {
    this.#producer.updatePartitions()
    return this.#partitioner.choosePartition(this.#partitions, key)
  }

  /** `timestamp` is in milliseconds. The partitioner chooses if `partition` is null. */
  append(
    timestamp: number,
    key: Uint8Array | null,
    value: Uint8Array | null,
    headers: readonly Header[] = [],
    partition: number | null = null,
  ): boolean {
    this.#producer.updatePartitions()
    this.#partitioner.append(this.#partitions, timestamp, { key, value, headers }, partition)
    this.#sender.wakeUp()
    return this.#producer.hasRoom
  }

  /**
   * Appends the records of a chunk, whose bytes the caller may overwrite afterwards. `timestamp` is
   * for records without a time of their own. The partitioner chooses where `partitions` is null, or
   * −1 for a record.
   */
  appendSpans(timestamp: number, slices: Slices, partitions: Int32Array | null = null): boolean {
    this.#producer.updatePartitions()
    this.#partitioner.appendSpans(this.#partitions, timestamp, slices, partitions)
    this.#sender.wakeUp()
    return this.#producer.hasRoom
  }

  /**
   * Appends a copy of a fetched batch without encoding it again. It must have magic 2, CreateTime
   * and consecutive offsets.
   */
  appendBatch(partition: number, batch: Uint8Array): boolean {
    this.#producer.updatePartitions()
    this.#partitions.queues[partition]!.appendBatch(batch)
    this.#sender.wakeUp()
    return this.#producer.hasRoom
  }

  /** Overrides the producer's codec for the next records of the partition. */
  useCompression(partition: number, compression: Compression): void {
    this.#producer.updatePartitions()
    this.#partitions.queues[partition]!.useCompression(compression)
  }
}
