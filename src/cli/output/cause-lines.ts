import { terminalText } from '../../base/terminal-text.ts'
import type { ShownFinding } from '../../inspect/why/cause.ts'
import { listDetailLines } from '../../inspect/why/finding-lines.ts'
import type { Machine } from '../run/machine.ts'
import { colours } from './colours.ts'
import { getWidth, wrapCommand, wrapProse } from './prose.ts'

const indent = '   '

export function causeLines(
  finding: ShownFinding,
  { mark, machine }: { readonly mark: string; readonly machine: Machine },
): string[] {
  const colour = colours(machine)
  const width = getWidth(machine.stdout)
  const [first = '', ...rest] = wrapProse(mark + terminalText(finding.text), width, indent.length)
  return [
    `${mark}${colour.bold(first.slice(mark.length))}`,
    ...rest.map((line) => colour.bold(line)),
    ...listDetailLines(finding).flatMap((line) =>
      wrapProse(indent + terminalText(line), width, line.startsWith('- ') ? 2 : 0),
    ),
    ...wrapCommand(indent + finding.command, width).map(
      (line) => indent + colour.cyan(line.slice(indent.length)),
    ),
  ]
}
