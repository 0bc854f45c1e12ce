/** The pages of docs/reference/cli/, generated from the declarations of the commands. */

import { loadDeclarations } from '../src/cli/declarations.ts'
import {
  type Command,
  commandGroups,
  isShorthand,
  type Shorthand,
} from '../src/cli/options/command.ts'
import type { OptionDeclaration, ToolDeclaration } from '../src/cli/options/declare.ts'
import { nameExamples } from '../src/cli/options/examples.ts'
import { type CommandHelp, describeCommand } from '../src/cli/program/command-help.ts'
import {
  commands,
  documentedCommands,
  findToolCommands,
  listCommandRows,
} from '../src/cli/program/commands.ts'
import type { Row } from '../src/cli/program/layout.ts'
import { describeToolOption, type Section } from '../src/cli/program/option-help.ts'
import { listActions } from '../src/cli/program/short-forms.ts'
import { describeTool, formatScriptName } from '../src/cli/program/tool-help.ts'
import { toolGroups } from '../src/cli/program/tool-summaries.ts'
import { ownCommandRules } from '../src/cli/run/own-command-rules.ts'
import { type TerminalCondition, terminalRules } from '../src/cli/run/terminal-rules.ts'
import { commonOptions, guidesDirectory, isCommonOption, listFlags } from './common-options.ts'
import { generated, table } from './markdown.ts'

const optionsPerTableMax = 12
const confluentPage = 'confluent-console-tools'

/** The text of each page by its path in the project. */
export async function cliPages(): Promise<Record<string, string>> {
  const tools = await loadDeclarations()
  const pages = [
    ['README', formatIndex(tools)],
    ...(await Promise.all(
      documentedCommands.map(async (command) => [command.name, await formatCommandPage(command)]),
    )),
    [confluentPage, formatConfluentPage(tools)],
    ...(await Promise.all(
      tools
        .filter((tool) => !tool.isConfluents)
        .map(async (tool) => [tool.name, await formatToolPage(tool)]),
    )),
  ]
  return Object.fromEntries(pages.map(([name, text]) => [`docs/reference/cli/${name}.md`, text!]))
}

const joinBlocks = (blocks: readonly string[]): string =>
  `${blocks.map((block) => block.trimEnd()).join('\n\n')}\n`

const terminalStreams: Record<TerminalCondition, string> = {
  stdin: 'stdin',
  stdout: 'stdout',
  stderr: 'stderr',
  output: 'stdout or stderr',
  prompt: 'stdin and stderr',
  screen: 'stdout and stderr',
  console: 'stdin and stdout',
  any: 'stdin, stdout or stderr',
  dialogue: 'stdin, and stdout or stderr',
  person: "stdout or stderr, or none for Jackdaw's commands and short forms",
}

const kafkaNames = `A terminal doesn't change the result of a \`kafka-*\` launcher that is given an address and only Kafka's options, so
\`docker exec -it kafka kafka-consumer-groups.sh … | awk\` works. This applies to the launchers in the image and the archives, and to those
that \`jackdaw shims\` writes. If Kafka's tool would exit with 0, Jackdaw's does the same, waits as long, and prints the same to standard
output and standard error. Add \`--output table\` to get the table.

- Only the rules marked "Yes" [above](#terminals-and-scripts) remain. There is no question about a name that looks like a typo or about an internal
  topic, and a pattern is only confirmed if standard input is a terminal too.
- Kafka's reading of a value comes first, so \`--to-datetime 2026-12-30T23:00:00.000\` is in UTC. A time in any other format is local, and a note
  says how it was read. \`topics --alter --partitions\` ignores \`--delete-config\`.
- As in Kafka, a deletion ignores options that don't apply to it. \`kafka-acls.sh --remove --topic orders --operation Write --force\` removes every ACL of
  the topic, and \`kafka-topics.sh --delete --topic orders --delete-config retention.ms\` deletes the topic.
- Control characters in names are still escaped, and read-only profiles still apply.
- Where Kafka's tool would exit with an error, you still get a sentence and a hint.`

