/** The index of the first item that passes `isReached`, or the length. All later ones must pass too. */
export function bisect<T>(items: readonly T[], isReached: (item: T) => boolean): number {
  let [low, high] = [0, items.length]
  while (low < high) {
    const middle = (low + high) >>> 1
    if (isReached(items[middle]!)) high = middle
    else low = middle + 1
  }
  return low
}
