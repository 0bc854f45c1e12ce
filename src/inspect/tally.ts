/**
 * What verdicts are built from. Each thing is either in a state that was measured, or unknown, and
 * a tally only says "all" or "none" if nothing is unknown.
 */
import { toGap } from '../client/unavailable.ts'
import type { KafkaError } from '../protocol/errors.ts'

export type UnknownReason =
  /** The answer hasn't come yet, which says nothing about the broker's health. */
  | 'late'
  | 'denied'
  /** The answer was empty, as it also is for a user who may not see it. */
  | 'hidden'
  | 'unasked'
  | 'leaderless'
  /** The request failed in another way. */
  | 'failed'

/** Something that wasn't measured. It's neither good nor bad. */
export class Unknown {
  readonly reason: UnknownReason

  constructor(reason: UnknownReason) {
    this.reason = reason
  }

  static from(error: KafkaError): Unknown {
    const { reason } = toGap(error)
    if (reason === 'denied' || reason === 'leaderless') return new Unknown(reason)
    return new Unknown(error.error === 'REQUEST_TIMED_OUT' ? 'late' : 'failed')
  }
}

/** A broker is only unreachable if it refuses connections, or is silent (`client/health.ts`). */
export type Contact = 'answered' | 'unreachable' | Unknown

export class Tally<State extends string> {
  /** Includes the unknown ones. */
  readonly total: number
  /** How many are unknown for each reason. */
  readonly unknown: ReadonlyMap<UnknownReason, number>
  /** False if there may be more things than were listed. */
  readonly isComplete: boolean
  readonly #counts = new Map<State, number>()

  constructor(things: readonly (State | Unknown)[], { isComplete }: { isComplete: boolean }) {
    const unknown = new Map<UnknownReason, number>()
    for (const thing of things) {
      if (thing instanceof Unknown) unknown.set(thing.reason, (unknown.get(thing.reason) ?? 0) + 1)
      else this.#counts.set(thing, this.count(thing) + 1)
    }
    this.total = things.length
    this.unknown = unknown
    this.isComplete = isComplete
  }

  get unknownCount(): number {
    return [...this.unknown.values()].reduce((sum, count) => sum + count, 0)
  }

  count(...states: readonly State[]): number {
    return states.reduce((sum, state) => sum + (this.#counts.get(state) ?? 0), 0)
  }

  /** Whether everything is proven to be in one of these states. */
  isAll(...states: readonly State[]): boolean {
    return this.isComplete && this.count(...states) === this.total
  }

  /** Whether nothing can be in one of these states. */
  isNone(...states: readonly State[]): boolean {
    return this.isComplete && this.unknown.size === 0 && this.count(...states) === 0
  }
}