function formatIndex(tools: readonly ToolDeclaration[]): string {
  const link = (name: string) => {
    if (tools.some((tool) => tool.name === name && tool.isConfluents))
      return `[${name}](${confluentPage}.md)`
    const [page, nested] = name.split(' ')
    return `[${name}](${page}.md${nested === undefined ? '' : `#jackdaw-${page}-${nested}`})`
  }
  const own = commandGroups.flatMap((group) => [
    `### ${group}`,
    table(
      ['Command', 'Description'],
      listCommandRows(group).map(([name, summary]) => [link(name), cell(summary)]),
    ),
  ])
  const mirrored = Object.entries(toolGroups).flatMap(([heading, summaries]) => [
    `### ${heading}`,
    table(
      ['Command', 'Mirrors', 'Description'],
      Object.entries(summaries).map(([name, summary]) => [
        link(name),
        quoted(formatScriptName(tools.find((tool) => tool.name === name)!)),
        cell(summary),
      ]),
    ),
  ])
  return joinBlocks([
    '# CLI reference',
    generated,
    'Run any of these as `jackdaw <command>`. In your terminal, `jackdaw <command> -h` prints one screen of help, and `jackdaw help <command>` prints all of it. If you type a command or flag of kcat, rpk, kafkactl, kaf, kcl or the Confluent CLI, the error shows the equivalent, or how Jackdaw differs. If the equivalent deletes data or moves offsets, the error says what it deletes or moves. An option that has no effect on the action causes a warning, except in a script for Kafka’s tool. See also the [common options](#common-options) and [exit codes](#exit-codes).',
    "## Jackdaw's commands",
    ...own,
    '## Kafka tools',
    `In [scripts](#terminals-and-scripts), these have the same options, output and exit codes as the Apache Kafka and Confluent tools that they mirror. At a
terminal, they add tables, colour and hints. Each one is also installed as \`jackdaw-<command>\`, and [\`jackdaw shims\`](shims.md)
provides Kafka's own script names, which don't have short forms such as \`topics list\`.`,
    ...mirrored,
    '## Common options',
    "Each command's page lists the ones that it accepts. Of these, Kafka's own tools only have `--bootstrap-server`, `--command-config`, `--version` and `--help`.",
    formatRows(commonOptions.map(([flags, description]) => [flags, description])),
    '## Names that begin with a dash',
    'In Jackdaw\'s own commands and short forms, `--` ends the options: `jackdaw topics delete -- "$name"` and `jackdaw produce -- "$topic" "$value"` take their words as they are. In `topics` and `groups`, a name that begins with a dash must be the only name, so `topics delete -- --cluster staging t` is refused. Kafka\'s tools ignore the words after `--`.',
    '## Repeated options',
    "In Jackdaw's own commands and short forms, an option that takes one value refuses two different ones, as in `jackdaw find orders --key ann --key bob`. The help says which options are repeatable. Kafka's tools do what Kafka's do, so `consumer-groups` uses the first `--to-offset`, `--to-datetime` or `--from-file`.",
    '## Empty variables',
    'An option takes the next word as its value, so with `$KEY` empty, `--key $KEY --cluster staging` would lose `--cluster`. A command is refused if it would lose an option that chooses the cluster (`-b`, `--bootstrap-server`, `--bootstrap-controller`, `--cluster`, `--profile`, `--home`, and those of `copy`) or prevents a change (`--dry-run`, `--plan`, `--verify`, `--read-only`). To pass such a word as a value, write `--key=--cluster`. An empty `--home` or topic name is refused too.',
    "A [script written for Kafka](#terminals-and-scripts) keeps Kafka's behaviour. It's only refused for an empty `--home`, or if it has lost its address and would use the local cluster.",
    '## Exit codes',
    `The Kafka tools exit with 0 on success, 1 on failure or invalid usage, and 130 after Ctrl-C. [\`lag\`](${guidesDirectory}/consumer-groups.md#checking-lag-in-scripts), [\`why\`](../why.md#findings), [\`find\`](../records.md#what-a-search-can-miss), [\`run\`](../test-api.md#jackdaw-run) and [\`drill\`](../drill.md#exit-codes) have additional codes.`,
    '## Terminals and scripts',
    `A *script written for Kafka* runs one of these tools without a terminal or [under Kafka's name](#kafkas-script-names), with \`--bootstrap-server\` or \`--bootstrap-controller\`, and
without an option that Jackdaw adds. It gets Kafka's exit codes, even where Kafka's tool exits with 0 after a failure. For every other
caller, exit code 0 means that the whole job was done.`,
    "What a terminal shows is for people, and isn't an interface: its layout may change in any release. So may the wording of the errors and warnings of Jackdaw's own commands, which go to standard error. In a pipe, Kafka's formats, JSON, and the rows and columns of a command's default output are stable. Prose and `--output table` aren't.",
    'Apart from wording, colour and progress, a terminal changes only the following.',
    table(
      ['Terminal', 'Effect', "Under Kafka's names"],
      Object.values(terminalRules).map(([when, underKafkaNames, effect]) => [
        terminalStreams[when],
        effect,
        underKafkaNames === 'kept' ? 'Yes' : 'No',
      ]),
    ),
    "Jackdaw's own commands and short forms act differently from the Kafka tools that they run in these ways, also in a script.",
    Object.values(ownCommandRules)
      .map((effect) => `- ${effect}.`)
      .join('\n'),
    "## Kafka's script names",
    kafkaNames,
  ])
}

