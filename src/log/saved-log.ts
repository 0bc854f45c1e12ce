/**
 * The records of a partition outside of its log, as whole batches. A checkpoint saves them, and a
 * rollback makes a log what it was.
 */
import {
  baseOffsetOf,
  batches,
  countOf,
  isControl,
  magicOf,
  sizeOf,
} from '../protocol/batch/layout.ts'
import { KafkaError } from '../protocol/errors.ts'
import { checkIncoming } from './check-incoming.ts'
import type { PartitionLog } from './partition-log.ts'
import { lastOffsetOf } from './segments/batch-fields.ts'

export interface SavedLog {
  readonly logStartOffset: bigint
  readonly logEndOffset: bigint
  readonly sizeBytes: number
  /** That of the last record. */
  readonly leaderEpoch: number
  readonly batches: () => Uint8Array
}

type Outline = Omit<SavedLog, 'batches'>

const pieceBytesMax = 1 << 20

/** Reads the log from its start up to the offset, piece by piece. */
export function* savedBatches(log: PartitionLog, upTo: bigint): Generator<Uint8Array> {
  for (let offset = log.logStartOffset; offset < upTo; ) {
    const read = { bytesMax: pieceBytesMax, upTo, atLeastOneBatch: true }
    const { bytes } = log.read(offset, read)
    if (bytes.length === 0) return
    yield bytes
    for (const at of batches(bytes)) offset = lastOffsetOf(bytes, at) + 1n
  }
}

export function isAsSaved(log: PartitionLog, saved: Outline): boolean {
  return log.logEndOffset === saved.logEndOffset && hasOnlyGrown(log, saved)
}

/**
 * Whether the log begins with the saved records. A compaction would have changed their size. Other
 * records with these offsets would have another leader epoch.
 */
export function hasOnlyGrown(log: PartitionLog, saved: Outline): boolean {
  const { logStartOffset, logEndOffset, sizeBytes, leaderEpoch } = saved
  return (
    log.logStartOffset === logStartOffset &&
    log.logEndOffset >= logEndOffset &&
    log.epochs.epochAt(logEndOffset - 1n) === leaderEpoch &&
    bytesBelow(log, logEndOffset) === sizeBytes
  )
}

/**
 * Whether the log still has every saved record. Unlike `hasOnlyGrown`, this allows for deleted
 * records before the log start that are still in the first segment, and for a compaction that has
 * only removed empty batches or markers.
 */
export function hasSavedRecords(log: PartitionLog, saved: SavedLog): boolean {
  const { logStartOffset, logEndOffset, sizeBytes, leaderEpoch } = saved
  return (
    log.logStartOffset <= logStartOffset &&
    log.logEndOffset >= logEndOffset &&
    log.epochs.epochAt(logEndOffset - 1n) === leaderEpoch &&
    (bytesBelow(log, logEndOffset) - bytesBelow(log, logStartOffset) === sizeBytes ||
      countRecords(savedBatches(log, logEndOffset), saved) ===
        countRecords([saved.batches()], saved))
  )
}

function countRecords(pieces: Iterable<Uint8Array>, { logStartOffset }: Outline): number {
  let count = 0
  for (const bytes of pieces) {
    for (const at of batches(bytes)) {
      if (lastOffsetOf(bytes, at) < logStartOffset) continue
      // A message of magic 0 or 1 has no count, so only its size can show that it is unchanged.
      if (magicOf(bytes, at) < 2) count += sizeOf(bytes, at)
      else if (!isControl(bytes, at)) count += countOf(bytes, at)
    }
  }
  return count
}

function bytesBelow({ store: { segments }, logEndOffset }: PartitionLog, offset: bigint): number {
  if (offset === logEndOffset) return segments.sizeBytes()
  const last = segments.indexOf(offset)
  let size = segments.at(last)?.find(offset)?.position ?? 0
  for (let index = 0; index < last; index++) size += segments.at(index)!.size
  return size
}

/** Whether the saved batches are whole, in order, and have the right checksums. */
export function isRestorable(saved: SavedLog): boolean {
  const bytes = saved.batches()
  if (bytes.length === 0) return true
  try {
    const checked = checkIncoming(bytes, 0n, 'a checkpoint')
    return checked.bytes.length === bytes.length && checked.lastOffset < saved.logEndOffset
  } catch (error) {
    if (error instanceof KafkaError) return false
    throw error
  }
}

/** Fills a new, empty log, and starts to flush it: the log that it replaces may have been flushed. */
export function fillLog(log: PartitionLog, saved: SavedLog): void {
  const bytes = saved.batches()
  const first = bytes.length === 0 ? saved.logEndOffset : baseOffsetOf(bytes)
  if (first > 0n) log.restartAt(first)
  const bytesMax = Math.min(pieceBytesMax, log.config.segmentBytes)
  for (const piece of pieces(bytes, bytesMax)) log.appendAsFollower(piece)
  log.advanceHighWatermark(log.logEndOffset)
  log.advanceLogStartOffset(saved.logStartOffset)
  log.forgetProducers()
  // A failure takes the directory offline, and reaches those who wait for a flush.
  if (saved.logEndOffset > 0n) log.flush().catch(() => {})
}

/** Cuts the bytes between batches. A piece exceeds the maximum only if it is a single batch. */
function* pieces(bytes: Uint8Array, bytesMax: number): Generator<Uint8Array> {
  let start = 0
  for (const at of batches(bytes)) {
    if (at > start && at + sizeOf(bytes, at) - start > bytesMax) {
      yield bytes.subarray(start, at)
      start = at
    }
  }
  if (start < bytes.length) yield bytes.subarray(start)
}
