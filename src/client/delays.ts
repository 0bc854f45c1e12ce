/** Remembers the last request that a broker has held, and the last one that had to be repeated. */
import { joinWords } from '../base/format.ts'
import type { Clock } from '../host/clock.ts'
import type { KafkaError } from '../protocol/errors.ts'
import { describeLastAttempt } from './last-attempt.ts'
import { Unanswered } from './unavailable.ts'

/** A connection that has waited for longer than its distance explains, or is throttled. */
export interface Hold {
  readonly brokerName: string
  /** Absent if no request could be sent yet. */
  readonly api: string | undefined
  readonly isThrottled: boolean
}

export const explainRetry = (cause: KafkaError): Unanswered =>
  new Unanswered(describeLastAttempt(cause))

export class Delays {
  readonly #clock: Clock
  #holds: readonly Hold[] = []
  #heldAt = Number.NEGATIVE_INFINITY
  #retry: { readonly at: number; readonly cause: KafkaError } | null = null

  constructor(clock: Clock) {
    this.#clock = clock
  }

  noteHolds(holds: readonly Hold[]): void {
    if (holds.length === 0) return
    this.#holds = holds
    this.#heldAt = this.#clock.monotonic()
  }

  noteRetry(cause: KafkaError): void {
    this.#retry = { at: this.#clock.monotonic(), cause }
  }

  get hasSeenHold(): boolean {
    return this.#holds.length > 0
  }

  /** The time of the last delay, on the monotonic clock. */
  get lastAt(): number {
    return Math.max(this.#heldAt, this.#retry?.at ?? Number.NEGATIVE_INFINITY)
  }

  /** What the client has waited for since that time of the monotonic clock. */
  explain(since: number): Unanswered {
    if (this.#heldAt < since) {
      const retry = this.#retry
      if (retry !== null && retry.at >= since) return explainRetry(retry.cause)
      return new Unanswered("the cluster didn't answer in time")
    }
    const brokers = [...new Set(this.#holds.map(({ brokerName }) => brokerName))]
    const apis = [...new Set(this.#holds.flatMap(({ api }) => api ?? []))].sort()
    const who = brokers.length > 1 ? `${brokers.length} brokers` : brokers[0]
    const quota = this.#holds.every(({ isThrottled }) => isThrottled) ? ', because of a quota' : ''
    return new Unanswered(`${who} didn't answer ${joinWords(apis) || 'a request'} in time${quota}`)
  }
}
