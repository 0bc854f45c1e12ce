/**
 * Finds words that belong to no option. Usually a value has no quotes, there is a blank too many,
 * or a web page has changed "--" into a dash. Kafka's tools ignore such words.
 */

import { plainWord, shellWord } from '../../base/shell-word.ts'
import { ToolError, tryHelp } from '../../compat/tool-error.ts'
import { fileExists } from '../../host/files.ts'
import { isOwnCommand } from '../run/audience.ts'
import type { Machine } from '../run/machine.ts'
import type { Declarations, OptionDeclaration, ToolDeclaration } from './declare.ts'
import { emptyVariableHint } from './empty-values.ts'
import { formerName } from './former-names.ts'
import { looksLikeOption, normalize, splitOption } from './normalize.ts'
import { hideTexts } from './words.ts'

/** Tools that use such words, or refuse them themselves. */
const readsWords = ['producer-perf-test', 'verifiable-consumer', 'verifiable-producer']

/** Throws for the first word that the tool would ignore, and for names from earlier releases. */
export function refuseStrays(machine: Machine, tool: ToolDeclaration): void {
  const { argv, verb } = machine
  const { name, commands = [], options } = tool
  const all = [...options, ...commands.flatMap((command) => command.options)]
  const checked = listCheckedWords(machine, options)
  // Check this first: the option before may take such a word as its value.
  const dashed = checked.find((word) => all.some((each) => each.name === nameBehindDash(word)))
  if (dashed !== undefined) throw refused(dashed, dashHint(dashed))
  const former = formerName(checked, all)
  if (former !== null) {
    throw new ToolError(`Kafka 4 has no ${former.name}`, { hint: former.hint })
  }
  if (commands.length > 0 || tool.operands !== undefined || readsWords.includes(name)) return
  // The deprecated form of e2e-latency has arguments instead of options.
  if (name === 'e2e-latency' && !argv.some((word) => word.startsWith('--'))) return

  const { words, ignored, end } = normalize(argv, options)
  if (words.includes('--help') || words.includes('--version')) return
  for (const index of ignored) {
    const word = argv[index]!
    if (looksLikeOption(word) && index < end) {
      throw new ToolError(`--${splitOption(word).name} takes no value`, { hint: tryHelp })
    }
    // `jackdaw produce orders VALUE`
    if (verb === 'produce') continue
    if (!isOwnCommand(machine) || index < end || word === '')
      throw refused(word, strayHint(argv, index, options))
    throw refused(word, looksLikeOption(word) ? afterDashesHint : null)
  }
}

export const afterDashesHint =
  'Options go before "--", and a name that begins with a dash must be the only name.'

/** Jackdaw's own commands take names and values as they are typed, even if they look like options. */
const listCheckedWords = (machine: Machine, options: Declarations): readonly string[] =>
  isOwnCommand(machine) ? hideTexts(machine.argv, options) : machine.argv

const destructiveTools = ['delete-records', 'streams-application-reset']

/** Whether the command line deletes or resets something, so that an ignored word may do harm. */
export const isDestructive = (
  argv: readonly string[],
  { name, options }: ToolDeclaration,
): boolean =>
  destructiveTools.includes(name) ||
  normalize(argv, options).words.some((word) => /^--(delete|remove|reset-offsets)\b/.test(word))

/** Kafka's parser ignores a flag's value, so `--allow-writes=false` would allow writes. */
export function refuseAllowWritesValue(machine: Machine, { options }: ToolDeclaration): void {
  const argv = listCheckedWords(machine, options)
  const hasValue = argv.some((word, index) => {
    if (!looksLikeOption(word)) return false
    const { name, value } = splitOption(word)
    if (!name.startsWith('allow-w') || !'allow-writes'.startsWith(name)) return false
    return value !== undefined || /^(false|no|off|0)$/i.test(argv[index + 1] ?? '')
  })
  if (hasValue) throw new ToolError('--allow-writes takes no value', { hint: tryHelp })
}

const refused = (word: string, hint: string | null) =>
  new ToolError(`unexpected argument ${plainWord(word)}`, { hint: hint ?? tryHelp })

