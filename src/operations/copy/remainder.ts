/** Accounts for every selected offset of a partition that the target doesn't have. */
import { larger } from '../../base/bigint.ts'
import { intersect, type Range, without } from '../../client/offset-ranges.ts'
import type { Run } from './offset-map.ts'

export type Cause = 'deleted in source' | 'not copied' | 'open transaction' | 'deleted in target'

export type Remainder = { readonly cause: Cause; readonly ranges: readonly Range[] }

/** All offsets are the source's. */
export type Account = {
  /** Up to the high watermark at the start of the run. */
  readonly selected: Range
  /** What the source deleted between the last run and this one. */
  readonly newlyLost: readonly Range[]
  /** The last stable offset at the start of the run. */
  readonly stableEnd: bigint
  /** The log start offset after the run. */
  readonly logStart: bigint
  /** What the journals list as copied. */
  readonly present: readonly Range[]
  /** Copied, but now below the target's log start offset. */
  readonly expired: readonly Range[]
}

export function findRemainders(account: Account): Remainder[] {
  const { selected, newlyLost, stableEnd, logStart, present, expired } = account
  const missing = [...newlyLost, selected].flatMap((range) => without(range, present))
  const remainders: Remainder[] = [
    { cause: 'deleted in source', ranges: intersect(missing, { start: 0n, end: logStart }) },
    { cause: 'not copied', ranges: intersect(missing, { start: logStart, end: stableEnd }) },
    {
      cause: 'open transaction',
      ranges: intersect(missing, { start: larger(logStart, stableEnd), end: selected.end }),
    },
    // The target doesn't owe records that the source has deleted as well.
    {
      cause: 'deleted in target',
      ranges: intersect(expired, { start: larger(logStart, selected.start), end: selected.end }),
    },
  ]
  return remainders.filter(({ ranges }) => ranges.length > 0)
}

/** The source offsets of the records that lie below the target's log start offset. */
export const findExpired = (runs: readonly Run[], targetStart: bigint): Range[] =>
  runs
    .filter(({ target }) => target < targetStart)
    .map(({ source, target, count }) => ({
      start: source,
      end: source + BigInt(Math.min(count, Number(targetStart - target))),
    }))
