/**
 * Splits input into lines, except that it never cuts a JSON value in two or leaves two on a line.
 * Lines that turn out not to be JSON stay as they are, so a log may have any brackets.
 */
import { findUnbalancedLine, linesMax, windowSize } from '../protocol/batch/engine/engine.ts'
import {
  findJsonEnd,
  invalid,
  isBlank,
  JsonSyntax,
  openBrace,
  openBracket,
  quote,
  skipBlanks,
  unfinished,
} from '../record-json/json-syntax.ts'
import type { OnDoubt } from './doubt.ts'
import { ElementCutter } from './element-cutter.ts'
import type { KeySeparator } from './key-separator.ts'
import { limitJsonBytes, rejectLongInput } from './limits.ts'
import { LineCutter } from './line-cutter.ts'
import type { CutLines, Cutter } from './parts.ts'
import { joinPieces, listPieces, type Piece } from './pieces.ts'
import { ValueCutter } from './value-cutter.ts'

export interface JsonLineOptions {
  /** The size of the largest record. */
  readonly limit?: number | undefined
  /**
   * What happens to lines of text. Unless they're `exact`, blank ones are skipped, and JSON loses
   * its indentation.
   */
  readonly text: 'exact' | 'indented' | 'trim'
  /** Set if the JSON may follow a key. */
  readonly separator?: KeySeparator
  readonly lines?: Cutter
  readonly onDoubt?: OnDoubt | undefined
}

const carriageReturn = 13

/** The lines of JSON that hasn't ended yet. */
interface Held {
  readonly lines: Piece[]
  readonly hasKey: boolean
  readonly lineEnd: Buffer
  size: number
}

export class JsonLineCutter implements Cutter {
  readonly #options: JsonLineOptions
  readonly #lines: Cutter
  readonly #bytesMax: number
  readonly #syntax = new JsonSyntax()
  readonly #numbers = new Int32Array(linesMax)
  #held: Held | null = null
  /** The values that have ended since the JSON began. */
  #valueCount = 0
  #lineCount = 0

  constructor(options: JsonLineOptions) {
    this.#options = options
    this.#bytesMax = limitJsonBytes(options.limit ?? Number.POSITIVE_INFINITY)
    this.#lines = options.lines ?? new LineCutter({ replaces: false, lineBytesMax: this.#bytesMax })
  }

  *push(chunk: Uint8Array): Generator<CutLines> {
    for (const lines of this.#lines.push(chunk)) {
      if (this.#held !== null || !this.#areWhole(lines)) yield* groupPieces(this.#regroup(lines))
      else {
        const kept = this.#keepLines(lines)
        if (kept.count > 0) yield kept
      }
    }
  }

  finish(): CutLines | null {
    const last = this.#lines.finish()
    const pieces = last === null ? [] : this.#regroup(last)
    this.#release(pieces)
    return pieces.length === 0 ? null : joinPieces(pieces)
  }

  /** Whether each line is a piece. */
  #areWhole(lines: CutLines): boolean {
    const { source, bounds, count } = lines
    const isKeyed = this.#options.separator !== undefined
    for (let i = 0; i < count; i++) {
      if (!isKeyed) i = findUnbalancedLine(lines, i)
      if (i === count) break
      const end = bounds[i * 2 + 1]!
      const start = this.#findJson(source, bounds[i * 2]!, end)
      if (start >= 0 && this.#needsRegrouping(source, start, end)) return false
    }
    return true
  }

  /** Where the JSON of a line would start, or −1. */
  #findJson(source: Uint8Array, lineStart: number, end: number): number {
    const { separator } = this.#options
    let start = lineStart
    if (separator !== undefined) {
      // Among keyed lines, only indented JSON is joined. Its first line ends with a bracket.
      let last = end - 1
      while (last > start && isBlank(source[last])) last--
      if (last < start || !isOpening(source[last])) return -1
      const isKeyless = isOpening(source[start]) && findJsonEnd(source, start, end) === unfinished
      const keyEnd = isKeyless ? -1 : separator.find(source, start, end)
      if (keyEnd >= 0) start = keyEnd + separator.bytes.length
    }
    start = skipBlanks(source, start, end)
    return start < end && isOpening(source[start]) ? start : -1
  }

  #needsRegrouping(source: Uint8Array, start: number, end: number): boolean {
    this.#syntax.reset()
    this.#valueCount = 0
    const result = this.#read(source, start, end, source[start] === openBrace)
    return result === unfinished || (result !== invalid && this.#valueCount > 1)
  }

