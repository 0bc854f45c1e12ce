/**
 * Fetched records of one partition. There is no object for each record: after `next()` the cursor
 * has the places of key, value and headers. The record then counts as processed, and the consumer's
 * position is the offset after it.
 */
import type { RecordCursor } from '../../protocol/batch/cursor.ts'
import { ensureIntact, isIntact } from '../../protocol/batch/integrity.ts'
import * as layout from '../../protocol/batch/layout.ts'
import { KafkaError } from '../../protocol/errors.ts'
import type { AbortedTransactions } from './aborted-transactions.ts'

export type FetchedRecords = {
  readonly topic: string
  readonly topicId?: string | null
  readonly partition: number
  /** The broker that sent them. */
  readonly brokerId?: number
  readonly bytes: Uint8Array
  /** The first batch may begin with records before this offset, which are skipped. */
  readonly startOffset: bigint
  /** Null for `read_uncommitted`. */
  readonly aborted: AbortedTransactions | null
  readonly checkCrcs: boolean
  /** Called when the consumer is past the last record. */
  readonly onPassed?: () => void
}

export class RecordRun {
  readonly topic: string
  readonly partition: number
  /** At the record that `next` has reached. */
  readonly cursor: RecordCursor
  /** Of the current batch; −1 in old formats. */
  leaderEpoch = -1
  readonly #fetched: FetchedRecords
  /** The current batch, by its place in the bytes. */
  #batchStart = 0
  #batchEnd = 0
  #isInBatch = false
  #firstDelta = 0
  /** The position before the first record of the current batch, and after its last one. */
  #nextOffset: bigint
  #lastOffset = -1n
  #lastEpoch: number | null = null
  #isOver = false

  constructor(fetched: FetchedRecords, cursor: RecordCursor) {
    this.#fetched = fetched
    this.topic = fetched.topic
    this.partition = fetched.partition
    this.cursor = cursor
    this.#nextOffset = fetched.startOffset
  }

