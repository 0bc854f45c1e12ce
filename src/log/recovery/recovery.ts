/**
 * Reads segments again after an unclean stop, and rebuilds what can be derived from their batches:
 * indexes, producers, leader epochs.
 */
import { isIntact } from '../../protocol/batch/integrity.ts'
import { baseOffsetOf } from '../../protocol/batch/layout.ts'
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
  readonly cutBytes: number
  /** What was wrong with the first bytes that were cut off; null if the segment was whole. */
  readonly fault: string | null
}

/**
 * Keeps the batches before the first damaged or incomplete one, cuts off the rest, and rebuilds the
 * indexes. `producers` must have the state at the start of the segment.
 */
export function recoverSegment(
  segment: Segment,
  { producers, epochs, indexIntervalBytes }: SegmentRecovery,
): Recovered {
  const size = segment.size
  segment.resetIndexes()
  segment.transactionIndex.reset()
  const scan = segment.scan({ start: 0, whole: true })
  let nextOffset = segment.baseOffset
  let end = 0
  let fault: string | null = null
  while (scan.next()) {
    const { bytes, at, position } = scan
    const lastOffset = fields.lastOffsetOf(bytes, at)
    fault = faultOf(segment, bytes, at, nextOffset)
    if (fault !== null) break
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
  fault ??= scan.fault
  if (fault !== null) segment.resize(end)
  return { nextOffset, cutBytes: size - end, fault }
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
