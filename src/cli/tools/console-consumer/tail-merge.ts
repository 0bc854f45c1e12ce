/**
 * Merges the partitions of a bounded `--tail` by timestamp, and keeps the order of each partition.
 * It holds one fetched run for each partition, and pauses the partition until that run is used up,
 * so memory doesn't grow with the number of records.
 */
import { lastWhere } from '../../../base/last-where.ts'
import type { RecordRun } from '../../../client/consumer/record-run.ts'
import type { Consumer } from '../../../client/consumer.ts'
import { comparePartitions, keyOf, type TopicPartition } from '../../../client/topic-partition.ts'
import type { RecordCursor } from '../../../protocol/batch/cursor.ts'
import { sliceMs } from './idle-timers.ts'
import { describePartition } from './ledger.ts'
import type { RunSource } from './run-source.ts'
import type { Bounds } from './select/bounds.ts'

/** A run whose cursor is at its oldest record that hasn't been printed. */
interface Head {
  readonly run: RecordRun
  readonly end: bigint
  timestamp: bigint
}

/** How long the other partitions are held back for one that delivers nothing. */
const waitMsMax = 5000

interface Options {
  readonly warn: (text: string) => void
  /** How long the read waits for a record. Negative for no limit. */
  readonly timeoutMs: number
}

/** The merge is also its own run, which ends where a partition has to deliver more. */
export class TailMerge implements RunSource<TailMerge> {
  /** The bytes that the last poll has added. */
  size = 0
  readonly #consumer: Consumer
  readonly #bounds: Bounds
  readonly #warn: (text: string) => void
  readonly #waitMs: number
  #heldMs = 0
  /** The oldest is last. */
  readonly #heads: Head[] = []
  /** The partitions without a head, whose next record may be the oldest. */
  readonly #awaited = new Map<string, TopicPartition>()
  /** The partitions that were passed over, because they didn't deliver in time. */
  readonly #late = new Set<string>()
  #current: Head | null = null

  /** The consumer must already have its partitions. */
  constructor(consumer: Consumer, bounds: Bounds, { warn, timeoutMs }: Options) {
    this.#consumer = consumer
    this.#bounds = bounds
    this.#warn = warn
    this.#waitMs = timeoutMs < 0 ? waitMsMax : Math.min(waitMsMax, timeoutMs)
    for (const at of consumer.assignment()) this.#awaited.set(keyOf(at), at)
  }

  get isHolding(): boolean {
    return this.#heads.length > 0
  }

  get rest(): TailMerge | null {
    return this.#current === null ? null : this
  }

  take(fetched: RecordRun | null): TailMerge | null {
    if (fetched === null && !this.isHolding) return null
    this.size = fetched?.size ?? 0
    this.#heldMs = fetched === null ? this.#heldMs + sliceMs : 0
    if (fetched !== null) this.#add(fetched)
    else if (this.#heldMs >= this.#waitMs) this.#stopWaiting()
    return this
  }

  #add(run: RecordRun): void {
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

  /** `next` never passes the end of a range. */
  findEnd(): null {
    return null
  }

  finish(_run: TailMerge, unprocessed: bigint | null): void {
    if (unprocessed === null) return
    this.#heads.push(this.#current!)
    this.#current = null
  }

  /** Goes on without the awaited partitions, so that one outage doesn't hold back the others. */
  #stopWaiting(): void {
    this.#heldMs = 0
    for (const key of this.#awaited.keys()) this.#late.add(key)
    this.#awaited.clear()
  }

  /** A merge never commits, so a failure has nothing to undo. */
  abort(): void {}

  /** Moves the consumer's positions back to the records that weren't printed. */
  close(): void {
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
    const later = lastWhere(heads.length, (index) => isBefore(head, heads[index]!))
    heads.splice(later + 1, 0, head)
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
