/**
 * The records of one partition that a ShareFetch has acquired, and what became of them. A response
 * has whole batches, so `next()` leaves out the records that were not acquired. Acquired offsets
 * without a record, such as those of transaction markers, are acknowledged as gaps.
 */
import { assert } from '../../base/assert.ts'
import { RecordCursor } from '../../protocol/batch/cursor.ts'
import { RecordRun } from '../consumer/record-run.ts'
import type { TopicPartition } from '../topic-partition.ts'

/**
 * A released record is delivered again, and an accepted or rejected one is not. A renewed record
 * stays with this member, which has to acknowledge it again (KIP-1222).
 */
export type AcknowledgeType = 'accept' | 'release' | 'reject' | 'renew'

/** A ShareFetch and a ShareAcknowledge name topics by their ids. */
export type SharePartition = TopicPartition & { readonly topicId: string }

export type AcknowledgementBatch = {
  readonly firstOffset: bigint
  readonly lastOffset: bigint
  readonly acknowledgeTypes: number[]
}

export type AcquiredRecords = {
  readonly firstOffset: bigint
  readonly lastOffset: bigint
  readonly deliveryCount: number
}

export const acknowledgeTypeIds = { gap: 0, accept: 1, release: 2, reject: 3, renew: 4 } as const
const unacknowledged = -1
const taken = -2
const renewed = -3

/** Offsets relative to the first acquired one. */
type Span = { first: number; last: number }
type Decided = Span & { readonly type: number }

export class ShareRun {
  readonly topic: string
  readonly topicId: string
  readonly partition: number
  /** At the record that `next` has reached. */
  readonly cursor = new RecordCursor()
  /** How often the current record was delivered, with this time. */
  deliveryCount = 0
  readonly #records: RecordRun
  readonly #base: bigint
  /** The acquired offsets that `next` has not reached, the lowest last. */
  readonly #ahead: (Span & { readonly deliveryCount: number })[]
  /** The offset and the acknowledgement of each record that `next` has given. */
  readonly #offsets: number[] = []
  readonly #types: number[] = []
  /** The acknowledgements of offsets that `next` has not given. */
  #skipped: Decided[] = []
  #batchBaseOffset = -1n
  #batchDelta = 0

  /** `acquired` is sorted and not empty. */
  constructor(
    { topic, topicId, partition }: SharePartition,
    fetched: { bytes: Uint8Array; acquired: readonly AcquiredRecords[]; checkCrcs: boolean },
  ) {
    const { bytes, acquired, checkCrcs } = fetched
    const startOffset = acquired[0]!.firstOffset
    this.topic = topic
    this.topicId = topicId
    this.partition = partition
    this.#base = startOffset
    this.#ahead = acquired
      .map(({ firstOffset, lastOffset, deliveryCount }) => ({
        first: Number(firstOffset - startOffset),
        last: Number(lastOffset - startOffset),
        deliveryCount,
      }))
      .reverse()
    this.#records = new RecordRun(
      { topic, partition, bytes, startOffset, aborted: null, checkCrcs },
      this.cursor,
    )
  }

  /**
   * Returns false after the last record. Throws a KafkaError for a corrupt batch, and releases the
   * rest of the run.
   */
  next(): boolean {
    while (!this.isOver && this.#nextInBatches()) {
      const offset = this.#relativeOffset()
      this.#skipTo(offset, acknowledgeTypeIds.gap)
      const range = this.#ahead.at(-1)
      if (range === undefined || offset < range.first) continue
      if (range.first++ === range.last) this.#ahead.pop()
      this.deliveryCount = range.deliveryCount
      this.#offsets.push(offset)
      this.#types.push(unacknowledged)
      return true
    }
    this.#skipTo(Number.POSITIVE_INFINITY, acknowledgeTypeIds.gap)
    return false
  }

  get isOver(): boolean {
    return this.#ahead.length === 0
  }

  get size(): number {
    return this.#records.size
  }

  /** Of the current batch. */
  get leaderEpoch(): number {
    return this.#records.leaderEpoch
  }

  offset(): bigint {
    return this.cursor.offset()
  }

  /** Acknowledges the current record, or an earlier one. The consumer sends this later. */
  acknowledge(type: AcknowledgeType, offset = this.offset()): void {
    const index = this.#offsets.lastIndexOf(Number(offset - this.#base))
    assert(
      index >= 0 && this.#types[index] !== taken,
      `offset ${offset} is not acquired by this consumer`,
    )
    this.#types[index] = acknowledgeTypeIds[type]
  }

  /** Acknowledges all records that `next` has given and that have no acknowledgement yet. */
  acknowledgeAll(type: AcknowledgeType): void {
    const types = this.#types
    for (let i = 0; i < types.length; i++) {
      if (types[i] === unacknowledged) types[i] = acknowledgeTypeIds[type]
    }
  }

  get hasUnacknowledged(): boolean {
    return this.#types.includes(unacknowledged)
  }

  get hasRenewed(): boolean {
    return this.#types.includes(renewed)
  }

  /** The acknowledgements since the last call, in any order. */
  takeAcknowledgements(): AcknowledgementBatch[] {
    const spans = this.#skipped
    this.#skipped = []
    let span: Decided | null = null
    for (let i = 0; i < this.#types.length; i++) {
      const type = this.#types[i]!
      if (type < 0) continue
      const offset = this.#offsets[i]!
      this.#types[i] = type === acknowledgeTypeIds.renew ? renewed : taken
      if (span !== null && span.type === type && span.last === offset - 1) span.last = offset
      else {
        span = { first: offset, last: offset, type }
        spans.push(span)
      }
    }
    return spans.map(({ first, last, type }) => ({
      firstOffset: this.#base + BigInt(first),
      lastOffset: this.#base + BigInt(last),
      acknowledgeTypes: [type],
    }))
  }

  #nextInBatches(): boolean {
    try {
      return this.#records.next()
    } catch (error) {
      this.#skipTo(Number.POSITIVE_INFINITY, acknowledgeTypeIds.release)
      throw error
    }
  }

  #relativeOffset(): number {
    const { baseOffset, offsetDelta } = this.cursor
    if (baseOffset !== this.#batchBaseOffset) {
      this.#batchBaseOffset = baseOffset
      this.#batchDelta = Number(baseOffset - this.#base)
    }
    return this.#batchDelta + offsetDelta
  }

  /** Acknowledges the acquired offsets before this one that `next` has not given. */
  #skipTo(offset: number, type: number): void {
    for (let range = this.#ahead.at(-1); range !== undefined; range = this.#ahead.at(-1)) {
      if (range.first >= offset) return
      this.#skipped.push({ first: range.first, last: Math.min(range.last, offset - 1), type })
      if (range.last < offset) this.#ahead.pop()
      else range.first = offset
    }
  }
}
