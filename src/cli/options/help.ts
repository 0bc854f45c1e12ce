import type { CommandNames } from '../../compat/command-names.ts'
import { shows } from '../output/display.ts'
import type { Machine } from '../run/machine.ts'
import type { OptionDeclaration, ToolDeclaration } from './declare.ts'
import { formatExample, nameExamples } from './examples.ts'

const widthMax = 80
const gap = 2

/**
 * The help of a tool in the layout of Kafka's tools: two columns, 80 characters wide, sorted by
 * name. Jackdaw's own options and the examples follow. The examples use the same form of command
 * names as the user.
 */
export function helpText(tool: ToolDeclaration, commands: CommandNames): string {
  const theirs = tool.options.filter((each) => !each.ours)
  const ours = tool.options.filter((each) => each.ours)
  const rows = sorted(theirs).map(row)
  const ownRows = sorted(ours).map(row)
  const all = [...tool.options, ...(tool.commands ?? []).flatMap(({ options }) => options)]
  const wanted = Math.max(...all.map((each) => synopsis(each).length))
  const left = Math.min(wanted, Math.floor((widthMax - gap) / 2))
  const lines = [
    ...columns([['Option', 'Description']], left),
    ...columns([['------', '-----------']], left),
    ...columns(rows, left),
  ]
  for (const { name, summary, options } of tool.commands ?? []) {
    const commandRows = sorted(options.filter((each) => !each.ours)).map(row)
    lines.push('', ...columns([[name, summary]], left), ...columns(commandRows, left))
  }
  if (ownRows.length > 0) lines.push('', 'Options added by Jackdaw:', ...columns(ownRows, left))
  if (tool.examples.length > 0) lines.push('', 'Examples:')
  lines.push(...nameExamples(tool, commands.of).flatMap((example) => formatExample(example)))
  return `${lines.map((line) => line.trimEnd()).join('\n')}\n`
}

/** The answer to `--help`. A terminal gets a wrapped summary, and an example before the table. */
export function askedHelp(
  tool: ToolDeclaration,
  machine: Pick<Machine, 'commands' | 'stdin' | 'stdout' | 'stderr'>,
  summary = tool.summary,
): string {
  const first = nameExamples(tool, machine.commands.of)
    .slice(0, 1)
    .flatMap((example) => formatExample(example))
  const head = shows('guidance', machine)
    ? [...wrap(summary, widthMax), '', ...first, '']
    : [summary]
  return `${head.join('\n')}\n${helpText(tool, machine.commands)}`
}

function sorted(options: readonly OptionDeclaration[]): OptionDeclaration[] {
  return [...options].sort((a, b) => (a.name < b.name ? -1 : 1))
}

type Row = readonly [left: string, right: string]

function row(option: OptionDeclaration): Row {
  return [synopsis(option), explanation(option)]
}

/**
 * For example `--topic <String: topic>`, `--state [String]`, `--list` or `--id, -i <Integer: ID>`.
 */
export function synopsis({ name, short, argument }: OptionDeclaration): string {
  const names = short === undefined ? `--${name}` : `--${name}, -${short}`
  if (argument === undefined) return names
  const shown = argument.name === undefined ? argument.type : `${argument.type}: ${argument.name}`
  return argument.optional ? `${names} [${shown}]` : `${names} <${shown}>`
}

function explanation(option: OptionDeclaration): string {
  const required = option.required ? 'REQUIRED: ' : ''
  const deprecated =
    option.deprecated === undefined
      ? ''
      : option.deprecated === true
        ? 'DEPRECATED: '
        : `DEPRECATED, use --${option.deprecated}: `
  const preset = option.default === undefined ? '' : ` (default: ${option.default})`
  return `${required}${deprecated}${option.description}${preset}`
}

export function columns(rows: readonly Row[], leftWidth: number): string[] {
  const rightWidth = widthMax - gap - leftWidth
  return rows.flatMap(([left, right]) => {
    const lefts = wrap(left, leftWidth)
    const rights = wrap(right, rightWidth)
    return Array.from({ length: Math.max(lefts.length, rights.length) }, (_, i) => {
      return `${(lefts[i] ?? '').padEnd(leftWidth + gap)}${rights[i] ?? ''}`
    })
  })
}

// Further lines of a cell are indented. Words longer than a line are cut.
function wrap(text: string, width: number): string[] {
  const lines: string[] = []
  let line = ''
  for (const word of text.split(' ')) {
    const candidate = line === '' ? word : `${line} ${word}`
    if (candidate.length <= width) {
      line = candidate
      continue
    }
    if (line.trim() !== '') lines.push(line)
    line = lines.length === 0 ? word : `  ${word}`
    while (line.length > width) {
      lines.push(line.slice(0, width))
      line = `  ${line.slice(width)}`
    }
  }
  return [...lines, line]
}
