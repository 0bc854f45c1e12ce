/** The one form of an error, a warning and a confirmation. */
import { capitalize } from '../../base/format.ts'
import { terminalText } from '../../base/terminal-text.ts'
import { commandName, type Machine } from '../run/machine.ts'
import { type Form, isScreen } from './form.ts'
import { getWidth, wrapProse } from './prose.ts'

/**
 * Prints `jackdaw COMMAND: sentence` to stderr, and then how to fix the problem. Errors and
 * warnings look alike, and only the exit code tells them apart.
 */
export function printProblem(
  { stderr }: Pick<Machine, 'stderr'>,
  command: string,
  ...lines: readonly [sentence: string, ...hints: string[]]
): void {
  stderr.write(`${command}: ${lines.join('\n')}\n`)
}

/** A warning of code that several commands share. A terminal gets the running command's name. */
export function printWarning(machine: Pick<Machine, 'stderr' | 'command'>, sentence: string): void {
  const { stderr, command } = machine
  printProblem(machine, commandName('jackdaw', { stderr, ...(command && { command }) }), sentence)
}

/**
 * Prints a sentence to a terminal, and `piped` to anything else. A change is confirmed with this,
 * in the past tense and with the new value.
 */
export function announce(
  { machine, form = 'table' }: { readonly machine: Machine; readonly form?: Form },
  sentence: string,
  piped = '',
): void {
  const { stdout } = machine
  if (!isScreen(form, machine)) return stdout.write(piped)
  stdout.write(`${wrapProse(terminalText(sentence), getWidth(stdout)).join('\n')}\n`)
}

/** For a line that begins with a word of ours, which only a terminal gets as a sentence. */
export function announceLine(at: { readonly machine: Machine }, line: string): void {
  announce(at, `${capitalize(line)}.`, `${terminalText(line)}\n`)
}
