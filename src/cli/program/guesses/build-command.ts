/** Puts the user's arguments into a command of `phrases.ts`. */
import { expandConfigDurations } from '../../../base/duration.ts'
import { plainWord } from '../../../base/shell-word.ts'
import { topicConfigs } from '../../../protocol/configs/topic.ts'
import { bracketList } from '../../tools/configs/changes.ts'
import { commonNouns, commonVerbs, timeOrOffset } from './phrases.ts'
import {
  type Bindings,
  fill,
  listPlaceholders,
  matchForm,
  type Placeholder,
} from './placeholders.ts'
import { type GivenOption, isReplaced, type Respelled } from './respell-flags.ts'
import { findMisread, listOperands } from './roles.ts'

export interface Line {
  /** As a shell takes it. */
  readonly command: string
  /** The words after `jackdaw`, without a redirection or a pipe. */
  readonly argv: readonly string[]
}

export interface Built extends Line {
  /** How many placeholders the user still has to fill in. */
  readonly blanks: number
  /** What fills the text that is piped into the command, if there is any. */
  readonly piped?: Bindings
}

/** An option with its value, an argument or a plain word. */
const part = /(\[)?(?:(--[\w-]+) (?!--))?([^\s\]]+)\]?/g

/** A time in seconds since 2001, or in a smaller unit. */
const epochTime = /^(1\d{9}|\d{13,})$/

/** Null if the template has no room for one of the arguments, and a reason if it would misread one. */
export function buildCommand(template: string, given: Respelled): Built | string | null {
  const linked = listOperands(given.operands)
  const operands = joinConfigs(linked.map(({ word }) => word))
  const roles = new Map<string, Placeholder>()
  const bindings = { ...given.bindings }
  const options = [...given.options]
  const words: string[] = []
  let blanks = 0
  let hasRoom = true
  const deletes = /\b(delete|remove)\b/.test(template)

  /** Binds a placeholder, and returns all of its values. */
  const bind = (name: keyof typeof bindings, isList: boolean, mayUseOption: boolean): string[] => {
    if (bindings[name] !== undefined) return [bindings[name]]
    const named = options.filter((option) => option.name === `--${name.toLowerCase()}`)
    if (mayUseOption && named.length > 0) {
      if (!isList && new Set(named.map(({ value }) => value)).size > 1) hasRoom = false
      for (const option of named) options.splice(options.indexOf(option), 1)
      return [...new Set(named.map(({ value = name }) => value))]
    }
    // A verb never becomes a name. It stays behind, so the template has no room for it.
    // Nor does a noun in a deletion: `groups remove member billing` must not delete the group.
    const isKeyword = (word: string) =>
      ['TOPIC', 'GROUP', 'NAME'].includes(name) &&
      (commonVerbs.has(word) || (deletes && commonNouns.has(word.toLowerCase())))
    const fitting = operands.filter((word) => matchForm(name, word) !== null && !isKeyword(word))
    const taken = isList ? fitting : fitting.slice(0, 1)
    for (const word of taken) {
      operands.splice(operands.indexOf(word), 1)
      roles.set(word, name)
    }
    return taken
  }

  const [line = '', operator, piped = ''] = template.split(/ (<<|<|\|) /)
  for (const [, isOptional, flag, token = ''] of line.matchAll(part)) {
    const [, form = '', dots, preset] = /^(.+?)(,?\.\.\.)?(?:=(\d+))?$/.exec(token)!
    if (isReplaced(flag ?? token, options)) continue
    const [name] = listPlaceholders(form)
    const found =
      name && bind(name, dots !== undefined || name.endsWith('CONFIG'), flag === undefined)
    if (found?.length === 0 && isOptional) continue
    if (found?.length === 0 && preset === undefined) blanks++
    const values = found?.length
      ? found.map((value) => fill(form, { [name!]: value }))
      : [preset ?? (name?.endsWith('CONFIG') ? 'CONFIG' : name === 'WORDS' ? 'TEXT' : form)]
    if (flag === undefined) words.push(...(dots === ',...' ? [values.join(',')] : values))
    else words.push(...values.flatMap((value) => [flag, value]))
  }
  for (const name of listPlaceholders(piped)) {
    const [value] = bind(name, false, true)
    if (value === undefined) blanks++
    else bindings[name] = value
  }
  if (operands.length > 0 || !hasRoom) return null
  const misread = findMisread(template, linked, roles)
  if (misread !== null) return misread
  if (words.some((word, at) => words[at - 1] === '--to-offset' && epochTime.test(word)))
    return timeOrOffset
  const { command, argv } = formatLine(words, { options, tail: given.tail })
  const other = fill(piped, bindings)
  if (operator === '<<')
    return { command: `echo ${plainWord(other)} | ${command}`, argv, blanks, piped: bindings }
  if (operator === '<') return { command: `${command} < ${plainWord(other)}`, argv, blanks }
  return { command: operator === undefined ? command : `${command} | ${other}`, argv, blanks }
}

