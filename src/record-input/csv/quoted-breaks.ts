/** Notices if lines of text are CSV rows that a line break inside a quoted field cuts in two. */
import { plainWord } from '../../base/shell-word.ts'
import { findOddQuotes } from '../../protocol/batch/engine/engine.ts'
import { quote } from '../../record-json/json-syntax.ts'
import type { Doubt } from '../doubt.ts'
import type { KeySource } from '../options.ts'
import type { CutLines, Cutter } from '../parts.ts'
import { delimiters, type Table } from './table.ts'

/** Names the options for both readings of lines that may be CSV. */
export function doubtQuotedField(
  problem: string,
  line: number,
  key: KeySource,
  table: Table | null,
): Doubt {
  const column = plainWord(table?.header[0] || 'COLUMN')
  const keys = key.kind === 'separator' ? ` --key-field ${column} instead of the separator` : ''
  const advice = `Use --input csv${keys} to write each row as a JSON object, or --input plain to write each line as it is.`
  return { kind: 'CSV', level: 'refusal', isLossless: true, line, problem, advice }
}

/** A quote that stays open for more lines is taken for a stray one. */
const fieldLinesMax = 1000
/** How many lines before a row must have its width. The first lines may be a title instead. */
const contextLines = 6
const contextBytesMax = 64 * 1024

interface OpenRow {
  readonly line: number
  readonly delimiter: string
  /** The number of fields in the lines before it. Null if there are none. */
  readonly expected: number | null
  /** Whether the quote is all of its line's last field. Two such quotes are ditto marks. */
  readonly isLone: boolean
  fieldCount: number
}

/**
 * A quote in a log rarely starts a field, and is then rarely closed at the end of a field in a row
 * of the usual width. `onBreak` is called once, when such a row is closed, with its first line. That
 * line may have been passed on long before.
 */
export class QuotedBreakWatch implements Cutter {
  readonly #cutter: Cutter
  #onBreak: ((line: number) => void) | null
  #open: OpenRow[] = []
  /** The last lines before the current ones. */
  #context: string[] = []

  constructor(cutter: Cutter, onBreak: (line: number) => void) {
    this.#cutter = cutter
    this.#onBreak = onBreak
  }

  clone(): Cutter {
    const copy = new QuotedBreakWatch(this.#cutter.clone(), () => {})
    copy.#onBreak = this.#onBreak
    copy.#open = this.#open.map((row) => ({ ...row }))
    copy.#context = this.#context
    return copy
  }

  ensureFits(recordBytesMax: number): void {
    this.#cutter.ensureFits(recordBytesMax)
  }

  *push(chunk: Uint8Array): Generator<CutLines> {
    for (const lines of this.#cutter.push(chunk)) {
      this.#watch(lines)
      yield lines
    }
  }

  finish(): CutLines | null {
    const last = this.#cutter.finish()
    if (last !== null) this.#watch(last)
    return last
  }

  #watch(lines: CutLines): void {
    const { count } = lines
    const mayBreak = this.#open.length > 0 || hasQuote(lines)
    for (let i = 0; mayBreak && i < count && this.#onBreak !== null; i++) {
      if (this.#open.length === 0) i = findOddQuotes(lines, i)
      if (i < count) this.#examine(lines, i)
    }
    this.#context = this.#listContext(lines, count)
  }

  #examine(lines: CutLines, index: number): void {
    const text = readLine(lines, index)
    const line = lines.numbers[index]!
    this.#open = this.#open.filter((row) => this.#continue(row, text, line))
    if (this.#open.length > 0) return
    for (const delimiter of delimiters) {
      const read = countFields(text, delimiter)
      if (read === null || !read.isOpen) continue
      const counts = this.#listContext(lines, index)
        .filter((before) => before !== '')
        .map((before) => countFields(before, delimiter)?.count ?? 0)
      const expected = counts.at(-1) ?? null
      const isTable = line <= contextLines || counts.every((count) => count === expected)
      const isLone = text.endsWith(`${delimiter}"`)
      if (isTable) this.#open.push({ line, delimiter, expected, isLone, fieldCount: read.count })
    }
  }

  #listContext(lines: CutLines, index: number): string[] {
    const length = Math.min(index, contextLines)
    const own = Array.from({ length }, (_, i) =>
      readLine(lines, index - length + i, contextBytesMax),
    )
    return [...this.#context, ...own].slice(-contextLines)
  }

  /** Returns whether the row is still open after this line. */
  #continue(row: OpenRow, text: string, line: number): boolean {
    const read = countFields(`"${text}`, row.delimiter)
    if (read === null || line - row.line > fieldLinesMax) return false
    row.fieldCount += read.count - 1
    if (read.isOpen) return true
    if (row.isLone && text.endsWith(`${row.delimiter}"`)) return false
    if (row.fieldCount > 1 && row.fieldCount === (row.expected ?? row.fieldCount)) {
      this.#onBreak?.(row.line)
      this.#onBreak = null
    }
    return false
  }
}

/** One search of all lines is faster than counting the quotes of each. */
function hasQuote({ source, bounds, count }: CutLines): boolean {
  const bytes = Buffer.from(source.buffer, source.byteOffset, source.length)
  return bytes.subarray(bounds[0], bounds[count * 2 - 1]).includes(quote)
}

function readLine({ source, bounds }: CutLines, index: number, bytesMax = Infinity): string {
  const start = bounds[index * 2]!
  const size = Math.min(bounds[index * 2 + 1]! - start, bytesMax)
  return Buffer.from(source.buffer, source.byteOffset + start, size).toString('latin1')
}

/** Null if text follows the closing quote of a field, or a comma and a space as in a sentence. */
function countFields(text: string, delimiter: string): { count: number; isOpen: boolean } | null {
  for (let count = 1, at = 0; ; count++, at++) {
    if (text[at] === '"') {
      do {
        at = text.indexOf('"', at + 1) + 1
        if (at === 0) return { count, isOpen: true }
      } while (text[at] === '"')
      if (at < text.length && (text[at] !== delimiter || text[at + 1] === ' ')) return null
    } else at = text.indexOf(delimiter, at)
    if (at < 0 || at === text.length) return { count, isOpen: false }
  }
}
