import { windowSize } from '../protocol/batch/engine/engine.ts'
import { isBlank, openBrace, openBracket, quote } from '../record-json/json-syntax.ts'
import { limitJsonBytes, rejectLongInput } from './limits.ts'
import type { CutLines, Cutter } from './parts.ts'
import { kafkaException } from './reader.ts'

const comma = 0x2c
const backslash = 0x5c
const newline = 0x0a
const closeBracket = 0x5d
const closeBrace = 0x7d

const recordsMax = 4096
/** Larger than any broker accepts. Without a limit, a missing brace would fill the memory. */
const objectBytesMax = 256 * 1024 * 1024

/** Splits a sequence of JSON objects and arrays into the objects and the elements of the arrays. */
export class ValueCutter implements Cutter {
  readonly #bytesMax: number
  readonly #takesAnyElement: boolean
  readonly #bounds = new Int32Array(recordsMax * 2)
  readonly #numbers = new Int32Array(recordsMax)
  #count = 0
  #line: number
  /** The line of the bracket that opened the array. 0 outside an array. */
  #arrayLine = 0
  #last: 'open' | 'record' | 'comma' = 'open'
  /** The parts of an unfinished record from earlier chunks. */
  #rest: Uint8Array[] = []
  #restBytes = 0
  #recordLine = 0
  /** The number of open braces and brackets in the record. */
  #depth = 0
  #isInRecord = false
  #isText = false
  #isEscaped = false

  /** Unless it `takesAnyElement`, the elements of an array must be objects. */
  constructor(
    recordBytesMax = Number.POSITIVE_INFINITY,
    { firstLine = 1, takesAnyElement = false } = {},
  ) {
    this.#takesAnyElement = takesAnyElement
    this.#bytesMax = limitJsonBytes(recordBytesMax)
    this.#line = firstLine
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

  *push(chunk: Uint8Array): Generator<CutLines> {
    try {
      yield* this.#records(chunk)
    } catch (fault) {
      // The records before the error are valid.
      if (this.#count > 0) yield this.#takeRecords(chunk)
      throw fault
    }
  }

  *#records(chunk: Uint8Array): Generator<CutLines> {
    let start = 0
    for (let at = 0; at < chunk.length; ) {
      if (!this.#isInRecord) {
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
      this.#note(start, at)
    }
    if (this.#count > 0) yield this.#takeRecords(chunk)
    if (this.#isInRecord) this.#keep(chunk.subarray(this.#rest.length > 0 ? 0 : start))
  }

  /** Reads a byte between records. Returns true if it begins a record. */
  #readBetween(byte: number): boolean {
    if (byte === newline) this.#line++
    if (isBlank(byte)) return false
    const isInArray = this.#arrayLine > 0
    const isWanted = !isInArray || this.#last !== 'record'
    const isElement =
      this.#takesAnyElement &&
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
    const record = this.#takesAnyElement && this.#arrayLine > 0 ? 'a value' : 'an object'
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

  #note(start: number, end: number): void {
    this.#bounds[this.#count * 2] = start
    this.#bounds[this.#count * 2 + 1] = end
    this.#numbers[this.#count++] = this.#recordLine
  }

  /**
   * Whether a record that ends here must go to the next lines. The parser takes so many at once.
   */
  #isFull(end: number): boolean {
    if (this.#count === 0) return false
    return this.#count === recordsMax || end - this.#bounds[0]! > windowSize
  }

  #takeRecords(source: Uint8Array): CutLines {
    const count = this.#count
    this.#count = 0
    return { source, bounds: this.#bounds, count, numbers: this.#numbers }
  }

  #keep(piece: Uint8Array): void {
    this.#restBytes += piece.length
    if (this.#restBytes > this.#bytesMax) {
      throw rejectLongInput(`The object that starts on line ${this.#recordLine}`)
    }
    if (this.#restBytes > objectBytesMax) {
      throw kafkaException(
        `The record that starts on line ${this.#recordLine} is longer than ${objectBytesMax} bytes`,
      )
    }
    this.#rest.push(new Uint8Array(piece))
  }

  #restWith(end: Uint8Array): CutLines {
    const source = Buffer.concat([...this.#rest, end])
    this.#rest = []
    this.#restBytes = 0
    this.#note(0, source.length)
    return this.#takeRecords(source)
  }
}
