/**
 * Reads segments again after an unclean stop, and rebuilds what can be derived from their batches:
 * indexes, producers, leader epochs.
 */
import { isIntact } from '../../protocol/batch/integrity.ts'
import {
  baseOffsetOf,
  countOf,
  headerSize,
  magicOf,
  sizeOf,
  sizePrefix,
} from '../../protocol/batch/layout.ts'
import type { LeaderEpochs } from '../leader-epochs.ts'
import { type EndedTransaction, ProducerState } from '../producers/producer-state.ts'
import * as fields from '../segments/batch-fields.ts'
import { DamagedRecords, wrongChecksum } from '../segments/damage.ts'
import { relativeOffsetMax, type Segment } from '../segments/segment.ts'
import type { SegmentStore } from '../segments/segment-store.ts'
import type { Segments } from '../segments/segments.ts'

type Store = Pick<SegmentStore, 'context' | 'segments' | 'snapshots'>

/**
 * Restores the producers' state at the offset: loads the newest snapshot at or below it and applies
 * the batches after that snapshot.
 *
 * A damaged batch is logged, and the rest of its segment is skipped. The state then lacks what
 * followed.
 */
export function restoreProducers(
  store: Store,
  producers: ProducerState,
  offset: bigint,
): { unreadable: string[] } {
  const { unreadable } = store.snapshots.restore(producers, offset)
  if (producers.endOffset >= offset) return { unreadable }
  for (const segment of store.segments.from(producers.endOffset)) {
    if (segment.baseOffset >= offset) break
    replay(segment, producers, { upTo: offset, store })
  }
  producers.endOffset = offset
  return { unreadable }
}

/**
 * How many entries of the offset indexes `recallBatches` goes back. There is one entry for a large
 * batch, or for about 4 KB of small ones.
 */
const recalledEntriesMax = 1000

/**
 * Restores the batches that a snapshot leaves out: it has the last batch of each producer, but a
 * client may send any of its last five again.
 *
 * Such a batch was in flight when the broker stopped, so it is near the end of the log.
 */
export function recallBatches(store: Store, producers: ProducerState): void {
  const recalled = new ProducerState()
  recalled.endOffset = recallStart(store.segments)
  for (const segment of store.segments.from(recalled.endOffset)) {
    replay(segment, recalled, { upTo: producers.endOffset, store })
  }
  producers.recall(recalled)
}

function recallStart(segments: Segments): bigint {
  let left = recalledEntriesMax
  for (const { baseOffset, offsetIndex } of [...segments].reverse()) {
    const { count } = offsetIndex
    if (left <= count) return baseOffset + BigInt(offsetIndex.offset(count - left))
    // The batches after the last index entry count as one more entry.
    left -= count + 1
    if (left <= 0) return baseOffset
  }
  return segments.first.baseOffset
}

function replay(
  segment: Segment,
  producers: ProducerState,
  { upTo, store, onEnded }: ReplayOptions,
): void {
  const from = producers.endOffset
  const scan = segment.scanTowards(from)
  while (scan.next()) {
    const { bytes, at } = scan
    const lastOffset = fields.lastOffsetOf(bytes, at)
    if (lastOffset >= upTo) return
    if (lastOffset < from || fields.producerIdOf(bytes, at) < 0n) continue
    if (fields.isControl(bytes, at)) scan.load()
    const ended = producers.apply(scan.bytes, scan.at)
    if (ended !== null) onEnded?.(ended)
  }
  if (scan.fault !== null) {
    store.context.damaged(new DamagedRecords(segment, scan.end, scan.fault))
  }
}

interface ReplayOptions {
  readonly upTo: bigint
  readonly store: Store
  readonly onEnded?: (ended: EndedTransaction) => void
}

/**
 * Rebuilds the `.txnindex` of a segment that recovery does not read. Flushes it at once, because no
 * later flush includes this segment.
 */
export function rebuildTransactionIndex(segment: Segment, store: Store): void {
  const producers = new ProducerState()
  restoreProducers(store, producers, segment.baseOffset)
  segment.transactionIndex.reset()
  const upTo = store.segments.after(segment)?.baseOffset ?? segment.readNextOffset()
  const onEnded = (ended: EndedTransaction) => indexAborted(segment, producers, ended)
  replay(segment, producers, { upTo, store, onEnded })
  segment.transactionIndex.file.syncNow()
}

function indexAborted(segment: Segment, producers: ProducerState, ended: EndedTransaction): void {
  if (!ended.aborted) return
  const { producerId, firstOffset, lastOffset } = ended
  const lastStableOffset = producers.lastStableOffset(ended)
  segment.transactionIndex.append({ producerId, firstOffset, lastOffset, lastStableOffset })
}

export interface SegmentRecovery {
  readonly producers: ProducerState
  readonly epochs: LeaderEpochs
  readonly indexIntervalBytes: number
}

