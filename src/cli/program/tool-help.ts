/** Describes a Kafka tool in the layout of Jackdaw's own commands, for `jackdaw help TOOL`. */
import type { CommandNames } from '../../compat/command-names.ts'
import type { Declarations, OptionDeclaration, ToolDeclaration } from '../options/declare.ts'
import { nameExamples } from '../options/examples.ts'
import type { CommandHelp } from './command-help.ts'
import { findToolCommands } from './commands.ts'
import type { Row } from './layout.ts'
import { listTasks, mainTools } from './main-tools.ts'
import { describeCurrent, describeToolOption, listMainRows, type Section } from './option-help.ts'
import { connectionOptions, describeShortForm } from './short-form-help.ts'
import { listActions } from './short-forms.ts'
import { toolGroups } from './tool-summaries.ts'

export async function describeTool(tool: ToolDeclaration): Promise<CommandHelp> {
  const { name, commands = [], operands } = tool
  const title = `jackdaw ${name}`
  const verbs = listActions(name)
  const own = findToolCommands(name)?.subcommands ?? []
  const usage = [title, verbs.length > 0 ? '<command> [options]' : '[options]']
  if (commands.length > 0) usage.push('<command> [options]')
  if (operands !== undefined) usage.push(`[${operands}...]`)
  const sections = verbs.length > 0 ? await listSectionsByVerb(tool) : listSections(tool)
  return {
    title,
    paragraphs: [`${findSummary(name)}.`, describeOrigin(tool)],
    usage: usage.join(' '),
    commands: [...verbs, ...commands, ...own].map(({ name, summary }): Row => [name, summary]),
    examples: [
      ...verbs.map(({ example }) => example),
      ...nameExamples(tool, (called) => `jackdaw ${called}`),
    ],
    main: tool.main === undefined ? [] : listMainRows(indexRows(tool.options), tool),
    sections: sections.filter(({ rows }) => rows.length > 0),
    lists: [],
  }
}

/** The screen of `-h` for one of `mainTools`. */
export function describeMainTool(tool: ToolDeclaration, names: CommandNames): CommandHelp {
  const { main, related } = mainTools[tool.name]!
  const title = names.of(tool.name)
  // Only `jackdaw TOOL` accepts -b, so the rows have no aliases.
  const rows = tool.options.map(
    (option) => [`--${option.name}`, describeToolOption(option, [])] as const,
  )
  return {
    title,
    paragraphs: [`${findSummary(tool.name)}.`],
    usage: `${title} [options]`,
    commands: [],
    examples: listTasks(tool, names),
    main: listMainRows(new Map(rows), { main }),
    related,
    sections: [],
    lists: [],
  }
}

const findSummary = (name: string): string =>
  Object.values(toolGroups).find((group) => Object.hasOwn(group, name))![name]!

const indexRows = (options: Declarations): Map<string, Row> =>
  new Map(options.map((option) => [`--${option.name}`, describeWithAlias(option)]))

const describeWithAlias = (option: OptionDeclaration): Row =>
  describeToolOption(option, option.name === 'bootstrap-server' ? ['-b'] : [])

function listSections({ options, commands = [] }: ToolDeclaration): Section[] {
  const current = options.filter(({ deprecated }) => deprecated === undefined)
  return [
    ...commands.map(({ name, options }) => ({
      heading: `Options of ${name}`,
      rows: toRows(options),
    })),
    { heading: 'Options', rows: toRows(current.filter(({ ours }) => !ours)) },
    { heading: 'Options added by Jackdaw', rows: toRows(current.filter(({ ours }) => ours)) },
    {
      heading: 'Deprecated options',
      rows: toRows(options.filter((option) => !current.includes(option))),
    },
  ]
}

/** Each verb's options in its own words, then the connection, then what only Kafka's form has. */
async function listSectionsByVerb({ name, options }: ToolDeclaration): Promise<Section[]> {
  const isConnection = (flag: string) => connectionOptions.includes(flag)
  const sections: Section[] = []
  for (const verb of listActions(name)) {
    const help = await describeShortForm(name, verb.name)
    const rows = help.sections
      .flatMap(({ rows, tool, heading }) => (tool || heading === 'Connection' ? [] : rows))
      .filter(([term]) => !term.includes('--help'))
    sections.push({ heading: `Options of ${verb.name}`, rows })
  }
  const described = sections.flatMap(({ rows }) => rows.flatMap(([term]) => term.split(/,? /)))
  const rest = options.filter(({ name }) => !described.includes(`--${name}`))
  return [
    ...sections,
    {
      heading: 'Connection',
      rows: rest.filter(({ name }) => isConnection(`--${name}`)).map(describeWithAlias),
    },
    {
      heading: "Instead of a command, as in Kafka's tool",
      rows: toRows(rest.filter(({ name }) => !isConnection(`--${name}`))),
    },
  ]
}

function describeOrigin(tool: ToolDeclaration): string {
  const product = tool.isConfluents ? 'Confluent Platform' : 'Apache Kafka'
  return `This command mirrors ${formatScriptName(tool)} from ${product}.`
}

export const formatScriptName = ({ kafkaName, isConfluents }: ToolDeclaration): string =>
  isConfluents ? kafkaName : `${kafkaName}.sh`

const toRows = (options: Declarations): Row[] =>
  options.map((option) =>
    describeCurrent(option, option.short === undefined ? [] : [`-${option.short}`]),
  )
