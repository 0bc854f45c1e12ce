/** Inspects and rewrites a command line before a tool parses it. */
import { expandConfigDuration, expandConfigDurations } from '../../base/duration.ts'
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
    const [alias = '', value] = splitAlias(word)
    const replacement = Object.hasOwn(aliases, alias) ? aliases[alias]! : null
    if (
      replacement !== null &&
      findOption(word) === undefined &&
      findOption(replacement) !== undefined
    ) {
      expanded[index] = value === undefined ? replacement : `${replacement}=${value}`
      spellings.set(`--${splitOption(replacement).name}`, alias)
    }
    const argument = findOption(expanded[index]!)?.argument
    if (argument !== undefined && !argument.optional && !expanded[index]!.includes('=')) index++
  }
  return { words: expanded, spellings }
}

/** `-h` or `--help` as it was typed, unless it's the text of an option or follows `--`. */
export function findHelpOption(
  words: readonly string[],
  aliases: { readonly [alias: string]: string },
  declarations: Declarations,
): string | undefined {
  const expanded = expandAliases(words, aliases, declarations).words
  for (let index = 0; index < words.length && words[index] !== '--'; index++) {
    if (words[index] === '-h' || words[index] === '--help') return words[index]
    const word = expanded[index]!
    if (!looksLikeOption(word) || word.includes('=')) continue
    const argument = declarations.find(({ name }) => name === splitOption(word).name)?.argument
    if (argument?.type === 'String' && !argument.optional && !argument.oneOf) index++
  }
  return undefined
}

/** As in kcat, a value may follow a single letter directly: `-K:`, `-p0`, `-o-5`. */
export function splitAlias(word: string): (string | undefined)[] {
  const [, alias, value] =
    /^(-[A-Za-z])([^A-Za-z=].*|=)$/s.exec(word) ?? /^([^=]*)(?:=(.*))?$/s.exec(word)!
  return [alias, value]
}

/** Makes a message refer to options by the names that the user typed. */
export const respell = (message: string, spellings: Spellings | undefined): string =>
  message.replace(/--[\w.-]*\w/g, (name) => spellings?.get(name) ?? name)

/** Options that take milliseconds without saying so in their names. */
const millisecondOptions = /^(timeout|session-timeout|reporting-interval|[\w-]+-time-period)$/
/** Options that take configs as `name=value`. */
const configOptions = /^(config|add-config|(command|consumer|producer)-property)$/

/** Converts durations such as `7d` wherever a tool expects milliseconds. */
export function expandDurations(words: readonly string[], declarations: Declarations): string[] {
  return words.map((word, index) => {
    const isJoined = word.startsWith('--') && word.includes('=')
    const option = isJoined ? word : (words[index - 1] ?? '')
    if (!looksLikeOption(option) || (!isJoined && option.includes('='))) return word
    const { name, value = word } = splitOption(option)
    const type = declarations.find((declared) => declared.name === name)?.argument?.type
    const lead = isJoined ? `--${name}=` : ''
    if (type === 'String' && configOptions.test(name)) return lead + expandConfigDurations(value)
    if (type !== 'Integer' && type !== 'Long') return word
    return lead + expandConfigDuration(millisecondOptions.test(name) ? `${name}-ms` : name, value)
  })
}
