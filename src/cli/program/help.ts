/** The text of `jackdaw --help`, `jackdaw help --all` and `jackdaw --version`. */
import { jackdawVersion } from '../../base/version.ts'
import { commandGroups } from '../options/command.ts'
import { kafkaVersion } from '../options/common.ts'
import { wrapProse } from '../output/prose.ts'
import { toolNames } from '../tools.ts'
import { documentedCommands, listCommandRows } from './commands.ts'
import { formatRows, joinLines, standardWidth } from './layout.ts'
import { toolGroups } from './tool-summaries.ts'

export const versions = `jackdaw ${jackdawVersion}, with Node ${process.versions.node}; speaks the protocol of Apache Kafka ${kafkaVersion}`

const featured = [
  ['start, stop, status', 'Manage the local cluster'],
  ['topics', 'Manage topics: create, list, describe, alter, delete'],
  ['produce, consume', 'Write and read records'],
  ['groups', 'Manage consumer groups: list, describe, reset, delete'],
  ['lag', 'Show consumer group lag'],
  ['why', "Diagnose why records aren't arriving"],
  ['top, ui', 'Monitor a cluster in the terminal or the browser'],
  ['run', 'Run a command against a temporary cluster'],
] as const

const featuredTools = ['console-producer', 'console-consumer', 'consumer-groups']

const headingWidth = 13

/** Fits a terminal of 80 by 24 characters. */
export function formatOverview(width = standardWidth): string {
  const shown = featured.flatMap(([names]) => names.split(', '))
  const wrapList = (heading: string, list: string) =>
    wrapProse(`${heading}:`.padEnd(headingWidth) + list, width, headingWidth)
  const others = commandGroups.flatMap((group) => {
    const names = documentedCommands
      .filter((command) => command.group === group && !shown.includes(command.name))
      .map(({ name }) => name)
    return names.length === 0 ? [] : wrapList(group, names.join(', '))
  })
  const moreTools = toolNames.filter((name) => ![...shown, ...featuredTools].includes(name))
  return joinLines([
    ...wrapProse('A Kafka-compatible broker and CLI for local development and testing.', width),
    '',
    'Usage: jackdaw <command> [options]',
    '',
    ...formatRows(featured, { width }),
    '',
    ...others,
    ...wrapList('Kafka tools', `${featuredTools.join(', ')} and ${moreTools.length} more`),
    '',
    ...wrapProse(
      'Add -h to a command for its main options, or --help for all of them. "jackdaw help --all" lists every command, and "jackdaw --version" prints the version.',
      width,
    ),
  ])
}

/** Each command has its own line, indented by two spaces, so that scripts can read the list. */
export function formatAllCommands(): string {
  const own = commandGroups.map((group) => ({ heading: group, rows: listCommandRows(group) }))
  const tools = Object.entries(toolGroups).map(([heading, summaries]) => ({
    heading: `Kafka tools: ${heading.toLowerCase()}`,
    rows: Object.entries(summaries),
  }))
  return joinLines([
    'Usage: jackdaw <command> [options]',
    ...[...own, ...tools].flatMap(({ heading, rows }) => ['', heading, ...formatRows(rows)]),
    '',
    'Run "jackdaw help <command>" for examples and options.',
  ])
}
