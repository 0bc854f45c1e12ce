/** Finds the records that wouldn't exist without the fault, in dead-letter and retry topics. */
import { groupBy } from '../../base/group-by.ts'
import { isSmallNumber, listTokens, splitFields } from './fields.ts'
import type { Content, Placed, Recording, Sent } from './recording.ts'
import type { InputIndex } from './trace.ts'

/** What the topics contain without faults. */
export interface Habits {
  /** Input indexes by a value or an ID that a dead letter would repeat. */
  readonly inputsByText: ReadonlyMap<string, number>
  readonly topics: ReadonlyMap<string, TopicHabits>
  readonly inputCount: number
}

interface TopicHabits {
  readonly size: number
  /** The input records that it mentions anyway, as an audit log does. */
  readonly mentions: ReadonlySet<number>
  /** Its values without numbers and IDs. Heartbeats and start-up events repeat them. */
  readonly patterns: ReadonlySet<string>
}

const toPattern = ({ value }: Content): string =>
  (value ?? '').replace(/[\da-f-]{32,}|\d+(\.\d+)?/gi, '#')

export interface DeadLetters {
  /** The topic for each input record that a dead letter names beyond doubt. */
  readonly diverted: ReadonlyMap<number, string>
  /** The same for small IDs, which an envelope's offset or number of attempts may equal. */
  readonly suspected: ReadonlyMap<number, string>
  /** How many dead letters name no record beyond doubt. */
  readonly anonymous: number
}

/** `idPaths` are the input fields that the output repeats. */
export function learnHabits(
  { sent, written }: Recording,
  index: InputIndex,
  idPaths: readonly string[],
): Habits {
  const inputsByText = new Map<string, number>()
  for (const [path, ids] of index) {
    for (const [id, record] of ids) {
      if (idPaths.includes(path) || !isSmallNumber(id)) inputsByText.set(id, record.index)
    }
  }
  for (const [value, records] of groupBy(sent, (record) => record.value)) {
    if (value !== null && records.length === 1) inputsByText.set(value, records[0]!.index)
  }
  const topics = new Map(
    [...groupBy(written, ({ topic }) => topic)].map(([topic, records]) => {
      const texts = records.flatMap((record) => listMentions(inputsByText, record))
      const mentions = new Set(texts.map((text) => inputsByText.get(text)!))
      return [topic, { size: records.length, mentions, patterns: new Set(records.map(toPattern)) }]
    }),
  )
  return { inputsByText, topics, inputCount: sent.length }
}

const cache = new WeakMap<Content, { inputsByText: Habits['inputsByText']; texts: string[] }>()

/** The input values and IDs that this record contains. */
function listMentions(inputsByText: Habits['inputsByText'], record: Content): string[] {
  const known = cache.get(record)
  if (known?.inputsByText === inputsByText) return known.texts
  const parts = [...splitFields(record).values()].flatMap((text) => [...listTokens(text)])
  const texts = [record.value ?? '', ...parts].filter((text) => inputsByText.has(text))
  cache.set(record, { inputsByText, texts })
  return texts
}

/** Its key belongs to no other input record. */
export const isAbout = (record: Content, bad: Sent): boolean =>
  (bad.key !== null && record.key === bad.key) ||
  record.value === bad.value ||
  (bad.value !== null && (record.value ?? '').includes(JSON.stringify(bad.value).slice(1, -1)))

/** `candidates` are the records that aren't expected output. */
export function findDeadLetters(
  { inputsByText, topics, inputCount }: Habits,
  { sent, written }: Recording,
  candidates: readonly Placed[],
): DeadLetters {
  const [diverted, suspected] = [new Map<number, string>(), new Map<number, string>()]
  const injected = sent.filter(({ index }) => index < 0)
  let anonymous = 0
  for (const [topic, records] of groupBy(candidates, (record) => record.topic)) {
    const usual = topics.get(topic)
    const letters = records.filter((record) => !injected.some((bad) => isAbout(record, bad)))
    let named = 0
    for (const record of letters) {
      const texts = listMentions(inputsByText, record).filter(
        (text) => !usual?.mentions.has(inputsByText.get(text)!),
      )
      for (const text of texts) {
        ;(isSmallNumber(text) ? suspected : diverted).set(inputsByText.get(text)!, topic)
      }
      if (!texts.every(isSmallNumber)) named++
    }
    // In a topic that gets most of the input anyway, further records are replays.
    if ((usual?.size ?? 0) >= inputCount / 2) continue
    const surplus = written.filter((record) => record.topic === topic).length - (usual?.size ?? 0)
    const bad = Math.max(records.length - letters.length, injected.length)
    const unusual = records.filter((record) => !usual?.patterns.has(toPattern(record))).length
    anonymous += Math.max(0, Math.min(surplus, unusual) - named - bad)
  }
  return { diverted, suspected, anonymous }
}
