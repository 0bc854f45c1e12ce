import { terminalText } from '../../base/terminal-text.ts'
import type { Machine } from '../run/machine.ts'
import { cutToWidth } from './characters.ts'
import { own } from './terminal-guard.ts'

export const eraseLine = (): string => own('\r\x1b[K')

export const canEraseLine = ({ stderr, env }: Pick<Machine, 'stderr' | 'env'>): boolean =>
  stderr.isTerminal && env.TERM !== 'dumb'

/** A line on stderr that the next one replaces. It's only shown on a terminal that can erase it. */
export class StatusLine {
  readonly #stderr: Machine['stderr']
  readonly #isShown: boolean
  #text: string | null = null

  constructor(machine: Pick<Machine, 'stderr' | 'env'>) {
    this.#stderr = machine.stderr
    this.#isShown = canEraseLine(machine)
  }

  show(text: string): void {
    if (!this.#isShown || text === this.#text) return
    this.#text = text
    // A line that wraps can't be erased.
    const width = Math.max(this.#stderr.columns() - 1, 0)
    this.#stderr.write(eraseLine() + cutToWidth(terminalText(text), width))
  }

  clear(): void {
    if (this.#text !== null) this.#stderr.write(eraseLine())
    this.#text = null
  }
}