async function formatCommandPage(command: Command | Shorthand): Promise<string> {
  const title = `jackdaw ${command.name}`
  const blocks = [`# ${title}`, generated, ...formatHelp(await describeCommand(command, title))]
  return joinBlocks([...blocks, ...(isShorthand(command) ? [] : await formatSubcommands(command))])
}

async function formatSubcommands(parent: Command | undefined): Promise<string[]> {
  const blocks = []
  for (const subcommand of parent?.subcommands ?? []) {
    const help = await describeCommand(subcommand, `jackdaw ${parent!.name} ${subcommand.name}`)
    blocks.push(`## ${help.title}`, ...formatHelp(help))
  }
  return blocks
}

function formatHelp({ paragraphs, usage, examples, sections, lists }: CommandHelp): string[] {
  const rows = sections.flatMap((section) => section.rows)
  const hasHeadings = rows.filter((row) => !isCommonOption(row)).length > optionsPerTableMax
  const tables = hasHeadings ? sections.flatMap(formatSection) : formatOwnRows(rows)
  return [
    ...paragraphs.map(withCode),
    `Usage: ${quoted(usage)}`,
    code(examples),
    ...tables,
    ...formatCommonOptions(rows),
    ...lists.map(({ heading, names }) => `${withCode(heading)}: ${names.map(quoted).join(', ')}.`),
  ]
}

/** The options that a command only passes on are described on the page of its tool. */
function formatSection({ heading, rows, tool }: Section): string[] {
  if (tool === undefined) return formatOwnRows(rows, `**${heading}**`)
  const flags = rows.filter((row) => !isCommonOption(row)).flatMap(([term]) => listFlags(term))
  return [`See [${quoted(tool)}](${tool}.md) for ${flags.map(quoted).join(', ')}.`]
}

async function formatToolPage(tool: ToolDeclaration): Promise<string> {
  const { name, options } = tool
  const { paragraphs, examples } = await describeTool(tool)
  return joinBlocks([
    `# jackdaw ${name}`,
    generated,
    `${tool.helpSummary ?? paragraphs[0]} This command mirrors ${quoted(formatScriptName(tool))}.`,
    ...(examples.length === 0 ? [] : [code(examples)]),
    ...formatCommonOptions(describeOptions(options)),
    ...formatShortForms(name),
    ...formatOwnRows(
      describeOptions(options.filter(({ ours }) => !ours)),
      "## Apache Kafka's options",
    ),
    ...formatAddedOptions(tool),
    ...formatToolCommands(tool),
    ...(await formatSubcommands(findToolCommands(name))),
  ])
}

/** Links to the tool's shorthand, such as `consume`, for the options that its page describes. */
function formatAddedOptions(tool: ToolDeclaration): string[] {
  const heading = '## Options added by Jackdaw'
  const added = tool.options.filter(({ ours }) => ours)
  const shorthand = commands.filter(isShorthand).find((command) => command.tool === tool.name)
  if (shorthand === undefined) return formatOwnRows(describeOptions(added), heading)
  const { name, sections = {}, descriptions = {} } = shorthand
  const described = Object.values(sections).flatMap((names) => names.split(' '))
  const shared = added.filter(
    ({ name }) => described.includes(`--${name}`) && !(`--${name}` in descriptions),
  )
  const flags = describeOptions(shared)
    .filter((row) => !isCommonOption(row))
    .flatMap(([term]) => listFlags(term))
  return [
    heading,
    `See [${quoted(`jackdaw ${name}`)}](${name}.md) for ${flags.map(quoted).join(', ')}.`,
    ...formatOwnRows(describeOptions(added.filter((option) => !shared.includes(option)))),
  ]
}

