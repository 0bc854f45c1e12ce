import { terminalText } from '../../base/terminal-text.ts'
import type { Machine } from '../run/machine.ts'
import { eraseLine } from './status-line.ts'

/**
 * Warns that data may be lost, misread or incomplete. The warning always goes to stderr: a terminal
 * only decides how it looks. `command` is such as `jackdaw produce`, and each further line is a
 * hint.
 */
export function warnAboutData(
  { stderr }: Pick<Machine, 'stderr'>,
  command: string,
  ...lines: readonly [message: string, ...hints: string[]]
): void {
  // On a terminal, the warning replaces the progress line, which would otherwise run into it.
  const start = stderr.isTerminal ? eraseLine() : ''
  stderr.write(`${start}${command}: ${lines.map(terminalText).join('\n')}\n`)
}
