/** Describes one command. `--help` and the pages in docs/reference/cli both render the result. */
import {
  type Command,
  type CommandOption,
  isShorthand,
  type Shorthand,
} from '../options/command.ts'
import type { ArgumentDeclaration, Example, OptionDeclaration } from '../options/declare.ts'
import { formatExample } from '../options/examples.ts'
import { formatRows, joinLines, type Row, wrap } from './layout.ts'
import { listAliases } from './shorthands.ts'

export interface CommandHelp {
  /** Such as `jackdaw clusters add`. */
  readonly title: string
  readonly paragraphs: readonly string[]
  readonly usage: string
  readonly examples: readonly Example[]
  readonly sections: readonly { readonly heading: string; readonly rows: readonly Row[] }[]
  /** Options that are listed without a description. */
  readonly lists: readonly { readonly heading: string; readonly names: readonly string[] }[]
}

const helpRow: Row = ['-h, --help', 'Print this help']

/** `title` includes the parent commands. */
export async function describeCommand(
  command: Command | Shorthand,
  title: string,
): Promise<CommandHelp> {
  const { summary, details = [], examples } = command
  const { usage, sections, lists } = isShorthand(command)
    ? await describeShorthand(command)
    : describeOwn(command)
  return {
    title,
    paragraphs: [`${summary}.`, ...details],
    usage: `${title} ${usage}`,
    examples,
    sections: sections.filter(({ rows }) => rows.length > 0),
    lists: lists.filter(({ names }) => names.length > 0),
  }
}

type Parts = Pick<CommandHelp, 'usage' | 'sections' | 'lists'>

function describeOwn(command: Command): Parts {
  const { arguments: args = [], options = [], shared = [], subcommands = [], run } = command
  const subcommand = subcommands.length === 0 ? [] : [run === undefined ? '<command>' : '[command]']
  return {
    usage:
      command.usage ?? [...subcommand, ...args.map(({ syntax }) => syntax), '[options]'].join(' '),
    sections: [
      { heading: 'Commands', rows: subcommands.map(({ name, summary }) => [name, summary]) },
      { heading: 'Arguments', rows: args.map(({ syntax, description }) => [syntax, description]) },
      { heading: 'Options', rows: options.map(describeOption) },
      { heading: 'Common options', rows: [...shared.map(describeOption), helpRow] },
    ],
    lists: [],
  }
}

function describeOption(option: CommandOption): Row {
  const notes = [
    ...(option.required ? ['required'] : []),
    ...(option.repeatable ? ['repeatable'] : []),
    ...(option.default === undefined ? [] : [`default: ${option.default}`]),
  ]
  return describeWithNotes(option.flags, option.description, option.aliases ?? [], notes)
}

/** Short aliases go before the flags, and long ones after the description. */
function describeWithNotes(
  flags: string,
  description: string,
  aliases: readonly string[],
  notes: readonly string[],
): Row {
  const long = aliases.filter((alias) => alias.startsWith('--'))
  const short = aliases.filter((alias) => !long.includes(alias))
  const all = [...notes, ...(long.length === 0 ? [] : [`alias: ${long.join(', ')}`])]
  return [
    [...short, flags].join(', '),
    all.length === 0 ? description : `${description} (${all.join('; ')})`,
  ]
}

async function describeShorthand(shorthand: Shorthand): Promise<Parts> {
  const { usage, tool, featured, descriptions = {}, inapplicable = [] } = shorthand
  const { options } = (await shorthand.load()).declaration
  const aliases = Object.entries(listAliases(shorthand))
  const rows = featured.map((name) => {
    const option = options.find((declared) => declared.name === name)!
    const names = aliases.flatMap(([alias, meant]) => (meant === `--${name}` ? [alias] : []))
    const { description, argument } = option
    // The shorthand has defaults of its own, and takes the required option as an argument.
    return describeToolOption(
      { name, description: descriptions[name] ?? description, ...(argument && { argument }) },
      names,
    )
  })
  const abbreviations = aliases
    .filter(([, meant]) => !featured.includes(meant.slice(2)) && meant !== '--help')
    .map(([alias, meant]): Row => [alias, `Same as ${meant.replace('=', ' ')}`])
  const others = options
    .map(({ name }) => name)
    .filter((name) => !featured.includes(name) && !inapplicable.includes(name))
  const toFlags = (names: readonly string[]) => names.map((name) => `--${name}`).sort()
  return {
    usage,
    sections: [{ heading: 'Options', rows: [...rows, ...abbreviations] }],
    lists: [
      { heading: `More options, described in "jackdaw help ${tool}"`, names: toFlags(others) },
      { heading: `For these options, use "jackdaw ${tool}" instead`, names: toFlags(inapplicable) },
    ],
  }
}

export function describeToolOption(option: OptionDeclaration, aliases: readonly string[]): Row {
  const { description, argument, required, default: preset = '' } = option
  const choices = argument?.oneOf ?? []
  // Most descriptions explain the choices, and leave out synonyms.
  const isExplained = choices.filter((choice) => description.includes(choice)).length > 1
  const notes = [
    ...(required ? ['required'] : []),
    ...(choices.length === 0 || isExplained ? [] : [`one of: ${choices.join(', ')}`]),
    ...(preset === '' ? [] : [`default: ${preset}`]),
  ]
  return describeWithNotes(formatToolFlags(option), description.replace(/\.$/, ''), aliases, notes)
}

export function formatToolFlags({ name, argument }: OptionDeclaration): string {
  if (argument === undefined) return `--${name}`
  const value = `${nameValue(name, argument)}${argument.many ? '...' : ''}`
  return argument.optional ? `--${name} [${value}]` : `--${name} <${value}>`
}

/** Kafka's names for many values are whole phrases, so those are derived from the declaration. */
function nameValue(
  option: string,
  { name = '', type, completes, isList }: ArgumentDeclaration,
): string {
  if (option.startsWith('bootstrap-')) return 'addresses'
  if (option.endsWith('property')) return 'name=value'
  if (isList) return 'list'
  if (/^[a-z=]+$/.test(name)) return name
  if (completes !== undefined) return completes
  if (name.includes('regex')) return 'regex'
  return type === 'String' ? 'value' : 'number'
}

export function formatCommandHelp({
  paragraphs,
  usage,
  examples,
  sections,
  lists,
}: CommandHelp): string {
  return joinLines([
    ...paragraphs.flatMap((paragraph) => [...wrap(paragraph), '']),
    `Usage: ${usage}`,
    '',
    'Examples:',
    ...examples.flatMap(formatExample),
    ...sections.flatMap(({ heading, rows }) => ['', `${heading}:`, ...formatRows(rows)]),
    ...lists.flatMap(({ heading, names }) => ['', `${heading}:`, ...wrap(names.join(' '), 2)]),
  ])
}
