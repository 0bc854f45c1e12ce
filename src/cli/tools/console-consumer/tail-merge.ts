/**
 * Merges the partitions of a bounded `--tail` by timestamp, and keeps the order of each partition.
 * It holds one fetched run for each partition, and pauses the partition until that run is used up,
 * so memory doesn't grow with the number of records.
 */
import type { RecordRun } from '../../../client/consumer/record-run.ts'
import type { Consumer } from '../../../client/consumer.ts'
import { comparePartitions, keyOf, type TopicPartition } from '../../../client/topic-partition.ts'
import type { RecordCursor } from '../../../protocol/batch/cursor.ts'
import { describePartition } from './ledger.ts'
import type { Bounds } from './select/bounds.ts'

/** A run whose cursor is at its oldest record that hasn't been printed. */
interface Head {
  readonly run: RecordRun
  readonly end: bigint
  timestamp: bigint
}

/** After `next()`, this is a view of the current record, like a run. */
export class TailMerge {
  readonly #consumer: Consumer
  readonly #bounds: Bounds
  readonly #warn: (text: string) => void
  /** The oldest is last. */
  readonly #heads: Head[] = []
  /** The partitions without a head, whose next record may be the oldest. */
  readonly #awaited = new Map<string, TopicPartition>()
  /** The partitions that were passed over, because they didn't deliver in time. */
  readonly #late = new Set<string>()
  #current: Head | null = null

  /** The consumer must already have its partitions. */
  constructor(consumer: Consumer, bounds: Bounds, warn: (text: string) => void) {
    this.#consumer = consumer
    this.#bounds = bounds
    this.#warn = warn
    for (const at of consumer.assignment()) this.#awaited.set(keyOf(at), at)
  }

  /** Whether fetched records are waiting to be printed. */
  get isHolding(): boolean {
    return this.#heads.length > 0
  }

  add(run: RecordRun): void {
    this.#awaited.delete(keyOf(run))
    if (this.#late.delete(keyOf(run))) {
      this.#warn(`${describePartition(run)} responded late, so the output isn't sorted by time`)
    }
    this.#consumer.pause([run])
    this.#advance({ run, end: this.#bounds.findEnd(run)!, timestamp: 0n })
  }

  /** Returns false if all records are used up, or if a partition has to deliver more first. */
  next(): boolean {
    const previous = this.#current
    this.#current = null
    if (previous !== null) this.#advance(previous)
    for (const [key, at] of this.#awaited) {
      if (!this.#bounds.isFinished(at)) return false
      this.#awaited.delete(key)
    }
    this.#current = this.#heads.pop() ?? null
    return this.#current !== null
  }

  /** Undoes the last `next`. */
  putBack(): void {
    this.#heads.push(this.#current!)
    this.#current = null
  }

  /** Goes on without the awaited partitions, so that one outage doesn't hold back the others. */
  stopWaiting(): void {
    for (const key of this.#awaited.keys()) this.#late.add(key)
    this.#awaited.clear()
  }

  /** Moves the consumer's positions back to the records that weren't printed. */
  rewind(): void {
    for (const { run } of this.#heads.splice(0)) this.#consumer.seek(run, run.offset())
  }

  #advance(head: Head): void {
    const { run, end } = head
    if (run.next() && run.offset() < end) {
      head.timestamp = run.timestamp()
      this.#insert(head)
    } else if (!this.#bounds.isFinished(run)) {
      const at = { topic: run.topic, partition: run.partition }
      this.#awaited.set(keyOf(at), at)
      this.#consumer.resume([at])
    }
  }

  #insert(head: Head): void {
    const heads = this.#heads
    let [low, high] = [0, heads.length]
    while (low < high) {
      const middle = (low + high) >>> 1
      if (isBefore(head, heads[middle]!)) low = middle + 1
      else high = middle
    }
    heads.splice(low, 0, head)
  }

  get topic(): string {
    return this.#current!.run.topic
  }

  get partition(): number {
    return this.#current!.run.partition
  }

  get leaderEpoch(): number {
    return this.#current!.run.leaderEpoch
  }

  get cursor(): RecordCursor {
    return this.#current!.run.cursor
  }

  get isTransactional(): boolean {
    return this.#current!.run.isTransactional
  }

  /** A placeholder: the position is only needed for commits, and a merge never commits. */
  readonly position = -1n

  offset(): bigint {
    return this.#current!.run.offset()
  }
}

const isBefore = (one: Head, other: Head): boolean =>
  one.timestamp === other.timestamp
    ? comparePartitions(one.run, other.run) < 0
    : one.timestamp < other.timestamp
