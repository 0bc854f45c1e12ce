/** The row of one option in the help, and the sections that a command's layout puts rows in. */
import assert from 'node:assert'
import type { CommandOption, HelpLayout } from '../options/command.ts'
import type { ArgumentDeclaration, OptionDeclaration } from '../options/declare.ts'
import type { Row } from './layout.ts'

export interface Section {
  readonly heading: string
  readonly rows: readonly Row[]
  /** The tool whose options these are, if the command has nothing to add about them. */
  readonly tool?: string
}

/** By the option's long name with its dashes. */
export type OptionRows = ReadonlyMap<string, Row>

/** The layout's sections, and the rows that it leaves out. */
export function arrangeSections(
  rows: OptionRows,
  { sections = {} }: HelpLayout,
): { sections: Section[]; rest: OptionRows } {
  const placed = Object.values(sections).flatMap((names) => names.split(' '))
  return {
    sections: Object.entries(sections).map(([heading, names]) => ({
      heading,
      rows: names.split(' ').map((name) => getRow(rows, name)),
    })),
    rest: new Map([...rows].filter(([name]) => !placed.includes(name))),
  }
}

function getRow(rows: OptionRows, name: string): Row {
  const row = rows.get(name)
  assert(row !== undefined, `the help names ${name}, which the command lacks`)
  return row
}

const otherClusterRow: Row = ['-b <host:port>', 'Use another cluster (or --cluster NAME)']

/** The rows of `-h`. `own` names the options that it has unless the layout chooses. */
export function listMainRows(
  rows: OptionRows,
  { main }: HelpLayout,
  own: readonly string[] = [],
): Row[] {
  const chosen = Object.entries(
    main ?? Object.fromEntries(own.map((name) => [name, shorten(getRow(rows, name)[1])])),
  )
  const hasAddress = rows.get('--bootstrap-server')?.[0].startsWith('-b') && rows.has('--cluster')
  return [
    ...chosen.map(([name, line]): Row => [keepOneAlias(getRow(rows, name)[0]), line]),
    ...(hasAddress && main?.['--cluster'] === undefined ? [otherClusterRow] : []),
  ]
}

/** The first sentence, without the remarks in parentheses at its end. */
export const shorten = (description: string): string =>
  description.replace(/\. [A-Z].*/, '').replace(/( \((?:[^()]|\([^()]*\))*\))+$/, '')

const keepOneAlias = (term: string): string => term.replace(/^(-\w, )(?:-\w, )+/, '$1')

export function describeOption(option: CommandOption): Row {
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

/**
 * The options of a tool, for a command that runs it. `aliases` maps each other name to its
 * replacement, and one that includes a value gets a row of its own.
 */
export function describeBorrowed(
  options: readonly OptionDeclaration[],
  aliases: { readonly [alias: string]: string },
  { descriptions = {} }: HelpLayout,
): OptionRows {
  const pairs = Object.entries(aliases)
  const rows = options.map((option): [string, Row] => {
    const flag = `--${option.name}`
    const names = pairs.flatMap(([alias, meant]) => (meant === flag ? alias : []))
    const { name, argument } = option
    const description = descriptions[flag]
    // A replaced description states the command's own default.
    const reworded = description && { name, description, ...(argument && { argument }) }
    return [flag, reworded ? describeToolOption(reworded, names) : describeCurrent(option, names)]
  })
  const presets = pairs
    .filter(([, meant]) => options.some(({ name }) => meant.startsWith(`--${name}=`)))
    .map(([alias, meant]): [string, Row] => [
      alias,
      [alias, descriptions[alias] ?? `Same as ${meant.replace('=', ' ')}`],
    ])
  return new Map([...rows, ...presets])
}

/** An option that has a successor only points to it. */
export function describeCurrent(option: OptionDeclaration, aliases: readonly string[]): Row {
  if (typeof option.deprecated !== 'string') return describeToolOption(option, aliases)
  return [formatToolFlags(option), `Deprecated. Use --${option.deprecated} instead`]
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

function formatToolFlags({ name, argument }: OptionDeclaration): string {
  if (argument === undefined) return `--${name}`
  const value = `${nameValue(name, argument)}${argument.many || argument.takesRest ? '...' : ''}`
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
