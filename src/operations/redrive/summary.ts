/** Counts what a redrive did. Its size doesn't depend on the number of dead letters. */

import { plural } from '../../base/format.ts'
import type { Letter } from './letters.ts'
import type { Refusal, Route } from './router.ts'

export type ReasonCount = {
  /** Null if the letters name none. */
  readonly target: string | null
  reason: string
  count: number
  /** The latest timestamp among the letters, in milliseconds. */
  newest: number
}

export type RefusalCount = Refusal & {
  count: number
  /** The first few, as `PARTITION:OFFSET`. */
  readonly examples: string[]
}

const reasonsMax = 200
const reasonLengthMax = 120
const examplesMax = 3
const failedGroupsMax = 1000

export class Summary {
  /** All dead letters that were read, whether they were selected or not. */
  total = 0
  sentEarlier = 0
  /** Those that have reached the limit of attempts. */
  skipped = 0
  /** Those that are sent without their original's headers, because it's gone. */
  withoutHeaders = 0
  /** By target. In a dry run, what would be sent. */
  readonly sent = new Map<string, number>()
  readonly frameworks = new Set<string>()
  readonly failedGroups = new Set<string>()
  readonly #reasons = new Map<string, ReasonCount>()
  readonly #refusals = new Map<string, RefusalCount>()

  /** The selected letters that weren't sent earlier, the most frequent reason first. */
  get reasons(): ReasonCount[] {
    return [...this.#reasons.values()].sort((a, b) => b.count - a.count)
  }

  get refusals(): RefusalCount[] {
    return [...this.#refusals.values()]
  }

  add(letter: Letter, target: string | null, route: Route): void {
    this.#addReason(letter, target)
    const group = letter.failure?.group
    if (group && this.failedGroups.size < failedGroupsMax) this.failedGroups.add(group)
    if (route === 'exhausted') this.skipped++
    else if ('kind' in route) this.#addRefusal(letter, route)
    else {
      this.sent.set(target!, (this.sent.get(target!) ?? 0) + 1)
      if (letter.lacks === 'headers') this.withoutHeaders++
    }
  }

  #addRefusal({ partition, offset }: Letter, refusal: Refusal): void {
    const counted = this.#refusals.get(refusal.message) ?? { ...refusal, count: 0, examples: [] }
    this.#refusals.set(refusal.message, counted)
    if (counted.count++ < examplesMax) counted.examples.push(`${partition}:${offset}`)
  }

  /** Messages often contain IDs, so a row only shows its message if all its letters agree. */
  #addReason({ failure, timestamp }: Letter, target: string | null): void {
    const exception = shorten(failure?.exception ?? '').replace(/^[\w.$]*\.|:.*/g, '')
    const message = shorten(failure?.message ?? '')
    let kind = exception || message.replaceAll(/\d+/g, 'N')
    let reason = [exception, message].filter(Boolean).join(': ')
    if (this.#reasons.size >= reasonsMax && !this.#reasons.has(`${target} ${kind}`)) {
      kind = reason = '(other reasons)'
    }
    const key = `${target} ${kind}`
    const counted = this.#reasons.get(key) ?? { target, reason, count: 0, newest: timestamp }
    this.#reasons.set(key, counted)
    if (counted.reason !== reason) counted.reason = kind
    counted.count++
    counted.newest = Math.max(counted.newest, timestamp)
  }
}

const shorten = (text: string): string => text.slice(0, reasonLengthMax).split(/[\r\n]/)[0]!

export function describeRefusal({ count, examples, message }: RefusalCount): string {
  const places = `${examples.join(', ')}${count > examples.length ? ', …' : ''}`
  return `${plural(count, 'record')} can't be sent (${places}): ${message}.`
}

export const describeMissingHeaders = (count: number): string =>
  `The original headers of ${plural(count, 'record')} are lost, because only the dead letter is left.`
