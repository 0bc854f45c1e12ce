/** Cuts JSON documents byte by byte, so that an array may have any size and any layout. */
import { isUtf8 } from 'node:buffer'
import { windowSize } from '../protocol/batch/engine/engine.ts'
import {
  invalid,
  isBlank,
  JsonSyntax,
  openBrace,
  openBracket,
  quote,
} from '../record-json/json-syntax.ts'
import { isJson, withoutBlanks } from '../record-json/json-text.ts'
import { EncodingAdvice } from './encodings.ts'
import { describeInvalidJson } from './invalid-json.ts'
import { limitJsonBytes, rejectLongInput } from './limits.ts'
import type { CutLines } from './parts.ts'
import { kafkaException } from './reader.ts'

const comma = 0x2c
const backslash = 0x5c
const newline = 0x0a
const carriageReturn = 0x0d
const closeBracket = 0x5d
const closeBrace = 0x7d

const recordsMax = 4096

interface DocumentOptions {
  /** Records are objects, and their parser checks them. Values are checked here. */
  readonly isRecords?: boolean | undefined
  readonly firstLine?: number
  readonly advice?: EncodingAdvice | undefined
}

/** Whether the line at this position belongs to the documents. */
type Continues = (bytes: Uint8Array, at: number) => boolean

/** Splits a sequence of JSON objects and arrays into the objects and the elements of the arrays. */
export class DocumentCutter {
  readonly #options: DocumentOptions
  #strings = new Set<number>()
  #elementCount = 0
  readonly #bounds: number[] = []
  readonly #numbers: number[] = []
  #line: number
  /** The line of the bracket that opened the array. 0 outside an array. */
  #arrayLine = 0
  #last: 'open' | 'record' | 'comma' = 'open'
  /** The parts of an unfinished record from earlier chunks. */
  #rest: Uint8Array[] = []
  #restBytes = 0
  /** The state after the complete lines of `#rest`, and the bytes that follow them. */
  #syntax = new JsonSyntax()
  #unchecked: Uint8Array[] = []
  #recordLine = 0
  /** Whether the record is an object that starts its line. */
  #isDocument = false
  /** The number of open braces and brackets in the record. */
  #depth = 0
  #isInRecord = false
  #isText = false
  #isEscaped = false
  /** Whether the next byte starts a line outside of any document. */
  #isAtLine = true

  constructor(options: DocumentOptions = {}) {
    this.#options = options
    this.#line = options.firstLine ?? 1
  }

  get line(): number {
    return this.#line
  }

