/** Checks and rebuilds the indexes of segments that recovery does not read again. */
import * as fields from './batch-fields.ts'
import { DamagedRecords } from './damage.ts'
import type { Segment } from './segment.ts'

/**
 * Why an index cannot belong to the segment; null if both can. Only looks at the sizes and the last
 * entries.
 */
export function indexFault({ offsetIndex, timeIndex, size, baseOffset }: Segment): string | null {
  const inOffsets = offsetIndex.fault(size)
  if (inOffsets !== null) return `${offsetIndex.entries.file.path}: ${inOffsets}`
  const inTimes = timeIndex.fault()
  if (inTimes !== null) return `${timeIndex.entries.file.path}: ${inTimes}`
  if (size > 0 || timeIndex.count === 0) return null
  return `${timeIndex.entries.file.path}: it has entries, but there are no batches in the segment at ${baseOffset}`
}

/**
 * Builds the indexes again from the batches, and flushes them at once, because no later flush
 * includes this segment.
 *
 * Stops at a damaged batch and returns its place. Batches after it can no longer be found.
 */
export function replaceIndexes(
  segment: Segment,
  indexIntervalBytes: number,
): DamagedRecords | null {
  segment.resetIndexes()
  const scan = segment.scan({ start: 0 })
  while (scan.next()) {
    const { bytes, at, position, size } = scan
    const lastOffset = fields.lastOffsetOf(bytes, at)
    const maxTimestamp = fields.maxTimestampOf(bytes, at)
    segment.updateIndexes({ position, size, lastOffset, maxTimestamp }, indexIntervalBytes)
  }
  segment.completeIndexes()
  segment.offsetIndex.entries.replace()
  segment.timeIndex.entries.replace()
  segment.seal()
  return scan.fault === null ? null : new DamagedRecords(segment, scan.end, scan.fault)
}
