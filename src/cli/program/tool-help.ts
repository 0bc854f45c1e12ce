/** `jackdaw help TOOL`: a Kafka tool's help in the layout of Jackdaw's own commands. */
import type { Declarations, OptionDeclaration, ToolDeclaration } from '../options/declare.ts'
import { nameExamples } from '../options/examples.ts'
import { type CommandHelp, describeToolOption, formatToolFlags } from './command-help.ts'
import { findToolCommands } from './commands.ts'
import type { Row } from './layout.ts'
import { listActions } from './short-forms.ts'
import { toolGroups } from './tool-summaries.ts'

export function describeTool(tool: ToolDeclaration): CommandHelp {
  const { name, options, commands = [], operands } = tool
  const title = `jackdaw ${name}`
  const summary = Object.values(toolGroups).find((group) => Object.hasOwn(group, name))![name]
  const actions = listActions(name)
  const own = findToolCommands(name)?.subcommands ?? []
  const current = options.filter(({ deprecated }) => deprecated === undefined)
  const sections = [
    {
      heading: 'Short forms',
      rows: actions.map(({ form, meaning }): Row => [form, `Same as "${meaning}"`]),
    },
    {
      heading: 'Commands',
      rows: [...commands, ...own].map(({ name, summary }): Row => [name, summary]),
    },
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
  const usage = [title, '[options]']
  if (commands.length > 0) usage.push('<command> [options]')
  if (operands !== undefined) usage.push(`[${operands}...]`)
  return {
    title,
    paragraphs: [`${summary}.`, describeOrigin(tool)],
    usage: usage.join(' '),
    examples: [
      ...actions.map(({ example }) => example),
      ...nameExamples(tool, (called) => `jackdaw ${called}`),
    ],
    sections: sections.filter(({ rows }) => rows.length > 0),
    lists: [],
  }
}

function describeOrigin(tool: ToolDeclaration): string {
  const product = tool.isConfluents ? 'Confluent Platform' : 'Apache Kafka'
  return `This command mirrors ${formatScriptName(tool)} from ${product}.`
}

export const formatScriptName = ({ kafkaName, isConfluents }: ToolDeclaration): string =>
  isConfluents ? kafkaName : `${kafkaName}.sh`

const toRows = (options: Declarations): Row[] => options.map(toRow)

function toRow(option: OptionDeclaration): Row {
  if (typeof option.deprecated === 'string') {
    return [formatToolFlags(option), `Use --${option.deprecated} instead.`]
  }
  return describeToolOption(option, option.short === undefined ? [] : [`-${option.short}`])
}
