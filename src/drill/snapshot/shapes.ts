/** What stays the same in a value that varies: its format, and the stable words of a text. */
import { groupBy } from '../../base/group-by.ts'
import { placeholder } from './mask.ts'

/** From 2001 to 2096. */
const isEpoch = (perSecond: number) => (text: string) =>
  Number(text) >= 1e9 * perSecond && Number(text) < 4e9 * perSecond
const matches = (pattern: RegExp) => (text: string) => pattern.test(text)
const uuids = /[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}/gi

const unitsPerSecond = new Map([
  ['epoch seconds', 1],
  ['epoch milliseconds', 1e3],
  ['epoch microseconds', 1e6],
  ['epoch nanoseconds', 1e9],
])

/** By the name in the snapshot, the narrowest first. */
const shapes = new Map<string, (text: string) => boolean>([
  ...[...unitsPerSecond].map(([name, perSecond]) => [name, isEpoch(perSecond)] as const),
  ['UUID', matches(new RegExp(`^${uuids.source}$`, 'i'))],
  ['ISO time with a zone', matches(/^\d{4}-\d\d-\d\dT[\d:.]+(Z|[+-]\d\d:?\d\d)$/)],
  ['ISO time without a zone', matches(/^\d{4}-\d\d-\d\dT[\d:.]+$/)],
  ['not empty', (text) => text !== ''],
])

/** Random numbers and monotonic clocks can be as large as a time, but are rarely this near now. */
const epochDistanceSecondsMax = 31 * 86_400
/** A few values that aren't empty say little about the next one. */
const evidenceMin = 10

export const isShape = (name: string): boolean => shapes.has(name)
export const hasShape = (text: string, name: string): boolean => shapes.get(name)!(text)

export function learnShape(texts: readonly string[], nowMs: number): string | null {
  const isNearNow = (seconds: number) => Math.abs(seconds - nowMs / 1000) <= epochDistanceSecondsMax
  const isCredible = (name: string) =>
    unitsPerSecond.has(name)
      ? texts.every((text) => isNearNow(Number(text) / unitsPerSecond.get(name)!))
      : name !== 'not empty' || texts.length >= evidenceMin
  const fits = (name: string) => isCredible(name) && texts.every((text) => hasShape(text, name))
  return texts.length < 2 ? null : ([...shapes.keys()].find(fits) ?? null)
}

export interface Text {
  /** The same for the texts that may correspond to each other in the two runs. */
  readonly place: string
  readonly text: string
}

/** A UUID is a word of its own, so that its prefix can be stable. */
const splitWords = (text: string): string[] => text.replace(uuids, ' $& ').trim().split(/\s+/)
/** Each position costs a pass over the topic. */
const wordsMax = 500
const timeOfDay = /\d:\d\d/
const isoTimes = /\d{4}-\d\d-\d\dT\d\d:\d\d\S*/g
const calendarName =
  /^\W*((mon|tues?|wed(nes)?|thu(rs)?|fri|sat(ur)?|sun)(day)?|jan(uary)?|feb(ruary)?|mar(ch)?|apr(il)?|may|june?|july?|aug(ust)?|sep(tember)?|oct(ober)?|(nov|dec)(ember)?)\W*$/i
const date = /\d[-/.]\d\d?[-/.]\d/

/** An ISO time includes its date, whereas any word around another time may be part of one. */
const hasLooseTime = (text: string): boolean => timeOfDay.test(text.replace(isoTimes, ''))

/**
 * For each text of the first run, its words with a placeholder for those that may vary. Null if no
 * word is stable. Two runs agree on much that comes from the clock or the host, so dates are never
 * stable, nor are the words of most texts that have a digit or stand next to a loose time.
 */
export function learnWords([first, second]: readonly (readonly Text[])[]): string[] | null {
  const runs = [first!, second!].map((texts) =>
    texts.map(({ place, text }) => ({ place, words: splitWords(text), text })),
  )
  const agrees = (describe: (words: readonly string[]) => unknown) => {
    const [one, other] = runs.map((texts) =>
      texts.map(({ place, words }) => `${place} ${describe(words)}`).sort(),
    )
    return one!.join('\n') === other!.join('\n')
  }
  const length = runs[0]!.reduce((most, { words }) => Math.max(most, words.length), 0)
  if (length < 2 || length > wordsMax || !agrees((words) => words.length)) return null
  const isStable = Array.from({ length }, (_, i) => agrees((words) => words[i]))
  if (!agrees((words) => words.filter((_, i) => isStable[i]))) return null
  const uses = groupBy(
    runs[0]!.flatMap(({ words }) => [...new Set(words)]),
    (word) => word,
  )
  const timedCount = first!.filter(({ text }) => hasLooseTime(text)).length
  const templates = runs[0]!.map(({ words, text }) =>
    words.map((word, i) => {
      if (!isStable[i] || timeOfDay.test(word) || date.test(word)) return placeholder
      if (calendarName.test(word) && timeOfDay.test(text)) return placeholder
      const count = uses.get(word)!.length
      const isDoubtful = hasLooseTime(text)
        ? count > timedCount / 2
        : count > first!.length / 2 && /\d/.test(word)
      return isDoubtful ? placeholder : word
    }),
  )
  if (templates.flat().every((word) => word === placeholder)) return null
  return templates.map((words) => words.join(' '))
}

/** Returns a test for whether any of the texts has the stable words of a template. */
export function createWordMatcher(texts: readonly string[]): (template: string) => boolean {
  const byGaps = new Map<string, Set<string>>()
  return (template) => {
    const isGap = splitWords(template).map((word) => word === placeholder)
    const hide = (text: string) =>
      splitWords(text)
        .map((word, i) => (isGap[i] ? placeholder : word))
        .join(' ')
    if (!byGaps.has(`${isGap}`)) byGaps.set(`${isGap}`, new Set(texts.map(hide)))
    return byGaps.get(`${isGap}`)!.has(template)
  }
}
