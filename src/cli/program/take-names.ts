/** Turns the names that one of Jackdaw's commands takes as arguments into options of its tool. */
import type { Declarations } from '../options/declare.ts'
import { normalize } from '../options/normalize.ts'

interface Names {
  readonly names: readonly string[]
  /** The command line without the names. */
  readonly others: readonly string[]
  /** Where in `others` the options for the names go, which is never after `--`. */
  readonly position: number
}

/** Which words are further names, after the first. */
export interface NameForms {
  readonly form: RegExp
  /** After `--`, no word can be a mistyped option or its value. */
  readonly formAfterDashes: RegExp
}

/** Null if the line has no name. A word that doesn't fit stays, for `refuseStrays` to explain. */
export function takeNames(
  words: readonly string[],
  options: Declarations,
  several: NameForms | null,
): Names | null {
  const { ignored, end } = normalize(words, options)
  const first = ignored.find((index) => index > end || !words[index]!.startsWith('-'))
  if (first === undefined) return null
  const taken = new Set([first])
  if (several !== null) {
    const isName = (word: string) =>
      several.form.test(word) && !options.some(({ name }) => name === word)
    for (let at = first + 1; at < end && isName(words[at]!); at++) taken.add(at)
    for (let at = Math.max(first, end) + 1; several.formAfterDashes.test(words[at] ?? ''); at++)
      taken.add(at)
  }
  return {
    names: [...taken].map((index) => words[index]!),
    others: words.filter((_, index) => !taken.has(index)),
    position: Math.min(first, end),
  }
}

/** A separate word that begins with a dash would look like an option that has been swallowed. */
export const formatOption = (option: string, name: string): string[] =>
  name.startsWith('-') ? [`${option}=${name}`] : [option, name]
