/**
 * Computes from two or more samples how fast each partition is written and read, and when its lag
 * will be gone.
 */
import { keyOf } from '../../client/topic-partition.ts'
import type { Trend } from '../types.ts'
import { computeLag, computePace, hasLostRecords, type Rates } from './compute.ts'
import type { LagRow, LagSample } from './sample.ts'

export type RatedRow = LagRow & {
  /** The lag as docs/concepts/lag.md defines it. Null for a partition without a leader. */
  readonly unread: bigint | null
  /** Records per second. Null until there are two samples. */
  readonly produced: number | null
  readonly consumed: number | null
  readonly trend: Trend | null
  /** Null unless the lag shrinks. */
  readonly drainedInMs: number | null
  /** Whether retention deletes records before the group reads them, if the rates stay the same. */
  readonly isEndangered: boolean
}

/** The last sample with rates since the first one, sorted by lag, largest first. */
export function rated(samples: readonly LagSample[]): RatedRow[] {
  const [first, last] = [samples[0]!, samples.at(-1)!]
  const seconds = (last.at - first.at) / 1000
  const earlier = new Map(seconds > 0 ? first.rows.map((row) => [rowKey(row), row]) : [])
  return last.rows
    .map((row) => rateRow(row, seconds > 0 ? earlier.get(rowKey(row)) : undefined, seconds))
    .sort(byLag)
}

const rowKey = (row: LagRow) => `${row.group}\n${keyOf(row)}`

function byLag(a: RatedRow, b: RatedRow): number {
  const [left, right] = [a.unread ?? -1n, b.unread ?? -1n]
  if (left !== right) return left > right ? -1 : 1
  if (a.group !== b.group) return a.group < b.group ? -1 : 1
  return keyOf(a) < keyOf(b) ? -1 : 1
}

function rateRow(row: LagRow, before: LagRow | undefined, seconds: number): RatedRow {
  const unread = computeLag(row)
  const produced = perSecond(before?.logEndOffset, row.logEndOffset, seconds)
  const consumed = perSecond(before?.currentOffset, row.currentOffset, seconds)
  const { trend, drainedInMs } = computePace({ unread, produced, consumed })
  const rates = { unread, produced, consumed, trend, drainedInMs }
  // Object.assign is several times faster than a spread for objects with this many fields.
  return Object.assign({ isEndangered: isEndangered(row, rates) }, row, rates)
}

function perSecond(
  before: bigint | null | undefined,
  after: bigint | null,
  seconds: number,
): number | null {
  if (before === undefined || before === null || after === null) return null
  // An offset goes back when a group is reset or a log is truncated. That counts as a rate of 0.
  return Math.max(0, Number(after - before)) / seconds
}

type Pace = Rates & Pick<RatedRow, 'trend'>

/** True if unread records have already been deleted, or will be if the rates stay the same. */
function isEndangered(row: LagRow, pace: Pace): boolean {
  if (pace.unread === null || pace.unread === 0n) return false
  if (hasLostRecords(row)) return true
  if (pace.trend === null || pace.consumed === null || pace.produced === null) return false
  const neededMs =
    pace.consumed === 0 ? Number.POSITIVE_INFINITY : (Number(pace.unread) / pace.consumed) * 1000
  return goesByAge(row, neededMs) || goesBySize(row, pace, neededMs)
}

/**
 * The group needs `unread / consumed` to read the newest unread record. Retention deletes the
 * oldest one after `retention − age`. Records are in danger if retention is faster and at least
 * half of the retention time has passed.
 */
function goesByAge({ retentionMs, timeLagMs }: LagRow, neededMs: number): boolean {
  if (retentionMs === null || timeLagMs === null) return false
  const leftMs = retentionMs - timeLagMs
  return leftMs < neededMs && leftMs < retentionMs / 2
}

/**
 * Retention by size deletes the oldest unread record once it and all later records exceed the
 * limit. The estimate takes all records as equally large.
 */
function goesBySize(row: LagRow, { unread, produced }: Pace, neededMs: number): boolean {
  const { retentionBytes, sizeBytes, logStartOffset, logEndOffset } = row
  if (retentionBytes === null || sizeBytes === null || !produced) return false
  const recordBytes = sizeBytes / Number(logEndOffset! - (logStartOffset ?? 0n))
  const leftBytes = retentionBytes - Number(unread) * recordBytes
  const leftMs = (leftBytes / (produced * recordBytes)) * 1000
  return leftMs < neededMs && leftBytes < retentionBytes / 2
}
