import { isBlank, openBrace, openBracket } from '../record-json/json-syntax.ts'
import { JsonLineCutter } from './json-line-cutter.ts'
import type { CutLines, Cutter } from './parts.ts'
import { ValueCutter } from './value-cutter.ts'

const newline = 0x0a

const cutRecordLines = (limit?: number): Cutter => new JsonLineCutter({ limit, text: 'trim' })

/** How many blanks may precede the first record. */
const beginningMax = 64 * 1024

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
    const last = cutRecordLines()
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
    const limit = this.#recordBytesMax
    this.#cutter = isLines ? cutRecordLines(limit) : new ValueCutter(limit)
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
