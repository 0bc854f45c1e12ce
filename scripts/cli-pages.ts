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
import { synopsis } from '../src/cli/options/help.ts'
import { type CommandHelp, describeCommand } from '../src/cli/program/command-help.ts'
import {
  commands,
  documentedCommands,
  findNestedName,
  findToolCommands,
} from '../src/cli/program/commands.ts'
import { listActions } from '../src/cli/program/short-forms.ts'
import { formatScriptName } from '../src/cli/program/tool-help.ts'
import { toolGroups } from '../src/cli/program/tool-summaries.ts'
import { type TerminalCondition, terminalRules } from '../src/cli/run/terminal-rules.ts'
import { generated, table } from './markdown.ts'

/** The text of each page by its path in the project. */
export async function cliPages(): Promise<Record<string, string>> {
  const tools = await loadDeclarations()
  const pages = [
    ['README', formatIndex(tools)],
    ...(await Promise.all(
      documentedCommands.map(async (command) => [command.name, await formatCommandPage(command)]),
    )),
    ...(await Promise.all(tools.map(async (tool) => [tool.name, await formatToolPage(tool)]))),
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
  dialogue: 'stdin, and stdout or stderr',
  person: "stdout or stderr, or none for Jackdaw's commands and short forms",
}

function formatIndex(tools: readonly ToolDeclaration[]): string {
  const link = (name: string) => {
    const [page, nested] = name.split(' ')
    return `[${name}](${page}.md${nested === undefined ? '' : `#jackdaw-${page}-${nested}`})`
  }
  const own = commandGroups.flatMap((group) => [
    `### ${group}`,
    table(
      ['Command', 'Description'],
      commands
        .filter((command) => command.group === group)
        .map((command) => [link(findNestedName(command) ?? command.name), cell(command.summary)]),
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
    'Run any of these as `jackdaw <command>`. `jackdaw help <command>` prints the same information in your terminal.',
    "## Jackdaw's commands",
    ...own,
    '## Kafka tools',
    `In scripts, these have the same options, output and exit codes as the Apache Kafka and Confluent tools that they mirror. At a
terminal, they add tables, colour and hints. Each one is also installed as \`jackdaw-<command>\`, and [\`jackdaw shims\`](shims.md)
provides Kafka's own script names.`,
    ...mirrored,
    '## Terminals and scripts',
    `A *script written for Kafka* runs one of these tools without a terminal, with \`--bootstrap-server\` or \`--bootstrap-controller\`, and
without an option that Jackdaw adds. It gets Kafka's exit codes, even where Kafka's tool exits with 0 after a failure. For every other
caller, exit code 0 means that the whole job was done.`,
    'Apart from wording, colour and progress, a terminal changes only the following.',
    table(
      ['Terminal', 'Effect'],
      Object.values(terminalRules).map(([when, effect]) => [terminalStreams[when], effect]),
    ),
    '## Older names',
    'These names keep working.',
    table(
      ['Older name', 'Command'],
      commands.flatMap((command) => {
        const nested = findNestedName(command)
        return nested === undefined ? [] : [[quoted(command.name), link(nested)]]
      }),
    ),
  ])
}

async function formatCommandPage(command: Command | Shorthand): Promise<string> {
  const title = `jackdaw ${command.name}`
  const blocks = [
    `# ${title}`,
    generated,
    ...formatHelp(await describeCommand(command, title), '##'),
  ]
  return joinBlocks([...blocks, ...(isShorthand(command) ? [] : await formatSubcommands(command))])
}

async function formatSubcommands(parent: Command | undefined): Promise<string[]> {
  const blocks = []
  for (const subcommand of parent?.subcommands ?? []) {
    const help = await describeCommand(subcommand, `jackdaw ${parent!.name} ${subcommand.name}`)
    blocks.push(`## ${help.title}`, ...formatHelp(help, '###'))
  }
  return blocks
}

function formatHelp(
  { paragraphs, usage, examples, sections, lists }: CommandHelp,
  level: string,
): string[] {
  const withCode = (text: string) => text.replaceAll(/"(jackdaw [^"]+)"/g, '`$1`')
  return [
    ...paragraphs.map(withCode),
    `\`\`\`text\n${usage}\n\`\`\``,
    `${level} Examples`,
    code(examples),
    ...sections.flatMap(({ heading, rows }) => [
      `${level} ${heading}`,
      table(
        ['Name', 'Description'],
        rows.map(([term, description]) => [quoted(cell(term)), cell(withCode(description))]),
      ),
    ]),
    ...lists.map(({ heading, names }) => `${withCode(heading)}: ${names.map(quoted).join(', ')}.`),
  ]
}

async function formatToolPage(tool: ToolDeclaration): Promise<string> {
  const { name, summary, helpSummary, options } = tool
  const [maker, product] = tool.isConfluents
    ? ['Confluent', 'Confluent Platform']
    : ['Apache Kafka', 'Apache Kafka']
  const current = options.filter(({ deprecated, ours }) => deprecated === undefined && !ours)
  const old = options.filter(({ deprecated }) => deprecated !== undefined)
  const ours = options.filter((option) => option.ours && option.deprecated === undefined)
  const examples = [
    ...listActions(name).map(({ example }) => example),
    ...nameExamples(tool, (called) => `jackdaw ${called}`),
  ]
  return joinBlocks([
    `# jackdaw ${name}`,
    generated,
    helpSummary ?? summary,
    `This command mirrors \`${formatScriptName(tool)}\` from ${product}.`,
    ...(examples.length === 0 ? [] : ['## Examples', code(examples)]),
    ...formatShortForms(name),
    `## ${maker}'s options`,
    optionTable(current),
    ...(ours.length === 0 ? [] : ['## Options added by Jackdaw', optionTable(ours)]),
    ...(old.length === 0 ? [] : ['## Deprecated options', optionTable(old)]),
    '## Exit codes',
    `As with ${maker}'s tool, the exit code is 0 on success, 1 on failure or invalid usage, and 130 after Ctrl-C.`,
    ...(await formatSubcommands(findToolCommands(name))),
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
    `At a terminal, \`jackdaw ${tool}\` alone runs \`list\`. The \`kafka-…\` script names don't have short forms.`,
  ]
}

function code(examples: ToolDeclaration['examples']): string {
  const lines = examples.map(({ does, command }) => `# ${does}\n${command}`)
  return `\`\`\`sh\n${lines.join('\n\n')}\n\`\`\``
}

function optionTable(options: readonly OptionDeclaration[]): string {
  const rows = [...options]
    .sort((a, b) => (a.name < b.name ? -1 : 1))
    .map((option) => [`\`${cell(synopsis(option))}\``, cell(explained(option))])
  return table(['Option', 'Description'], rows)
}

function explained(option: OptionDeclaration): string {
  const { description, argument, deprecated, required } = option
  const preset = option.default
  return [
    ...(required ? ['**Required.**'] : []),
    ...(typeof deprecated === 'string' ? [`Use \`--${deprecated}\`.`] : []),
    description,
    ...(argument?.oneOf === undefined ? [] : [`One of ${argument.oneOf.map(quoted).join(', ')}.`]),
    ...(preset === undefined || preset === '' ? [] : [`Default: \`${preset}\`.`]),
  ].join(' ')
}

const quoted = (text: string): string => `\`${text}\``

const cell = (text: string): string => text.replaceAll('|', '\\|').replace(/\s+/g, ' ')
