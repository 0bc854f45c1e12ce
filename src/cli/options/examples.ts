/** Lays out the examples in help texts. */
import type { CommandNames } from '../../compat/command-names.ts'
import { wrapCommand, wrapProse } from '../output/prose.ts'
import type { Example, ToolDeclaration } from './declare.ts'

/** A tool's examples, with the tools named the way the user calls them. */
export function nameExamples(
  { name, examples }: ToolDeclaration,
  of: CommandNames['of'],
): Example[] {
  const names = new RegExp(`(?<=^|[|&] )(?:${name}|console-\\w+)(?= |$)`, 'g')
  return examples.map(({ does, command }) => ({ does, command: command.replace(names, of) }))
}

export const formatExample = ({ does, command }: Example, width = 80): string[] => [
  ...wrapProse(does, width - '  # '.length).map((line) => `  # ${line}`),
  ...wrapCommand(`  ${command}`, width),
]