/** Suggests what the user may have meant by the word at `index`. Null if nothing is likely. */
function strayHint(
  argv: readonly string[],
  index: number,
  declarations: Declarations,
): string | null {
  const word = argv[index]!
  if (word === '') return emptyVariableHint
  const dashed = dashHint(word)
  if (dashed !== null) return dashed
  const before = optionBefore(argv, index, declarations)
  const values = [before?.value ?? '', ...wordsFrom(argv, index)]
  // Typographic quotes. Unescaped, they would make V8 store the whole bundle as UTF-16.
  if (values.some((each) => /[\u201c-\u201e\u2018\u2019\xab\xbb]/.test(each))) {
    return `A shell knows only the straight quotes " and '`
  }
  if (word.trim() === '') return 'A backslash only continues a line if it is the last character'
  if (word === '#') return 'To use comments in zsh, run: setopt interactive_comments'
  const isGiven = (name: string) =>
    argv.some((each) => looksLikeOption(each) && splitOption(each).name === name)
  if (declarations.some(({ name }) => name === word && !isGiven(name))) {
    return `Did you mean --${word}?`
  }
  if (before?.value !== undefined) return valueHint(before.option, values)
  // Only a number can be left out so that the next word is not taken as the value.
  if (before?.option.argument !== undefined) return `--${before.option.name} takes a number`
  if (before !== null && /^(true|false)$/i.test(word))
    return `--${before.option.name} takes no value`
  const naming = declarations.find(
    ({ argument, name }) => /^(topic|group)$/.test(argument?.completes ?? '') && !isGiven(name),
  )
  // With several such words, the first is more likely a verb than a name.
  const isAlone = normalize(argv, declarations).operands.length === 1
  return naming === undefined || !isAlone
    ? null
    : `Did you mean --${naming.name} ${plainWord(word)}?`
}

/** The words up to the next option. */
function wordsFrom(argv: readonly string[], index: number): readonly string[] {
  const rest = argv.slice(index)
  const end = rest.findIndex(looksLikeOption)
  return end < 0 ? rest : rest.slice(0, end)
}

/** Explains how to write the option so that it takes all these words. */
function valueHint(option: OptionDeclaration, values: readonly string[]): string {
  const { name, argument } = option
  const isList = argument?.isList
  if (!isList && values.every(fileExists)) {
    return `The shell expanded * to file names. Quote it: --${name} '*'`
  }
  if (argument?.type !== 'String') return `--${name} takes one value`
  const text = values.join(' ')
  if (isList || /, | ,/.test(text)) {
    return (
      `Separate list items with commas and no spaces: --${name} ` +
      `${plainWord(text.replaceAll(/[ ,]+/g, ','))}`
    )
  }
  if (values.every((value) => /^[\w.-]+=/.test(value))) {
    const options = values.map((value) => `--${name} ${plainWord(value)}`)
    return `Repeat the option for each value: ${options.join(' ')}`
  }
  if (/^(topic|group)$/.test(argument.completes ?? '')) return `--${name} takes one name`
  return `Quote a value that contains spaces: --${name} ${shellWord(text)}`
}

type Given = { readonly option: OptionDeclaration; readonly value: string | undefined }

/** The option before the word, and its value if it has one. */
function optionBefore(
  argv: readonly string[],
  index: number,
  declarations: Declarations,
): Given | null {
  const givenIn = (word = ''): Given | null => {
    if (!looksLikeOption(word)) return null
    const { name, value } = splitOption(word)
    const option = declarations.find((each) => each.name === name)
    return option === undefined ? null : { option, value }
  }
  const last = givenIn(argv[index - 1])
  if (last !== null) return last
  const given = givenIn(argv[index - 2])
  return given && { ...given, value: argv[index - 1] }
}

const otherDash = /^-*([\u2010-\u2015\u2212\ufe58\ufe63\uff0d])[-\u2010-\u2015\u2212]*(.*)$/su

/** The name of an option whose "--" was changed into a typographic dash, as some web pages do. */
function nameBehindDash(word: string): string | null {
  const rest = otherDash.exec(word)?.[2]
  return rest === undefined ? null : splitOption(`--${rest}`).name
}

function dashHint(word: string): string | null {
  const [, dash, rest] = otherDash.exec(word) ?? []
  return dash === undefined ? null : `"${dash}" is not an ASCII hyphen; type --${rest}`
}
