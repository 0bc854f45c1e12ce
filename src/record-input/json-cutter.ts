/**
 * The one framer of JSON, for values and records alike. An item is a JSON object, an element of an
 * array, or any other line, wherever it stands. Lines that turn out not to be JSON stay as they
 * are, so a log may have any brackets.
 *
 * That takes holding the lines of JSON until it ends. The documents that open the input are passed
 * on as they arrive instead, so they may have any size, and a fault in them is an error. In a flowing
 * input, they end before the first one that is seen to be faulty.
 */
import { findUnbalancedLine } from '../protocol/batch/engine/engine.ts'
import {
  findJsonEnd,
  invalid,
  isBlank,
  JsonSyntax,
  openBrace,
  openBracket,
  skipBlanks,
  unfinished,
} from '../record-json/json-syntax.ts'
import type { BadLines } from './bad-lines.ts'
import { DocumentCutter } from './document-cutter.ts'
import type { IsFlowing, OnDoubt } from './doubt.ts'
import type { EncodingAdvice } from './encodings.ts'
import type { KeySeparator } from './key-separator.ts'
import { limitJsonBytes, rejectLongInput } from './limits.ts'
import { LineCutter } from './line-cutter.ts'
import type { CutLines, Cutter } from './parts.ts'
import { groupPieces, joinPieces, listPieces, type Piece, readPiece, readPieces } from './pieces.ts'

/** Which of the arrays that end on their first line give a record for each element. */
export type LineArrays = 'none' | 'of objects' | 'all'

export interface JsonOptions {
  readonly lineArrays: LineArrays
  /** Whether the items are whole records, which their parser checks. */
  readonly isRecords?: boolean
  /** Whether every line among the opening documents that starts with a bracket is one of them. */
  readonly isStrict?: boolean
  /** Set if the JSON may follow a key. Blank lines are then kept, and so is indentation. */
  readonly separator?: KeySeparator
  readonly isFlowing?: IsFlowing | undefined
  readonly badLines?: BadLines | undefined
  readonly onDoubt?: OnDoubt
  readonly advice?: EncodingAdvice
}

