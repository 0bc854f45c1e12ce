/** Makes expected lines match an output, and keeps as many of their placeholders as it can. */
import { compareOutput, escapeLine } from '../../support/compare-output.ts'

const matches = (expected: readonly string[], output: readonly string[]) =>
  compareOutput(expected, output.map((line) => `${line}\n`).join(''), new Map()) === null

export function updateLines(expected: readonly string[], output: readonly string[]): string[] {
  const kept = align(expected, output, (old, line) => (matches([old], [line]) ? 1 : 0))
  const outdated = expected.filter((_, index) => !kept.includes(index))
  const lines = output.map((line, index) => expected[kept[index]!] ?? updateLine(outdated, line))
  // A named placeholder can match two lines separately, but not together.
  return matches(lines, output) ? lines : output.map(formatLine)
}

/** A line of output must not read as the start of a row or a session. */
const formatLine = (line: string) =>
  escapeLine(line).replace(/^\$ /, '\\x24 ').replace(/^== /, '\\x3d= ')

/** Blanks and punctuation separate words, except for the colon in a placeholder. */
const splitWords = (line: string) => line.match(/(?:<[\w:-]+>|[^\s,"():])+|\s+|./gs) ?? []
const hasPlaceholder = (text: string) => /(?<!\\)</.test(text)

/** Takes over the placeholders of the outdated line that has the most in common with this one. */
function updateLine(outdated: readonly string[], line: string): string {
  const words = splitWords(formatLine(line))
  // `<any>` and `<word>` fit every word, so they could hide the very change that is recorded.
  const isSpecific = (old: string) => hasPlaceholder(old) && !/^<(any|word)>$/.test(old)
  const weigh = (old: string, word: string) =>
    old === word ? 2 : isSpecific(old) && matches([old], [word]) ? 1 : 0
  const candidates = outdated.map((old) => {
    const oldWords = splitWords(old)
    const places = align(oldWords, words, weigh)
    const text = words.map((word, index) => oldWords[places[index]!] ?? word).join('')
    const sharedCount = places.filter((place) => oldWords[place]?.trim()).length
    return { text, share: sharedCount / oldWords.filter((word) => word.trim()).length }
  })
  const similar = candidates.filter(({ text, share }) => share > 0.5 && matches([text], [line]))
  return similar.toSorted((a, b) => b.share - a.share)[0]?.text ?? formatLine(line)
}

/** The heaviest common subsequence: for each new item, the index of its old one, or -1. */
function align(
  old: readonly string[],
  items: readonly string[],
  weigh: (old: string, item: string) => number,
): number[] {
  const best = Array.from({ length: old.length + 1 }, () => new Array(items.length + 1).fill(0))
  for (const [i, oldItem] of old.entries()) {
    for (const [j, item] of items.entries()) {
      const paired = best[i]![j] + weigh(oldItem, item)
      best[i + 1]![j + 1] = Math.max(paired, best[i]![j + 1], best[i + 1]![j])
    }
  }
  const places = items.map(() => -1)
  for (let [i, j] = [old.length, items.length]; i > 0 && j > 0; ) {
    if (best[i]![j] === best[i]![j - 1]) j--
    else if (best[i]![j] === best[i - 1]![j]) i--
    else places[--j] = --i
  }
  return places
}
