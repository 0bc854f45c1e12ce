/** The records that a page holds. Old ones make room for new ones. */

/** A page with this many records takes about 50 MB. */
export const keptMax = 50_000
const recentMs = 3000

/** Looks like an array, and does not change. */
export interface TailView<Item> {
  readonly length: number
  /** The number of all items before the view was made. */
  readonly added: number
  at(index: number): Item | undefined
}

export class Tail<Item> {
  /** Only appended to, so that a view stays valid. */
  #items: Item[] = []
  /** The number of all items so far. */
  added = 0
  readonly #counts: { readonly at: number; readonly added: number }[] = []

  add(items: readonly Item[]): void {
    for (const item of items) this.#items.push(item)
    this.added += items.length
    if (this.#items.length > 2 * keptMax) this.#items = this.#items.slice(-keptMax)
  }

  remove(isObsolete: (item: Item) => boolean): void {
    this.#items = this.#items.filter((item) => !isObsolete(item))
  }

  /** Items per second in the last seconds. */
  perSecond(at: number): number {
    const counts = this.#counts
    counts.push({ at, added: this.added })
    while (counts.length > 2 && counts[1]!.at < at - recentMs) counts.shift()
    const [first, last] = [counts[0]!, counts.at(-1)!]
    return first === last ? 0 : ((last.added - first.added) / (last.at - first.at)) * 1000
  }

  view({ isReversed }: { isReversed: boolean }): TailView<Item> {
    const [items, end, added] = [this.#items, this.#items.length, this.added]
    const length = Math.min(end, keptMax)
    const at = (index: number) => items[isReversed ? end - 1 - index : end - length + index]
    return { length, added, at }
  }
}
