/** Reads records of a partition: whole batches, as they are in the segment file. */
import { uint32At } from '../base/bytes.ts'
import { baseOffsetOf, magicOf, sizeOf, sizePrefix } from '../protocol/batch/layout.ts'
import { lastOffsetOf } from './segments/batch-fields.ts'
import { type BatchPosition, batchLengthMin } from './segments/batch-scan.ts'
import { checkEnd, MisplacedBatch } from './segments/damage.ts'
import type { Segment } from './segments/segment.ts'
import type { Segments } from './segments/segments.ts'

export interface ReadOptions {
  readonly bytesMax: number
  /** Only batches that end before this offset are read. */
  readonly upTo: bigint
  /** Returns the first batch even if it is larger than `bytesMax`. */
  readonly atLeastOneBatch: boolean
  /** No batch is read after the one that contains this offset or follows it. */
  readonly lastWanted?: bigint
  /** Provides a buffer of at least `size` bytes. By default a new one is allocated. */
  readonly room?: (size: number) => Buffer
}

export interface Slice {
  /**
   * Whole batches of one segment. The first one contains the offset, or is the next one after it.
   */
  readonly bytes: Uint8Array
}

const empty: Slice = { bytes: new Uint8Array(0) }

export function readBatches(
  segments: Segments,
  offset: bigint,
  options: ReadOptions,
  logEndOffset: bigint,
): Slice {
  let index = Math.max(0, segments.indexOf(offset))
  // Compaction may leave an empty segment, or remove the last batches of one. Go on with the next
  // segment then.
  for (let segment = segments.at(index); segment !== undefined; segment = segments.at(++index)) {
    if (segment.baseOffset >= options.upTo) return empty
    const found = segment.size === 0 ? null : findBatch(segment, offset, logEndOffset)
    if (found !== null) return readFrom(segment, found, options, logEndOffset)
  }
  return empty
}

/** Like `Segment.find`, but throws if the offset may be in a batch that is beyond the log's end. */
function findBatch(segment: Segment, offset: bigint, logEndOffset: bigint): BatchPosition | null {
  const scan = segment.scanTowards(offset)
  let misplaced: MisplacedBatch | null = null
  while (scan.next()) {
    const baseOffset = baseOffsetOf(scan.bytes, scan.at)
    // A damaged last offset must not hide a batch from the reader's checksum.
    if (baseOffset < offset && lastOffsetOf(scan.bytes, scan.at) < offset) misplaced = null
    else if (baseOffset >= logEndOffset) {
      misplaced ??= new MisplacedBatch(segment, scan.position, baseOffset)
    } else if (misplaced === null || baseOffset <= offset) return scan
    else break
  }
  if (misplaced !== null) throw misplaced
  checkEnd(segment, scan)
  return null
}

function readFrom(
  segment: Segment,
  { position, size }: BatchPosition,
  { bytesMax, upTo, atLeastOneBatch, lastWanted, room = Buffer.allocUnsafeSlow }: ReadOptions,
  logEndOffset: bigint,
): Slice {
  if (size > bytesMax && !atLeastOneBatch) return empty
  const lastBatch = lastWanted !== undefined && lastWanted < upTo ? segment.find(lastWanted) : null
  const endMax = lastBatch === null ? segment.size : lastBatch.position + lastBatch.size
  const wanted = Math.min(Math.max(size, bytesMax), endMax - position)
  const bytes = room(wanted)
  const read = segment.log.read(bytes, position)
  const lastWhole = lastWholeBatch(bytes, read, logEndOffset)
  const last = upTo >= logEndOffset ? lastWhole : lastBatchBelow(bytes, lastWhole, upTo)
  if (last < 0) return empty
  const end = last + sizeOf(bytes, last)
  segment.hint(lastOffsetOf(bytes, last) + 1n, position + end)
  return { bytes: end === wanted ? bytes : bytes.subarray(0, end) }
}

/** Where the last whole batch of the first `end` bytes starts; −1 if there is none. */
function lastWholeBatch(bytes: Uint8Array, end: number, logEndOffset: bigint): number {
  // In two halves, because a bigint for each batch would slow down reads of small ones.
  const [endHigh, endLow] = [Number(logEndOffset >> 32n), Number(logEndOffset & 0xffffffffn)]
  let last = -1
  let at = 0
  while (end - at >= sizePrefix) {
    const size = sizeOf(bytes, at)
    // Stop at bytes that are not a batch. A fetch that starts there gets CORRUPT_MESSAGE.
    if (size < sizePrefix + batchLengthMin || size > end - at || !hasKnownMagic(bytes, at)) break
    const high = uint32At(bytes, at)
    if (high > endHigh || (high === endHigh && uint32At(bytes, at + 4) >= endLow)) break
    last = at
    at += size
  }
  return last
}

function hasKnownMagic(bytes: Uint8Array, at: number): boolean {
  const magic = magicOf(bytes, at)
  return magic >= 0 && magic <= 2
}

/** Where the last whole batch starts that ends before the offset `upTo`; −1 if there is none. */
function lastBatchBelow(bytes: Uint8Array, lastWhole: number, upTo: bigint): number {
  if (lastWhole < 0 || lastOffsetOf(bytes, lastWhole) < upTo) return lastWhole
  let last = -1
  for (let at = 0; lastOffsetOf(bytes, at) < upTo; at += sizeOf(bytes, at)) last = at
  return last
}