/** Subcommands share most of their options, so each option has one row that names them. */
function formatToolCommands({ commands = [] }: ToolDeclaration): string[] {
  if (commands.length === 0) return []
  const uses = new Map<string, { row: Row; names: string[] }>()
  for (const { name, options } of commands) {
    for (const row of describeOptions(options)) {
      uses.set(row.join(), { row, names: [...(uses.get(row.join())?.names ?? []), name] })
    }
  }
  const rows = [...uses.values()].map(({ row: [flags, description], names }) => [
    quoted(cell(flags)),
    names.length === commands.length ? 'All' : names.map(quoted).join(', '),
    cell(description),
  ])
  return [
    '## Subcommands',
    formatRows(commands.map(({ name, summary }) => [name, summary])),
    table(['Option', 'Subcommands', 'Description'], rows),
  ]
}

/** Confluent's tools wrap Kafka's console tools, so their page only has the differences. */
function formatConfluentPage(tools: readonly ToolDeclaration[]): string {
  const sections = Object.entries({
    Producers: 'console-producer',
    Consumers: 'console-consumer',
  }).flatMap(([heading, name]) => {
    const base = tools.find((tool) => tool.name === name)!
    const variants = tools.filter((tool) => tool.isConfluents && tool.name.endsWith(name))
    const options = variants.flatMap((tool) => tool.options)
    const missing = base.options
      .filter((option) => !options.some((other) => other.name === option.name))
      .map((option) => quoted(`--${option.name}`))
    const different = new Map(describeOptions(options).map((row) => [row.join(), row]))
    for (const row of describeOptions(base.options)) different.delete(row.join())
    return [
      `## ${heading}`,
      `${new Intl.ListFormat('en-GB').format(variants.map((tool) => quoted(tool.name)))} are used in the same way:`,
      code(nameExamples(variants[0]!, (called) => `jackdaw ${called}`)),
      `They have the options of [${quoted(name)}](${name}.md), except ${missing.sort().join(', ')}. These options differ:`,
      formatRows([...different.values()]),
    ]
  })
  return joinBlocks([
    "# Confluent's console tools",
    generated,
    "These commands mirror Confluent Platform's tools for Avro, Protobuf and JSON Schema records. The [registry reference](../schema-registry.md#console-tools) describes their properties.",
    ...sections,
  ])
}

function formatShortForms(tool: string): string[] {
  const rows = listActions(tool).map(({ form, meaning }) => [
    quoted(`jackdaw ${tool} ${form}`),
    quoted(meaning),
  ])
  if (rows.length === 0) return []
  return [
    '## Short forms',
    table(['Short form', 'Same as'], rows),
    `At a terminal, \`jackdaw ${tool}\` alone runs \`list\`.`,
  ]
}

function code(examples: ToolDeclaration['examples']): string {
  const lines = examples.map(({ does, command }) => `# ${does}\n${command}`)
  return `\`\`\`sh\n${lines.join('\n\n')}\n\`\`\``
}

function describeOptions(options: readonly OptionDeclaration[]): Row[] {
  return [...options]
    .sort((a, b) => a.name.localeCompare(b.name, 'en'))
    .map((option) => {
      const [flags, description] = describeToolOption(
        option,
        option.short === undefined ? [] : [`-${option.short}`],
      )
      const { deprecated } = option
      if (deprecated === undefined) return [flags, description]
      if (typeof deprecated === 'string') return [flags, `**Deprecated.** Use \`--${deprecated}\`.`]
      return [flags, `**Deprecated.** ${description}`]
    })
}

function formatOwnRows(rows: readonly Row[], heading?: string): string[] {
  const own = rows.filter((row) => !isCommonOption(row))
  if (own.length === 0) return []
  return [...(heading === undefined ? [] : [heading]), formatRows(own)]
}

function formatCommonOptions(rows: readonly Row[]): string[] {
  const names = rows
    .filter(isCommonOption)
    .map(([term]) => listFlags(term))
    .filter((flags) => !flags.includes('--help'))
    .map((flags) => flags.map(quoted).join('/'))
  return names.length === 0
    ? []
    : [`[Common options](README.md#common-options): ${names.join(', ')}.`]
}

const formatRows = (rows: readonly Row[]): string =>
  table(
    ['Name', 'Description'],
    rows.map(([term, description]) => [quoted(cell(term)), cell(withCode(description))]),
  )

const withCode = (text: string): string => text.replaceAll(/"(jackdaw [^"]+)"/g, '`$1`')

const quoted = (text: string): string => `\`${text}\``

const cell = (text: string): string => text.replaceAll('|', '\\|').replace(/\s+/g, ' ')
