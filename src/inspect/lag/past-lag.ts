/**
 * Computes lag at evenly spaced times from the recorded changes of the committed and end offsets.
 */

import type { GroupHistory, OffsetHistory, OffsetPoint } from '../../client/admin/history.ts'
import { keyOf } from '../../client/topic-partition.ts'
import { countOffsets } from './compute.ts'

export type PastPoint = {
  readonly at: number
  /** Null for times before the first recorded offsets. */
  readonly lag: bigint | null
  /** Set if the log end of some partition is unknown for this time. */
  readonly isLagLowerBound?: true
  readonly producedPerSecond: number | null
  readonly consumedPerSecond: number | null
}

type Span = { readonly from: number; readonly to: number; readonly steps: number }

export function pastLag(
  committed: GroupHistory['committed'],
  ends: ReadonlyMap<string, OffsetHistory>,
  { from, to, steps }: Span,
): PastPoint[] {
  const totals = Array.from({ length: steps + 1 }, (_, i) => {
    const at = Math.round(from + ((to - from) * i) / steps)
    return totalAt(at, committed, ends)
  })
  return totals.map((total, i) => {
    const { at, lag, isLowerBound } = total
    return {
      at,
      lag,
      ...(isLowerBound && { isLagLowerBound: true }),
      producedPerSecond: rate(totals[i - 1], total, ({ end }) => end),
      consumedPerSecond: rate(totals[i - 1], total, ({ current }) => current),
    }
  })
}

type Total = {
  at: number
  lag: bigint | null
  isLowerBound?: true
  end: bigint
  current: bigint
  partitions: number
}

function totalAt(
  at: number,
  committed: GroupHistory['committed'],
  ends: ReadonlyMap<string, OffsetHistory>,
): Total {
  const total: Total = { at, lag: null, end: 0n, current: 0n, partitions: 0 }
  for (const trail of committed) {
    const current = offsetAt(trail.points, at)
    const end = offsetAt(ends.get(keyOf(trail))?.points ?? [], at)
    if (current !== null && end === null) total.isLowerBound = true
    if (current === null || end === null) continue
    total.lag = (total.lag ?? 0n) + countOffsets(current, end)
    total.end += end
    total.current += current
    total.partitions++
  }
  // A lower bound of 0 says nothing.
  return total.isLowerBound && total.lag === 0n ? { ...total, lag: null } : total
}

/** In a group without members, fewer commits in a row may be resets rather than a consumer's. */
export const manualCommitsMin = 3

/** Sets the read rate to 0 where a tool has moved the offsets. The oldest event comes first. */
export function discountResets(
  points: readonly PastPoint[],
  events: readonly { readonly at: number; readonly kind: string }[],
  isEmptyNow: boolean,
): PastPoint[] {
  const jumps = points.filter(({ at, consumedPerSecond }, index) => {
    if (!consumedPerSecond) return false
    const last = events.findLast((event) => event.at <= at)
    // A member's last commit may be recorded one step after it has left.
    const isQuiet = last === undefined || last.at < (points[index - 2] ?? points[0]!).at
    return isQuiet && (last?.kind === 'emptied' || (isEmptyNow && last === events.at(-1)))
  })
  if (jumps.length >= manualCommitsMin) return [...points]
  return points.map((point) => (jumps.includes(point) ? { ...point, consumedPerSecond: 0 } : point))
}

/**
 * Marks the times at which a partition had records, but no committed offset to count them from.
 * The write rate lacks that partition too.
 */
export function markUncommitted(
  points: readonly PastPoint[],
  {
    committed,
    ends,
  }: { committed: readonly OffsetHistory[]; ends: ReadonlyMap<string, OffsetHistory> },
  isAnyUncommittedNow: boolean,
): PastPoint[] {
  const isLeftOut = (trail: OffsetHistory, at: number) =>
    offsetAt(trail.points, at) === null &&
    (offsetAt(ends.get(keyOf(trail))?.points ?? [], at) ?? 0n) > 0n
  return points.map((point) =>
    point.lag !== null &&
    (isAnyUncommittedNow || committed.some((trail) => isLeftOut(trail, point.at)))
      ? { ...point, isLagLowerBound: true, producedPerSecond: null }
      : point,
  )
}

export function offsetAt(points: readonly OffsetPoint[], at: number): bigint | null {
  return points.findLast((each) => each.at <= at)?.offset ?? null
}

/**
 * Null if a partition is missing, or if the number of known partitions changed in between, because
 * the totals then cannot be compared.
 */
function rate(
  before: Total | undefined,
  after: Total,
  of: (total: Total) => bigint,
): number | null {
  if (before === undefined || before.lag === null || before.partitions !== after.partitions) {
    return null
  }
  if (after.isLowerBound) return null
  return (Math.max(0, Number(of(after) - of(before))) / (after.at - before.at)) * 1000
}

const bars = '▁▂▃▄▅▆▇█'

/** Lag as a line of bars. The largest lag gets the highest bar. */
export function barsOf(points: readonly PastPoint[]): string {
  const largest = points.reduce((most, { lag }) => (lag !== null && lag > most ? lag : most), 0n)
  return points
    .map(({ lag }) => {
      if (lag === null) return ' '
      if (largest === 0n) return bars[0]
      return bars[Number((lag * BigInt(bars.length - 1) + largest / 2n) / largest)]
    })
    .join('')
}
