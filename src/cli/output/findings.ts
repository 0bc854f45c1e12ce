/** The results of checks, as `doctor` and `clusters add` print them. */
import { terminalText } from '../../base/terminal-text.ts'
import type { Finding } from '../connect/reachability.ts'
import type { Machine } from '../run/machine.ts'
import { colours, paint } from './colours.ts'
import { shows } from './display.ts'
import { completeAdvice } from './messages.ts'
import { getWidth, wrapCommand, wrapProse } from './prose.ts'

const marks = {
  good: { word: 'ok', piped: 'ok' },
  warning: { word: 'warning', piped: '!!' },
  bad: { word: 'failed', piped: 'NO' },
} as const

const margin = ' '.repeat('warning  '.length)

/** `more` has further lines of advice. A `command` comes last, on a line of its own. */
export function formatFinding(
  finding: Finding & { readonly command?: string },
  machine: Machine,
  ...more: string[]
): string {
  const { advice, command } = finding
  const text = completeAdvice(machine, finding.text)
  const commands = command === undefined ? [] : [command]
  const tone = finding.isWarning ? 'warning' : finding.verdict
  const { word, piped } = marks[tone]
  const colour = colours(machine)
  const details = [...(advice === undefined ? [] : [advice]), ...more].map((line) =>
    completeAdvice(machine, line),
  )
  if (!shows('layout', machine))
    return `${[`${paint(piped, tone, colour)} ${text}`, ...details, ...commands].join('\n    ')}\n`
  const width = getWidth(machine.stdout)
  const lines = [
    ...[text.replace(/^warning: /, ''), ...details].flatMap((line) =>
      wrapProse(margin + terminalText(line), width),
    ),
    ...commands.flatMap((line) => wrapCommand(margin + terminalText(line), width)),
  ]
  return `${paint(word, tone, colour)}${lines.join('\n').slice(word.length)}\n`
}
