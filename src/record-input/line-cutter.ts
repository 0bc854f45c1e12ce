import { isUtf8 } from 'node:buffer'
import { beginningMax, cutLines, linesMax } from '../protocol/batch/engine/engine.ts'
import type { BadLines } from './bad-lines.ts'
import { findInvalidLine } from './encodings.ts'
import { limitLineBytes, rejectLongInput } from './limits.ts'
import type { CutLines, Cutter } from './parts.ts'

const newline = 10
const carriageReturn = 13
const nothing = new Uint8Array(0)

export type LineCutterOptions = {
  /** Whether to replace invalid UTF-8, as Kafka's tool does. */
  replaces?: boolean
  /** Called with the first line that had invalid UTF-8, and the bytes from its start. */
  onReplaced?: (line: number, bytes: Uint8Array) => void
  firstLine?: number
  badLines?: BadLines | undefined
}

/**
 * Splits bytes into lines, which end with a newline, a carriage return, or both. Valid UTF-8 stays
 * unchanged.
 */
export class LineCutter implements Cutter {
  readonly #options: LineCutterOptions
  readonly #numbers = new Int32Array(linesMax)
  #hasReplaced = false
  #lineCount: number
  /** The parts of an unfinished line from earlier chunks. */
  #rest: Uint8Array[] = []
  #restBytes = 0
  /** Unless it's 0, that line is too large, and is only counted. It was found at this size. */
  #standInBytes = 0
  /**
   * The last chunk ended with a carriage return. A newline at the start of the next one belongs to
   * it.
   */
  #skipsNewline = false

  constructor(options: LineCutterOptions = {}) {
    this.#options = options
    this.#lineCount = (options.firstLine ?? 1) - 1
  }

  clone(): LineCutter {
    const copy = new LineCutter({ ...this.#options, firstLine: this.#lineCount + 1 })
    copy.#rest = [...this.#rest]
    copy.#restBytes = this.#restBytes
    copy.#standInBytes = this.#standInBytes
    copy.#skipsNewline = this.#skipsNewline
    return copy
  }

  ensureFits(recordBytesMax: number): void {
    if (this.#restBytes <= limitLineBytes(recordBytesMax)) return
    if (!this.#options.badLines?.arePassed()) throw rejectLongInput(`Line ${this.#lineCount + 1}`)
    this.#standInBytes ||= this.#restBytes
    this.#rest = []
  }

  finish(): CutLines | null {
    return this.#restBytes === 0 ? null : this.#single(this.#takeRest())
  }

  *push(chunk: Uint8Array): Generator<CutLines> {
    if (chunk.length === 0) return
    let from = this.#skipsNewline && chunk[0] === newline ? 1 : 0
    this.#skipsNewline = chunk[chunk.length - 1] === carriageReturn
    if (this.#restBytes > beginningMax) {
      // The parts of a long line are joined only once, at its end.
      const end = firstLineEnd(chunk, from)
      if (end < 0) return this.#keep(chunk.subarray(from))
      yield this.#single(this.#takeRest(chunk.subarray(from, end)))
      from = behind(chunk, end)
    }
    yield* this.#split(chunk, from, this.#takeRest())
  }

  /** Keeps the last line if it does not end. `beginning` is that of the first one. */
  *#split(bytes: Uint8Array, start: number, beginning: Uint8Array): Generator<CutLines> {
    let from = start
    let before = beginning
    for (let hasMore = from < bytes.length; hasMore; before = nothing) {
      const lines = cutLines(bytes, from, before)
      if (lines.count > 0) {
        hasMore = lines.hasMore
        from = behind(bytes, lines.next - 1)
        const text = lines.source.subarray(lines.bounds[0], lines.bounds[lines.count * 2 - 1])
        if (this.#isValid(text)) {
          const { source, bounds, count } = lines
          yield { source, bounds, count, numbers: this.#number(count) }
        } else {
          // The last line needs an end, and a newline could belong to a carriage return before it.
          const repaired = [this.#repair(text), Uint8Array.of(carriageReturn)]
          yield* this.#split(Buffer.concat(repaired), 0, nothing)
        }
        continue
      }
      const end = lines.hasMore ? firstLineEnd(bytes, from) : -1
      if (end < 0) break
      // The line is longer than the range that is searched at once.
      yield this.#single(Buffer.concat([before, bytes.subarray(from, end)]))
      from = behind(bytes, end)
      hasMore = from < bytes.length
    }
    this.#keep(before)
    this.#keep(bytes.subarray(from))
  }

  #keep(part: Uint8Array): void {
    if (part.length === 0) return
    this.#rest.push(new Uint8Array(part))
    this.#restBytes += part.length
  }

  /** The unfinished line with its end. */
  #takeRest(end: Uint8Array = nothing): Uint8Array {
    if (this.#restBytes === 0) return end
    const line =
      this.#standInBytes > 0 ? this.#createStandIn(end) : Buffer.concat([...this.#rest, end])
    this.#rest = []
    this.#restBytes = this.#standInBytes = 0
    return line
  }

  /** Plain text that is too large as well. The start of the line itself might be read as JSON. */
  #createStandIn(end: Uint8Array): Uint8Array {
    const missing = this.#restBytes + end.length - this.#standInBytes
    this.#options.badLines!.missingBytes.set(this.#lineCount + 1, missing)
    return Buffer.alloc(this.#standInBytes, 'x')
  }

  /** One line without its line end. */
  #single(bytes: Uint8Array): CutLines {
    const source = this.#isValid(bytes) ? bytes : this.#repair(bytes)
    return { source, bounds: Int32Array.of(0, source.length), count: 1, numbers: this.#number(1) }
  }

  #number(count: number): Int32Array {
    const [numbers, first] = [this.#numbers, this.#lineCount + 1]
    for (let i = 0; i < count; i++) numbers[i] = first + i
    this.#lineCount += count
    return numbers
  }

  #isValid(bytes: Uint8Array): boolean {
    return this.#options.replaces === false || isUtf8(bytes)
  }

  #repair(bytes: Uint8Array): Uint8Array {
    if (!this.#hasReplaced) {
      const { index, start } = findInvalidLine(bytes)
      this.#options.onReplaced?.(this.#lineCount + index + 1, bytes.subarray(start))
    }
    this.#hasReplaced = true
    return Buffer.from(Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString())
  }
}

/** The position after a line end. A newline after a carriage return belongs to it. */
function behind(source: Uint8Array, end: number): number {
  return source[end] === carriageReturn && source[end + 1] === newline ? end + 2 : end + 1
}

function firstLineEnd(chunk: Uint8Array, from: number): number {
  const feed = chunk.indexOf(newline, from)
  const carriage = chunk.indexOf(carriageReturn, from)
  if (feed < 0 || carriage < 0) return Math.max(feed, carriage)
  return Math.min(feed, carriage)
}
