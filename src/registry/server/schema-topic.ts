/**
 * The topic `_schemas`, from which alone a registry knows its schemas. Each request reads it to its
 * end, so that the registry also sees what others have written, and that the topic was deleted or
 * went back in time.
 */

import { describeCluster } from '../../client/admin/cluster.ts'
import { describeResource } from '../../client/admin/configs.ts'
import { listOffsets } from '../../client/admin/offsets.ts'
import { awaitTopic } from '../../client/admin/propagation.ts'
import { createTopics } from '../../client/admin/topics.ts'
import type { Cluster } from '../../client/cluster.ts'
import { RecordRun } from '../../client/consumer/record-run.ts'
import { knowTopics } from '../../client/know-topics.ts'
import { Producer } from '../../client/producer.ts'
import { orThrow } from '../../client/result.ts'
import { TopicReader } from '../../client/topic-reader.ts'
import { producerOptions } from '../../client/write-records.ts'
import { RecordCursor } from '../../protocol/batch/cursor.ts'
import { recordKey, recordValue } from '../../protocol/batch/reader.ts'
import { KafkaError } from '../../protocol/errors.ts'
import { schemaTopicName } from '../../protocol/names.ts'
import { apply } from '../core/apply.ts'
import {
  decodeRecord,
  encodeRecord,
  type RegistryRecord,
  type TopicRecord,
  UnknownRecord,
} from '../core/records.ts'
import { emptyState, highestIdsOf, type RegistryState } from '../core/state.ts'
import type { IdMemory } from './id-memory.ts'

const name = schemaTopicName
const place = { topic: name, partition: 0 }
const replicasMax = 3
const fetchBytesMax = 8 * 1024 * 1024
/** A record that comes later than this could meet those of another registry. */
const writeTimeoutMs = 10_000

/** A broker refuses a topic whether or not it exists, so the schemas are unknown. */
export const refuseSchemaTopic = (): KafkaError =>
  new KafkaError(
    'TOPIC_AUTHORIZATION_FAILED',
    `you aren't authorized to describe ${name}, where the cluster keeps its schemas`,
  )

export class SchemaTopic {
  readonly #cluster: Cluster
  readonly #warn: (text: string) => void
  readonly #reader: TopicReader
  readonly #producer: Producer
  /** Of the last write. */
  #failure: KafkaError | null = null
  /**
   * The leadership term in which `state` is known to have the outcome of every earlier write. A
   * write that has failed, here or in an earlier process, may still be waiting for its replicas,
   * where no fetch shows it. Its ID and version would be chosen again, under the same key.
   */
  #settledTerm: number | null = null
  /** Null while there is no topic. */
  #id: string | null = null
  /** The topic that has one partition and keeps its schemas. */
  #checkedId: string | null = null
  readonly #memory: IdMemory | null
  #state: RegistryState
  #position = 0n
  #reading: Promise<void> | null = null
  #nextReading: Promise<void> | null = null

