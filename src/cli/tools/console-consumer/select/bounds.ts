/** Tells a consumer that reads ranges of offsets when it has finished. */
import type { RebalanceListener } from '../../../../client/consumer/subscription.ts'
import type { Consumer } from '../../../../client/consumer.ts'
import { keyOf, type TopicPartition } from '../../../../client/topic-partition.ts'
import type { LateRanges } from './late-ranges.ts'
import type { Range } from './range.ts'

export class Bounds {
  /** Set if some partitions have no range yet. */
  late: LateRanges | null = null
  readonly #consumer: Consumer
  readonly #ends = new Map<string, bigint | null>()
  /** Whether an empty assignment means that there is nothing to read. */
  #isSettled = false
  readonly #topics = new Set<string>()
  readonly #onLeave: (at: TopicPartition) => void

  /** `onLeave` is called for each partition that the group takes away. */
  constructor(consumer: Consumer, ranges: readonly Range[], onLeave: (at: TopicPartition) => void) {
    this.#consumer = consumer
    this.#onLeave = onLeave
    this.add(ranges)
  }

  add(ranges: readonly Range[]): void {
    const consumer = this.#consumer
    for (const { topic, partition, end } of ranges) {
      this.#topics.add(topic)
      this.#ends.set(`${topic}:${partition}`, end)
    }
    // A member of a group has paused the partitions that had no range.
    const added = new Set(ranges.map(keyOf))
    consumer.resume(consumer.assignment().filter((at) => added.has(keyOf(at))))
  }

  /** Also reads these ranges, without joining a group. */
  assign(ranges: readonly Range[], { startsAtCommits }: { startsAtCommits: boolean }): void {
    const unread = ranges.filter(({ start, end }) => startsAtCommits || end === null || start < end)
    this.#consumer.assign([...this.#consumer.assignment(), ...unread])
    if (!startsAtCommits) for (const range of unread) this.#consumer.seek(range, range.start)
    this.#isSettled = true
  }

  /** For a member of a group. With KIP-848, an empty first assignment may be followed by more. */
  readonly listener: RebalanceListener = {
    assigned: () => {
      this.#isSettled = this.#consumer.settings.groupProtocol === 'classic'
    },
    revoked: (partitions) => {
      for (const at of partitions) this.#onLeave(at)
      this.#isSettled = false
    },
  }

  /** The first offset that isn't read, or null. A partition without a range is skipped. */
  findEnd({ topic, partition }: TopicPartition): bigint | null {
    const end = this.#ends.get(`${topic}:${partition}`)
    return end === undefined ? 0n : end
  }

  /** Whether all that is left to read is in deleted topics. */
  get isRestDeleted(): boolean {
    const left = this.#listUnfinished().map(({ topic }) => topic)
    const topics = left.length > 0 ? left : [...this.#topics]
    return topics.length > 0 && topics.every((topic) => this.#consumer.isDeleted(topic))
  }

  #listUnfinished(): TopicPartition[] {
    return this.#consumer.assignment().filter((at) => !this.isFinished(at))
  }

  /** Whether all that is left to read is in partitions without a leader that responds. */
  get isCutOff(): boolean {
    const { cluster } = this.#consumer
    const left = this.#listUnfinished()
    const isOut = ({ topic, partition }: TopicPartition) =>
      !this.#consumer.isReadable({ topic, partition }) ||
      !cluster.outages.isResponsive(cluster.leaderOf(topic, partition)?.id ?? -1)
    return left.length > 0 && left.every(isOut)
  }

  isFinished(at: TopicPartition): boolean {
    const [position, end] = [this.#consumer.position(at), this.findEnd(at)]
    return end === 0n || (position !== null && end !== null && position >= end)
  }

  /** Pauses the partitions that have been read, and returns whether that is all of them. */
  pauseFinished(): boolean {
    const assigned = this.#consumer.assignment()
    const finished = assigned.filter((at) => this.isFinished(at))
    this.#consumer.pause(finished)
    return finished.length === assigned.length && (assigned.length > 0 || this.#isSettled)
  }
}
