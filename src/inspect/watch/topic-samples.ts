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
  readonly ends: (bigint | null)[] = []
  readonly starts: (bigint | null)[] = []
  /** The size of the largest replica of each partition. */
  sizes: readonly (bigint | null)[] = []
  bytes: bigint | null = null
  groups: readonly string[] = []
  readonly written = new Flow()
  /** The rate of each partition. Only measured while the partitions are on the screen. */
  readonly writtenTo: Flow[] = []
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

  /** Records the end offsets from one broker. */
  setEnds(at: number, ends: readonly OffsetOf[], { isDetailed }: { isDetailed: boolean }): void {
    let added = 0
    for (const { partition, offset } of ends) {
      const before = this.ends[partition]
      // The end offset goes back if a leader truncates its log.
      const growth = before == null || offset < before ? 0 : Number(offset - before)
      added += growth
      this.ends[partition] = offset
      if (!isDetailed) continue
      this.writtenTo[partition] ??= new Flow()
      this.writtenTo[partition].add(at, growth)
    }
    if (!isDetailed) this.writtenTo.length = 0
    this.#pending += added
  }

  #pending = 0

  /** Ends a measurement, after all brokers have answered. */
  finish(at: number): void {
    this.written.add(at, this.#pending)
    this.#pending = 0
  }

  setStarts(starts: readonly OffsetOf[]): void {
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