  /** Reads JSON up to the end of a line. `mayRepeat`: another value may follow the first. */
  #read(source: Uint8Array, start: number, end: number, mayRepeat: boolean): number {
    for (let at = start; ; ) {
      at = this.#syntax.read(source, at, end)
      if (at < 0) return at
      this.#valueCount++
      at = skipBlanks(source, at, end)
      if (at === end) return end
      const isIndentedArray = source[at] === openBracket && skipBlanks(source, at + 1, end) === end
      if (!mayRepeat || (source[at] !== openBrace && !isIndentedArray)) return invalid
    }
  }

  #keepLines({ source, bounds, count }: CutLines): CutLines {
    const numbers = this.#numbers
    let kept = 0
    for (let i = 0; i < count; i++) {
      this.#lineCount++
      const end = bounds[i * 2 + 1]!
      const start = this.#findStart(source, bounds[i * 2]!, end)
      if (start < 0) continue
      bounds[kept * 2] = start
      bounds[kept * 2 + 1] = end
      numbers[kept++] = this.#lineCount
    }
    return { source, bounds, count: kept, numbers }
  }

  /** Where the piece of a whole line starts. −1 if it has none. */
  #findStart(source: Uint8Array, start: number, end: number): number {
    const { text } = this.#options
    if (text === 'exact') return start
    const first = skipBlanks(source, start, end)
    if (first === end) return -1
    if (first === start || text === 'trim') return first
    const jsonEnd = isOpening(source[first]) ? findJsonEnd(source, first, end) : -1
    return jsonEnd >= 0 && skipBlanks(source, jsonEnd, end) === end ? first : start
  }

  #regroup({ source, bounds, count }: CutLines): Piece[] {
    const pieces: Piece[] = []
    for (let i = 0; i < count; i++) {
      const end = bounds[i * 2 + 1]!
      const piece = {
        bytes: Buffer.from(source.subarray(bounds[i * 2], end)),
        line: ++this.#lineCount,
      }
      if (this.#held !== null && this.#continue(this.#held, piece, pieces)) continue
      this.#release(pieces)
      const { bytes } = piece
      const start = this.#findJson(bytes, 0, bytes.length)
      if (start < 0 || !this.#needsRegrouping(bytes, start, bytes.length)) {
        this.#addLine(piece, pieces)
        continue
      }
      const hasKey = start > skipBlanks(bytes, 0, bytes.length)
      const lineEnd = Buffer.from(source[end] === carriageReturn ? '\r\n' : '\n')
      this.#held = { lines: [piece], hasKey, lineEnd, size: bytes.length }
      if (!this.#syntax.isOpen) this.#split(this.#held, pieces)
    }
    return pieces
  }

  /** Returns false if the line can't be a part of the JSON. */
  #continue(held: Held, piece: Piece, pieces: Piece[]): boolean {
    const result = this.#read(piece.bytes, 0, piece.bytes.length, !held.hasKey)
    if (result === invalid) {
      this.#doubt([...held.lines.slice(0, 2), piece])
      return false
    }
    held.lines.push(piece)
    held.size += piece.bytes.length + 1
    if (held.size > this.#bytesMax)
      throw rejectLongInput(`The JSON that starts on line ${held.lines[0]!.line}`)
    if (result !== unfinished) this.#split(held, pieces)
    return true
  }

  #split({ lines, hasKey, lineEnd }: Held, pieces: Piece[]): void {
    this.#held = null
    const { line } = lines[0]!
    const bytes = Buffer.concat(lines.flatMap((piece) => [lineEnd, piece.bytes]).slice(1))
    if (hasKey) return void pieces.push({ bytes, line })
    const isArray = bytes[skipBlanks(bytes, 0, bytes.length)] === openBracket
    const cutter = new ElementCutter(
      new ValueCutter(undefined, { firstLine: line, takesAnyElement: true }),
      { isArray },
    )
    for (const piece of listPieces(bytes, cutter)) pieces.push(piece)
  }

  /** Passes on the lines of JSON that never ended. */
  #release(pieces: Piece[]): void {
    const lines = this.#held?.lines ?? []
    this.#held = null
    this.#doubt(lines)
    for (const piece of lines) this.#addLine(piece, pieces)
  }

  #addLine({ bytes, line }: Piece, pieces: Piece[]): void {
    const start = this.#findStart(bytes, 0, bytes.length)
    if (start >= 0) pieces.push({ bytes: bytes.subarray(start), line })
  }

  /** A stray bracket is text, but one before a member or an object was meant as JSON. */
  #doubt([first, second]: readonly Piece[]): void {
    if (first === undefined || second === undefined) return
    const opening = first.bytes.findLast((byte) => !isBlank(byte))
    const next = second.bytes.toString('latin1', 0, 1024)
    const isMeant =
      opening === openBracket
        ? /^\s+\{/.test(next)
        : second.bytes[skipBlanks(second.bytes, 0, next.length)] === quote && /"\s*:/.test(next)
    if (!isMeant) return
    this.#options.onDoubt?.({
      kind: 'broken JSON',
      problem: `the JSON that starts on line ${first.line} is not valid, so each of its lines becomes a record`,
      advice: 'Correct the JSON, or use --input plain to write each line as it is.',
    })
  }
}

const isOpening = (byte: number | undefined): boolean => byte === openBrace || byte === openBracket

function* groupPieces(pieces: readonly Piece[]): Generator<CutLines> {
  for (let from = 0, to = 0; from < pieces.length; from = to) {
    let size = pieces[to++]!.bytes.length
    for (; to < pieces.length && to - from < linesMax; to++) {
      size += pieces[to]!.bytes.length
      if (size > windowSize) break
    }
    yield joinPieces(pieces.slice(from, to))
  }
}
