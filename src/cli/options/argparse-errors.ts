import { ToolError, tryHelp } from '../../compat/tool-error.ts'
import type { CommandDeclaration, OptionDeclaration, ToolDeclaration } from './declare.ts'
import { justified } from './justify.ts'

/** An error in the command line, printed as argparse4j does: the usage, then the error. */
export function argumentError(
  fault: string,
  {
    tool,
    usage,
    unknown,
    known = [],
    isCommand = false,
  }: {
    tool: ToolDeclaration
    usage: string
    /**
     * The unknown option without its dashes, or the unknown command. The output suggests similar
     * names.
     */
    unknown?: string
    known?: readonly string[]
    isCommand?: boolean
  },
): ToolError {
  const dashes = isCommand ? '' : '--'
  const meant = unknown === undefined ? [] : likely(unknown, known)
  const guesses = meant.map((each) => `\t${dashes}${each}\n`).join('')
  const text = justified(`${tool.program ?? tool.kafkaName}: error: ${fault}`)
  const stderr = `${usage}${text}\n${meant.length === 0 ? '' : `\nDid you mean:\n${guesses}`}`
  const hint = meant.length === 0 ? tryHelp : `Did you mean ${dashes}${meant[0]}?`
  return new ToolError(fault, { output: { stderr }, hint })
}

export function usageOf(tool: ToolDeclaration, command: CommandDeclaration | null): string {
  const options = (command ?? tool).options.filter(({ ours, name }) => !ours && name !== 'help')
  const words = [
    ...(command === null ? [] : [command.name]),
    '[-h]',
    ...options.map(usageWord),
    ...(tool.operands === undefined ? [] : [`[${tool.operands} ...]`]),
    ...(command === null && tool.commands !== undefined
      ? [`{${tool.commands.map(({ name }) => name).join(',')}}`, '...']
      : []),
  ]
  return `usage: ${tool.program ?? tool.kafkaName} ${words.join(' ')}\n`
}

function usageWord({ name, argument, required }: OptionDeclaration): string {
  const text = argument === undefined ? `--${name}` : `--${name} ${argument.name ?? argument.type}`
  return required ? text : `[${text}]`
}

/**
 * The names most similar to the unknown one, ranked as argparse4j does. Empty if none is similar.
 */
export function likely(written: string, known: readonly string[]): string[] {
  const ranked = known.map((name) => ({
    name,
    distance: name.startsWith(written) ? 0 : distanceBetween(written, name),
  }))
  const best = Math.min(...ranked.map(({ distance }) => distance))
  if (best >= distanceMax) return []
  return ranked
    .filter(({ distance }) => distance === best)
    .map(({ name }) => name)
    .sort()
}

// The costs of a changed, a missing and a surplus letter. Swapping two letters costs nothing.
const [changed, leftOut, tooMuch] = [2, 1, 4] as const
/** From this distance on, names are not similar enough to be suggested. */
const distanceMax = 7

function distanceBetween(written: string, name: string): number {
  let beforeLast: number[] = []
  let last = Array.from({ length: name.length + 1 }, (_, i) => i)
  for (let i = 0; i < written.length; i++) {
    const row = [i + 1]
    for (let j = 0; j < name.length; j++) {
      const kept = last[j]! + (written[i] === name[j] ? 0 : changed)
      const isSwap =
        written[i] !== name[j] && written[i - 1] === name[j] && written[i] === name[j - 1]
      const swapped = isSwap ? beforeLast[j - 1]! : Number.POSITIVE_INFINITY
      row.push(Math.min(kept, swapped, last[j + 1]! + tooMuch, row[j]! + leftOut))
    }
    beforeLast = last
    last = row
  }
  return last[name.length]!
}