  /** Returns false after the last record. Throws a KafkaError for a corrupt batch. */
  next(): boolean {
    for (;;) {
      if (this.#isInBatch) {
        while (this.cursor.next()) {
          const { offsetDelta } = this.cursor
          if (offsetDelta >= this.#firstDelta) return true
        }
        this.#leaveBatch()
      }
      if (this.#isOver || !this.#enterBatch()) return false
    }
  }

  get topicId(): string | null {
    return this.#fetched.topicId ?? null
  }

  get size(): number {
    return this.#fetched.bytes.length
  }

  /** The batch of the current record, as it was fetched. */
  get batch(): Uint8Array {
    return this.#fetched.bytes.subarray(this.#batchStart, this.#batchEnd)
  }

  get lastOffsetOfBatch(): bigint {
    return this.#lastOffset
  }

  /** Whether the current record was written in a transaction. */
  get isTransactional(): boolean {
    const { bytes } = this.#fetched
    return (
      layout.magicOf(bytes, this.#batchStart) >= 2 &&
      layout.isTransactional(bytes, this.#batchStart)
    )
  }

  get isOver(): boolean {
    return this.#isOver
  }

  /** The offset after the current record, or after skipped ones. */
  get position(): bigint {
    if (!this.#isInBatch || this.cursor.offsetDelta < this.#firstDelta) return this.#nextOffset
    return this.cursor.offset() + 1n
  }

  /** The leader epoch of the record before the position. */
  get positionEpoch(): number | null {
    return this.#lastEpoch
  }

  offset(): bigint {
    return this.cursor.offset()
  }

  timestamp(): bigint {
    return this.cursor.timestamp()
  }

  /** The consumer's position is after the last record, and nobody reads the run any more. */
  passed(): void {
    this.#fetched.onPassed?.()
  }

  /** Skips the rest, because the position was set or the partition revoked. */
  end(): void {
    if (this.#isInBatch) this.#nextOffset = this.position
    this.#isInBatch = false
    this.#isOver = true
  }

  #leaveBatch(): void {
    this.#isInBatch = false
    this.#nextOffset = this.#lastOffset + 1n
  }

  /** Opens the next batch, without control batches and those of aborted transactions. */
  #enterBatch(): boolean {
    const { bytes, aborted, checkCrcs, startOffset } = this.#fetched
    for (;;) {
      const at = this.#batchEnd
      const size = layout.wholeBatchSize(bytes, at)
      if (size === 0) {
        this.#isOver = true
        return false
      }
      if (checkCrcs) this.#ensureIntact(at)
      this.#batchStart = at
      this.#batchEnd = at + size
      if (layout.magicOf(bytes, at) < 2) return this.#openLegacy(startOffset)
      this.#lastOffset = layout.lastOffsetOf(bytes, at)
      this.leaderEpoch = layout.leaderEpochOf(bytes, at)
      this.#lastEpoch = this.leaderEpoch < 0 ? null : this.leaderEpoch
      if (this.#lastOffset >= startOffset && !this.#isSkipped(aborted)) {
        this.#open(startOffset)
        return true
      }
      this.#leaveBatch()
    }
  }

  /** A broker doesn't check the records that it sends, so only its consumers see the damage. */
  #ensureIntact(at: number): void {
    const { bytes, brokerId } = this.#fetched
    try {
      ensureIntact(bytes, at)
    } catch (cause) {
      if (!(cause instanceof KafkaError) || brokerId === undefined) throw cause
      const name = `${this.topic}-${this.partition}`
      throw new KafkaError(
        cause.error,
        `${name} on broker ${brokerId}, offset ${this.#nextOffset}: ${cause.message}. The next readable offset is ${findReadableOffset(bytes, at)}. If another replica is in sync, refill this one: stop broker ${brokerId}, wait for a new leader, move ${name} out of the broker's log directory, and start it again`,
        { cause, javaText: cause.message },
      )
    }
  }

  #isSkipped(aborted: AbortedTransactions | null): boolean {
    const { bytes } = this.#fetched
    const at = this.#batchStart
    const producerId = layout.producerIdOf(bytes, at)
    const isTransactional = layout.isTransactional(bytes, at)
    const isAborted =
      aborted?.includes({ lastOffset: this.#lastOffset, producerId, isTransactional }) ?? false
    if (!layout.isControl(bytes, at)) return isAborted
    aborted?.endAt(producerId, this.cursor.open(bytes, at))
    return true
  }

  #open(startOffset: bigint): void {
    const { bytes } = this.#fetched
    const baseOffset = layout.baseOffsetOf(bytes, this.#batchStart)
    this.#firstDelta = startOffset > baseOffset ? Number(startOffset - baseOffset) : 0
    this.cursor.open(bytes, this.#batchStart)
    this.cursor.offsetDelta = -1
    this.#isInBatch = true
  }

  /** A message of an old format. A compressed one has the offset of its last inner message. */
  #openLegacy(startOffset: bigint): boolean {
    const { bytes } = this.#fetched
    this.#lastOffset = layout.baseOffsetOf(bytes, this.#batchStart)
    this.leaderEpoch = -1
    this.cursor.open(bytes, this.#batchStart)
    const { baseOffset } = this.cursor
    this.#firstDelta = startOffset > baseOffset ? Number(startOffset - baseOffset) : 0
    this.cursor.offsetDelta = -1
    this.#isInBatch = true
    return true
  }
}

/** Where reading can go on after the damaged batch. Its own header is only the last resort. */
function findReadableOffset(bytes: Uint8Array, damagedAt: number): bigint {
  let last = damagedAt
  try {
    for (const at of layout.batches(bytes, damagedAt)) {
      if (layout.magicOf(bytes, at) >= 2 && isIntact(bytes, at))
        return layout.baseOffsetOf(bytes, at)
      if (isIntact(bytes, at)) break
      last = at
    }
  } catch (error) {
    if (!(error instanceof KafkaError)) throw error
  }
  return layout.findNextOffset(bytes.subarray(last, last + layout.sizeOf(bytes, last)))!
}
