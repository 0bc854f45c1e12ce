/** One kind of request that a connection repeats, such as its fetches from one partition. */
import type { ActivityKind } from '../../protocol/apis/describe-timeline.ts'

export interface Step {
  readonly firstSequence: number
  lastSequence: number
  readonly firstAt: number
  lastAt: number
  count: number
  readonly from: number
  to: number
}

export interface ActivityKey {
  readonly kind: ActivityKind
  readonly name: string
  readonly topic: string
  readonly partition: number
}

/** Up to this many steps, each request has its own. */
const exactMax = 64
/** Beyond that, the requests within this time share a step. */
const resolutionMs = 1000
const stepsMax = 160

export class Activity {
  readonly key: ActivityKey
  readonly firstAt: number
  lastAt: number
  /** The lowest `from` of all steps, including forgotten ones. */
  lowest = Number.POSITIVE_INFINITY
  steps: Step[] = []

  constructor(key: ActivityKey, at: number) {
    this.key = key
    this.firstAt = at
    this.lastAt = at
  }

  /** The `to` of the last step. NaN if there is none. */
  get position(): number {
    const { steps } = this
    return steps.length === 0 ? Number.NaN : steps[steps.length - 1]!.to
  }

  /** Returns how many steps it has gained. */
  add(from: number, to: number, at: number, sequence: number): number {
    const { steps } = this
    const before = steps.length
    if (from < this.lowest) this.lowest = from
    const last = before < exactMax ? null : steps[before - 1]!
    if (last !== null && at - last.firstAt < resolutionMs && this.#continues(last, from)) {
      last.lastSequence = sequence
      last.lastAt = at
      last.count++
      last.to = to
      return 0
    }
    steps.push({
      firstSequence: sequence,
      lastSequence: sequence,
      firstAt: at,
      lastAt: at,
      count: 1,
      from,
      to,
    })
    if (steps.length > stepsMax) this.fold(stepsMax)
    return steps.length - before
  }

  /** A rewind, or a transaction with another outcome, is evidence and needs its own step. */
  #continues(last: Step, from: number): boolean {
    return this.key.kind === 'end-transaction' ? from === last.to : from >= last.to
  }

  /**
   * Merges old steps until `count` (at least 3) remain. The first one stays as it is, because it
   * shows where the client started.
   */
  fold(count: number): void {
    const { steps } = this
    if (steps.length <= count) return
    const merged = steps[1]!
    for (const step of steps.splice(2, steps.length - count)) {
      merged.lastSequence = step.lastSequence
      merged.lastAt = step.lastAt
      merged.count += step.count
      merged.to = step.to
    }
  }
}
