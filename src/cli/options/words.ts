/** Inspects and rewrites a command line before a tool parses it. */
import type { Declarations } from './declare.ts'
import { looksLikeOption, splitOption } from './normalize.ts'

export const hasOption = (words: readonly string[], name: string): boolean =>
  words.some((word) => looksLikeOption(word) && splitOption(word).name === name)

/** Whether the first word is a topic or a group, as in `jackdaw consume orders`. */
export const beginsWithName = (words: readonly string[]): boolean => /^[^-]/.test(words[0] ?? '')

/** What the user typed for each option that was given under another name. */
export type Spellings = ReadonlyMap<string, string>

/** Replaces aliases, unless the tool has an option of that name. Values stay as they are. */
export function expandAliases(
  words: readonly string[],
  aliases: { readonly [alias: string]: string },
  declarations: Declarations,
): { words: string[]; spellings: Spellings } {
  const findOption = (word: string) =>
    declarations.find(({ name }) => name === splitOption(word).name)
  const expanded = [...words]
  const spellings = new Map<string, string>()
  for (let index = 0; index < expanded.length && expanded[index] !== '--'; index++) {
    const word = expanded[index]!
    if (!looksLikeOption(word)) continue
    const [alias = ''] = word.split('=')
    const replacement = Object.hasOwn(aliases, alias) ? aliases[alias]! : null
    if (
      replacement !== null &&
      findOption(word) === undefined &&
      findOption(replacement) !== undefined
    ) {
      expanded[index] = replacement + word.slice(alias.length)
      spellings.set(`--${splitOption(replacement).name}`, alias)
    }
    const argument = findOption(expanded[index]!)?.argument
    if (argument !== undefined && !argument.optional && !expanded[index]!.includes('=')) index++
  }
  return { words: expanded, spellings }
}

/** Makes a message refer to options by the names that the user typed. */
export const respell = (message: string, spellings: Spellings | undefined): string =>
  message.replace(/--[\w.-]*\w/g, (name) => spellings?.get(name) ?? name)
