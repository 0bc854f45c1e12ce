/** Splits values at `--key-separator`, and notices if that doesn't fit the input. */
import { spanWidth } from '../protocol/batch/spans.ts'
import {
  JsonSyntax,
  openBrace,
  openBracket,
  quote,
  skipBlanks,
} from '../record-json/json-syntax.ts'
import type { Doubt, OnDoubt } from './doubt.ts'
import { expandEscapes } from './options.ts'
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

  constructor(text: string) {
    this.text = text
    this.bytes = Buffer.from(expandEscapes(text))
    for (const byte of [this.bytes[0]!, openBrace, openBracket, quote]) this.#isNotable[byte] = 1
  }

  /**
   * A value without the separator stays whole, as in kcat. `confirmation` is the option that
   * accepts JSON without a key, or null if it's set. `review` doubts the lines so far.
   */
  split(onDoubt: OnDoubt, confirmation: string | null): { stage: Stage; review(): void } {
    const size = this.bytes.length
    let [isFound, hasBlankLine, isDoubted] = [false, false, false]
    let firstUnsplit: string | null = null
    const stage: Stage = (taken, lines) => {
      const { source, spans, count } = taken.slices
      for (let i = 0, at = 0; i < count; i++, at += spanWidth) {
        const start = spans[at + 2]!
        const end = spans[at + 3]!
        if (start < 0) continue
        const found = this.find(source, start, end)
        if (found >= 0) {
          isFound = true
          spans[at] = start
          spans[at + 1] = found
          spans[at + 2] = found + size
        } else if (found === onlyInJson) {
          if (!isDoubted && confirmation) onDoubt(this.#doubtJson(lines[i]!, confirmation))
          isDoubted = true
        } else if (start === end) hasBlankLine = true
        else firstUnsplit ??= `${Buffer.from(source.subarray(start, Math.min(end, start + 1024)))}`
      }
      return taken
    }
    const review = () => {
      if (isDoubted) return
      if (firstUnsplit !== null && !isFound) onDoubt(this.#doubtAbsence(firstUnsplit))
      else if (hasBlankLine) onDoubt(blankLines)
    }
    return { stage, review }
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

  #isAt(source: Uint8Array, at: number, end: number): boolean {
    const { bytes } = this
    if (at + bytes.length > end) return false
    for (let i = 0; i < bytes.length; i++) if (source[at + i] !== bytes[i]) return false
    return true
  }

  #doubtJson(line: number, confirmation: string): Doubt {
    return {
      kind: 'separator in JSON',
      level: 'refusal',
      problem: `line ${line} has the key separator "${this.text}" only inside JSON, so it has no key`,
      advice: `Use --key-field FIELD instead of the separator to take keys from the JSON, or add ${confirmation} to write it without a key.`,
    }
  }

  #doubtAbsence(line: string): Doubt {
    const bytes = Buffer.from(line)
    const find = (text: string) => new KeySeparator(text).find(bytes, 0, bytes.length)
    const found = Object.entries(usualSeparators)
      .filter(([text]) => find(text) >= 0)
      .sort(([a], [b]) => find(a) - find(b))
    // With several, any may be part of the key or the value, except for a tab before the others.
    const meant = found.length === 1 || found[0]?.[0] === '\t' ? found[0] : undefined
    const question = meant === undefined ? '' : `; did you mean -K${meant[1]}?`
    const problem = `no line contains the key separator "${this.text}", so each line is all value`
    return { kind: 'separator', problem: problem + question }
  }
}

const blankLines: Doubt = {
  kind: 'separator',
  problem: 'the input has blank lines, which become empty records',
}
