/** Parses a command line with commander, and enforces the rules that the options declare. */
import { Command as Commander, CommanderError, Option } from 'commander'
import { nearest } from '../../base/nearest.ts'
import { UserError } from '../../base/user-error.ts'
import {
  type Command,
  type CommandArgument,
  type CommandOption,
  optionName,
  type Values,
} from '../options/command.ts'
import { rejectEmptyName } from '../options/empty-values.ts'
import { describeRepeat } from '../options/repeats.ts'
import { jsonOptions } from '../options/shared-options.ts'
import {
  isSafeguard,
  type KnownOption,
  listSwallowed,
  rejectSwallowed,
} from '../options/swallowed.ts'
import type { Spellings } from '../options/words.ts'

export interface ParsedCommand {
  /** The subcommand, if the words select one. */
  readonly command: Command
  /** Such as `jackdaw clusters add`. */
  readonly title: string
  /** Null if the user asked for help. */
  readonly values: Values | null
  readonly spellings: Spellings
}

/** `words` follow the command's name. Throws a UserError if they are invalid. */
export function parseCommand(parent: Command, words: readonly string[]): ParsedCommand {
  const { command, title, rest } = selectSubcommand(parent, words)
  const hint = `Run "${title} --help" for usage.`
  const options = listOptions(command)
  const values: Values = {}
  /** What the user typed for each option and argument that is present. */
  const typed = new Map<string, string>()
  /** The options that take one value, and have got different ones. */
  const repeated: string[] = []
  const parser = createParser(command)
  for (const option of options) addOption(parser, option, { values, typed, repeated })
  const known = indexCommandOptions(command)
  const swallowed = listSwallowed(rest, (spelling) => known.get(spelling), command)
  // In a line that is invalid anyway, any swallowed option is the likely cause.
  const blame = (error: UserError): Error => (swallowed[0] ? rejectSwallowed(swallowed[0]) : error)
  try {
    parser.parse([...rest], { from: 'user' })
  } catch (error) {
    if (!(error instanceof CommanderError)) throw error
    if (error.code === 'commander.helpDisplayed')
      return { command, title, values: null, spellings: typed }
    const extra = parser.args[command.arguments?.length ?? 0]
    const explained = explain(error, { command, hint, extra })
    throw error.code === 'commander.unknownOption' ? explained : blame(explained)
  }
  const lost = swallowed.find(({ next }) => isSafeguard(next))
  if (lost !== undefined) throw rejectSwallowed(lost)
  for (const [index, argument] of (command.arguments ?? []).entries()) {
    const key = findKey(argument)
    values[key] = parser.processedArgs[index]
    if (parser.args[index] !== undefined) typed.set(key, `the argument "${parser.args[index]}"`)
  }
  refuseEmptyTopic(command, values)
  const problem =
    repeated[0] === undefined ? findProblem(options, typed) : describeRepeat(repeated[0])
  if (problem !== null) throw blame(new UserError(problem, { hint }))
  if (options.includes(jsonOptions[1]!)) values.json ??= isJson(values.output)
  return { command, title, values, spellings: typed }
}

export const listOptions = ({ options = [], shared = [] }: Command): CommandOption[] => [
  ...options,
  ...shared,
]

