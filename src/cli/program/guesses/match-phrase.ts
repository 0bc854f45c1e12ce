/** Finds the rows of `phrases.ts` that fit a command line. */
import { splitAlias } from '../../options/words.ts'
import {
  fillers,
  isNoun,
  type Phrase,
  phrases,
  prepositions,
  programNames,
  synonyms,
} from './phrases.ts'
import { isSwitchedOn } from './placeholders.ts'

export interface Match {
  readonly phrase: Phrase
  /** The words that the pattern has left over, each after its preposition if it has one. */
  readonly rest: readonly string[]
  /** How many words the pattern has. */
  readonly size: number
  readonly hasFlag: boolean
  /** The typed words that stand for the pattern's verbs, as opposed to its nouns and options. */
  readonly verbs: readonly string[]
}

const isFlagSlot = (slot: string): boolean => /^\+?-/.test(slot)

/** Every word that fills a slot of a pattern. */
export const listWords = (slot: string): readonly string[] =>
  slot
    .replace(/^\+/, '')
    .split('|')
    .flatMap((word) => synonyms.get(word) ?? word)

export const listPatterns = ([typed]: Phrase): string[][] =>
  typed.split(', ').map((pattern) => pattern.split(' '))

export const isInTable = (word: string): boolean =>
  phrases.some((phrase) => listPatterns(phrase).flat().flatMap(listWords).includes(word))

/** The most specific match is first. Among equals, the one that fits the first words is. */
export function matchPhrases(words: readonly string[]): Match[] {
  const end = words.findIndex((word) => word.startsWith('-'))
  const lead = words
    .slice(0, end < 0 ? words.length : end)
    .filter((word, index) => !(word === 'consumer' && /^groups?$/.test(words[index + 1] ?? '')))
  const options = end < 0 ? [] : words.slice(end)
  const matches = phrases
    .flatMap((phrase) =>
      listPatterns(phrase).flatMap((slots) => {
        const spoken = matchWords(
          slots.filter((slot) => !isFlagSlot(slot)),
          lead,
          phrase[1] ?? '',
        )
        const kept = matchFlags(slots.filter(isFlagSlot), options)
        if (spoken === null || kept === null) return []
        const rest = [...spoken.rest, ...kept]
        return {
          phrase,
          rest,
          size: slots.length,
          hasFlag: slots.some(isFlagSlot),
          verbs: spoken.verbs,
          last: spoken.last,
        }
      }),
    )
    .sort((a, b) => b.size - a.size || a.last - b.last)
  const keywords = lead.filter(
    (word) => !fillers.includes(word) && matches.some(({ rest }) => !rest.includes(word)),
  )
  // In `topics peek --size`, a pattern without a verb would take `peek` for a name.
  return matches.filter(
    ({ verbs, rest }) => verbs.length > 0 || !rest.some((word) => keywords.includes(word)),
  )
}

const nounPrepositions = new Map([
  ['topic', 'in'],
  ['group', 'of'],
])

/** `last` is the index of the last word that fills a slot. */
function matchWords(
  slots: readonly string[],
  words: readonly string[],
  template: string,
): { rest: string[]; verbs: string[]; last: number } | null {
  let free = slots
  let last = -1
  let preposition: string | undefined
  const rest: string[] = []
  const verbs: string[] = []
  for (const [index, word] of words.entries()) {
    const parts = word.toLowerCase().replace('consumer-group', 'group').split('-')
    const left = fillSlots(free, parts)
    if (left !== null && left.length < free.length) {
      if (free.some((slot) => !left.includes(slot) && !isNoun(slot))) verbs.push(word)
      // In `send hello topic orders`, the noun does the job of a preposition.
      if (rest.length > 0)
        preposition ??= nounPrepositions.get(free.find((slot) => !left.includes(slot))!)
      free = left
      last = index
      continue
    }
    const isLast = index === words.length - 1
    const isArgument =
      free.length === 0 &&
      ((programNames.includes(word) && /TOPIC|GROUP|NAME/.test(template)) ||
        // The text of `send lights on`
        (isLast && rest.length > 0 && /TEXT|WORDS/.test(template)))
    if (fillers.includes(word) && !isArgument) {
      if (prepositions.includes(word)) preposition = word
      continue
    }
    // An unknown first word could mean anything.
    if (last < 0) return null
    rest.push(...(preposition === undefined ? [] : [preposition]), word)
    preposition = undefined
  }
  return free.length === 0 ? { rest, verbs, last } : null
}

/** The slots that stay free. Null if one of the parts fits none. */
function fillSlots(slots: readonly string[], parts: readonly string[]): readonly string[] | null {
  let free = slots
  for (const part of parts) {
    const index = free.findIndex((slot) => listWords(slot).includes(part))
    if (index >= 0) free = free.toSpliced(index, 1)
    else if (!fillers.includes(part)) return null
  }
  return free
}

/** The options that stay on the command line. Null if a slot has none. */
function matchFlags(slots: readonly string[], words: readonly string[]): readonly string[] | null {
  let kept = words
  for (const slot of slots) {
    const index = kept.findIndex((word) => listWords(slot).includes(splitAlias(word)[0]!))
    if (index < 0) return null
    if (slot.startsWith('+')) continue
    // Neither `--count 5` nor `--count=false` is `--count`.
    const [, joined] = splitAlias(kept[index]!)
    if (/^\d+$/.test(joined ?? kept[index + 1] ?? '') || !isSwitchedOn(joined)) return null
    kept = kept.toSpliced(index, 1)
  }
  return kept
}
