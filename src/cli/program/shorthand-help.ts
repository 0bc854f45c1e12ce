import type { OptionDeclaration, ToolDeclaration } from '../options/declare.ts'
import { columns } from '../options/help.ts'
import type { Shorthand } from './shorthands.ts'

/** The help of `jackdaw consume` and its like: what most people want, then the other options. */
export function shorthandHelp(
  verb: string,
  { help: { usage, options, examples }, summary, tool }: Shorthand,
  declaration: ToolDeclaration,
): string {
  const rows = options.map((name) => {
    const option = declaration.options.find((each) => each.name === name)!
    return [synopsis(option), option.description] as const
  })
  const width = Math.max(...rows.map(([left]) => left.length))
  const others = declaration.options.filter(({ name }) => !options.includes(name))
  const names = others.map(({ name }) => `--${name}`).sort()
  const lines = [
    `Usage: jackdaw ${verb} ${usage}`,
    '',
    `${summary[0]!.toUpperCase()}${summary.slice(1)}.`,
    '',
    'Examples:',
    ...examples.map((example) => `  ${example}`),
    '',
    ...columns(rows, width),
    '',
    `Other options, which "jackdaw ${tool} --help" explains:`,
    ...columns([['', names.join(' ')]], 0),
  ]
  return lines.map((line) => `${line.trimEnd()}\n`).join('')
}

/** Kafka's names of some values are whole sentences. */
function synopsis({ name, argument }: OptionDeclaration): string {
  if (argument === undefined) return `--${name}`
  const { name: value = '', type } = argument
  return `--${name} <${/^\w+$/.test(value) ? value : type.toLowerCase()}>`
}
