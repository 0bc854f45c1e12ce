import { terminalText } from '../../base/terminal-text.ts'
import type { Reporter } from '../../operations/reporter.ts'
import type { Machine } from '../run/machine.ts'
import { applies } from '../run/terminal-rules.ts'
import { confirm } from './confirm.ts'
import { warnAboutData } from './data-warning.ts'
import { completeAdvice } from './messages.ts'
import { getWidth, wrapLines } from './prose.ts'
import { StatusLine } from './status-line.ts'

/** Prints results to stdout, and warnings and progress to stderr. */
export class TerminalReporter implements Reporter {
  protected readonly machine: Machine
  readonly #command: string
  readonly #status: StatusLine

  /** Warnings start with `command`. */
  constructor(machine: Machine, command: string) {
    this.machine = machine
    this.#command = command
    this.#status = new StatusLine(machine)
  }

  info(...lines: string[]): void {
    this.progress(null)
    const text = completeAdvice(this.machine, formatLines(lines))
    this.machine.stdout.write(wrapLines(text, getWidth(this.machine.stdout)))
  }

  warn(message = '', ...hints: string[]): void {
    this.progress(null)
    warnAboutData(this.machine, this.#command, message, ...hints)
  }

  progress(line: string | null): void {
    if (line === null) this.#status.clear()
    else this.#status.show(line)
  }

  async confirm(question: string): Promise<boolean | null> {
    const { machine } = this
    if (!applies('confirmChange', machine)) return null
    this.progress(null)
    return confirm(machine, terminalText(question))
  }
}

const formatLines = (lines: readonly string[]): string =>
  lines.map((line) => `${terminalText(line)}\n`).join('')
