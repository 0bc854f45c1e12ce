/** Sets of offsets, as sorted ranges that do not touch each other. */

import { larger, smaller } from '../base/bigint.ts'

/** `end` is the offset after the last one. */
export type Range = { readonly start: bigint; readonly end: bigint }

/** Adds a range to the set. Most ranges belong at its end, so the search begins there. */
export function addRange(set: Range[], { start, end }: Range): void {
  if (start >= end) return
  let after = set.length
  while (after > 0 && set[after - 1]!.start > end) after--
  let first = after
  while (first > 0 && set[first - 1]!.end >= start) first--
  const joined =
    first === after
      ? { start, end }
      : { start: smaller(start, set[first]!.start), end: larger(end, set[after - 1]!.end) }
  set.splice(first, after - first, joined)
}

export function union(a: readonly Range[], b: readonly Range[]): Range[] {
  const set: Range[] = []
  const sorted = [...a, ...b].sort((x, y) => Number(x.start - y.start))
  for (const range of sorted) addRange(set, range)
  return set
}

/** The parts of the range that are not in the set. */
export function without({ start, end }: Range, set: readonly Range[]): Range[] {
  const parts: Range[] = []
  let next = start
  for (const range of set) {
    if (range.start >= end) break
    if (range.start > next) parts.push({ start: next, end: range.start })
    next = larger(next, range.end)
  }
  if (next < end) parts.push({ start: next, end })
  return parts
}

/** The parts of the set that are in the range. */
export const intersect = (set: readonly Range[], range: Range): Range[] =>
  set
    .map(({ start, end }) => ({ start: larger(start, range.start), end: smaller(end, range.end) }))
    .filter(({ start, end }) => start < end)

export const offsetsIn = (ranges: readonly Range[]): bigint =>
  ranges.reduce((sum, { start, end }) => sum + end - start, 0n)
