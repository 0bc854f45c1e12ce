/**
 * Keeps the event loop turning while the regular expressions of a filter run, so that signals,
 * deadlines and heartbeats work with any pattern. A match that is certain to be quick runs
 * directly. Any other gets a time limit, after which it starts again on another thread.
 */
import { testInThread, testWithin } from '../../host/bounded-match.ts'
import { type Clock, pause } from '../../host/clock.ts'
import type { Matcher } from '../../record-json/json-escapes.ts'
import type { RecordView } from '../../record-json/record-view.ts'
import { findSafeLength } from './pattern-cost.ts'

/** About a second in the worst case. Ordinary text takes far fewer steps than the bound. */
const stepsMax = 2e9
const sliceMs = 200

/** Unwinds a condition whose match has to be finished elsewhere. */
class SlowMatch {
  readonly pattern: RegExp
  readonly text: string

  constructor(pattern: RegExp, text: string) {
    this.pattern = pattern
    this.text = text
  }
}

export class PatternGuard {
  readonly #clock: Clock
  /** The results of the slow matches of the current record. */
  #finished: (SlowMatch & { readonly result: boolean })[] = []
  #sliceEnd = Number.POSITIVE_INFINITY
  #isPauseDue = false

  constructor(clock: Clock) {
    this.#clock = clock
  }

  /** A condition with the result must only be called through `test`. */
  readonly guardPattern = (pattern: RegExp): Matcher => {
    const safeLength = findSafeLength(pattern.source, stepsMax)
    this.#sliceEnd = this.#clock.monotonic() + sliceMs
    return {
      test: (text) => {
        const result =
          text.length <= safeLength ? pattern.test(text) : this.#testSlow(pattern, text)
        this.#isPauseDue = this.#clock.monotonic() > this.#sliceEnd
        return result
      },
    }
  }

  /**
   * Whether the record meets the condition, which may be called more than once. The record must
   * stay as it is until a promise has settled. That gives null if the signal is aborted first.
   */
  test<Answer>(
    condition: (record: RecordView) => Answer,
    record: RecordView,
    signal?: AbortSignal,
  ): Answer | Promise<Answer | null> {
    if (this.#isPauseDue) return this.#testLater(condition, record, signal)
    try {
      return condition(record)
    } catch (error) {
      if (error instanceof SlowMatch) return this.#testLater(condition, record, signal, error)
      throw error
    }
  }

  async #testLater<Answer>(
    condition: (record: RecordView) => Answer,
    record: RecordView,
    signal: AbortSignal | undefined,
    slow?: SlowMatch,
  ): Promise<Answer | null> {
    if (slow === undefined) await pause(this.#clock, 0)
    else {
      const result = await testInThread(slow.pattern, slow.text, signal)
      if (result !== null) this.#finished.push({ ...slow, result })
    }
    if (signal?.aborted) return null
    this.#isPauseDue = false
    this.#sliceEnd = this.#clock.monotonic() + sliceMs
    const outcome = await this.test(condition, record, signal)
    this.#finished = []
    return outcome
  }

  #testSlow(pattern: RegExp, text: string): boolean {
    const known = this.#finished.find((slow) => slow.pattern === pattern && slow.text === text)
    const result = known?.result ?? testWithin(pattern, text, sliceMs)
    if (result === null) throw new SlowMatch(pattern, text)
    return result
  }
}
