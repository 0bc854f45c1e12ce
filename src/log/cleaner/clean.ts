/**
 * Compacts a log: finds the latest offset of each key in the dirty part, then rewrites the segments
 * before its end without the records that a later one replaces.
 *
 * It works in small steps, and the broker does other work between them.
 */
import { RecordCursor } from '../../protocol/batch/cursor.ts'
import * as layout from '../../protocol/batch/layout.ts'
import * as names from '../directories/names.ts'
import type { PartitionLog } from '../partition-log.ts'
import * as fields from '../segments/batch-fields.ts'
import { checkBatch, checkEnd } from '../segments/damage.ts'
import { offsetEntrySize } from '../segments/offset-index.ts'
import { relativeOffsetMax, type Segment } from '../segments/segment.ts'
import { timeEntrySize } from '../segments/time-index.ts'
import type { AbortedTransaction } from '../segments/transaction-index.ts'
import { BatchFilter, type LastOfProducer, type SegmentOptions } from './filter.ts'
import { KeyMap } from './key-map.ts'
import { type Cleanable, groupSegments, mayCompact } from './select.ts'
import { appendCleaned, discard, swap } from './swap.ts'
import { CleanedTransactions } from './transactions.ts'

export interface CleanOptions {
  readonly now: number
  readonly memoryBytes: number
  readonly seed: number
}

export interface Cleaned {
  /** Where the dirty part starts for the next compaction. */
  readonly cleanedUpTo: bigint
  readonly bytesBefore: number
  readonly bytesAfter: number
}

/** What a step read and wrote, or what it waits for. The caller throttles by the bytes. */
export type Work = { bytes: number } | { wait: Promise<void> }

const stepBytes = 64 * 1024

/**
 * Returns null if the compaction was abandoned: the log was truncated, or must not be compacted any
 * more. Segments that were already replaced stay replaced. That is safe, because the later records
 * of their removed keys existed at that time.
 */
export function* clean(
  log: PartitionLog,
  cleaning: Cleanable,
  options: CleanOptions,
): Generator<Work, Cleaned | null> {
  const work = compact(log, cleaning, options)
  const { truncations } = log
  log.compacting = true
  try {
    for (;;) {
      // The log may have changed between two steps. After a truncation the map has keys of records
      // that are gone.
      const isValid = log.truncations === truncations && mayCompact(log)
      const { done, value } = isValid ? work.next() : work.return(null)
      if (done) return value
      yield value
    }
  } finally {
    work.return(null)
    log.compacting = false
  }
}

function* compact(
  log: PartitionLog,
  { firstDirtyOffset, firstUncleanableOffset }: Cleanable,
  { now, memoryBytes, seed }: CleanOptions,
): Generator<Work, Cleaned | null> {
  const segments = [...log.store.segments].filter(
    ({ baseOffset }) => baseOffset < firstUncleanableOffset,
  )
  // Flush first. The marker that commits a record may be after the segments that are cleaned. If a
  // power cut removed the marker after the cleaner had removed the key's older values, no value
  // would be left.
  yield { wait: log.flush() }
  const { baseOffset } = log.store.segments.first
  const recordsMax = Number(firstUncleanableOffset - firstDirtyOffset)
  const keys = new KeyMap({ baseOffset, memoryBytes, recordsMax, seed })
  const mapEnd = yield* mapKeys(log, segments, {
    keys,
    from: firstDirtyOffset,
    end: firstUncleanableOffset,
  })
  const cleaning = segments.filter(({ baseOffset }) => baseOffset < mapEnd)
  const { config } = log
  const groups = groupSegments(cleaning, mapEnd, {
    segmentBytes: config.segmentBytes,
    indexEntries: Math.floor(config.segmentIndexBytes / offsetEntrySize),
    timeIndexEntries: Math.floor(config.segmentIndexBytes / timeEntrySize),
    offsetsMax: BigInt(relativeOffsetMax),
  })
  const transactions = new CleanedTransactions()
  const filter = new BatchFilter({
    keys,
    mapEnd,
    transactions,
    producers: lastOfProducers(log),
    now,
    deleteRetentionMs: config.deleteRetentionMs,
  })
  const legacyHorizonMs = legacyDeleteHorizonMs(log, firstDirtyOffset)
  let bytesAfter = 0
  for (const group of groups) {
    bytesAfter += yield* rewriteGroup(log, group, { filter, transactions, legacyHorizonMs })
  }
  const bytesBefore = cleaning.reduce((sum, { size }) => sum + size, 0)
  return { cleanedUpTo: mapEnd, bytesBefore, bytesAfter }
}

/**
 * Segments modified up to this time lose their tombstones of magic 0 and 1. As in Kafka, it lies
 * `delete.retention.ms` before the last change of the last clean segment.
 */
function legacyDeleteHorizonMs({ store, config }: PartitionLog, firstDirtyOffset: bigint): number {
  const clean = [...store.segments].filter(({ baseOffset }) => baseOffset < firstDirtyOffset)
  const last = clean.at(-1)
  return last === undefined ? 0 : last.modifiedMs() - config.deleteRetentionMs
}

/**
 * Fills the map from the dirty segments. Returns the offset after the last batch whose keys all
 * fitted.
 */
