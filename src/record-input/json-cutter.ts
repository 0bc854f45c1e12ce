import { windowSize } from '../protocol/batch/engine/engine.ts'
import { limitJsonBytes, rejectLongInput } from './limits.ts'
import { LineCutter } from './line-cutter.ts'
import type { CutLines, Cutter } from './parts.ts'
import { kafkaException } from './reader.ts'

const quote = 0x22
const comma = 0x2c
const backslash = 0x5c
const newline = 0x0a
const [openBracket, closeBracket] = [0x5b, 0x5d]
const [openBrace, closeBrace] = [0x7b, 0x7d]

/** How many blanks may precede the first record. */
const beginningMax = 64 * 1024

const isBlank = (byte: number) =>
  byte === 0x20 || byte === newline || byte === 0x0d || byte === 0x09

/**
 * Splits JSON input into records: one on each line, an array, or objects over several lines, as
 * `jq` prints them. The beginning of the input decides which.
 */
export class JsonCutter implements Cutter {
  readonly #recordBytesMax: number | undefined
  #cutter: Cutter | null = null
  /** The input that was read before the format was clear. */
  #beginning: Uint8Array = new Uint8Array(0)

  constructor(recordBytesMax?: number) {
    this.#recordBytesMax = recordBytesMax
  }

  finish(): CutLines | null {
    if (this.#cutter !== null) return this.#cutter.finish()
    const last = new RecordLineCutter()
    return last.push(this.#beginning).next().value ?? last.finish()
  }

  *push(chunk: Uint8Array): Generator<CutLines> {
    if (this.#cutter !== null) return yield* this.#cutter.push(chunk)
    const bytes = this.#beginning.length === 0 ? chunk : Buffer.concat([this.#beginning, chunk])
    const isLines = beginsWithLine(bytes) ?? (bytes.length > beginningMax || null)
    if (isLines === null) {
      this.#beginning = new Uint8Array(bytes)
      return
    }
    this.#cutter = new (isLines ? RecordLineCutter : ValueCutter)(this.#recordBytesMax)
    yield* this.#cutter.push(bytes)
  }
}

/**
 * Whether each record is on its own line. Null if more input is needed. An array, or a line with
 * only a brace, continues on the next line.
 */
function beginsWithLine(bytes: Uint8Array): boolean | null {
  const start = bytes.findIndex((byte) => !isBlank(byte))
  if (start < 0) return null
  if (bytes[start] === openBracket) return false
  if (bytes[start] !== openBrace) return true
  for (let at = start + 1; at < bytes.length; at++) {
    if (bytes[at] === newline) return false
    if (!isBlank(bytes[at]!)) return true
  }
  return null
}

/** Splits input into lines, and skips blank lines. */
export class RecordLineCutter implements Cutter {
  readonly #cutter: LineCutter
  #numbers = new Int32Array(1024)
  #line = 0

  constructor(recordBytesMax = Number.POSITIVE_INFINITY) {
    this.#cutter = new LineCutter({ replaces: false, lineBytesMax: limitJsonBytes(recordBytesMax) })
  }

  finish(): CutLines | null {
    const last = this.#cutter.finish()
    const record = last === null ? null : this.#withoutBlanks(last)
    return record?.count === 0 ? null : record
  }

  *push(chunk: Uint8Array): Generator<CutLines> {
    for (const lines of this.#cutter.push(chunk)) {
      const records = this.#withoutBlanks(lines)
      if (records.count > 0) yield records
    }
  }

  #withoutBlanks({ source, bounds, count }: CutLines): CutLines {
    if (count > this.#numbers.length) this.#numbers = new Int32Array(count * 2)
    const numbers = this.#numbers
    let kept = 0
    for (let i = 0; i < count; i++) {
      this.#line++
      const end = bounds[i * 2 + 1]!
      let at = bounds[i * 2]!
      while (at < end && isBlank(source[at]!)) at++
      if (at === end) continue
      bounds[kept * 2] = at
      bounds[kept * 2 + 1] = end
      numbers[kept++] = this.#line
    }
    return { source, bounds, count: kept, numbers }
  }
}

const recordsMax = 4096
/** Larger than any broker accepts. Without a limit, a missing brace would fill the memory. */
const objectBytesMax = 256 * 1024 * 1024

/** Splits an array, or a sequence of objects, at the ends of the objects. */
export class ValueCutter implements Cutter {
  readonly #bytesMax: number
  readonly #bounds = new Int32Array(recordsMax * 2)
  readonly #numbers = new Int32Array(recordsMax)
  #count = 0
  #line = 1
  /** The line of the bracket that opened the array. 0 outside an array. */
  #arrayLine = 0
  #last: 'open' | 'record' | 'comma' = 'open'
  /** The parts of an unfinished record from earlier chunks. */
  #rest: Uint8Array[] = []
  #restBytes = 0
  #recordLine = 0
  /** The number of open braces and brackets in the record. */
  #depth = 0
  #isText = false
  #isEscaped = false

  constructor(recordBytesMax = Number.POSITIVE_INFINITY) {
    this.#bytesMax = limitJsonBytes(recordBytesMax)
  }

  finish(): null {
    if (this.#depth > 0) {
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
      if (this.#depth === 0) {
        if (this.#readBetween(chunk[at]!)) start = at
        at++
        continue
      }
      at = this.#readWithin(chunk, at)
      if (this.#depth > 0) continue
      if (this.#rest.length > 0) {
        yield this.#restWith(chunk.subarray(0, at))
        continue
      }
      if (this.#isFull(at)) yield this.#takeRecords(chunk)
      this.#note(start, at)
    }
    if (this.#count > 0) yield this.#takeRecords(chunk)
    if (this.#depth > 0) this.#keep(chunk.subarray(this.#rest.length > 0 ? 0 : start))
  }

  /** Reads a byte between records. Returns true if it begins a record. */
  #readBetween(byte: number): boolean {
    if (byte === newline) this.#line++
    if (isBlank(byte)) return false
    const isInArray = this.#arrayLine > 0
    const isWanted = !isInArray || this.#last !== 'record'
    if (byte === openBrace && isWanted) {
      this.#depth = 1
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
    const wanted = isWanted ? 'expected an object' : 'expected a comma between records'
    return kafkaException(`Line ${this.#line} is not a valid record: ${wanted}, but found ${found}`)
  }

  /** Reads on until the end of the record or of the chunk, and returns that position. */
  #readWithin(chunk: Uint8Array, from: number): number {
    for (let at = from; at < chunk.length; at++) {
      const byte = chunk[at]!
      if (this.#isText) {
        if (this.#isEscaped) this.#isEscaped = false
        else if (byte === backslash) this.#isEscaped = true
        else if (byte === quote) this.#isText = false
        else if (byte === newline) {
          throw kafkaException(`Line ${this.#line} is not a valid record: unterminated string`)
        }
      } else if (byte === quote) this.#isText = true
      else if (byte === newline) this.#line++
      else if (byte === openBrace || byte === openBracket) this.#depth++
      else if (byte === closeBrace || byte === closeBracket) {
        this.#depth--
        if (this.#depth === 0) return at + 1
      }
    }
    return chunk.length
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