export interface Recovered {
  readonly nextOffset: bigint
  /** The size of the intact batches. */
  readonly end: number
  /** What is wrong with the bytes after them; null if the segment is whole. */
  readonly fault: string | null
  /** Those bytes are an incomplete last batch, as a crash during a write leaves it. */
  readonly isTorn: boolean
  /** The first offsets that the intact batches skip. */
  readonly gap: { readonly from: bigint; readonly to: bigint } | null
}

/**
 * Rebuilds the indexes from the batches before the first damaged or incomplete one. The caller cuts
 * off the rest. `producers` must have the state at the start of the segment.
 */
export function recoverSegment(
  segment: Segment,
  { producers, epochs, indexIntervalBytes }: SegmentRecovery,
): Recovered {
  segment.resetIndexes()
  segment.transactionIndex.reset()
  const scan = segment.scan({ start: 0, whole: true })
  let nextOffset = segment.baseOffset
  let end = 0
  let fault: string | null = null
  let gap: Recovered['gap'] = null
  while (scan.next()) {
    const { bytes, at, position } = scan
    const lastOffset = fields.lastOffsetOf(bytes, at)
    fault = faultOf(segment, bytes, at, nextOffset)
    if (fault !== null) break
    const baseOffset = baseOffsetOf(bytes, at)
    if (baseOffset > nextOffset && !endsRevertedRange(bytes, at)) {
      gap ??= { from: nextOffset, to: baseOffset }
    }
    const maxTimestamp = fields.maxTimestampOf(bytes, at)
    segment.updateIndexes(
      { position, size: scan.size, lastOffset, maxTimestamp },
      indexIntervalBytes,
    )
    epochs.confirm(bytes, at)
    const ended = producers.apply(bytes, at)
    if (ended !== null) indexAborted(segment, producers, ended)
    nextOffset = lastOffset + 1n
    producers.endOffset = nextOffset
    end = position + scan.size
  }
  const isTorn = scan.isIncomplete && !hasIntactBatch(segment, { start: end, nextOffset })
  return { nextOffset, end, fault: fault ?? scan.fault, isTorn, gap }
}

/** How far `hasIntactBatch` looks. It's above the size of any ordinary batch. */
const searchBytesMax = 16 * 1024 * 1024

/** A damaged length makes a batch look incomplete, although it or the next one is intact. */
function hasIntactBatch(
  { log, size }: Segment,
  { start, nextOffset }: { start: number; nextOffset: bigint },
): boolean {
  const bytes = Buffer.alloc(Math.min(size - start, searchBytesMax))
  log.read(bytes, start)
  if (bytes.length < headerSize) return false
  bytes.writeInt32BE(bytes.length - sizePrefix, lengthAt)
  for (let at = 0; at + headerSize <= bytes.length; at++) {
    if (magicOf(bytes, at) !== 2) continue
    const skipped = baseOffsetOf(bytes, at) - nextOffset
    if (skipped < 0n || skipped > relativeOffsetMax || sizeOf(bytes, at) > bytes.length - at)
      continue
    if (isIntact(bytes, at)) return true
  }
  return false
}

const lengthAt = 8

/** Rebuilds the leader epochs from the headers of all batches. */
export function rebuildEpochs(segments: Segments, epochs: LeaderEpochs): void {
  epochs.startRecovery(0n)
  for (const segment of segments) {
    const scan = segment.scan({ start: 0 })
    while (scan.next()) epochs.addBatch(scan.bytes, scan.at)
  }
}

/** The offset after the last batch before the first damaged one. */
export function findIntactEnd(segment: Segment): { nextOffset: bigint; isWhole: boolean } {
  let nextOffset = segment.baseOffset
  const scan = segment.scan({ start: 0, whole: true })
  while (scan.next()) {
    if (faultOf(segment, scan.bytes, scan.at, nextOffset)) return { nextOffset, isWhole: false }
    nextOffset = fields.lastOffsetOf(scan.bytes, scan.at) + 1n
  }
  return { nextOffset, isWhole: scan.fault === null }
}

/** Whether a gap before this batch is one that a revert leaves: it keeps no records after it. */
export function endsRevertedRange(bytes: Uint8Array, at: number): boolean {
  return magicOf(bytes, at) >= 2 && (countOf(bytes, at) === 0 || fields.isControl(bytes, at))
}

function faultOf(
  segment: Segment,
  bytes: Uint8Array,
  at: number,
  nextOffset: bigint,
): string | null {
  if (!isIntact(bytes, at)) return wrongChecksum
  const lastOffset = fields.lastOffsetOf(bytes, at)
  const relative = lastOffset - segment.baseOffset
  if (relative < 0n || relative > BigInt(relativeOffsetMax) || lastOffset < nextOffset) {
    return `a batch that ends at offset ${lastOffset}, where offset ${nextOffset} was expected`
  }
  // The checksum does not cover the base offset, so a torn write can damage it unnoticed.
  const baseOffset = baseOffsetOf(bytes, at)
  if (baseOffset < nextOffset) {
    return `a batch that begins at offset ${baseOffset}, where offset ${nextOffset} was expected`
  }
  return null
}
