/** The measurements of one topic. */

import { memoizeLast } from '../../base/memoize-last.ts'
import type { TopicMetadata } from '../../client/metadata-cache.ts'
import type { TopicEvidence } from '../findings/evidence.ts'
import { countReplicas, isBelowMinIsr, isUnderReplicated } from '../findings/partitions.ts'
import { addReplication, noReplication, toTopicEvidence } from '../findings/read-replication.ts'
import { countOffsets } from '../lag/compute.ts'
import { type Contact, Unknown } from '../tally.ts'
import type { PartitionView, TopicView } from '../types.ts'
import type { ReplicaSizes } from './read-sizes.ts'
import { Flow } from './series.ts'

/**
 * Apache Kafka marks only its own topics. Those of other programs start with two underscores,
 * except for the schema registry's.
 */
export const isInternalTopic = ({
  isInternal,
  name,
}: Pick<TopicMetadata, 'isInternal' | 'name'>): boolean =>
  isInternal || name.startsWith('__') || name === '_schemas'

export class TopicSamples {
  metadata: TopicMetadata
  replication = noReplication
  /** Null for an offset that couldn't be measured when it was due. */
  readonly ends: (bigint | null)[] = []
  readonly starts: (bigint | null)[] = []
  /** The size of the largest replica of each partition. */
  sizes: readonly (bigint | null)[] = []
  bytes: bigint | null = null
  groups: readonly string[] = []
  readonly written = new Flow()
  /** The rate of each partition. Only measured while the partitions are on the screen. */
  readonly writtenTo: (Flow | undefined)[] = []
  /** Since when each partition's end has been due, on the monotonic clock. */
  readonly #dueAt = new Map<number, number>()
  /** The partitions whose growth is in `#pending`, and whether some of it was missed. */
  readonly #counted = new Set<number>()
  #hasGap = false
  #unreachable = 0
  #unconfirmed = 0
  #view: TopicView | null = null
  readonly #describe = memoizeLast((metadata: TopicMetadata) =>
    toTopicEvidence(metadata, isInternalTopic(metadata)),
  )

  constructor(metadata: TopicMetadata) {
    this.metadata = metadata
  }

  /** What the metadata alone says. */
  get listed(): TopicEvidence {
    return this.#describe(this.metadata)
  }

  get evidence(): TopicEvidence {
    return addReplication(this.listed, this.replication)
  }

  get isDue(): boolean {
    return this.#dueAt.size > 0
  }

  /** Notes that the end offsets are to be measured. */
  markDue(now: number): void {
    for (const { partition } of this.metadata.partitions) {
      if (this.ends[partition] !== null && !this.#dueAt.has(partition))
        this.#dueAt.set(partition, now)
    }
  }

  /** Forgets the due offsets that `isLost` accepts. Returns whether there were any. */
  expire(isLost: (dueAt: number, leaderId: number) => boolean): boolean {
    const { size } = this.#dueAt
    for (const { partition, leaderId } of size === 0 ? [] : this.metadata.partitions) {
      const dueAt = this.#dueAt.get(partition)
      if (dueAt === undefined || !isLost(dueAt, leaderId)) continue
      this.#dueAt.delete(partition)
      this.ends[partition] = this.starts[partition] = null
      this.writtenTo[partition] = undefined
    }
    return this.#dueAt.size < size
  }

  /** Records the end offsets from one broker. */
  setEnds(at: number, ends: readonly OffsetOf[], { isDetailed }: { isDetailed: boolean }): void {
    let added = 0
    for (const { partition, offset } of ends) {
      const before = this.ends[partition]
      // The end offset goes back if a leader truncates its log.
      const growth = before == null || offset < before ? 0 : Number(offset - before)
      added += growth
      this.#hasGap ||= before === null
      this.ends[partition] = offset
      this.#dueAt.delete(partition)
      this.#counted.add(partition)
      if (!isDetailed) continue
      this.writtenTo[partition] ??= new Flow()
      this.writtenTo[partition].add(at, growth)
    }
    if (!isDetailed) this.writtenTo.length = 0
    this.#pending += added
  }

  #pending = 0

  /** Ends a measurement of the rate, once each partition has answered or is unknown. */
  finish(at: number): void {
    const { error, partitions } = this.metadata
    // Nothing is written to a partition without a leader.
    const left = partitions.filter(
      ({ partition, leaderId }) => leaderId >= 0 && !this.#counted.has(partition),
    )
    if (left.some(({ partition }) => this.ends[partition] !== null)) return
    this.written.add(at, this.#pending, this.#hasGap || left.length > 0 || error !== 'NONE')
    this.#pending = 0
    this.#counted.clear()
    this.#hasGap = false
  }

  get lacksStart(): boolean {
    return this.metadata.partitions.some(({ partition }) => this.starts[partition] == null)
  }

  setStarts(
    starts: readonly { readonly partition: number; readonly offset: bigint | null }[],
  ): void {
    for (const { partition, offset } of starts) this.starts[partition] = offset
  }

  /** Records the sizes from all brokers that have answered. */
  setSizes(brokers: readonly ReplicaSizes[]): void {
    const replicas = brokers.flatMap((sizes) => [...(sizes.get(this.metadata.name) ?? [])])
    const largest: (bigint | null)[] = []
    let bytes: bigint | null = null
    for (const [partition, size] of replicas) {
      bytes = (bytes ?? 0n) + size
      if (size >= (largest[partition] ?? 0n)) largest[partition] = size
    }
    this.sizes = largest
    this.bytes = bytes
  }

  countUnanswered(findContact: (brokerId: number) => Contact): void {
    const contacts = this.metadata.partitions.flatMap(({ leaderId }) =>
      leaderId < 0 ? [] : findContact(leaderId),
    )
    this.#unreachable = contacts.filter((contact) => contact === 'unreachable').length
    this.#unconfirmed = contacts.filter((contact) => contact instanceof Unknown).length
  }

  /** Returns the same object as before if nothing has changed. */
  view(): TopicView {
    const { name, isInternal, minIsr, partitions } = this.evidence
    const next: TopicView = {
      name,
      topicId: this.metadata.topicId,
      isInternal,
      partitions: partitions.length,
      replicationFactor: (partitions[0] && countReplicas(partitions[0])) || null,
      records: this.#records(),
      bytes: this.bytes,
      recordsPerSecond: this.written.perSecond,
      isRateLowerBound: this.written.isLowerBound,
      rates: this.written.steps,
      underReplicated: partitions.filter(isUnderReplicated).length,
      belowMinIsr: partitions.filter((partition) => isBelowMinIsr(partition, minIsr)).length,
      offline: partitions.filter(({ leader }) => leader === null).length,
      unreachable: this.#unreachable,
      unconfirmed: this.#unconfirmed,
      groups: this.groups,
    }
    if (this.#view === null || !isSame(this.#view, next)) this.#view = next
    return this.#view
  }

  #records(): bigint | null {
    if (this.metadata.error !== 'NONE') return null
    let sum = 0n
    for (const { partition } of this.metadata.partitions) {
      const [start, end] = [this.starts[partition], this.ends[partition]]
      if (start == null || end == null) return null
      sum += countOffsets(start, end)
    }
    return sum
  }

  partitionViews(ends: ReadonlyMap<number, ReadonlyMap<number, bigint>>): PartitionView[] {
    const { partitions } = this.evidence
    return this.metadata.partitions.map(
      ({ partition, leaderId, leaderEpoch }, index): PartitionView => {
        const { replicas, isr, reassignment } = partitions[index]!
        const leaderEnd = ends.get(leaderId)?.get(partition)
        return {
          partition,
          leader: leaderId < 0 ? null : leaderId,
          leaderEpoch,
          replicas,
          isr,
          ...(reassignment && { reassignment }),
          start: this.starts[partition] ?? null,
          end: this.ends[partition] ?? null,
          bytes: this.sizes[partition] ?? null,
          recordsPerSecond: this.writtenTo[partition]?.perSecond ?? null,
          lagOfReplicas: replicas.flatMap((broker) => {
            const end = ends.get(broker)?.get(partition)
            if (broker === leaderId || end === undefined || leaderEnd === undefined) return []
            return [{ broker, lag: leaderEnd > end ? leaderEnd - end : 0n }]
          }),
        }
      },
    )
  }
}

export type OffsetOf = { readonly partition: number; readonly offset: bigint }

/** Whether two views have the same fields. Arrays are compared by identity. */
export function isSame<T extends object>(a: T, b: T): boolean {
  for (const name in a) if (a[name] !== b[name]) return false
  return true
}
