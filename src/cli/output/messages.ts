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
  if (!isScreen(form, machine)) return stdout.write(completeAdvice(machine, piped))
  const text = terminalText(completeAdvice(machine, sentence))
  stdout.write(`${wrapProse(text, getWidth(stdout)).join('\n')}\n`)
}

/** For a line that begins with a word of ours, which only a terminal gets as a sentence. */
export function announceLine(at: { readonly machine: Machine }, line: string): void {
  announce(at, `${capitalize(line)}.`, `${terminalText(line)}\n`)
}

/** Makes the commands that messages suggest act on the cluster of the command line's `--home`. */
export async function withHomeAdvice(machine: Machine): Promise<Machine> {
  const { argv } = machine
  const words = argv.includes('--') ? argv.slice(0, argv.indexOf('--')) : argv
  const index = words.findLastIndex((word) => /^--?home(=|$)/.test(word))
  const home = index < 0 ? '' : (/=(.*)/s.exec(words[index]!)?.[1] ?? words[index + 1])
  return home ? (await import('./home-advice.ts')).adviseForHome(machine, home) : machine
}

/** For prose on stdout, which also carries data, and so isn't completed as a whole. */
export const completeAdvice = ({ homeAdvice }: Machine, text: string): string =>
  homeAdvice?.complete(text) ?? text
