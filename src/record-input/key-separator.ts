/** Splits values at `--key-separator`, and notices if that doesn't fit the input. */
import { refused } from '../compat/tool-error.ts'
import { spanWidth } from '../protocol/batch/spans.ts'
import {
  JsonSyntax,
  openBrace,
  openBracket,
  quote,
  skipBlanks,
} from '../record-json/json-syntax.ts'
import type { Doubt, OnDoubt } from './doubt.ts'
import type { Stage } from './stages.ts'

const usualSeparators = { '\t': "'\\t'", ';': "';'", ',': ',', '|': "'|'", ':': ':' }
const absent = -1
/** The line has the separator, but only inside JSON. */
const onlyInJson = -2

export class KeySeparator {
  readonly text: string
  readonly bytes: Buffer
  readonly #syntax = new JsonSyntax()
  /** Which bytes may start the separator or a JSON value. */
  readonly #isNotable = new Uint8Array(256)
  #isFound = false
  #firstUnsplit: string | null = null
  #hasBlankLine = false
  #isWarned = false

  /** Takes `\t` and `\xNN`, as kcat does. */
  constructor(text: string) {
    if (text === '') throw refused("--key-separator can't be empty")
    this.text = text
    this.bytes = Buffer.from(
      text.replace(/\\t|\\x([0-7][\da-fA-F])/g, (_, hex) =>
        String.fromCharCode(Number.parseInt(hex ?? '9', 16)),
      ),
    )
    for (const byte of [this.bytes[0]!, openBrace, openBracket, quote]) this.#isNotable[byte] = 1
  }

  /**
   * A value without the separator stays whole, as in kcat. `confirmation` is the option that
   * accepts JSON without a key.
   */
  createStage(onDoubt: OnDoubt, confirmation: string): Stage {
    const size = this.bytes.length
    return (taken, findLine) => {
      const { source, spans, count } = taken.slices
      for (let i = 0, at = 0; i < count; i++, at += spanWidth) {
        const start = spans[at + 2]!
        if (start < 0) continue
        const found = this.find(source, start, spans[at + 3]!)
        if (found >= 0) {
          this.#isFound = true
          spans[at] = start
          spans[at + 1] = found
          spans[at + 2] = found + size
        } else if (found === absent) this.#noteUnsplit(source, start, spans[at + 3]!)
        else if (!this.#isWarned) onDoubt(this.#doubt(findLine(i), confirmation))
      }
      return taken
    }
  }

  /**
   * The first separator that doesn't cut a JSON object or array in two, or a key that is a JSON
   * string. Negative if there is none.
   */
  find(source: Uint8Array, start: number, end: number): number {
    const isNotable = this.#isNotable
    let result = absent
    // Text that has failed as JSON isn't tried again, which keeps the time linear.
    let triedUpTo = start
    for (let at = start; at < end; at++) {
      const byte = source[at]!
      if (isNotable[byte] === 0) continue
      if (this.#isAt(source, at, end)) return at
      const mayBeJson =
        byte === openBrace || byte === openBracket || (byte === quote && at === start)
      if (!mayBeJson || at < triedUpTo) continue
      const jsonEnd = this.#syntax.reset().read(source, at, end)
      triedUpTo = this.#syntax.position
      if (jsonEnd < 0) continue
      const next = skipBlanks(source, jsonEnd, end)
      if (this.#isAt(source, jsonEnd, end)) return jsonEnd
      if (this.#isAt(source, next, end)) return next
      // Quotes and brackets are common in text, so they only count as a whole key or line.
      if (byte !== openBrace && (at > start || next < end)) continue
      for (; at < jsonEnd - 1; at++) if (this.#isAt(source, at, end)) result = onlyInJson
    }
    return result
  }

  /** Warns about the lines so far, at most once. */
  review(warn: (message: string) => void): void {
    const problem = this.#isWarned ? null : this.#findProblem()
    if (problem === null) return
    this.#isWarned = true
    warn(problem)
  }

  #isAt(source: Uint8Array, at: number, end: number): boolean {
    const { bytes } = this
    if (at + bytes.length > end) return false
    for (let i = 0; i < bytes.length; i++) if (source[at + i] !== bytes[i]) return false
    return true
  }

  #noteUnsplit(source: Uint8Array, start: number, end: number): void {
    if (start === end) this.#hasBlankLine = true
    else if (this.#firstUnsplit === null) {
      const shown = source.subarray(start, Math.min(end, start + 1024))
      this.#firstUnsplit = Buffer.from(shown).toString()
    }
  }

  #doubt(line: number, confirmation: string): Doubt {
    this.#isWarned = true
    return {
      kind: 'separator',
      problem: `line ${line} has the key separator "${this.text}" only inside JSON, so it has no key`,
      advice: `Use --key-field FIELD instead of the separator to take keys from the JSON, or add ${confirmation} to write it without a key.`,
    }
  }

  #findProblem(): string | null {
    const line = this.#firstUnsplit
    if (line !== null && !this.#isFound) {
      const meant = Object.entries(usualSeparators).find(([separator]) => line.includes(separator))
      const question = meant === undefined ? '' : `; did you mean -K${meant[1]}?`
      return `no line contains the key separator "${this.text}", so each line is all value${question}`
    }
    return this.#hasBlankLine ? 'the input has blank lines, which become empty records' : null
  }
}