function* mapKeys(
  log: PartitionLog,
  segments: readonly Segment[],
  { keys, from, end }: { keys: KeyMap; from: bigint; end: bigint },
): Generator<Work, bigint> {
  const transactions = new CleanedTransactions()
  const cursor = new RecordCursor()
  let mappedTo = from
  for (const segment of segments) {
    const next = log.store.segments.after(segment)
    if ((next?.baseOffset ?? end) <= from || segment.size === 0) continue
    transactions.add(abortedIn(log, segment))
    const scan = segment.scan({ start: 0, whole: true })
    let done = 0
    while (scan.next()) {
      const { bytes, at } = scan
      checkBatch(segment, scan)
      const lastOffset = fields.lastOffsetOf(bytes, at)
      if (hasLiveRecords(transactions, bytes, at) && lastOffset >= from) {
        if (!putKeys(keys, cursor.open(bytes, at), from)) return mappedTo
      }
      if (lastOffset >= mappedTo) mappedTo = lastOffset + 1n
      done += scan.size
      if (done >= stepBytes) {
        yield { bytes: done }
        done = 0
      }
    }
    checkEnd(segment, scan)
    yield { bytes: done }
  }
  return mappedTo > from ? end : from
}

/**
 * Whether the records of a batch count as the latest of their keys. Markers and aborted records do
 * not.
 */
function hasLiveRecords(transactions: CleanedTransactions, bytes: Uint8Array, at: number): boolean {
  if (layout.magicOf(bytes, at) < 2) return true
  if (!layout.isControl(bytes, at)) return !transactions.onBatchRead(bytes, at)
  transactions.onControlBatchRead(bytes, at)
  return false
}

/** Returns false if the map is full. The next compaction then starts with this batch. */
function putKeys(keys: KeyMap, cursor: RecordCursor, from: bigint): boolean {
  const base = Number(cursor.baseOffset - keys.baseOffset)
  const first = Number(from - keys.baseOffset)
  while (cursor.next()) {
    const offset = base + cursor.offsetDelta
    if (cursor.keyStart < 0 || offset < first) continue
    if (keys.full) return false
    keys.put(cursor.bytes, cursor.keyStart, cursor.keyEnd, offset)
  }
  return true
}

/** Writes a group of segments as one `.cleaned` segment, which replaces them. Returns its size. */
function* rewriteGroup(
  log: PartitionLog,
  group: readonly Segment[],
  options: Omit<CopyOptions, 'cleaned'>,
): Generator<Work, number> {
  const { context, folder } = log.store
  // Flush the names of the previous group before there is another `.cleaned` file. A start that
  // finds `.cleaned` and `.swap` together takes the `.swap` for incomplete.
  yield { wait: context.disk.syncDirectoryLater(folder) }
  const cleaned = log.store.create(group[0]!.baseOffset, names.cleanedSuffix)
  // Create the `.txnindex` even if it stays empty. After a crash it tells the start that the old
  // one is out of date.
  cleaned.transactionIndex.create()
  let swapped = false
  try {
    yield* copyKept(log, group, { ...options, cleaned })
    cleaned.seal()
    yield { wait: cleaned.sync() }
    // Flush all `.cleaned` names. Otherwise a power cut could leave an index named `.swap` without
    // its log.
    yield { wait: context.disk.syncDirectoryLater(folder) }
    swapped = true
    swap(log, cleaned, group)
    return cleaned.size
  } finally {
    if (!swapped) discard(log, cleaned)
  }
}

function* copyKept(
  log: PartitionLog,
  group: readonly Segment[],
  { cleaned, filter, transactions, legacyHorizonMs }: CopyOptions,
): Generator<Work, void> {
  const onAborted = (transaction: AbortedTransaction) =>
    cleaned.transactionIndex.append(transaction)
  const lastOffset = lastOffsetOf(group)
  for (const segment of group) {
    transactions.add(abortedIn(log, segment))
    const options: SegmentOptions = {
      legacyTombstonesStay: segment.modifiedMs() > legacyHorizonMs,
      onAborted,
    }
    const scan = segment.scan({ start: 0, whole: true })
    let done = 0
    while (scan.next()) {
      const { bytes, at, size } = scan
      checkBatch(segment, scan)
      const last = fields.lastOffsetOf(bytes, at) === lastOffset
      const kept = filter.filter(bytes, at, { ...options, last })
      done += size
      if (kept !== 'removed') {
        const written = kept === 'unchanged' ? bytes.subarray(at, at + size) : kept.bytes
        appendCleaned(cleaned, written, log.config.indexIntervalBytes)
        done += written.length
      }
      if (done >= stepBytes) {
        yield { bytes: done }
        done = 0
      }
    }
    checkEnd(segment, scan)
    yield { bytes: done }
  }
}

interface CopyOptions {
  readonly cleaned: Segment
  readonly filter: BatchFilter
  readonly transactions: CleanedTransactions
  readonly legacyHorizonMs: number
}

function abortedIn(log: PartitionLog, segment: Segment): AbortedTransaction[] {
  const end = log.store.segments.after(segment)?.baseOffset ?? log.logEndOffset
  const found: AbortedTransaction[] = []
  // A transaction with records in this segment may end in a later one, which then has its index
  // entry.
  for (const each of log.store.segments.from(segment.baseOffset)) {
    for (const transaction of each.transactionIndex.all()) {
      const { firstOffset, lastOffset, lastStableOffset } = transaction
      if (lastOffset >= segment.baseOffset && firstOffset < end) found.push(transaction)
      if (lastStableOffset >= end) return found
    }
  }
  return found
}

/** The last offset of the last batch in the group; −1 if the group has no batch. */
function lastOffsetOf(group: readonly Segment[]): bigint {
  for (const segment of group.toReversed()) {
    const next = segment.readNextOffset()
    if (segment.size > 0) return next - 1n
  }
  return -1n
}

function lastOfProducers(log: PartitionLog): Map<bigint, LastOfProducer> {
  return new Map(
    log.producers
      .snapshot()
      .map(({ producerId, lastOffset, epoch }) => [
        producerId,
        { lastDataOffset: lastOffset < 0n ? null : lastOffset, epoch },
      ]),
  )
}
