/** Writes matching records again without changes. In their own topic, they keep their partitions. */
import { plural } from '../../base/format.ts'
import type { Cluster } from '../../client/cluster.ts'
import { findKeyPartition } from '../../client/producer/key-partition.ts'
import type { DeliveryFailure } from '../../client/producer/settings.ts'
import { Producer, type ProducerTopic } from '../../client/producer.ts'
import { producerOptions } from '../../client/write-records.ts'
import type { Match } from '../../inspect/messages/scan.ts'
import type { Positions, ResendResult } from '../../inspect/messages/types.ts'
import { spanWidth } from '../../protocol/batch/spans.ts'
import { KafkaError } from '../../protocol/errors.ts'
import { ensureWritable } from './produce.ts'
import type { ResentTombstones } from './resent-tombstones.ts'

/** The number of records that the producer gets at once. */
const recordsMax = 4096
/** If more bytes than this are unacknowledged, `send` waits. */
const unsentBytesMax = 16 * 1024 * 1024

type SenderOptions = {
  /** The topic that the records come from. */
  readonly source: string
  /** Whether there is only one record. */
  readonly isSingle: boolean
  /** By target. */
  readonly tombstones: ReadonlyMap<string, ResentTombstones>
  /** The target of a record. Null if the record does not name a topic. */
  readonly topicOf: (match: Match) => string | null
  readonly isDryRun: boolean
}

type Place = Positions[number]

export class RecordSender {
  readonly #cluster: Cluster
  readonly #options: SenderOptions
  readonly #producer: Producer
  /** Null for a topic that cannot be written to. */
  readonly #topics = new Map<string, ProducerTopic | null>()
  readonly #counts = new Map<string, number>()
  /** The source of each unacknowledged record, by the number of the record. */
  readonly #unsettled = new Map<number, Place>()
  readonly failed: Place[] = []
  readonly problems: string[] = []
  uncertain = 0
  error: KafkaError | null = null
  #withoutTarget = 0
  /** The records of a dry run that stay in another partition than their key's, with an example. */
  #unmoved: { count: number; readonly kept: number; readonly chosen: number } | null = null

  constructor(cluster: Cluster, options: SenderOptions) {
    this.#cluster = cluster
    this.#options = options
    this.#producer = new Producer(cluster, {
      ...producerOptions,
      onDelivered: ({ topic, partition, ranges }) => {
        options.tombstones.get(topic)?.delivered.add(partition)
        for (const { first, count } of ranges) {
          for (let number = first; number < first + count; number++) this.#unsettled.delete(number)
          this.#add(topic, count)
        }
      },
      onFailure: (failure) => this.#fail(failure),
    })
  }

  get progress(): Pick<ResendResult, 'sent' | 'withoutTarget'> {
    const sent = [...this.#counts].map(([topic, count]) => ({ topic, count }))
    return { sent, withoutTarget: this.#withoutTarget }
  }

  get placement(): string | null {
    if (this.#unmoved === null) return null
    const { count, kept, chosen } = this.#unmoved
    const example = `stays in partition ${kept}, although the partitioner would choose ${chosen} for its key.`
    return this.#options.isSingle
      ? `It ${example}`
      : `Each keeps its partition, which for ${plural(count, 'record')} isn't the partitioner's choice. The first ${example}`
  }

  /** Resolves when more records can be sent. */
  async send(matches: readonly Match[]): Promise<void> {
    for (let from = 0; from < matches.length; ) {
      const name = this.#options.topicOf(matches[from]!)
      const to = this.#endOfRun(matches, from, name)
      await this.#sendRun(matches.slice(from, to), name)
      from = to
    }
    if (this.#producer.bufferedBytes > unsentBytesMax) await this.#producer.flush()
  }

  /** Resolves when each record was written or has failed. */
  async close(): Promise<void> {
    await this.#producer.close()
  }

  /**
   * Finds consecutive records that are in the same bytes and have the same target. They are
   * appended together.
   */
  #endOfRun(matches: readonly Match[], from: number, name: string | null): number {
    const { bytes } = matches[from]!
    let to = from + 1
    while (
      to < matches.length &&
      to - from < recordsMax &&
      matches[to]!.bytes === bytes &&
      this.#options.topicOf(matches[to]!) === name
    ) {
      to++
    }
    return to
  }

  async #sendRun(matches: readonly Match[], name: string | null): Promise<void> {
    const topic = name === null ? null : await this.#openTopic(name)
    if (topic === null) {
      this.#withoutTarget += matches.length
      return
    }
    const { source, tombstones } = this.#options
    const isKept = name === source
    if (this.#options.isDryRun) {
      if (isKept) this.#noteUnmoved(matches, topic.partitionCount)
      return this.#add(name!, matches.length)
    }
    const partitions = Int32Array.from(matches, (match) =>
      isKept ? match.partition : (tombstones.get(name!)?.route(source, match, topic) ?? -1),
    )
    const first = this.#producer.recordCount
    for (const [index, { partition, offset }] of matches.entries()) {
      this.#unsettled.set(first + index, { partition, offset })
    }
    topic.appendSpans(this.#cluster.settings.host.clock.now(), this.#slices(matches), partitions)
  }

  #noteUnmoved(matches: readonly Match[], partitionCount: number): void {
    const { partitioning } = this.#cluster.settings
    for (const { partition: kept, bytes, keyStart, keyEnd } of matches) {
      const chosen = findKeyPartition(partitioning, partitionCount, bytes, keyStart, keyEnd) ?? kept
      if (chosen === kept) continue
      this.#unmoved ??= { count: 0, kept, chosen }
      this.#unmoved.count++
    }
  }

  async #openTopic(name: string): Promise<ProducerTopic | null> {
    const known = this.#topics.get(name)
    if (known !== undefined) return known
    let topic: ProducerTopic | null = null
    try {
      await ensureWritable(this.#cluster, { topic: name })
      topic = await this.#producer.topic(name)
    } catch (error) {
      if (!(error instanceof KafkaError)) throw error
      this.problems.push(error.message)
    }
    this.#topics.set(name, topic)
    return topic
  }

  /**
   * A batch contains headers in the format that the producer writes, so they are copied from the
   * batch.
   */
  #slices(matches: readonly Match[]) {
    const spans = new Int32Array(matches.length * spanWidth)
    const timestamps = new Float64Array(matches.length).fill(-1)
    for (const [index, match] of matches.entries()) {
      const { keyStart, keyEnd, valueStart, valueEnd, headerCount } = match
      const headers = [headerCount, match.headersStart, match.headersEnd]
      spans.set([keyStart, keyEnd, valueStart, valueEnd, ...headers], index * spanWidth)
    }
    const { bytes } = matches[0]!
    return { source: bytes, headers: bytes, spans, timestamps, count: matches.length }
  }

  #fail({ error, ranges, fate }: DeliveryFailure): void {
    this.error ??= error
    for (const { first, count } of ranges) {
      for (let number = first; number < first + count; number++) {
        if (fate === 'unknown') this.uncertain++
        else this.failed.push(this.#unsettled.get(number)!)
        this.#unsettled.delete(number)
      }
    }
  }

  #add(topic: string, count: number): void {
    this.#counts.set(topic, (this.#counts.get(topic) ?? 0) + count)
  }
}
