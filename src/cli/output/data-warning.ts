import { terminalText } from '../../base/terminal-text.ts'
import type { Machine } from '../run/machine.ts'
import { printProblem } from './messages.ts'
import { canEraseLine, eraseLine } from './status-line.ts'

/**
 * Warns that data may be lost, misread or incomplete. The warning always goes to stderr: a terminal
 * only decides how it looks. `command` is such as `jackdaw produce`, and each further line is a
 * hint.
 */
export function warnAboutData(
  machine: Pick<Machine, 'stderr' | 'env'>,
  command: string,
  ...[message, ...hints]: readonly [message: string, ...hints: string[]]
): void {
  // On a terminal, the warning replaces the progress line, which would otherwise run into it.
  if (canEraseLine(machine)) machine.stderr.write(eraseLine())
  printProblem(machine, command, terminalText(message), ...hints.map(terminalText))
}
