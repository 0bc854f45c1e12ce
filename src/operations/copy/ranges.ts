/** Sets of offsets, as sorted ranges that do not touch each other. */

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
      : { start: min(start, set[first]!.start), end: max(end, set[after - 1]!.end) }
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
    next = max(next, range.end)
  }
  if (next < end) parts.push({ start: next, end })
  return parts
}

/** The parts of the set that are in the range. */
export const intersect = (set: readonly Range[], range: Range): Range[] =>
  set
    .map(({ start, end }) => ({ start: max(start, range.start), end: min(end, range.end) }))
    .filter(({ start, end }) => start < end)

export const offsetsIn = (ranges: readonly Range[]): bigint =>
  ranges.reduce((sum, { start, end }) => sum + end - start, 0n)

export const min = (a: bigint, b: bigint): bigint => (a < b ? a : b)
export const max = (a: bigint, b: bigint): bigint => (a > b ? a : b)
