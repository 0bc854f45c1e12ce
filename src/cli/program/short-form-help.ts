/** The help of a short form, such as `jackdaw topics create --help`. */
import type { ToolDeclaration } from '../options/declare.ts'
import { describeToolOption, formatCommandHelp } from './command-help.ts'
import type { ShortForm } from './short-forms.ts'

const connectOptions = ['cluster', 'bootstrap-server', 'command-config']

/** `title` is the command as it was typed, without its arguments. */
export function formatShortFormHelp(
  title: string,
  { flag, subject, takesSeveral, aliases = {}, example }: ShortForm,
  tool: ToolDeclaration,
): string {
  const [does, words] = example!
  const shorts = Object.entries({ ...aliases, '-b': '--bootstrap-server' })
  const own = tool.options.filter(
    ({ name, actions = 'all' }) =>
      actions !== 'all' && actions.includes(flag!.slice(2)) && `--${name}` !== subject,
  )
  const names = new Set([...own.map(({ name }) => name), ...(flag === '--list' ? ['output'] : [])])
  const rows = [...names, ...connectOptions].flatMap((name) => {
    const option = tool.options.find((declared) => declared.name === name)
    const others = shorts.flatMap(([alias, meant]) => (meant === `--${name}` ? alias : []))
    return option === undefined ? [] : [describeToolOption(option, others)]
  })
  const operand = words === undefined ? '' : ` <${subject!.slice(2)}>${takesSeveral ? '...' : ''}`
  return formatCommandHelp({
    title,
    paragraphs: [
      `This is short for "jackdaw ${tool.name} ${flag}". For all of its options, run "jackdaw help ${tool.name}".`,
    ],
    usage: `${title}${operand} [options]`,
    examples: [{ does, command: words === undefined ? title : `${title} ${words}` }],
    sections: [{ heading: 'Options', rows }],
    lists: [],
  })
}
