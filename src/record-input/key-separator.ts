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

const usualSeparators: Readonly<Record<string, string>> = {
  '\t': "'\\t'",
  ';': "';'",
  ',': ',',
  '|': "'|'",
  ':': ':',
}
const sampledLinesMax = 20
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
    const unsplit: Buffer[] = []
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
        else if (unsplit.length < sampledLinesMax)
          unsplit.push(Buffer.from(source.subarray(start, Math.min(end, start + 1024))))
      }
      return taken
    }
    const review = () => {
      if (isDoubted) return
      if (unsplit.length > 0 && !isFound) onDoubt(this.#doubtAbsence(unsplit))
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
      isLossless: true,
      line,
      problem: `line ${line} has the key separator "${this.text}" only inside JSON, so it has no key`,
      advice: `Use --key-field FIELD instead of the separator to take keys from the JSON, or add ${confirmation} to write it without a key.`,
    }
  }

  #doubtAbsence(lines: readonly Buffer[]): Doubt {
    const meant = guessSeparator(lines)
    const question = meant === undefined ? '' : `; did you mean -K${meant}?`
    const problem = `no line contains the key separator "${this.text}", so each line is all value`
    return { kind: 'separator', problem: problem + question }
  }
}

/** As a shell takes it. Undefined unless most lines have it, and no other could be the one. */
function guessSeparator(lines: readonly Buffer[]): string | undefined {
  const found = [...Object.keys(usualSeparators), '='].flatMap((text) => {
    const separator = new KeySeparator(text)
    const places = lines.map((line) => separator.find(line, 0, line.length)).filter((at) => at >= 0)
    return places.length * 2 > lines.length ? { text, at: places[0]! } : []
  })
  const [first, ...later] = found.sort((a, b) => a.at - b.at)
  // Any of several may be part of the key or the value, except for a tab before the others. Values
  // often contain an equals sign, so that only counts if it comes first.
  const isClear = first?.text === '\t' || later.every(({ text }) => text === '=')
  return first && isClear ? usualSeparators[first.text] : undefined
}

const blankLines: Doubt = {
  kind: 'separator',
  problem: 'the input has blank lines, which become empty records',
}
