/**
 * The idempotent and transactional producers of one partition (KIP-98).
 *
 * Appends and recovery both change the state only through `apply`, so they give the same result.
 *
 * Invariant: This is the state of the log just before `endOffset`.
 */

import * as layout from '../../protocol/batch/layout.ts'
import { lastSequence } from '../../protocol/batch/sequence.ts'
import type { ProducerEntries } from '../../protocol/records/files.ts'
import * as fields from '../segments/batch-fields.ts'
import { checkBatch, checkMarker, type Fault, type HeldBatches, type Origin } from './check.ts'
import {
  addBatch,
  findDuplicate,
  newEntry,
  type ProducerEntry,
  type SentBatch,
  setEpoch,
} from './entry.ts'
import { endTxnMarkerOf } from './marker.ts'

/** A transaction whose marker was written. */
export interface EndedTransaction {
  readonly producerId: bigint
  readonly firstOffset: bigint
  /** The offset of the marker. */
  readonly lastOffset: bigint
  readonly aborted: boolean
}

export interface ActiveProducer {
  readonly producerId: bigint
  readonly producerEpoch: number
  readonly lastSequence: number
  readonly lastTimestamp: bigint
  readonly coordinatorEpoch: number
  readonly currentTxnStartOffset: bigint
}

export class ProducerState {
  endOffset = 0n
  /**
   * True after a snapshot was loaded. A snapshot has only the last batch of each producer, but a
   * client may send any of the last five again.
   */
  lacksBatches = false
  readonly #producers = new Map<bigint, ProducerEntry>()
  /**
   * Batches that wait for the transaction coordinator, by producer id. An entry stays until one of
   * its batches is appended.
   */
  readonly #held = new Map<bigint, HeldBatches>()
  /** The first offset of each open transaction, by producer id. */
  readonly #openTransactions = new Map<bigint, bigint>()
  /** Ended transactions whose marker is not yet below the high watermark. */
  #unreplicated: EndedTransaction[] = []
  /**
   * The lowest first offset of all open and unreplicated transactions. Stored because each append
   * needs it.
   */
  #firstUnstableOffset: bigint | null = null

  get size(): number {
    return this.#producers.size
  }

  get(producerId: bigint): ProducerEntry | undefined {
    return this.#producers.get(producerId)
  }

  /** Whether the producer has an open transaction with this epoch in the partition. */
  isInTransaction(producerId: bigint, producerEpoch: number): boolean {
    const entry = this.#producers.get(producerId)
    return entry?.transactionStart != null && entry.epoch === producerEpoch
  }

  duplicate(batch: Uint8Array, at: number): SentBatch | null {
    const entry = this.#producers.get(layout.producerIdOf(batch, at))
    return entry === undefined ? null : findDuplicate(entry, batch, at)
  }

  /**
   * Notes a batch that waits for the transaction coordinator. If the coordinator refuses, the
   * client sends the batch again.
   */
  hold(batch: Uint8Array, { isFromZero, now }: { isFromZero: boolean; now: number }): void {
    const producerId = layout.producerIdOf(batch)
    const epoch = layout.producerEpochOf(batch)
    const sequence = layout.baseSequenceOf(batch)
    const held = this.#held.get(producerId)
    if (held === undefined || epoch > held.epoch) {
      this.#held.set(producerId, { epoch, lowestSequence: sequence, isFromZero, since: now })
    } else if (epoch === held.epoch && sequence < held.lowestSequence) {
      held.lowestSequence = sequence
    }
  }

