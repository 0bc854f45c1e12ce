/** Lays out the examples in help texts. */
import type { CommandNames } from '../../compat/command-names.ts'
import type { Example, ToolDeclaration } from './declare.ts'

/** Leaves room for " \" in a terminal of 80 columns. */
const commandWidth = 78

/** A tool's examples, with the tools named the way the user calls them. */
export function nameExamples(
  { name, examples }: ToolDeclaration,
  of: CommandNames['of'],
): Example[] {
  const names = new RegExp(`(?<=^|[|&] )(?:${name}|console-\\w+)(?= |$)`, 'g')
  return examples.map(({ does, command }) => ({ does, command: command.replace(names, of) }))
}

/** A long command continues on further lines, so that it can still be pasted into a shell. */
export function formatExample({ does, command }: Example): string[] {
  if (command.length <= commandWidth) return [`  # ${does}`, `  ${command}`]
  const [first, ...phrases] = splitPhrases(command)
  const lines = [`  ${first}`]
  for (const phrase of phrases) {
    const longer = `${lines.at(-1)} ${phrase}`
    if (longer.length <= commandWidth) lines[lines.length - 1] = longer
    else lines.push(`    ${phrase}`)
  }
  return [`  # ${does}`, ...lines.join(' \\\n').split('\n')]
}

/** Keeps quoted text together, and an option with its value if they fit on one line. */
function splitPhrases(command: string): string[] {
  const phrases: string[] = []
  for (const [word] of command.matchAll(/(?:'[^']*'|"[^"]*"|[^\s'"])+/g)) {
    const longer = `${phrases.at(-1)} ${word}`
    const isStart = phrases.length === 0 || /^(--|[|&])/.test(word)
    if (isStart || longer.length > commandWidth - 4) phrases.push(word)
    else phrases[phrases.length - 1] = longer
  }
  return phrases
}
