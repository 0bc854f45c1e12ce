/** The last minutes of a measured value, in steps of equal length. */

export const stepMs = 5000
export const stepsMax = 60

/** The current rate is an average over this time. */
const windowMs = 5000

type Measured = { readonly at: number; readonly total: number; readonly isPartial: boolean }

/** A total that only grows, such as the records written since the console was opened. */
export class Flow {
  #total = 0
  #recent: Measured[] = []
  #stepBegin: Measured | null = null
  #isStepPartial = false
  #steps: readonly (number | null)[] = []

  /** `added` is the growth since the last measurement. With `isPartial`, it may be more. */
  add(at: number, added: number, isPartial = false): void {
    this.#total += added
    const measured = { at, total: this.#total, isPartial }
    this.#isStepPartial ||= isPartial
    this.#recent.push(measured)
    const begin = at - windowMs
    while (this.#recent.length > 2 && this.#recent[1]!.at <= begin) this.#recent.shift()
    this.#stepBegin ??= measured
    const passed = Math.floor(at / stepMs) - Math.floor(this.#stepBegin.at / stepMs)
    if (passed <= 0) return
    const rate = this.#isStepPartial ? null : perSecond(this.#stepBegin, measured)
    this.#isStepPartial = false
    this.#steps = appended(this.#steps, rate, passed)
    this.#stepBegin = measured
  }

  /** Adds earlier values, which the brokers have recorded. */
  begin(earlier: readonly (number | null)[]): void {
    this.#steps = [...earlier, ...this.#steps].slice(-stepsMax)
  }

  /** Null until there are two measurements. */
  get perSecond(): number | null {
    const [first, last] = [this.#recent[0], this.#recent.at(-1)]
    return first === undefined || first === last ? null : perSecond(first, last!)
  }

  get isLowerBound(): boolean {
    return this.#recent.some(
      ({ isPartial }, index, { length }) => isPartial && (index > 0 || length === 1),
    )
  }

  /** Returns the same array until a step ends. */
  get steps(): readonly (number | null)[] {
    return this.#steps
  }
}

function perSecond(from: Measured, to: Measured): number {
  const seconds = (to.at - from.at) / 1000
  return seconds > 0 ? (to.total - from.total) / seconds : 0
}

/**
 * A value that can go up and down, such as a lag. Each step has the last value that was measured in
 * it.
 */
export class Level {
  #steps: readonly (number | null)[] = []
  #last: { readonly step: number; readonly value: number | null } | null = null

  set(at: number, value: number | null): void {
    const step = Math.floor(at / stepMs)
    if (this.#last !== null && step > this.#last.step) {
      this.#steps = appended(this.#steps, this.#last.value, step - this.#last.step)
    }
    this.#last = { step, value }
  }

  begin(earlier: readonly (number | null)[]): void {
    this.#steps = [...earlier, ...this.#steps].slice(-stepsMax)
  }

  get steps(): readonly (number | null)[] {
    return this.#steps
  }
}

/** Appends a value. If the measurement took several steps, the value counts for each of them. */
function appended(
  steps: readonly (number | null)[],
  value: number | null,
  count: number,
): (number | null)[] {
  const added = new Array<number | null>(Math.min(count, stepsMax)).fill(value)
  return [...steps, ...added].slice(-stepsMax)
}
