import { terminalText } from '../../base/terminal-text.ts'
import type { ShownFinding } from '../../inspect/why/cause.ts'
import { listDetailLines } from '../../inspect/why/finding-lines.ts'
import type { Machine } from '../run/machine.ts'
import { colours } from './table.ts'

export function causeLines(
  finding: ShownFinding,
  { mark, machine }: { readonly mark: string; readonly machine: Machine },
): string[] {
  const colour = colours(machine)
  return [
    `${mark}${colour.bold(terminalText(finding.text))}`,
    ...listDetailLines(finding).map((line) => `   ${terminalText(line)}`),
    `   ${colour.cyan(finding.command)}`,
  ]
}
