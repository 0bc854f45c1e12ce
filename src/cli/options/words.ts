/** Inspects and rewrites a command line before a tool parses it. */
import { expandConfigDuration, expandConfigDurations } from '../../base/duration.ts'
import type { Declarations } from './declare.ts'
import { looksLikeOption, normalize, splitOption } from './normalize.ts'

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

/** Where the arguments of the program in `--exec PROGRAM` begin. Undefined without such an option. */
export function findProgramArguments(
  words: readonly string[],
  aliases: { readonly [alias: string]: string },
  declarations: Declarations,
): number | undefined {
  const option = declarations.find(({ argument }) => argument?.takesRest)
  const expanded = expandAliases(words, aliases, declarations).words
  for (const { index, name } of listValues(expanded, declarations))
    if (name === option?.name) return index + 1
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
  const expanded = [...words]
  for (const { index, lead, name, type } of listValues(words, declarations)) {
    const value = words[index]!.slice(lead.length)
    const config = millisecondOptions.test(name) ? `${name}-ms` : name
    if (type === 'String' && configOptions.test(name))
      expanded[index] = lead + expandConfigDurations(value)
    else if (type === 'Integer' || type === 'Long')
      expanded[index] = lead + expandConfigDuration(config, value)
  }
  return expanded
}

/** Options whose value is a record's text, or a search for it. */
const textOptions = ['value', 'key', 'header', 'grep']

/** The words that may be meant as options: none after `--`, and no record's text. */
export function hideTexts(words: readonly string[], declarations: Declarations): string[] {
  const shown = words.slice(0, normalize(words, declarations).end)
  for (const { index, lead, name } of listValues(shown, declarations))
    if (textOptions.includes(name)) shown[index] = lead
  return shown
}

/** Where the options have their values. `lead` is `--name=` if the option is in the same word. */
function* listValues(
  words: readonly string[],
  declarations: Declarations,
): Generator<{ index: number; lead: string; name: string; type: string }> {
  for (let index = 0; index < words.length && words[index] !== '--'; index++) {
    const word = words[index]!
    if (!looksLikeOption(word)) continue
    const { name, value } = splitOption(word)
    const argument = declarations.find((declared) => declared.name === name)?.argument
    if (argument === undefined) continue
    const { type, optional } = argument
    const next = words[index + 1]
    if (value !== undefined) yield { index, lead: word.slice(0, word.indexOf('=') + 1), name, type }
    else if (next !== undefined && !(optional && looksLikeOption(next)))
      yield { index: ++index, lead: '', name, type }
  }
}
