/**
 * Binary search: the last of `count` entries for which `holds` is true; −1 if there is none. All
 * entries before it must hold too.
 */
export function lastWhere(count: number, holds: (index: number) => boolean): number {
  let low = -1
  let high = count - 1
  while (low < high) {
    const middle = (low + high + 1) >>> 1
    if (holds(middle)) low = middle
    else high = middle - 1
  }
  return low
}