/** How much of a line shows whether it opens a document. */
const openingBytesMax = 256
/** A longer line that opens an array is passed on without a look at its end. */
const shortLineBytesMax = 64 * 1024
/** How much of a document a flowing input holds to see whether it's valid. */
const validatedBytesMax = 64 * 1024
const opensAnywhere = /^[ \t]*([\n\r]|\{[ \t]*[\n\r]\s*"|\[[ \t]*[\n\r]\s*["\d[\]{-])/
const opensArray = {
  'of objects': /^[ \t]*\[\s*\{\s*["}]/,
  all: /^[ \t]*\[\s*(["\d[\]-]|\{\s*["}])/,
}
const mayOpen = /^[ \t]*(\[\s*)?(\{\s*)?$/
const newline = 10
const carriageReturn = 13
const closeBracket = 0x5d

/** The lines of JSON that hasn't ended yet. */
interface Held {
  readonly lines: Piece[]
  readonly hasKey: boolean
  readonly lineEnd: Buffer
  size: number
}

export class JsonCutter implements Cutter {
  readonly #options: JsonOptions
  /** Cuts the documents at the start, and then the lines. */
  #cutter: DocumentCutter | Cutter
  /** The start of a line that may or may not open another document. */
  #undecided: Uint8Array = new Uint8Array(0)
  #syntax = new JsonSyntax()
  #held: Held | null = null
  /** The values that have ended since the JSON began. */
  #valueCount = 0
  #hasRegrouped = false
  /** The cutter that has already seen the input of this clone. */
  #original: JsonCutter | null = null

  /** With `lines`, the input is taken as lines from its start. */
  constructor(options: JsonOptions, lines?: Cutter) {
    this.#options = options
    this.#cutter =
      lines ?? new DocumentCutter({ isRecords: options.isRecords, advice: options.advice })
  }

  clone(): JsonCutter {
    const copy = new JsonCutter({ ...this.#options, isFlowing: undefined })
    copy.#cutter = this.#cutter.clone()
    copy.#undecided = this.#undecided
    copy.#syntax = this.#syntax.clone()
    copy.#held = this.#held && { ...this.#held, lines: [...this.#held.lines] }
    copy.#valueCount = this.#valueCount
    copy.#original = this.#original ?? this
    return copy
  }

  countOpenLines(): number {
    const undecided = this.#undecided.filter((byte) => byte === newline).length
    return undecided + (this.#held?.lines.length ?? 0) + (this.#cutter.countOpenLines?.() ?? 0)
  }

  ensureFits(recordBytesMax: number): void {
    const bytesMax = limitJsonBytes(recordBytesMax)
    const isExact = this.#options.separator !== undefined || this.#cutter instanceof DocumentCutter
    this.#cutter.ensureFits(isExact ? recordBytesMax : bytesMax)
    if (this.#held !== null && this.#held.size > bytesMax)
      throw rejectLongInput(`The JSON that starts on line ${this.#held.lines[0]!.line}`)
  }

  *push(chunk: Uint8Array): Generator<CutLines> {
    const cutter = this.#cutter
    const rest = cutter instanceof DocumentCutter ? yield* this.#cutDocuments(cutter, chunk) : chunk
    if (rest.length === 0) return
    for (const lines of this.#cutter.push(rest)) {
      if (this.#held !== null || !this.#areWhole(lines)) yield* this.#regroup(lines)
      else {
        const kept = this.#keepLines(lines)
        if (kept.count > 0) yield kept
      }
    }
  }

  finish(): CutLines | null {
    const pieces: Piece[] = []
    if (this.#undecided.length > 0) {
      const firstLine = (this.#cutter as DocumentCutter).line
      const lines = listPieces(this.#undecided, new LineCutter({ replaces: false, firstLine }))
      for (const line of lines) this.#takeLine(line, false, pieces)
    }
    const last = this.#cutter.finish()
    for (const line of readPieces(last)) this.#takeLine(line, false, pieces)
    this.#release(pieces)
    return pieces.length === 0 ? null : joinPieces(pieces)
  }

  /** Returns what follows the documents, if they end in this chunk. */
  *#cutDocuments(cutter: DocumentCutter, chunk: Uint8Array): Generator<CutLines, Uint8Array> {
    const isFlowing = this.#options.isFlowing?.()
    // An object may have begun before the input was flowing.
    const earlier = isFlowing ? cutter.takeBack(validatedBytesMax) : []
    if (this.#undecided.length > 0) earlier.push(this.#undecided)
    const bytes = earlier.length === 0 ? chunk : Buffer.concat([...earlier, chunk])
    const continues = (at: number) =>
      this.#opensDocument(bytes, at) && (!isFlowing || this.#isValidDocument(bytes, at))
    const at = yield* cutter.push(bytes, (_, at) => continues(at) === true)
    const rest = bytes.subarray(at)
    const hasEnded = rest.length > 0 && continues(at) === false
    this.#undecided = new Uint8Array(hasEnded ? [] : rest)
    if (!hasEnded) return rest.subarray(0, 0)
    const { badLines } = this.#options
    this.#cutter = new LineCutter({ replaces: false, firstLine: cutter.line, badLines })
    return rest
  }

  /** Whether the line is blank, or opens indented JSON or an array to split. Null if unknown. */
  #opensDocument(bytes: Uint8Array, at: number): boolean | null {
    const { lineArrays, isStrict } = this.#options
    if (isStrict && isOpening(bytes[skipSpaces(bytes, at)])) return true
    const { buffer, byteOffset, length } = bytes
    const size = Math.min(length - at, openingBytesMax)
    const text = Buffer.from(buffer, byteOffset + at, size).toString('latin1')
    if (opensAnywhere.test(text)) return true
    if (lineArrays !== 'none' && opensArray[lineArrays].test(text))
      return lineArrays === 'all' || !this.#isInvalidLine(bytes.subarray(at))
    return size < openingBytesMax && mayOpen.test(text) ? null : false
  }

  /** Whether the line is blank, or starts a document that no text follows. Null if unknown. */
  #isValidDocument(bytes: Uint8Array, at: number): boolean | null {
    const start = skipSpaces(bytes, at)
    if (!isOpening(bytes[start])) return true
    const end = this.#syntax.reset().read(bytes, start, bytes.length)
    if (end >= 0) {
      const next = bytes[skipSpaces(bytes, end)]
      return next === undefined || isBlank(next) || isOpening(next)
    }
    // The last line may only be invalid because it's cut off.
    if (end === invalid && bytes.includes(newline, this.#syntax.position)) return false
    return bytes.length - at > validatedBytesMax ? true : null
  }

  /** Whether the end of the first line has arrived, and that line can't be a part of JSON. */
  #isInvalidLine(bytes: Uint8Array): boolean {
    const end = bytes
      .subarray(0, shortLineBytesMax)
      .findIndex((byte) => byte === newline || byte === carriageReturn)
    return end >= 0 && !this.#needsRegrouping(bytes, skipBlanks(bytes, 0, end), end)
  }

  /** Whether each line is a piece. */
  #areWhole(lines: CutLines): boolean {
    if (this.#original !== null && !this.#original.#hasRegrouped) return true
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
    const isSplit = this.#splitsArray(source, start, end)
    const result = this.#read(source, start, end, isSplit || source[start] === openBrace)
    return result === unfinished || (result !== invalid && (isSplit || this.#valueCount > 1))
  }

  #splitsArray(source: Uint8Array, start: number, end: number): boolean {
    const { lineArrays } = this.#options
    if (source[start] !== openBracket || lineArrays === 'none') return false
    const first = source[skipBlanks(source, start + 1, end)]
    return lineArrays === 'all' || first === openBrace || first === closeBracket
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
      const isNext =
        source[at] === openBrace || isIndentedArray || this.#splitsArray(source, at, end)
      if (!mayRepeat || !isNext) return invalid
    }
  }

  #keepLines({ source, bounds, count, numbers }: CutLines): CutLines {
    let kept = 0
    for (let i = 0; i < count; i++) {
      const end = bounds[i * 2 + 1]!
      const start = this.#findStart(source, bounds[i * 2]!, end)
      if (start < 0) continue
      bounds[kept * 2] = start
      bounds[kept * 2 + 1] = end
      numbers[kept++] = numbers[i]!
    }
    return { source, bounds, count: kept, numbers }
  }

  /** Where the piece of a whole line starts. −1 if it has none. */
  #findStart(source: Uint8Array, start: number, end: number): number {
    const { separator, isRecords } = this.#options
    if (separator !== undefined) return start
    const first = skipBlanks(source, start, end)
    if (first === end) return -1
    if (first === start || isRecords) return first
    const jsonEnd = isOpening(source[first]) ? findJsonEnd(source, first, end) : -1
    return jsonEnd >= 0 && skipBlanks(source, jsonEnd, end) === end ? first : start
  }

  *#regroup(lines: CutLines): Generator<CutLines> {
    this.#hasRegrouped = true
    const pieces: Piece[] = []
    try {
      for (let i = 0; i < lines.count; i++) {
        const endsWithReturn = lines.source[lines.bounds[i * 2 + 1]!] === carriageReturn
        this.#takeLine(readPiece(lines, i), endsWithReturn, pieces)
      }
    } finally {
      // The items before a fault are valid.
      yield* groupPieces(pieces)
    }
  }

  #takeLine(piece: Piece, endsWithReturn: boolean, pieces: Piece[]): void {
    if (this.#held !== null && this.#continue(this.#held, piece, pieces)) return
    this.#release(pieces, piece)
    const { bytes } = piece
    const start = this.#findJson(bytes, 0, bytes.length)
    if (start < 0 || !this.#needsRegrouping(bytes, start, bytes.length))
      return this.#addLine(piece, pieces)
    const hasKey = start > skipBlanks(bytes, 0, bytes.length)
    const lineEnd = Buffer.from(endsWithReturn ? '\r\n' : '\n')
    this.#held = { lines: [piece], hasKey, lineEnd, size: bytes.length }
    if (!this.#syntax.isOpen) this.#split(this.#held, pieces)
  }

  /** Returns false if the line can't be a part of the JSON. */
  #continue(held: Held, piece: Piece, pieces: Piece[]): boolean {
    const result = this.#read(piece.bytes, 0, piece.bytes.length, !held.hasKey)
    if (result === invalid) return false
    held.lines.push(piece)
    held.size += piece.bytes.length + 1
    if (result !== unfinished) this.#split(held, pieces)
    return true
  }

  #split({ lines, hasKey, lineEnd }: Held, pieces: Piece[]): void {
    this.#held = null
    const { line } = lines[0]!
    const bytes = Buffer.concat(lines.flatMap((piece) => [lineEnd, piece.bytes]).slice(1))
    if (hasKey) return void pieces.push({ bytes, line })
    const cutter = new DocumentCutter({ firstLine: line, isRecords: this.#options.isRecords })
    const { length } = pieces
    for (const piece of listPieces(bytes, cutter)) pieces.push(piece)
    if (pieces.length > length || this.#options.lineArrays !== 'of objects') return
    const problem = `line ${line} is an empty array, which gives no record`
    const advice = 'To write each line as it is, use --input plain.'
    this.#options.onDoubt?.({ kind: 'empty array', problem, advice })
  }

  /** Passes on the lines of JSON that never ended. `next` is the line that has broken it. */
  #release(pieces: Piece[], ...next: Piece[]): void {
    const lines = this.#held?.lines ?? []
    this.#held = null
    this.#doubt([...lines.slice(0, 3), ...next])
    for (const piece of lines) this.#addLine(piece, pieces)
  }

  #addLine({ bytes, line }: Piece, pieces: Piece[]): void {
    const start = this.#findStart(bytes, 0, bytes.length)
    if (start >= 0) pieces.push({ bytes: bytes.subarray(start), line })
  }

  /**
   * A stray bracket is text, but one before a quoted member name was meant as JSON. An array of
   * objects without one may be what `console.log` prints.
   */
  #doubt([first, ...later]: readonly Piece[]): void {
    if (first === undefined || later.length === 0) return
    const { line, bytes } = first
    const next = later.map((piece) => piece.bytes.toString('latin1', 0, 1024)).join('\n')
    const isArray = bytes.findLast((byte) => !isBlank(byte)) === openBracket
    if (isArray && !/^[ \t]+\{/.test(next)) return
    const result = 'so each of its lines becomes a record'
    const plain = 'use --input plain to write each line as it is.'
    if ((isArray ? /^\s+\{\s*(?=").*"[ \t]*:/ : /^[ \t]*(?=").*"[ \t]*:/).test(next)) {
      this.#options.onDoubt?.({
        kind: 'broken JSON',
        level: 'refusal',
        isLossless: true,
        line,
        problem: `the JSON that starts on line ${line} is not valid, ${result}`,
        advice: `Correct the JSON, or ${plain}`,
      })
    } else if (isArray) {
      const problem = `the array that starts on line ${line} is not JSON, ${result}`
      this.#options.onDoubt?.({ kind: 'indented text', problem, advice: `Print JSON, or ${plain}` })
    }
  }
}

function skipSpaces(bytes: Uint8Array, from: number): number {
  let at = from
  while (bytes[at] === 0x20 || bytes[at] === 0x09) at++
  return at
}

const isOpening = (byte: number | undefined): boolean => byte === openBrace || byte === openBracket
