/** Tells a consumer that reads ranges of offsets when it has finished. */
import type { RebalanceListener } from '../../../../client/consumer/subscription.ts'
import type { Consumer } from '../../../../client/consumer.ts'
import type { TopicPartition } from '../../../../client/topic-partition.ts'
import type { Range } from './range.ts'

export class Bounds {
  readonly #consumer: Consumer
  readonly #ends: ReadonlyMap<string, bigint | null>
  /** Whether an empty assignment means that there is nothing to read. */
  #isSettled = false

  constructor(consumer: Consumer, ranges: readonly Range[]) {
    this.#consumer = consumer
    this.#ends = new Map(ranges.map(({ topic, partition, end }) => [`${topic}:${partition}`, end]))
  }

  /** Reads the ranges without a group. */
  assign(ranges: readonly Range[]): void {
    const unread = ranges.filter(({ start, end }) => end === null || start < end)
    this.#consumer.assign(unread)
    for (const range of unread) this.#consumer.seek(range, range.start)
    this.#isSettled = true
  }

  /** For a member of a group. With KIP-848, an empty first assignment may be followed by more. */
  readonly listener: RebalanceListener = {
    assigned: () => {
      this.#isSettled = this.#consumer.settings.groupProtocol === 'classic'
    },
    revoked: () => {
      this.#isSettled = false
    },
  }

  /** The first offset that isn't read, or null. A partition that was added later is skipped. */
  findEnd({ topic, partition }: TopicPartition): bigint | null {
    const end = this.#ends.get(`${topic}:${partition}`)
    return end === undefined ? 0n : end
  }

  /** Pauses the partitions that have been read, and returns whether that is all of them. */
  pauseFinished(): boolean {
    const assigned = this.#consumer.assignment()
    const finished = assigned.filter((at) => {
      const [position, end] = [this.#consumer.position(at), this.findEnd(at)]
      return position !== null && end !== null && position >= end
    })
    this.#consumer.pause(finished)
    return finished.length === assigned.length && (assigned.length > 0 || this.#isSettled)
  }
}