/** The command's options, by every spelling that it accepts. */
export function indexCommandOptions(command: Command): Map<string, KnownOption> {
  const options = new Map<string, KnownOption>()
  for (const option of [...listOptions(command), { flags: '-h, --help', description: '' }]) {
    const { flags, aliases = [] } = option
    const value = flags.includes('<') ? 'required' : flags.includes('[') ? 'optional' : 'none'
    for (const spelling of [...flags.match(/(?<![\w<[])--?\w[\w-]*/g)!, ...aliases])
      options.set(spelling, { name: optionName(option), value })
  }
  return options
}

const findKey = ({ key, syntax }: CommandArgument): string => key ?? /\w+/.exec(syntax)![0]

/** Options may precede the subcommand, as in `jackdaw schemas --registry URL show orders-value`. */
export function selectSubcommand(parent: Command, words: readonly string[]) {
  const title = `jackdaw ${parent.name}`
  const takesValue = (word: string | undefined) =>
    listOptions(parent).some((option) => optionName(option) === word && option.flags.includes('<'))
  const index = words.findIndex((word, at) => !word.startsWith('-') && !takesValue(words[at - 1]))
  const command = parent.subcommands?.find(({ name }) => name === words[index])
  if (command !== undefined)
    return { command, title: `${title} ${command.name}`, rest: words.toSpliced(index, 1) }
  // `jackdaw user help add`
  if (parent.subcommands !== undefined && words[index] === 'help') {
    return selectSubcommand(parent, [...words.toSpliced(index, 1), '--help'])
  }
  return { command: parent, title, rest: words }
}

function createParser({ name, arguments: args = [], passesThrough, group }: Command): Commander {
  const parser = new Commander(name)
    .exitOverride()
    .showSuggestionAfterError(false)
    .configureOutput({ writeOut() {}, writeErr() {} })
  for (const { syntax } of args) parser.argument(syntax)
  if (passesThrough) parser.passThroughOptions()
  // An internal command that passes its words on leaves even --help to the other program.
  if (passesThrough && group === undefined) parser.helpOption(false).allowUnknownOption()
  return parser
}

/** Commander only splits the words. The values are collected here, so that aliases share them. */
function addOption(
  parser: Commander,
  option: CommandOption,
  { values, typed, repeated }: { values: Values; typed: Map<string, string>; repeated: string[] },
): void {
  const name = optionName(option)
  const main = new Option(option.flags)
  const key = main.attributeName()
  const argument = /\s[<[].*$/.exec(option.flags)?.[0] ?? ''
  for (const declared of [
    main,
    ...(option.aliases ?? []).map((alias) => new Option(alias + argument)),
  ]) {
    parser.addOption(declared).on(`option:${declared.name()}`, (value: string | undefined) => {
      const isList = option.repeatable || main.variadic
      if (!isList && typed.has(name) && value !== undefined && value !== values[key])
        repeated.push(name)
      typed.set(name, declared.long ?? declared.short!)
      values[key] = isList ? [...(values[key] ?? []), value] : (value ?? !main.negate)
    })
  }
}

function refuseEmptyTopic(command: Command, values: Values): void {
  const isTopic = ({ completes }: CommandArgument | CommandOption) =>
    completes === 'topic' || completes === 'topic-or-group'
  const keys = [
    ...(command.arguments ?? []).filter(isTopic).map(findKey),
    ...listOptions(command)
      .filter(isTopic)
      .map(({ flags }) => new Option(flags).attributeName()),
  ]
  if (keys.some((key) => [values[key]].flat().includes(''))) throw rejectEmptyName('topic')
}

function findProblem(
  options: readonly CommandOption[],
  typed: ReadonlyMap<string, string>,
): string | null {
  for (const option of options) {
    const name = optionName(option)
    const { required, needs, conflicts = [] } = option
    if (!typed.has(name)) {
      if (required) return `missing option ${option.flags}`
      continue
    }
    const other = conflicts.find((conflict) => typed.has(conflict))
    if (other !== undefined) return `${typed.get(name)} can't be used with ${typed.get(other)}`
    if (needs?.every((needed) => !typed.has(needed)))
      return `${typed.get(name)} requires ${needs.join(' or ')}`
  }
  return null
}

/** The Kafka tools call their text formats `table` and `plain`. */
function isJson(format = 'text'): boolean {
  if (['json', 'text', 'table', 'plain'].includes(format)) return format === 'json'
  throw new UserError(`--output must be text or json, not "${format}"`)
}

function explain(
  { code, message }: CommanderError,
  { command, hint, extra }: { command: Command; hint: string; extra: string | undefined },
): UserError {
  const [, quoted = ''] = /'(.*)'/s.exec(message) ?? []
  switch (code) {
    case 'commander.unknownOption': {
      const [name = ''] = quoted.split('=')
      const known = listOptions(command).flatMap((option) => [
        optionName(option),
        ...(option.aliases ?? []),
      ])
      const meant = nearest(name, known)
      return new UserError(`unknown option ${name}`, {
        hint: meant === null ? hint : `Did you mean ${meant}?`,
      })
    }
    case 'commander.missingArgument':
      return new UserError(`missing argument <${quoted}>`, { hint })
    case 'commander.optionMissingArgument':
      return new UserError(`${quoted.replace(/ <.*/, '')} requires a value`, { hint })
    case 'commander.excessArguments':
      return new UserError(
        `${command.subcommands ? 'unknown command' : 'unexpected argument'} "${extra}"`,
        { hint },
      )
    default:
      return new UserError(message.replace(/^error: /, ''), { hint })
  }
}
