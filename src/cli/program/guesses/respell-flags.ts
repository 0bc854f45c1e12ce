/** Rewrites the options of a command line with the rows of `flags.ts`. */
import { nearest } from '../../../base/nearest.ts'
import { describeSwallowed, listSwallowed } from '../../options/swallowed.ts'
import { splitAlias } from '../../options/words.ts'
import { type Flag, flags } from './flags.ts'
import { type Bindings, fill, fillValues, isSwitchedOn, matchForm } from './placeholders.ts'
import type { Syntax } from './syntax.ts'

export interface GivenOption {
  /** The long name, with its dashes. */
  readonly name: string
  readonly value: string | undefined
  readonly words: readonly string[]
}

export interface Respelled {
  readonly options: GivenOption[]
  readonly operands: string[]
  /** A redirection or a pipe, beginning with its operator. */
  readonly tail: string[]
  readonly notes: string[]
  /** How Jackdaw differs, for each option that has no exact equivalent. */
  readonly differences: string[]
  readonly bindings: Bindings
  /** What was wrong with the first option that the command doesn't accept as it was typed. */
  problem: string | null
  /** False if an option has no equivalent. Leaving it out could change what the command does. */
  isComplete: boolean
  /** Whether an option has swallowed the next one, so that the other words may be misread. */
  lacksValue?: true
}

/** What the rows leave for the end of the line. */
interface Pending {
  readonly defaults: string[][]
  /** Values that become arguments. They follow the names, as in `clusters add NAME ADDRESS`. */
  readonly operands: string[]
  /** Set by another CLI's key separator. */
  splitsLines?: true
}

const isFlag = (word: string): boolean => /^--?[A-Za-z]/.test(word)

/** `template` is the command that the words are for, and selects the rows. */
export function respellFlags(
  words: readonly string[],
  { template, syntax }: { template: string; syntax: Syntax },
): Respelled {
  const result: Respelled = {
    options: [],
    operands: [],
    tail: [],
    notes: [],
    differences: [],
    bindings: {},
    problem: null,
    isComplete: true,
  }
  const scoped = Object.keys(flags)
    .filter((start) => `${template} `.startsWith(`${start} `))
    .flatMap((start) => flags[start]!)
  const rows = [...scoped, ...flags['*']!]
  const rest = [...words]
  const pending: Pending = { defaults: [], operands: [] }
  while (rest.length > 0) {
    if (!isFlag(rest[0]!)) {
      result.operands.push(...(rest[0] === '--' ? rest.splice(0) : rest.splice(0, 1)))
      continue
    }
    if (!applyRow(rows, rest, syntax, { result, pending }) && !takeOption(rest, syntax, result))
      respellTypo(rest, syntax, result)
    if (syntax.path[0] === 'topics') completeKey(rest, result)
  }
  // `find --grep x` lacks its topic, so `x` would take that place.
  const isDisplaced = pending.operands.length > 0 && result.operands.length === 0
  if (isDisplaced && Number.isFinite(syntax.operandsMax) && syntax.operandsMax > 1)
    result.isComplete = false
  result.operands.push(...pending.operands)
  if (pending.splitsLines) splitFile(result)
  if (result.tail.at(-1) === 'PATH') redirectFile(result)
  for (const option of pending.defaults) {
    if (!isReplaced(option[0]!, result.options)) takeOption(option, syntax, result)
  }
  return result
}

/** Once the topic is named, the words after a key are the rest of it, which lacks its quotes. */
function completeKey(rest: string[], result: Respelled): void {
  const { name, value } = result.options.at(-1) ?? {}
  if (name !== '--key' || value === undefined || !namesTopic(rest, result)) return
  const end = rest.findIndex((word) => isFlag(word) || word === '--')
  const more = rest.splice(0, end < 0 ? rest.length : end)
  if (more.length === 0) return
  const key = [value, ...more].join(' ')
  result.options.splice(-1, 1, { name, value: key, words: [name, key] })
}

const newOffsets = /^--(to-|by-|shift-|from-file)/

/** The options that make another one unnecessary, besides that option itself. */
const replacements: { readonly [flag: string]: RegExp } = {
  '--config': /^--delete-config$/,
  '--to-earliest': newOffsets,
  '--to-offset': newOffsets,
  '--follow': /^--to$/,
  '--from-beginning': /^--(offset|from|tail|to)$/,
  '--output': /^--(format|formatter-property)$/,
  '--input': /^--(file|value|no-value|schema)$/,
}

/** A row's default `flag` is left out if one of the user's options takes its place. */
export const isReplaced = (flag: string, options: readonly GivenOption[]): boolean =>
  options.some(({ name }) => name === flag || replacements[flag]?.test(name))

/** The `--file` of kafkactl has a record per line, and ours is one record. */
function splitFile(result: Respelled): void {
  const files = result.options.filter(({ name }) => name === '--file')
  if (files.length > 1) rejectRepeat('--file', result)
  else if (files[0]?.value === '-') result.options.splice(result.options.indexOf(files[0]), 1)
  else if (files.length === 1 && result.tail.length === 0) result.tail.push('<', 'PATH')
}

/** kcat's `-l` may stand apart from its file, which is then the last argument. */
function redirectFile({ options, operands, tail }: Respelled): void {
  const file = options.findIndex(({ name }) => name === '--file')
  const topics = options.some(({ name }) => name === '--topic') ? 0 : 1
  if (file >= 0) tail[1] = options.splice(file, 1)[0]!.value ?? 'PATH'
  else if (operands.length > topics) tail[1] = operands.pop()!
  else tail.length = 0
}

