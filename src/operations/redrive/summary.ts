/** Counts what a redrive did. Its size doesn't depend on the number of dead letters. */

import { joinWords, plural } from '../../base/format.ts'
import { redriveJournalTopic } from '../journal-topic.ts'
import type { Letter, NoOriginal } from './letters.ts'
import { findLack } from './originals.ts'
import { findOriginalPartition, type Refusal, type Route, type Shipment } from './router.ts'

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

export type UnverifiedCount = {
  readonly cause: NoOriginal
  readonly parts: readonly ('bytes' | 'key' | 'partition')[]
  count: number
}

/** A consumer that fails on a record again does so soon, so only the recent origins are kept. */
const originsMax = 50_000
const reasonsMax = 200
const reasonLengthMax = 120
const examplesMax = 3
const failedGroupsMax = 1000

export class Summary {
  /** All dead letters that were read, whether they were selected or not. */
  total = 0
  /** An upper bound for those that an open transaction kept from being read. */
  heldBack = 0
  sentEarlier = 0
  /** Those that have reached the limit of attempts. */
  skipped = 0
  /** Those that are sent without their original's headers, because it's gone. */
  withoutHeaders = 0
  /** Those whose original is sent, and has another key or value. */
  differing = 0
  /** Those that name the same original as an earlier one. */
  duplicates = 0
  /** Those that were sent earlier according to their target, but not to the journal. */
  foundInTarget = 0
  /** Those that are sent, although a lost part of the journal may have listed them. */
  maybeRepeated = 0
  /** These three are as in a `Receipt`. */
  unnoted = 0
  aborted = 0
  uncertain = 0
  /** In a dry run, the topics that the user may not write to. */
  readonly unwritable = new Set<string>()
  /** By target. In a dry run, what would be sent. */
  readonly sent = new Map<string, number>()
  readonly frameworks = new Set<string>()
  readonly failedGroups = new Set<string>()
  readonly #reasons = new Map<string, ReasonCount>()
  readonly #refusals = new Map<string, RefusalCount>()
  readonly #unverified = new Map<string, UnverifiedCount>()
  #origins = new Set<string>()
  #olderOrigins = new Set<string>()

  /** The selected letters that weren't sent earlier, the most frequent reason first. */
  get reasons(): ReasonCount[] {
    return [...this.#reasons.values()].sort((a, b) => b.count - a.count)
  }

  get refusals(): RefusalCount[] {
    return [...this.#refusals.values()]
  }

  get unverified(): UnverifiedCount[] {
    return [...this.#unverified.values()]
  }

  addEarlier(letter: Letter): void {
    this.sentEarlier++
    this.#noteOrigin(letter)
  }

  add(letter: Letter, target: string | null, route: Route): void {
    this.#addReason(letter, target)
    const group = letter.failure?.group
    if (group && this.failedGroups.size < failedGroupsMax) this.failedGroups.add(group)
    if (route === 'exhausted') this.skipped++
    else if ('kind' in route) this.#addRefusal(letter, route)
    else this.#addShipment(route)
  }

  #addShipment({ letter, target }: Shipment): void {
    const { original, failure } = letter
    this.sent.set(target.topic, (this.sent.get(target.topic) ?? 0) + 1)
    if (target.isWriteDenied) this.unwritable.add(target.topic)
    if (findLack(letter) === 'headers') this.withoutHeaders++
    if (this.#noteOrigin(letter)) this.duplicates++
    if (typeof original === 'object') {
      if (original.differs) this.differing++
      return
    }
    const parts: UnverifiedCount['parts'][number][] = ['bytes', 'key']
    // In another topic than its origin, a record has no partition to return to.
    const returns = (failure?.origin?.topic ?? target.topic) === target.topic
    if (returns && findOriginalPartition(letter, target) === null) parts.push('partition')
    const name = `${original} ${parts}`
    const counted = this.#unverified.get(name) ?? { cause: original, parts, count: 0 }
    this.#unverified.set(name, counted)
    counted.count++
  }

  /** Returns whether an earlier letter had the same origin. */
  #noteOrigin({ failure }: Letter): boolean {
    if (!failure?.origin || failure.origin.offset === null) return false
    const { topic, partition, offset, timestamp } = failure.origin
    const name = `${partition} ${offset} ${timestamp} ${topic.slice(0, reasonLengthMax)}`
    if (this.#origins.has(name) || this.#olderOrigins.has(name)) return true
    if (this.#origins.add(name).size === originsMax)
      [this.#olderOrigins, this.#origins] = [this.#origins, new Set()]
    return false
  }

  #addRefusal({ partition, offset }: Letter, refusal: Refusal): void {
    const counted = this.#refusals.get(refusal.message) ?? { ...refusal, count: 0, examples: [] }
    this.#refusals.set(refusal.message, counted)
    if (counted.count++ < examplesMax) counted.examples.push(`${partition}:${offset}`)
  }

  /** Messages often contain IDs, so a row only shows its message if all its letters agree. */
  #addReason({ failure, timestamp }: Letter, target: string | null): void {
    const thrown = failure?.cause ?? failure
    const exception = shorten(thrown?.exception ?? '').replace(/^[\w.$]*\.|:.*/g, '')
    const message = shorten(thrown?.message ?? '')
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

const causeTexts: Record<NoOriginal, string> = {
  'no-offset': "no header names the original's offset",
  gone: 'the original is gone',
  'other-record': "the record at the original's offset doesn't match",
  denied: "you aren't authorized to read the original",
}

/** What the counts of sent records don't show, as sentences. */
export function listWarnings(summary: Summary): string[] {
  const { duplicates, foundInTarget, maybeRepeated, unnoted, aborted, unwritable } = summary
  const say = (count: number, text: (records: string) => string) =>
    count === 0 ? [] : text(plural(count, 'record'))
  const journal = redriveJournalTopic
  return [
    summary.differing === 0
      ? []
      : `The key or value of ${plural(summary.differing, 'dead letter')} differs from the original, which is sent instead.`,
    ...summary.unverified.map(
      ({ count, parts, cause }) =>
        `The ${joinWords(parts)} of ${plural(count, 'record')} are unverified: ${causeTexts[cause]}, so the dead letter takes its place.`,
    ),
    say(
      duplicates,
      (records) =>
        `Several dead letters name the same original, and each is sent, which repeats ${records}.`,
    ),
    say(
      foundInTarget,
      (records) =>
        `Skipped ${records} that an earlier redrive wrote to the target, although ${journal} has no such entry.`,
    ),
    say(
      maybeRepeated,
      (records) =>
        `${journal} has lost its oldest entries, so an earlier redrive may have sent ${records} already.`,
    ),
    say(
      unnoted,
      (records) => `${journal} couldn't note ${records} as sent, so another run may repeat them.`,
    ),
    say(
      aborted,
      (records) =>
        `The aborted transaction had ${records}, which consumers with isolation.level=read_uncommitted still get.`,
    ),
    unwritable.size === 0 ? [] : `To send, you need WRITE on ${joinWords(unwritable)}.`,
  ].flat()
}
