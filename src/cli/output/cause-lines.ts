import { terminalText } from '../../base/terminal-text.ts'
import type { Answer } from '../../inspect/why/cause.ts'
import type { Machine } from '../run/machine.ts'
import { colours } from './table.ts'

export function causeLines(
  { text, evidence, command }: Answer['causes'][number],
  { mark, machine }: { readonly mark: string; readonly machine: Machine },
): string[] {
  const colour = colours(machine)
  return [
    `${mark}${colour.bold(terminalText(text))}`,
    ...evidence.map((each) => `   ${terminalText(each)}`),
    `   ${colour.cyan(command)}`,
  ]
}
