/**
 * The definitions of lag, trend and record count, shared by `jackdaw lag`, its gates, `why`, `top`
 * and the web UI. See docs/concepts/lag.md.
 */

import type { Trend } from '../types.ts'
import { countReverted, type Reverted, skipReverted } from './reverted.ts'

/** What offsets alone don't reveal. `hints.ts` looks it up. */
export type LagHints = {
  /** Where the partition's owner started fetching, if the group hasn't committed an offset. */
  readonly startedAt?: bigint | undefined
  /**
   * Offsets that hold only transaction markers, aborted records or compacted records. `to` is
   * exclusive, and `isBounded` means that a record follows there.
   */
  readonly gap?:
    | { readonly from: bigint; readonly to: bigint; readonly isBounded: boolean }
    | undefined
}

export type LagOffsets = LagHints & {
  readonly currentOffset: bigint | null
  readonly logStartOffset: bigint | null
  readonly logEndOffset: bigint | null
  readonly reverted?: Reverted | undefined
}

/** The first offset that the group can still consume. */
export function findResumeOffset({ currentOffset, startedAt, logStartOffset }: LagOffsets): bigint {
  const start = logStartOffset ?? 0n
  const position = currentOffset ?? startedAt ?? start
  return position < start ? start : position
}

/** Never negative. Null for a partition without a leader. */
export function computeLag(offsets: LagOffsets): bigint | null {
  const { logEndOffset, gap } = offsets
  if (logEndOffset === null) return null
  const from = findResumeOffset(offsets)
  if (gap !== undefined && gap.from <= from && gap.to >= logEndOffset) return 0n
  return countOffsets(from, logEndOffset) - countReverted(offsets.reverted, from, logEndOffset)
}

/** Whether retention or DeleteRecords has removed records that the group hadn't committed. */
export const hasLostRecords = ({ currentOffset, logStartOffset, reverted }: LagOffsets): boolean =>
  currentOffset !== null && skipReverted(reverted, currentOffset) < (logStartOffset ?? 0n)

/** An upper bound on the records in a range: transaction markers and compaction leave gaps. */
export const countOffsets = (from: bigint, to: bigint): bigint => (to > from ? to - from : 0n)

export type Rates = {
  readonly unread: bigint | null
  /** Records per second. */
  readonly produced: number | null
  readonly consumed: number | null
}

export type Pace = { readonly trend: Trend | null; readonly drainedInMs: number | null }

/** If the two rates differ by no more than this share, the lag counts as steady. */
const steadyShare = 0.01

export function computePace({ unread, produced, consumed }: Rates): Pace {
  if (unread === 0n) return { trend: 'drained', drainedInMs: 0 }
  if (unread === null || produced === null || consumed === null) {
    return { trend: null, drainedInMs: null }
  }
  const gain = consumed - produced
  if (Math.abs(gain) <= steadyShare * produced) return { trend: 'steady', drainedInMs: null }
  if (gain < 0) return { trend: 'growing', drainedInMs: null }
  return { trend: 'draining', drainedInMs: (Number(unread) / gain) * 1000 }
}

/** Explains why the lag isn't the log end offset minus the committed offset. Null if it is. */
export function explainLag(offsets: LagOffsets): string | null {
  const { currentOffset, logEndOffset, logStartOffset, startedAt } = offsets
  const lag = computeLag(offsets)
  if (lag === null || logEndOffset === null) return null
  if (currentOffset === null) {
    if (logEndOffset === (logStartOffset ?? 0n)) return null
    return startedAt === undefined
      ? 'no committed offset, so the lag counts from the start of the log'
      : 'no committed offset, so the lag counts from where the consumer started'
  }
  if (currentOffset > logEndOffset) return 'the committed offset is past the end of the log'
  if (hasLostRecords(offsets)) return 'records were deleted before they were consumed'
  if (countReverted(offsets.reverted, currentOffset, logEndOffset) > 0n)
    return "reverted records don't count"
  if (lag === 0n && currentOffset < logEndOffset) {
    return 'only transaction markers or aborted records remain'
  }
  return null
}
