/**
 * Compares a log with what other files say that it had. This only gathers evidence: whether records
 * are lost also depends on the metadata and on the other replicas.
 */

import { larger } from '../../base/bigint.ts'
import { type ClosedLog, listSegmentSizes } from '../directories/closed-logs.ts'
import * as names from '../directories/names.ts'
import { checkpointFiles } from '../directories/names.ts'
import type { Segment } from '../segments/segment.ts'
import type { Segments } from '../segments/segments.ts'
import type { MissingRecords } from './log-damage.ts'
import { endsRevertedRange } from './recovery.ts'

export interface Witnesses {
  /** What a clean stop knew. It has a checksum, so it overrules Kafka's checkpoints. */
  readonly lastStop?: ClosedLog | null
  readonly recoveryPoint: bigint | null
  readonly highWatermark: bigint | null
}

/** The records that the log had after this offset. */
export function findMissingEnd(
  from: bigint,
  { lastStop = null, recoveryPoint, highWatermark }: Witnesses,
): MissingRecords | null {
  if (lastStop !== null) {
    const to = BigInt(lastStop.logEndOffset)
    return to > from ? { from, to, reason: `the log ended at offset ${to} at shutdown` } : null
  }
  const [flushed, committed] = [recoveryPoint ?? 0n, highWatermark ?? 0n]
  const to = larger(flushed, committed)
  if (to <= from) return null
  const file = checkpointFiles[to === committed ? 'highWatermark' : 'recoveryPoint']
  const missing = { from, to, reason: `${file} says that the log reached offset ${to}` }
  return flushed > from && committed > from ? missing : { ...missing, unless: 'wrong-checkpoint' }
}

/** The records between the recorded start and the first segment. A deletion records it first. */
export function findMissingStart(from: bigint | null, first: Segment): MissingRecords | null {
  if (from === null || from >= first.baseOffset) return null
  const reason = `${checkpointFiles.logStart} says that the log started at offset ${from}`
  return { from, to: first.baseOffset, reason, unless: 'wrong-checkpoint' }
}

interface Folder {
  readonly segments: Segments
  /** The names in the folder before any were cleaned up. */
  readonly present: readonly string[]
  readonly lastStop: ClosedLog | null
  readonly logStartOffset: bigint
}

/** Segments that are gone or have shrunk, although later ones exist. */
export function findMissingSegments(folder: Folder): MissingRecords[] {
  const { segments, lastStop, logStartOffset } = folder
  const sizes = lastStop === null ? findOrphans(folder) : listSegmentSizes(lastStop)
  return [...sizes].flatMap(([baseOffset, size]) => {
    const floor = segments.floor(baseOffset)
    const next = floor === undefined ? segments.first : segments.after(floor)
    const isThere = floor?.baseOffset === baseOffset
    if (next === undefined || size === 0 || (isThere && floor.size >= size)) return []
    const end = floor?.readNextOffset() ?? baseOffset
    // Compaction has merged it into the segment before it.
    if (!isThere && end > baseOffset) return []
    const from = larger(larger(end, baseOffset), logStartOffset)
    const name = names.offsetName(baseOffset) + names.logSuffix
    const reason = `${name} ${isThere ? 'is shorter than at shutdown' : 'is missing'}`
    return from < next.baseOffset ? { from, to: next.baseOffset, reason } : []
  })
}

/** After a crash, an index without its segment shows that the segment existed. */
function findOrphans({ present }: Folder): Map<bigint, number> {
  const all = new Set(present)
  const isSwapping = present.some((name) => name.endsWith(names.swapSuffix))
  const orphans = new Map<bigint, number>()
  for (const name of isSwapping ? [] : present) {
    const baseOffset = names.offsetOf(name, names.timeIndexSuffix)
    if (baseOffset === null) continue
    const log = names.offsetName(baseOffset) + names.logSuffix
    if (!all.has(log) && !all.has(log + names.deletedSuffix)) orphans.set(baseOffset, Infinity)
  }
  return orphans
}

/** The records between the end of one segment and the start of the next. */
export function findGap(from: bigint, next: Segment): MissingRecords | null {
  if (next.baseOffset <= from) return null
  const scan = next.scan({ start: 0 })
  if (scan.next() && endsRevertedRange(scan.bytes, scan.at)) return null
  const reason = `nothing precedes ${names.offsetName(next.baseOffset)}${names.logSuffix}`
  return { from, to: next.baseOffset, reason, unless: 'compacted' }
}