  /** Why the batch must not be appended; null if it may. */
  fault(
    batch: Uint8Array,
    at: number,
    place: { topicPartition: string; offset: bigint; origin: Origin; transactionVersion: number },
  ): Fault | null {
    const producerId = fields.producerIdOf(batch, at)
    if (producerId < 0n) return null
    const entry = this.#producers.get(producerId)
    if (!layout.isControl(batch, at)) {
      return checkBatch({ entry, held: this.#held.get(producerId) }, batch, at, place)
    }
    const marker = endTxnMarkerOf(batch, at)
    if (marker === null) return null
    const epoch = layout.producerEpochOf(batch, at)
    const { coordinatorEpoch } = marker
    const { transactionVersion } = place
    return checkMarker(entry, { epoch, coordinatorEpoch, transactionVersion }, place)
  }

  /**
   * Updates the state for a batch of the log. Returns the transaction that the batch ends, if it
   * has records here.
   */
  apply(batch: Uint8Array, at: number): EndedTransaction | null {
    const producerId = fields.producerIdOf(batch, at)
    if (producerId < 0n) return null
    if (this.#held.size > 0 && layout.isTransactional(batch, at)) this.#held.delete(producerId)
    return layout.isControl(batch, at)
      ? this.#applyMarker(producerId, batch, at)
      : this.#applyBatch(producerId, batch, at)
  }

  /** Updates the state for a new high watermark. Transactions that ended below it are stable. */
  onHighWatermarkUpdated(highWatermark: bigint): void {
    if (this.#unreplicated.length === 0) return
    this.#unreplicated = this.#unreplicated.filter(({ lastOffset }) => lastOffset >= highWatermark)
    this.#findFirstUnstable()
  }

  /**
   * The first offset of the first transaction that is open or not yet replicated; null if there is
   * none.
   */
  get firstUnstableOffset(): bigint | null {
    return this.#firstUnstableOffset
  }

  /** The last stable offset right after this transaction has ended, for the `.txnindex`. */
  lastStableOffset(ended: EndedTransaction): bigint {
    let first: bigint | null = null
    for (const [producerId, start] of this.#openTransactions) {
      if (producerId !== ended.producerId && (first === null || start < first)) first = start
    }
    return first ?? ended.lastOffset + 1n
  }

  /**
   * Removes producers that were idle for `expirationMs` and have no open transaction. Returns how
   * many.
   */
  expire(now: number, expirationMs: number): number {
    let count = 0
    for (const [producerId, { lastTimestamp, transactionStart }] of this.#producers) {
      if (transactionStart !== null || now - Number(lastTimestamp) < expirationMs) continue
      this.#producers.delete(producerId)
      count++
    }
    for (const [producerId, { since }] of this.#held) {
      if (now - since >= expirationMs) this.#held.delete(producerId)
    }
    return count
  }

  /** Removes the producers that have no batch from this offset on, and no open transaction. */
  forgetBefore(offset: bigint): void {
    for (const [producerId, { batches, transactionStart }] of this.#producers) {
      const last = batches.at(-1)
      if (transactionStart !== null || last === undefined || last.lastOffset >= offset) continue
      this.#producers.delete(producerId)
    }
  }

  clear(): void {
    this.#producers.clear()
    this.#held.clear()
    this.#openTransactions.clear()
    this.#unreplicated = []
    this.#firstUnstableOffset = null
    this.endOffset = 0n
    this.lacksBatches = false
  }

  /** Updates the state for a new log start. Transactions that ended before it are stable. */
  onLogStartUpdated(logStartOffset: bigint): void {
    this.#unreplicated = this.#unreplicated.filter(({ lastOffset }) => lastOffset >= logStartOffset)
    this.#findFirstUnstable()
    if (this.endOffset < logStartOffset) this.endOffset = logStartOffset
  }

  snapshot(): ProducerEntries {
    return Array.from(this.#producers.values(), (entry) => {
      const last = entry.batches.at(-1)
      return {
        producerId: entry.producerId,
        epoch: entry.epoch,
        lastSequence: last?.lastSequence ?? -1,
        lastOffset: last?.lastOffset ?? -1n,
        offsetDelta: last?.offsetDelta ?? 0,
        timestamp: entry.lastTimestamp,
        coordinatorEpoch: entry.coordinatorEpoch,
        currentTxnFirstOffset: entry.transactionStart ?? -1n,
      }
    })
  }

  restore(entries: ProducerEntries, endOffset: bigint): void {
    this.clear()
    this.endOffset = endOffset
    for (const each of entries) {
      const entry = newEntry(each.producerId)
      entry.epoch = each.epoch
      entry.coordinatorEpoch = each.coordinatorEpoch
      entry.lastTimestamp = each.timestamp
      if (each.lastOffset >= 0n) {
        const { lastSequence: last, lastOffset, offsetDelta, timestamp } = each
        entry.batches.push({ lastSequence: last, lastOffset, offsetDelta, timestamp })
        this.lacksBatches = true
      }
      if (each.currentTxnFirstOffset >= 0n) {
        entry.transactionStart = each.currentTxnFirstOffset
        this.#openTransactions.set(each.producerId, each.currentTxnFirstOffset)
      }
      this.#producers.set(each.producerId, entry)
    }
    this.#findFirstUnstable()
  }

  /**
   * Completes the last five batches of each producer from `recalled`, the state of the end of the
   * same log.
   */
  recall(recalled: ProducerState): void {
    this.lacksBatches = false
    for (const { producerId, epoch, batches } of this.#producers.values()) {
      const found = recalled.get(producerId)
      if (found?.epoch !== epoch || found.batches.length <= batches.length) continue
      batches.splice(0, batches.length, ...found.batches)
    }
  }

  active(): ActiveProducer[] {
    return Array.from(this.#producers.values(), (entry) => ({
      producerId: entry.producerId,
      producerEpoch: entry.epoch,
      lastSequence: entry.batches.at(-1)?.lastSequence ?? -1,
      lastTimestamp: entry.lastTimestamp,
      coordinatorEpoch: entry.coordinatorEpoch,
      currentTxnStartOffset: entry.transactionStart ?? -1n,
    }))
  }

  #entry(producerId: bigint): ProducerEntry {
    let entry = this.#producers.get(producerId)
    if (entry === undefined) {
      entry = newEntry(producerId)
      this.#producers.set(producerId, entry)
    }
    return entry
  }

