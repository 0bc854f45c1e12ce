import type { RecordRange } from './settings.ts'

/** With `order`, the numbers are `first` plus each of its elements, which ascend. */
type Run = { readonly first: number; count: number; readonly order?: Int32Array }

/** A shorter array takes more memory than the ranges of its elements. */
const orderLengthMin = 4

/**
 * The numbers of a batch's records. Keyed records are scattered over the partitions, so their
 * ranges would take an object each. They are only listed for a caller that asks.
 */
export class RecordNumbers {
  readonly #runs: Run[]

  constructor(ranges: readonly RecordRange[] = []) {
    this.#runs = [...ranges]
  }

  add(first: number, count: number): void {
    if (count > 0) addRange(this.#runs, first, count)
  }

  /** `order` must not change afterwards. */
  addOrder(first: number, order: Int32Array): void {
    if (order.length >= orderLengthMin) this.#runs.push({ first, count: order.length, order })
    else for (const index of order) addRange(this.#runs, first + index, 1)
  }

  get highest(): number {
    let highest = -1
    for (const { first, count, order } of this.#runs)
      highest = Math.max(highest, first + (order === undefined ? count - 1 : order[count - 1]!))
    return highest
  }

  listRanges(): RecordRange[] {
    const ranges: Run[] = []
    for (const { first, count, order } of this.#runs) {
      if (order === undefined) addRange(ranges, first, count)
      else for (const index of order) addRange(ranges, first + index, 1)
    }
    return ranges
  }

  /** The numbers of the first `count` records, and those of the others. */
  split(count: number): [first: RecordNumbers, others: RecordNumbers] {
    const [before, after] = [new RecordNumbers(), new RecordNumbers()]
    let left = count
    for (const range of this.listRanges()) {
      const taken = Math.min(range.count, left)
      before.add(range.first, taken)
      after.add(range.first + taken, range.count - taken)
      left -= taken
    }
    return [before, after]
  }
}

function addRange(runs: Run[], first: number, count: number): void {
  const last = runs[runs.length - 1]
  if (last !== undefined && last.order === undefined && last.first + last.count === first)
    last.count += count
  else runs.push({ first, count })
}
