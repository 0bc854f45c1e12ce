/** Describes one command. `-h`, `--help` and the pages in docs/reference/cli render the result. */
import { type Command, isShorthand, optionName, type Shorthand } from '../options/command.ts'
import type { Example } from '../options/declare.ts'
import { jsonOptions } from '../options/shared-options.ts'
import type { Row } from './layout.ts'
import {
  arrangeSections,
  describeBorrowed,
  describeOption,
  listMainRows,
  type Section,
} from './option-help.ts'
import { listAliases } from './shorthands.ts'

export interface CommandHelp {
  /** Such as `jackdaw clusters add`. */
  readonly title: string
  /** The first one is the summary. */
  readonly paragraphs: readonly string[]
  readonly usage: string
  readonly commands: readonly Row[]
  readonly examples: readonly Example[]
  /** The arguments and options of `-h`. */
  readonly main: readonly Row[]
  /** A line of `-h` about other commands for the same tasks. */
  readonly related?: string
  readonly sections: readonly Section[]
  /** Options that the command rejects. */
  readonly lists: readonly { readonly heading: string; readonly names: readonly string[] }[]
}

const helpRow: Row = ['-h, --help', 'Print one screen of help, or all of it']

/** `title` includes the parent commands. */
export async function describeCommand(
  command: Command | Shorthand,
  title: string,
): Promise<CommandHelp> {
  const { summary, details = [], examples } = command
  const parts = isShorthand(command) ? await describeShorthand(command) : describeOwn(command)
  return {
    ...parts,
    title,
    paragraphs: [`${summary}.`, ...details],
    usage: `${title} ${parts.usage}`,
    examples,
    sections: parts.sections.filter(({ rows }) => rows.length > 0),
    lists: parts.lists.filter(({ names }) => names.length > 0),
  }
}

type Parts = Pick<CommandHelp, 'usage' | 'commands' | 'main' | 'sections' | 'lists'>

function describeOwn(command: Command): Parts {
  const { arguments: args = [], options = [], shared = [], subcommands = [], run } = command
  const subcommand = subcommands.length === 0 ? [] : [run === undefined ? '<command>' : '[command]']
  const rows = new Map(
    [...options, ...shared].map((option) => [optionName(option), describeOption(option)]),
  )
  const { sections, rest } = arrangeSections(rows, command)
  const listRest = (names: readonly string[]) =>
    [...rest].flatMap(([name, row]) => (names.includes(name) ? [row] : []))
  // `--json` stands for both ways to ask for JSON.
  const main = options.filter((option) => option !== jsonOptions[1]).map(optionName)
  return {
    usage:
      command.usage ?? [...subcommand, ...args.map(({ syntax }) => syntax), '[options]'].join(' '),
    commands: subcommands.map(({ name, summary }) => [name, summary]),
    main: [
      ...args.map(({ syntax, description }): Row => [syntax, description]),
      ...listMainRows(rows, command, main),
    ],
    sections: [
      { heading: 'Arguments', rows: args.map(({ syntax, description }) => [syntax, description]) },
      ...sections,
      {
        heading: sections.length === 0 ? 'Options' : 'Other options',
        rows: listRest(options.map(optionName)),
      },
      { heading: 'Common options', rows: [...listRest(shared.map(optionName)), helpRow] },
    ],
    lists: [],
  }
}

async function describeShorthand(shorthand: Shorthand): Promise<Parts> {
  const { usage, tool, inapplicable = [] } = shorthand
  const { options } = (await shorthand.load()).declaration
  const usable = options.filter(({ name }) => !inapplicable.includes(name))
  const rows = new Map(describeBorrowed(usable, listAliases(shorthand), shorthand))
  const { sections, rest } = arrangeSections(rows.set('--help', helpRow), shorthand)
  return {
    usage,
    commands: [],
    main: listMainRows(rows, shorthand),
    sections: [
      ...sections,
      { heading: `Other options of ${tool}`, rows: [...rest.values()], tool },
    ],
    lists: [
      {
        heading: `For these options, use "jackdaw ${tool}" instead`,
        names: inapplicable.map((name) => `--${name}`).sort(),
      },
    ],
  }
}
