/** Notices if lines of text are CSV rows that a line break inside a quoted field cuts in two. */
import { findOddQuotes } from '../../protocol/batch/engine/engine.ts'
import type { CutLines, Cutter } from '../parts.ts'
import { delimiters } from './table.ts'

/** A quote that stays open for more lines is taken for a stray one. */
const fieldLinesMax = 1000
const previousBytesMax = 64 * 1024

interface OpenRow {
  readonly line: number
  readonly delimiter: string
  /** The number of fields of the line before. Null if there is none. */
  readonly expected: number | null
  fieldCount: number
}

/**
 * A quote in a log rarely starts a field, and is then rarely closed at the end of a field in a row
 * of the usual width. `onBreak` is called once, with the first line of such a row.
 */
export class QuotedBreakWatch implements Cutter {
  readonly #cutter: Cutter
  #onBreak: ((line: number) => void) | null
  #open: OpenRow[] = []
  /** The last line before the current ones. */
  #previous = ''
  #lineCount = 0

  constructor(cutter: Cutter, onBreak: (line: number) => void) {
    this.#cutter = cutter
    this.#onBreak = onBreak
  }

  *push(chunk: Uint8Array): Generator<CutLines> {
    for (const lines of this.#cutter.push(chunk)) yield this.#watch(lines)
  }

  finish(): CutLines | null {
    const last = this.#cutter.finish()
    return last && this.#watch(last)
  }

  #watch(lines: CutLines): CutLines {
    const { count } = lines
    for (let i = 0; i < count && this.#onBreak !== null; i++) {
      if (this.#open.length === 0) i = findOddQuotes(lines, i)
      if (i < count) this.#examine(lines, i)
    }
    this.#previous = readLine(lines, count - 1, previousBytesMax)
    this.#lineCount += count
    return lines
  }

  #examine(lines: CutLines, index: number): void {
    const text = readLine(lines, index)
    const line = this.#lineCount + index + 1
    this.#open = this.#open.filter((row) => this.#continue(row, text, line))
    if (this.#open.length > 0) return
    for (const delimiter of delimiters) {
      const read = countFields(text, delimiter)
      if (read === null || !read.isOpen) continue
      const previous = index === 0 ? this.#previous : readLine(lines, index - 1)
      const expected = previous === '' ? null : (countFields(previous, delimiter)?.count ?? 0)
      this.#open.push({ line, delimiter, expected, fieldCount: read.count })
    }
  }

  /** Returns whether the row is still open after this line. */
  #continue(row: OpenRow, text: string, line: number): boolean {
    const read = countFields(`"${text}`, row.delimiter)
    if (read === null || line - row.line > fieldLinesMax) return false
    row.fieldCount += read.count - 1
    if (read.isOpen) return true
    if (row.fieldCount > 2 || (row.fieldCount === 2 && (row.expected ?? 2) === 2)) {
      this.#onBreak?.(row.line)
      this.#onBreak = null
    }
    return false
  }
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