  #applyBatch(producerId: bigint, batch: Uint8Array, at: number): null {
    const entry = this.#entry(producerId)
    const offsetDelta = layout.lastOffsetDeltaOf(batch, at)
    addBatch(entry, layout.producerEpochOf(batch, at), {
      lastSequence: lastSequence(layout.baseSequenceOf(batch, at), offsetDelta),
      lastOffset: layout.lastOffsetOf(batch, at),
      offsetDelta,
      timestamp: layout.maxTimestampOf(batch, at),
    })
    if (layout.isTransactional(batch, at) && entry.transactionStart === null) {
      const start = layout.baseOffsetOf(batch, at)
      entry.transactionStart = start
      this.#openTransactions.set(producerId, start)
      if (this.#firstUnstableOffset === null) this.#firstUnstableOffset = start
    }
    return null
  }

  #applyMarker(producerId: bigint, batch: Uint8Array, at: number): EndedTransaction | null {
    const marker = endTxnMarkerOf(batch, at)
    // Compaction has removed the marker, so the transaction has no records left.
    if (marker === null) return null
    const entry = this.#entry(producerId)
    const { transactionStart } = entry
    setEpoch(entry, layout.producerEpochOf(batch, at))
    entry.coordinatorEpoch = marker.coordinatorEpoch
    entry.lastTimestamp = marker.timestamp
    entry.transactionStart = null
    if (transactionStart === null) return null
    this.#openTransactions.delete(producerId)
    const lastOffset = layout.baseOffsetOf(batch, at)
    const ended = { producerId, firstOffset: transactionStart, lastOffset, aborted: marker.aborted }
    this.#unreplicated.push(ended)
    return ended
  }

  #findFirstUnstable(): void {
    let first: bigint | null = null
    for (const start of this.#openTransactions.values())
      if (first === null || start < first) first = start
    for (const { firstOffset } of this.#unreplicated) {
      if (first === null || firstOffset < first) first = firstOffset
    }
    this.#firstUnstableOffset = first
  }
}