/** kaf takes a config as two arguments, as in `retention.ms 1000`. */
function joinConfigs(operands: readonly string[]): string[] {
  const index = operands.findIndex((word) => Object.hasOwn(topicConfigs, word))
  if (index < 1 || index !== operands.length - 2) return [...operands]
  return [...operands.slice(0, index), operands.slice(index).join('=')]
}

/** `words` are the command and its arguments. */
export function formatLine(
  words: readonly string[],
  { options, tail }: { options: readonly GivenOption[]; tail: readonly string[] },
): Line {
  const distinct = new Map(options.map((option) => [option.words.join('\0'), option.words]))
  const end = words.includes('--') ? words.indexOf('--') : words.length
  const all = mergeRepeats(
    attachPartitions(words.toSpliced(end, 0, ...[...distinct.values()].flat())),
  )
  const [operator, ...others] = tail
  const redirect = operator === undefined ? [] : [operator, ...others.map(plainWord)]
  return { command: ['jackdaw', ...all.map(plainWord), ...redirect].join(' '), argv: all }
}

/** `configs` takes one list instead of a repeated option, and `produce` takes one separator. */
function mergeRepeats(words: readonly string[]): string[] {
  const merged: string[] = []
  for (let index = 0; index < words.length; index++) {
    const word = words[index]!
    if (
      !['--add-config', '--delete-config', '--key-separator'].includes(word) ||
      index + 1 === words.length
    ) {
      merged.push(word)
      continue
    }
    const given = words[++index]!
    const value = word === '--add-config' ? formatConfig(given) : given
    const at = merged.indexOf(word) + 1
    if (at === 0) merged.push(word, value)
    else if (word !== '--key-separator') merged[at] += `,${value}`
    // `--parse-key` stands for a colon, unless the line names a separator.
    else if (merged[at] === ':') merged[at] = value
    else if (value !== ':') merged.push(word, value)
  }
  return merged
}

/** Partitions go with each topic: `--topic a --topic :1 --topic :2` becomes `--topic a:1,2`. */
function attachPartitions(words: readonly string[]): readonly string[] {
  const isPartition = (at: number) => words[at - 1] === '--topic' && /^:\d+$/.test(words[at] ?? '')
  const partitions = words.filter((_, at) => isPartition(at)).map((word) => word.slice(1))
  if (partitions.length === 0) return words
  const others = words
    .filter((_, at) => !isPartition(at) && !isPartition(at + 1))
    .flatMap((word) =>
      word.startsWith('--topic=') ? ['--topic', word.slice('--topic='.length)] : word,
    )
  if (!others.includes('--topic')) others.push('--topic', 'TOPIC')
  return others.map((word, at) =>
    others[at - 1] === '--topic'
      ? `${word}${word.includes(':') ? ',' : ':'}${partitions.join(',')}`
      : word,
  )
}

/** `configs` needs brackets around a value with commas, and in a script it takes no durations. */
const formatConfig = (pairs: string): string => expandConfigDurations(bracketList(pairs))
