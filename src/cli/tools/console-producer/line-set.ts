import { exactText, joinWords } from '../../../base/format.ts'

/** The numbers of some lines of the input, for a message. It names the first, and counts the rest. */
export class LineSet {
  count = 0
  readonly #rangesMax: number
  #highest = 0
  /** Sorted. They have all lines of the set before `#firstUnnamed`. */
  readonly #ranges: { from: number; to: number }[] = []
  #firstUnnamed = Number.POSITIVE_INFINITY

  constructor(rangesMax: number) {
    this.#rangesMax = rangesMax
  }

  /** The lines must be new to the set. */
  add(from: number, count: number): void {
    const to = from + count - 1
    this.count += count
    this.#highest = Math.max(this.#highest, to)
    if (from > this.#firstUnnamed) return
    const ranges = this.#ranges
    const index = ranges.findLastIndex((range) => range.from < from) + 1
    const [after] = ranges[index]?.from === to + 1 ? ranges.splice(index, 1) : []
    const before = ranges[index - 1]
    if (before?.to === from - 1) before.to = after?.to ?? to
    else ranges.splice(index, 0, { from, to: after?.to ?? to })
    if (ranges.length > this.#rangesMax) this.#firstUnnamed = ranges.pop()!.from
  }

  /** Such as `lines 3 to 7, 9 and 20 more between 12 and 70`. The set must not be empty. */
  format(unit: string): string {
    const [from, to] = [this.#ranges[0]!.from, this.#highest]
    if (this.count === 1) return `${unit} ${from}`
    const ranges = this.count > to - from ? [{ from, to }] : this.#ranges
    const texts = ranges.map(({ from, to }) => (from === to ? `${from}` : `${from} to ${to}`))
    const more = ranges.reduce((left, range) => left - (range.to - range.from + 1), this.count)
    if (more === 1) texts.push(`${to}`)
    else if (more > 1) texts.push(`${exactText(more)} more between ${this.#firstUnnamed} and ${to}`)
    return `${unit}s ${joinWords(texts)}`
  }
}