  constructor(cluster: Cluster, warn: (text: string) => void, memory: IdMemory | null = null) {
    this.#memory = memory
    this.#state = memory?.read() ?? emptyState()
    this.#cluster = cluster
    this.#warn = warn
    this.#reader = new TopicReader(cluster, name, { isCommittedOnly: false })
    this.#producer = new Producer(cluster, {
      ...producerOptions,
      lingerMs: 0,
      requestTimeoutMs: writeTimeoutMs,
      deliveryTimeoutMs: writeTimeoutMs,
      onFailure: ({ error }) => {
        this.#failure ??= error
      },
    })
  }

  get state(): RegistryState {
    return this.#state
  }

  /** The offset after the last record that `state` contains. */
  get position(): bigint {
    return this.#position
  }

  /** Reads all records that were written before this call. */
  readToEnd(): Promise<void> {
    // A reading that has begun may have passed the end already. All calls until its end share the
    // next one.
    this.#nextReading ??= (this.#reading ?? Promise.resolve())
      .catch(() => {})
      .then(() => {
        this.#reading = this.#nextReading
        this.#nextReading = null
        return this.#read()
      })
    return this.#nextReading
  }

  async #read(): Promise<void> {
    const before = this.#position
    await this.#readNew()
    if (this.#position !== before) this.#memory?.write(this.#state)
  }

  async #readNew(): Promise<void> {
    if (this.#id === null && !(await this.#exists())) return
    try {
      while (await this.#readMore());
    } catch (error) {
      if (!(error instanceof KafkaError)) throw error
      if (error.error !== 'UNKNOWN_TOPIC_OR_PARTITION') throw error
      this.#forget()
    }
  }

  async #exists(): Promise<boolean> {
    await knowTopics({ cluster: this.#cluster }, [place])
    const { error } = this.#cluster.cache.topics.get(name) ?? {}
    if (error === 'TOPIC_AUTHORIZATION_FAILED') throw refuseSchemaTopic()
    return error === 'NONE'
  }

  /** Returns false at the end. */
  async #readMore(): Promise<boolean> {
    const topic = this.#cluster.cache.topics.get(name)
    if (topic?.error === 'NONE' && topic.topicId !== this.#id) await this.#readAgain(topic.topicId)
    const wanted = { partition: 0, offset: this.#position, bytesMax: fetchBytesMax }
    const answer = (await this.#reader.fetch([wanted])).get(0)
    if (answer === undefined) return true
    if (answer === 'moved') {
      await this.#readAgain(this.#id)
      return true
    }
    const run = new RecordRun(
      { ...place, ...answer, startOffset: this.#position, checkCrcs: true },
      new RecordCursor(),
    )
    while (run.next()) this.#apply(run)
    const isMore = run.position > this.#position
    this.#position = run.position
    return isMore
  }

  #apply(run: RecordRun): void {
    const key = recordKey(run.cursor)
    const value = recordValue(run.cursor)
    const record: TopicRecord = { key: textOf(key) ?? '', value: textOf(value) }
    const problem = this.#problemOf(record, Number(run.timestamp()))
    if (problem !== undefined) this.#warn(`${name}, offset ${run.offset()}: ${problem}`)
  }

  #problemOf(record: TopicRecord, timestamp: number): string | undefined {
    try {
      return apply(this.#state, decodeRecord(record), timestamp)
    } catch (error) {
      if (!(error instanceof UnknownRecord)) throw error
      return error.message
    }
  }

  async #readAgain(id: string | null): Promise<void> {
    const earliest = { ...place, spec: 'earliest' } as const
    const found = await listOffsets(this.#cluster, [earliest])
    const { offset } = orThrow(found.get(earliest)!)
    this.#forget()
    this.#id = id
    this.#position = offset
  }

  /** Clients keep the ids that they have seen, so those keep their schemas. */
  #forget(): void {
    this.#state = emptyState(highestIdsOf(this.#state), this.#state.remembered)
    this.#position = 0n
    this.#id = null
  }

  /**
   * Creates the topic if there is none, and learns the outcome of earlier writes. Throws a
   * KafkaError if schemas would not be safe there.
   */
  async prepare(term: number): Promise<void> {
    await this.readToEnd()
    const isNew = this.#id === null && (await this.#create())
    await this.check()
    if (!isNew && this.#settledTerm !== term) await this.#passBarrier()
    this.#settledTerm = term
  }

  /** Once a record of ours is replicated, every earlier one is readable or lost for good. */
  async #passBarrier(): Promise<void> {
    await this.#write([{ kind: 'NOOP', value: null }])
    // A new leader names no end until its high watermark covers what its predecessor acknowledged.
    const latest = { ...place, spec: 'latest' } as const
    const { offset } = orThrow((await listOffsets(this.#cluster, [latest])).get(latest)!)
    await this.readToEnd()
    if (this.#position < offset) {
      throw new KafkaError('OFFSET_NOT_AVAILABLE', `the end of ${name} can't be read yet`)
    }
  }

  /** Returns false if another program has just created it. */
  async #create(): Promise<boolean> {
    const { nodes } = await describeCluster(this.#cluster)
    const topic = {
      name,
      partitions: 1,
      replicationFactor: Math.min(replicasMax, nodes.length),
      configs: { 'cleanup.policy': 'compact' },
    }
    const created = (await createTopics(this.#cluster, [topic])).get(name)!
    if (!created.ok && created.error.error !== 'TOPIC_ALREADY_EXISTS') throw created.error
    await awaitTopic(this.#cluster, name)
    await this.readToEnd()
    return created.ok
  }

  /** Throws a KafkaError if there is a topic that loses schemas or their order. */
  async check(): Promise<void> {
    if (this.#id === this.#checkedId) return
    const count = this.#cluster.cache.topics.get(name)?.partitions.length ?? 0
    if (count !== 1) {
      throw new KafkaError('INVALID_PARTITIONS', `${name} has ${count} partitions instead of one`)
    }
    const wanted = { names: ['cleanup.policy'] }
    const [policy] = orThrow(await describeResource(this.#cluster, { type: 'topic', name }, wanted))
    if (policy?.value !== 'compact') {
      const text = `${name} has cleanup.policy=${policy?.value}, which deletes schemas; it must be compact`
      throw new KafkaError('INVALID_CONFIG', text)
    }
    this.#checkedId = this.#id
  }

  /** Writes the records and reads them back. Returns false unless they alone follow `position`. */
  async writeAt(position: bigint, records: readonly RegistryRecord[]): Promise<boolean> {
    const term = this.#settledTerm
    this.#settledTerm = null
    await this.#write(records)
    await this.readToEnd()
    if (this.#position !== position + BigInt(records.length)) return false
    this.#settledTerm = term
    return true
  }

  /** Resolves when all replicas in sync have the records. */
  async #write(records: readonly RegistryRecord[]): Promise<void> {
    this.#failure = null
    const topic = await this.#producer.topic(name)
    const now = this.#cluster.settings.host.clock.now()
    for (const { key, value } of records.map(encodeRecord)) {
      topic.append(now, Buffer.from(key), value === null ? null : Buffer.from(value), [], 0)
    }
    await this.#producer.flush()
    if (this.#failure !== null) throw this.#failure
  }
}

const textOf = (bytes: Uint8Array | null): string | null => bytes && Buffer.from(bytes).toString()
