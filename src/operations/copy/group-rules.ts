/** Decides where a group resumes in the target. */
import { larger } from '../../base/bigint.ts'
import { intersect, type Range, without } from '../../client/offset-ranges.ts'
import type { Copied, Translation } from './offset-map.ts'

/** Why a group doesn't resume exactly where it is in the source. */
export type Remark = 'further' | 'held' | 'mixed' | 'ahead'

export type Outcome = {
  /** Null: the offset in the target stays. */
  readonly offset: bigint | null
  readonly remark: Remark | null
}

/** One group in one partition. */
export type Position = {
  readonly translation: Pick<Translation, 'offset' | 'firstUnread' | 'afterRead'>
  /** The source offset at which the selected records start. */
  readonly sliceStart: bigint
  /** The source offsets that the target has. */
  readonly present: readonly Range[]
  /** The target offsets that the source has. */
  readonly shared: readonly Range[]
  readonly markerFrom: Copied['markerFrom']
  /** The target's log, up to its first open transaction. */
  readonly log: Range
  /** The group's offset in the target. */
  readonly current: bigint | null
  /** The target's commit has to be replaced even if its offset is right. */
  readonly hasStaleMetadata?: boolean
}

/**
 * A group never moves backwards in the target, and never skips a record that it hasn't read.
 * `findRecord` returns the first record in ranges of the target.
 */
export async function decideOffset(
  {
    translation,
    sliceStart,
    present,
    shared,
    markerFrom,
    log,
    current,
    hasStaleMetadata,
  }: Position,
  findRecord: (gaps: readonly Range[]) => Promise<bigint | null>,
): Promise<Outcome> {
  const { offset, firstUnread, afterRead } = translation
  let wanted = firstUnread ?? afterRead ?? log.end
  // Before the last marker, a group that has read everything would show a lag of 1.
  if (firstUnread === null && wanted === markerFrom && wanted + 1n === log.end) wanted++
  wanted = larger(wanted, log.start)
  if (current !== null && current > wanted) {
    return { offset: null, remark: firstUnread === null ? null : 'further' }
  }
  // A new group only skips those of the target's own records that precede all copied ones.
  const from = current ?? shared[0]?.start ?? wanted
  const gaps = without({ start: larger(from, log.start), end: wanted }, shared)
  // An offset behind an open transaction may still turn out to be a record.
  const undecided = intersect(gaps, { start: log.end, end: wanted })[0]?.start ?? null
  const own = (await findRecord(intersect(gaps, log))) ?? undecided
  if (own !== null) return { offset: own === current ? null : own, remark: 'held' }
  const isMixed = afterRead !== null && afterRead > wanted
  const isAhead = without({ start: sliceStart, end: offset }, present).length > 0
  return {
    offset: wanted === current && !hasStaleMetadata ? null : wanted,
    remark: isMixed ? 'mixed' : isAhead ? 'ahead' : null,
  }
}

/**
 * A share group's stored start offset trails its acknowledgements, and only that offset can be set
 * in the target. `highWatermark` must have been read before the lag. `repeated` is the number of
 * finished offsets after the result.
 */
export function findShareOffset(
  { startOffset, lag }: { startOffset: bigint; lag: bigint | null },
  highWatermark: bigint,
): { offset: bigint; repeated: bigint } {
  if (lag === 0n) return { offset: larger(startOffset, highWatermark), repeated: 0n }
  const repeated = lag === null ? 0n : larger(0n, highWatermark - startOffset - lag)
  return { offset: startOffset, repeated }
}
