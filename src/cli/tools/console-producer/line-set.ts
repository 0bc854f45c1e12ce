import { exactText, joinWords } from '../../../base/format.ts'

/** More ranges than this are only counted. */
const rangesMax = 4

/** The numbers of some lines of the input, for a message. Its memory doesn't grow with them. */
export class LineSet {
  count = 0
  #lowest = Number.POSITIVE_INFINITY
  #highest = 0
  /** Sorted. Null once there are too many. */
  #ranges: { from: number; to: number }[] | null = []

  /** The lines must be new to the set. */
  add(from: number, count: number): void {
    const to = from + count - 1
    this.count += count
    this.#lowest = Math.min(this.#lowest, from)
    this.#highest = Math.max(this.#highest, to)
    if (this.#ranges === null) return
    const before = this.#ranges.find((range) => range.to + 1 === from)
    const after = this.#ranges.find((range) => range.from - 1 === to)
    const others = this.#ranges.filter((range) => range !== before && range !== after)
    others.push({ from: before?.from ?? from, to: after?.to ?? to })
    this.#ranges = others.length > rangesMax ? null : others.sort((a, b) => a.from - b.from)
  }

  /** Such as `lines 3 to 7 and 9`, or `20 lines between 3 and 70`. The set must not be empty. */
  format(unit: string): string {
    const [from, to] = [this.#lowest, this.#highest]
    if (this.count === 1) return `${unit} ${from}`
    const ranges = this.count > to - from ? [{ from, to }] : this.#ranges
    if (ranges === null) return `${exactText(this.count)} ${unit}s between ${from} and ${to}`
    const texts = ranges.map(({ from, to }) => (from === to ? `${from}` : `${from} to ${to}`))
    return `${unit}s ${joinWords(texts)}`
  }
}