/** Moves one of the command's own options from `rest` to the result. */
function takeOption(rest: string[], syntax: Syntax, result: Respelled): boolean {
  const [flag = '', joined] = splitAlias(rest[0]!)
  const option = syntax.options.get(flag)
  if (option === undefined) return false
  const hasNext =
    option.value === 'required' || (option.value === 'optional' && !isFlag(rest[1] ?? '-x'))
  const words = rest.splice(0, joined === undefined && hasNext ? 2 : 1)
  result.options.push({ name: option.name, value: joined ?? words[1], words })
  for (const swallowed of listSwallowed(words, (spelling) => syntax.options.get(spelling))) {
    result.lacksValue = true
    result.isComplete = false
    result.differences.push(`${describeSwallowed(swallowed)}.`)
  }
  return true
}

function applyRow(
  rows: readonly Flag[],
  rest: string[],
  syntax: Syntax,
  { result, pending }: { result: Respelled; pending: Pending },
): boolean {
  const [flag = '', joined] = splitAlias(rest[0]!)
  const own = syntax.options.get(flag)
  const value = joined ?? rest[1]
  // Only with Confluent's `--parse-key` is a delimiter certain to be the one after the key.
  const parsesKey =
    rest.includes('--parse-key') || result.options.some(({ name }) => name === '--key-separator')
  if (flag === '--delimiter' && own && !parsesKey) return false
  for (const [typed, ours, note] of rows) {
    const [names = '', forms] = typed.replace(/^!/, '').split(' ')
    if (!names.split('|').includes(flag)) continue
    const lacksValue = own?.value === 'required' && isFlag(value ?? '-x')
    if (own !== undefined && !lacksValue && !typed.startsWith('!')) continue
    const bindings = forms === undefined ? {} : matchValue(forms, value)
    const hasTopic = pending.operands.length > 0 || namesTopic(rest, result)
    if (bindings === null || (bindings.LONE_TOPIC && hasTopic)) continue
    const [, fixed = '', optional] = /^(.*?)(?:\[(--.*)\])?$/.exec(ours ?? '')!
    const tokens = fixed.split(' ').filter((token) => token !== '')
    const end = tokens.findIndex((token) => token === '|' || token === '<')
    const head = end < 0 ? tokens : tokens.slice(0, end)
    if (head.some((token) => isFlag(token) && !syntax.options.has(token))) continue

    const isOff = forms === undefined && (!isSwitchedOn(joined) || value === 'false')
    const taken = rest.splice(0, (forms !== undefined || isOff) && joined === undefined ? 2 : 1)
    result.problem ??=
      own === undefined ? `unknown option ${flag}` : `"${taken.join(' ')}" isn't valid here`
    if (ours === null || isOff) {
      result.isComplete = false
      result.differences.push(
        ours === null
          ? note!
          : `${taken.join(' ')} has no equivalent, because a switch takes no value here.`,
      )
      return true
    }
    if (optional !== undefined) pending.defaults.push(optional.split(' '))
    if (head.includes('--key-separator')) pending.splitsLines = true
    // An option is repeated for each item of a list.
    const filled = head.flatMap((token, index) =>
      isFlag(token)
        ? token
        : fillValues(token, bindings).flatMap((item, at) =>
            at === 0 ? item : [head[index - 1]!, item],
          ),
    )
    while (filled.length > 0)
      if (!takeOption(filled, syntax, result)) pending.operands.push(filled.shift()!)
    if (end >= 0 && result.tail.length > 0) rejectRepeat(flag, result)
    if (end >= 0) result.tail.push(...tokens.slice(end).map((token) => fill(token, bindings)))
    // A row without a replacement hands its value to the command's template.
    if (ours === '') bindOnce(flag, bindings, result)
    if (note !== undefined) result.notes.push(note)
    return true
  }
  return false
}

/** A template has room for one value of each placeholder. */
function bindOnce(flag: string, bindings: Bindings, result: Respelled): void {
  const earlier: Record<string, string> = result.bindings
  if (Object.entries(bindings).some(([name, value]) => (earlier[name] ?? value) !== value))
    rejectRepeat(flag, result)
  Object.assign(result.bindings, bindings)
}

function rejectRepeat(flag: string, result: Respelled): void {
  result.isComplete = false
  result.differences.push(`Run the command once for each ${flag}.`)
}

function matchValue(forms: string, value: string | undefined): Bindings | null {
  if (value === undefined) return null
  for (const form of forms.split('|')) {
    const bindings = matchForm(form, value)
    if (bindings !== null) return bindings
  }
  return null
}

const namesTopic = (rest: readonly string[], { operands, options }: Respelled): boolean =>
  operands.length > 0 ||
  options.some(({ name }) => name === '--topic') ||
  rest.some((word) => word === '-t' || word === '--topic')

function respellTypo(rest: string[], syntax: Syntax, result: Respelled): void {
  const [flag = '', joined] = splitAlias(rest[0]!)
  result.problem ??= `unknown option ${flag}`
  const names = [...syntax.options.keys()].flatMap((name) => /^--(.+)/.exec(name)?.[1] ?? [])
  const typed = flag.replace(/^--?/, '')
  const longer = names.filter((name) => typed.length * 2 >= name.length && name.startsWith(typed))
  const meant = longer.length === 1 ? longer[0]! : nearest(typed, names)
  if (
    meant === null ||
    /^(delete|execute|yes|force|all|hard|prune|recreate|permanent)/.test(meant)
  ) {
    result.isComplete = false
    rest.shift()
    return
  }
  rest[0] = joined === undefined ? `--${meant}` : `--${meant}=${joined}`
  takeOption(rest, syntax, result)
}