  clone(): DocumentCutter {
    const copy = new DocumentCutter({ ...this.#options, firstLine: this.#line })
    copy.#elementCount = this.#elementCount
    copy.#arrayLine = this.#arrayLine
    copy.#last = this.#last
    copy.#rest = [...this.#rest]
    copy.#restBytes = this.#restBytes
    copy.#syntax = this.#syntax.clone()
    copy.#unchecked = [...this.#unchecked]
    copy.#recordLine = this.#recordLine
    copy.#isDocument = this.#isDocument
    copy.#depth = this.#depth
    copy.#isInRecord = this.#isInRecord
    copy.#isText = this.#isText
    copy.#isEscaped = this.#isEscaped
    copy.#isAtLine = this.#isAtLine
    return copy
  }

  countOpenLines(): number {
    return this.#isInRecord ? this.#line - this.#recordLine : 0
  }

  /** Returns the bytes of an unfinished object up to this size, as if they hadn't been pushed. */
  takeBack(bytesMax: number): Uint8Array[] {
    if (!this.#isInRecord || !this.#isDocument || this.#restBytes > bytesMax) return []
    this.#line = this.#recordLine
    this.#depth = 0
    this.#isInRecord = this.#isText = this.#isEscaped = false
    this.#isAtLine = true
    return this.#takeRest()
  }

  ensureFits(recordBytesMax: number): void {
    if (this.#restBytes > limitJsonBytes(recordBytesMax))
      throw rejectLongInput(`The object that starts on line ${this.#recordLine}`)
  }

  finish(): null {
    if (this.#depth > 0 || this.#isText) {
      throw kafkaException(`The record that starts on line ${this.#recordLine} is not terminated`)
    }
    if (this.#arrayLine > 0) {
      throw kafkaException(`The array that starts on line ${this.#arrayLine} is not terminated`)
    }
    return null
  }

  /** Returns the position of the first line that `continues` leaves out, or the chunk's end. */
  *push(chunk: Uint8Array, continues: Continues = () => true): Generator<CutLines, number> {
    try {
      return yield* this.#records(chunk, continues)
    } catch (fault) {
      // The records before the error are valid.
      if (this.#numbers.length > 0) yield this.#takeRecords(chunk)
      throw fault
    }
  }

  *#records(chunk: Uint8Array, continues: Continues): Generator<CutLines, number> {
    let [start, at] = [0, 0]
    while (at < chunk.length) {
      if (!this.#isInRecord) {
        if (this.#isAtLine && !continues(chunk, at)) break
        this.#isDocument = this.#isAtLine
        if (this.#readBetween(chunk[at]!)) start = at
        else at++
        continue
      }
      at = this.#readWithin(chunk, at)
      if (this.#isInRecord) continue
      if (this.#rest.length > 0) {
        yield this.#restWith(chunk.subarray(0, at))
        continue
      }
      if (this.#isFull(at)) yield this.#takeRecords(chunk)
      this.#note(chunk, start, at)
    }
    if (this.#numbers.length > 0) yield this.#takeRecords(chunk)
    if (this.#isInRecord) this.#keepRest(new Uint8Array(chunk.subarray(start)))
    return at
  }

  /** The brackets of a record that was cut off may never close, so its lines are checked at once. */
  #keepRest(part: Uint8Array): void {
    this.#rest.push(part)
    this.#restBytes += part.length
    const end = Math.max(part.lastIndexOf(newline), part.lastIndexOf(carriageReturn)) + 1
    if (end === 0) return void this.#unchecked.push(part)
    const lines = Buffer.concat([...this.#unchecked, part.subarray(0, end)])
    this.#unchecked = [part.subarray(end)]
    if (this.#syntax.read(lines, 0, lines.length) === invalid)
      throw kafkaException(describeInvalidJson(Buffer.concat(this.#rest), this.#recordLine)!)
  }

  #takeRest(): Uint8Array[] {
    this.#restBytes = 0
    this.#unchecked = []
    this.#syntax.reset()
    return this.#rest.splice(0)
  }

  /** Reads a byte between records. Returns true if it begins a record. */
  #readBetween(byte: number): boolean {
    if (byte === newline) this.#line++
    const isInArray = this.#arrayLine > 0
    this.#isAtLine = !isInArray && (byte === newline || byte === carriageReturn)
    if (isBlank(byte)) return false
    const isWanted = !isInArray || this.#last !== 'record'
    const isElement =
      !this.#options.isRecords &&
      isInArray &&
      byte !== comma &&
      byte !== closeBracket &&
      byte !== closeBrace
    if ((byte === openBrace || isElement) && isWanted) {
      this.#isInRecord = true
      this.#recordLine = this.#line
      this.#last = 'record'
      return true
    }
    if (byte === openBracket && !isInArray) {
      this.#arrayLine = this.#line
      this.#last = 'open'
    } else if (byte === comma && isInArray && !isWanted) this.#last = 'comma'
    else if (byte === closeBracket && isInArray && this.#last !== 'comma') this.#arrayLine = 0
    else throw this.#unexpected(byte, isWanted)
    return false
  }

  #unexpected(byte: number, isWanted: boolean) {
    const found = byte > 0x20 && byte < 0x7f ? `"${String.fromCharCode(byte)}"` : `byte ${byte}`
    const record = !this.#options.isRecords && this.#arrayLine > 0 ? 'a value' : 'an object'
    const wanted = `expected ${isWanted ? record : 'a comma between records'}`
    return kafkaException(`Line ${this.#line} is not a valid record: ${wanted}, but found ${found}`)
  }

  /** Reads on until the end of the record or of the chunk, and returns that position. */
  #readWithin(chunk: Uint8Array, from: number): number {
    let at = from
    while (at < chunk.length) {
      if (this.#isText) {
        at = this.#readText(chunk, at)
        if (this.#isText || this.#depth > 0) continue
        return this.#leaveRecord(at)
      }
      const byte = chunk[at]!
      const isClosing = byte === closeBrace || byte === closeBracket
      // A number or a word ends before the byte that follows it.
      if (this.#depth === 0 && (isClosing || byte === comma || isBlank(byte)))
        return this.#leaveRecord(at)
      at++
      if (byte === quote) this.#isText = true
      else if (byte === newline) this.#line++
      else if (byte === openBrace || byte === openBracket) this.#depth++
      else if (isClosing && --this.#depth === 0) return this.#leaveRecord(at)
    }
    return at
  }

  /** Reads on until the end of the string or of the chunk. */
  #readText(chunk: Uint8Array, from: number): number {
    let at = this.#isEscaped ? from + 1 : from
    for (; at < chunk.length; at++) {
      const byte = chunk[at]!
      if (byte === backslash) at++
      else if (byte === quote) break
      else if (byte === newline) {
        throw kafkaException(`Line ${this.#line} is not a valid record: unterminated string`)
      }
    }
    this.#isEscaped = at > chunk.length
    this.#isText = at >= chunk.length
    return Math.min(at + 1, chunk.length)
  }

  #leaveRecord(at: number): number {
    this.#isInRecord = false
    return at
  }

  #note(source: Uint8Array, start: number, end: number): void {
    const size = this.#options.isRecords
      ? end - start
      : this.#convert(Buffer.from(source.buffer, source.byteOffset + start, end - start))
    this.#bounds.push(start, start + size)
    this.#numbers.push(this.#recordLine)
  }

  /**
   * Turns a piece into a value, and returns its size. A string gives its text, and indentation
   * belongs to the array. Neither makes a piece longer, so the value overwrites it.
   */
  #convert(piece: Buffer): number {
    // Latin-1 keeps every byte, and only JSON's ASCII matters here.
    const json = piece.toString('latin1')
    this.#elementCount++
    if (!isJson(json)) throw kafkaException(describeInvalidJson(piece, this.#recordLine)!)
    if (!json.startsWith('"')) {
      const isIndented = json.startsWith('[') || (this.#arrayLine > 0 && /[\n\r]/.test(json))
      return isIndented ? piece.write(withoutBlanks(json), 'latin1') : piece.length
    }
    if (!isUtf8(piece))
      throw (this.#options.advice ?? new EncodingAdvice()).reject(this.#recordLine)
    const text = JSON.parse(piece.toString()) as string
    if (/\p{Surrogate}/u.test(text)) {
      throw kafkaException(
        `Element ${this.#elementCount} of the array has half of a surrogate pair, which UTF-8 can't store`,
      )
    }
    this.#strings.add(this.#numbers.length)
    return piece.write(text)
  }

  /**
   * Whether a record that ends here must go to the next lines. The parser takes so many at once.
   */
  #isFull(end: number): boolean {
    if (this.#numbers.length === 0) return false
    return this.#numbers.length === recordsMax || end - this.#bounds[0]! > windowSize
  }

  #takeRecords(source: Uint8Array): CutLines {
    const bounds = Int32Array.from(this.#bounds.splice(0))
    const numbers = Int32Array.from(this.#numbers.splice(0))
    const lines = { source, bounds, count: numbers.length, numbers, strings: this.#strings }
    this.#strings = new Set()
    return lines
  }

  #restWith(end: Uint8Array): CutLines {
    const source = Buffer.concat([...this.#takeRest(), end])
    this.#note(source, 0, source.length)
    return this.#takeRecords(source)
  }
}
