import { editDistance } from './nearest.ts'

/** Words up to this length tell sibling names apart: `eu` and `us`, `in` and `out`. */
const labelLengthMax = 3
/** From this length on, a word with two mistakes is still recognizable. */
const longWordLength = 8

/**
 * The existing name that a new one is probably a typo of, or null. Names of a series, such as
 * `orders-1` and `orders-2`, don't count.
 */
export function findNearMiss(name: string, existing: Iterable<string>): string | null {
  const names = [...existing]
  if (names.includes(name)) return null
  const misses = names.filter((other) => isNearMiss(name, other))
  return misses.sort((a, b) => editDistance(name, a) - editDistance(name, b))[0] ?? null
}

const splitWords = (name: string): string[] =>
  name
    .split(/[-._\s]+|(?<=[a-z])(?=[A-Z])/)
    .filter((word) => word !== '')
    .map((word) => word.toLowerCase())

const listNumbers = (name: string) => name.match(/\d+/g)?.join() ?? ''
const sortLetters = (word: string) => [...word].sort().join('')

function isNearMiss(name: string, other: string): boolean {
  if (listNumbers(name) !== listNumbers(other)) return false
  const [words, otherWords] = [splitWords(name), splitWords(other)]
  if (words.join('') === otherWords.join('')) return true
  if (words.length !== otherWords.length) return false
  const changed = words.flatMap((word, i) =>
    word === otherWords[i] ? [] : [[word, otherWords[i]!] as const],
  )
  if (changed.length !== 1) return false
  const [typed, known] = changed[0]!
  const length = Math.max(typed.length, known.length)
  if (length <= labelLengthMax) {
    return length === labelLengthMax && sortLetters(typed) === sortLetters(known)
  }
  return editDistance(typed, known) <= (length >= longWordLength ? 2 : 1)
}
