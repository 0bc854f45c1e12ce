/** Splits lines at `--key-separator`, and notices if that doesn't fit the input. */
import { refused } from '../../../compat/tool-error.ts'

const usualSeparators = { '\t': "'\\t'", ';': "';'", ',': ',', '|': "'|'", ':': ':' }

export class KeySeparator {
  readonly #text: string
  readonly #bytes: Buffer
  #isFound = false
  #firstUnsplit: string | null = null
  #hasBlankLine = false
  #isWarned = false

  /** Takes `\t` and `\xNN`, as kcat does. */
  constructor(text: string) {
    if (text === '') throw refused("--key-separator can't be empty")
    this.#text = text
    this.#bytes = Buffer.from(
      text.replace(/\\t|\\x([0-7][\da-fA-F])/g, (_, hex) =>
        String.fromCharCode(Number.parseInt(hex ?? '9', 16)),
      ),
    )
  }

  /** Null for a line without the separator, which is all value, as in kcat. */
  split(line: Buffer): [key: Buffer, value: Buffer] | null {
    const at = line.indexOf(this.#bytes)
    if (at >= 0) {
      this.#isFound = true
      return [line.subarray(0, at), line.subarray(at + this.#bytes.length)]
    }
    if (line.length === 0) this.#hasBlankLine = true
    else this.#firstUnsplit ??= line.toString('utf8', 0, 1024)
    return null
  }

  /** Warns about the lines so far, at most once. */
  review(warn: (message: string) => void): void {
    const problem = this.#isWarned ? null : this.#findProblem()
    if (problem === null) return
    this.#isWarned = true
    warn(problem)
  }

  #findProblem(): string | null {
    const line = this.#firstUnsplit
    if (line !== null && !this.#isFound) {
      const meant = Object.entries(usualSeparators).find(([separator]) => line.includes(separator))
      const question = meant === undefined ? '' : `; did you mean -K${meant[1]}?`
      return `no line contains the key separator "${this.#text}", so each line is all value${question}`
    }
    return this.#hasBlankLine ? 'the input has blank lines, which become empty records' : null
  }
}
