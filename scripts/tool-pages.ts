/** The pages of docs/reference/cli/, generated from the declarations of the tools. */
import { loadDeclarations } from '../src/cli/declarations.ts'
import type { OptionDeclaration, ToolDeclaration } from '../src/cli/options/declare.ts'
import { synopsis } from '../src/cli/options/help.ts'
import { generated, table } from './markdown.ts'

/** The text of each page by its path in the project. */
export async function toolPages(): Promise<Record<string, string>> {
  const tools = await loadDeclarations()
  return {
    'docs/reference/cli/README.md': index(tools),
    ...Object.fromEntries(tools.map((tool) => [`docs/reference/cli/${tool.name}.md`, page(tool)])),
  }
}

function index(tools: readonly ToolDeclaration[]): string {
  return [
    '# Tools',
    generated,
    `Each tool is a command in \`bin\`, a command of \`jackdaw\` (\`jackdaw ${tools[0]!.name} …\`) and, once installed, \`jackdaw-${tools[0]!.name}\`.
In a script the tools have the options, output and exit codes of Apache Kafka's. On a terminal they add tables, colour and
hints.`,
    table(
      ['tool', "Apache's or Confluent's name", 'what it does'],
      tools.map((tool) => [
        `[${tool.name}](${tool.name}.md)`,
        `\`${scriptOf(tool)}\``,
        cell(tool.summary),
      ]),
    ),
  ].join('\n\n')
}

const scriptOf = ({ kafkaName, isConfluents }: ToolDeclaration): string =>
  isConfluents ? kafkaName : `${kafkaName}.sh`

function page(tool: ToolDeclaration): string {
  const { name, summary, helpSummary, examples, options } = tool
  const [maker, product] = tool.isConfluents
    ? ['Confluent', 'Confluent Platform']
    : ['Apache Kafka', 'Apache Kafka']
  const current = options.filter(({ deprecated, ours }) => deprecated === undefined && !ours)
  const old = options.filter(({ deprecated }) => deprecated !== undefined)
  const ours = options.filter((option) => option.ours && option.deprecated === undefined)
  return [
    `# ${name}`,
    generated,
    helpSummary ?? summary,
    `\`${name} [options]\`, \`jackdaw ${name} [options]\`. In ${product}: \`${scriptOf(tool)}\`.`,
    ...(examples.length === 0 ? [] : ['## Examples', code(examples)]),
    `## ${maker}'s options`,
    optionTable(current),
    ...(ours.length === 0 ? [] : ["## Jackdaw's own options", optionTable(ours)]),
    ...(old.length === 0 ? [] : ['## Old names', optionTable(old)]),
    '## Exit codes',
    `The same as ${maker}'s tool: 0 for success, 1 for a failure or a wrong command line. Ctrl-C gives 130.`,
  ]
    .join('\n\n')
    .concat('\n')
}

function code(examples: ToolDeclaration['examples']): string {
  const lines = examples.map(({ does, command }) => `# ${does}\n${command}`)
  return `\`\`\`sh\n${lines.join('\n\n')}\n\`\`\``
}

function optionTable(options: readonly OptionDeclaration[]): string {
  const rows = [...options]
    .sort((a, b) => (a.name < b.name ? -1 : 1))
    .map((option) => [`\`${cell(synopsis(option))}\``, cell(explained(option))])
  return table(['option', 'what it does'], rows)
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
