/**
 * Prints records with the WebAssembly of `print.as.ts`. It has a memory of its own, which grows to
 * fit the largest record:
 *
 *   | words | cache | rows | steps | source | output |
 */
import type { OutputBuffer } from '../../../base/output-buffer.ts'
import { type CurrentRecord, RecordCursor } from '../cursor.ts'
import { printBytes } from './print-bytes.ts'
import { instantiate, type Memory, pageBytes } from './webassembly.ts'

/** What can be printed of a record. Some steps come with a text. */
const steps = [
  'text',
  'offset',
  'timestamp',
  /** The bytes. The text stands for null. */
  'key',
  'value',
  /** The text between two of the `headers`, which are `key:value`. Their text stands for null. */
  'headerSeparator',
  'headers',
  /** A string, `{"base64": "…"}`, null, or embedded JSON. */
  'jsonKey',
  'jsonValue',
  /** The elements of an array. */
  'jsonHeaders',
  /**
   * The text, and the exact JSON as a string, if embedding has dropped whitespace. For a key, also
   * if jq would change its spelling.
   */
  'keyText',
  'valueText',
  /** In decimal, and −1 for null. */
  'keySize',
  'valueSize',
  /** The same as a big-endian int32. */
  'valueSizeBytes',
  /** `name=value`, separated by commas. The text stands for null. */
  'kcatHeaders',
] as const

export type Step = readonly [kind: (typeof steps)[number], text?: string | Uint8Array]

/** The steps that a format string can repeat, and whose output has no fixed limit. */
const repeatable = ['key', 'value', 'kcatHeaders'] as const

/** The steps for each record, in the engine's form. */
export class Layout {
  readonly bytes: Uint8Array
  readonly embedsJson: boolean
  /** How often one part of a record is printed, at most. */
  readonly repeatsMax: number

  /** With `embedsJson`, a JSON object or array is printed as JSON instead of a string. */
  constructor(given: readonly Step[], { embedsJson = false } = {}) {
    this.embedsJson = embedsJson
    this.repeatsMax = Math.max(
      1,
      ...repeatable.map((kind) => given.filter(([other]) => other === kind).length),
    )
    this.bytes = Buffer.concat(
      given.flatMap(([kind, text = '']) => {
        const bytes = Buffer.from(text)
        const head = Buffer.alloc(8)
        head.writeInt32LE(steps.indexOf(kind))
        head.writeInt32LE(bytes.length, 4)
        return [head, bytes]
      }),
    )
  }
}

const words = ['NO_HEADERS', '{"key":', ',"value":', '{"base64":"', '\\u00']
const wordBytes = 16
const rowsMax = 2048
/** Six int32 for the key, the value and the headers, then the two deltas as float64. */
const rowBytes = 40
const cacheAt = words.length * wordBytes
const rowsAt = cacheAt + 32
const stepsAt = rowsAt + rowsMax * rowBytes
/** How much of a batch is copied at once. With its output, that fits the processor's caches. */
const windowBytes = 64 * 1024
/** Vectors read and write past the end of their data. */
const slack = 64
/** An escape has six bytes, and embedded JSON may be printed a second time. */
const growthMax = 7
/** A step has eight bytes, and may print a number of twenty. */
const stepGrowthMax = 3
/** More than the numbers and brackets of a record, or of a header, take. */
const signsMax = 96

/** The largest count of the tally, and the size of the output at which to stop. */
type RestLimits = { readonly countMax: number; readonly bytesMax: number }

type PrintRecords = (...places: (number | bigint)[]) => number

class Printer {
  readonly #memory: Memory
  readonly #print: PrintRecords
  #bytes: Uint8Array
  #integers: Int32Array
  #fractions: Float64Array

  /** The rows that wait share these. */
  #layout = new Layout([])
  #out: OutputBuffer | null = null
  #baseOffset = 0n
  #baseTimestamp = 0n
  /** The batch that the window is a part of. Null if it only has one record. */
  #batch: object | null = null
  #windowStart = 0
  #windowEnd = 0
  #count = 0
  #headerCount = 0

  constructor() {
    const { memory, exports } = instantiate(printBytes, 12)
    this.#memory = memory
    this.#print = (exports as { printRecords: PrintRecords }).printRecords
    this.#bytes = new Uint8Array(memory.buffer)
    this.#integers = new Int32Array(memory.buffer)
    this.#fractions = new Float64Array(memory.buffer)
    for (const [index, word] of words.entries()) {
      this.#bytes.set(Buffer.from(word), index * wordBytes)
      this.#bytes[(index + 1) * wordBytes - 1] = word.length
    }
  }

  print(layout: Layout, record: CurrentRecord, out: OutputBuffer): void {
    this.#load(layout, record, out, record.headersEnd)
    this.#baseOffset = record.offset()
    this.#baseTimestamp = record.timestamp()
    this.#batch = null
    this.#addRow(record, 0, 0)
    this.flush()
  }

  queue(layout: Layout, cursor: CurrentRecord, out: OutputBuffer): void {
    const isInBatch = cursor instanceof RecordCursor && cursor.batch !== null
    if (!isInBatch || !Number.isSafeInteger(cursor.timestampDelta))
      return this.print(layout, cursor, out)
    const isLoaded =
      cursor.batch === this.#batch &&
      findStart(cursor) >= this.#windowStart &&
      cursor.headersEnd <= this.#windowEnd &&
      layout === this.#layout &&
      out === this.#out
    if (!isLoaded) {
      const end = Math.min(cursor.end, findStart(cursor) + windowBytes)
      this.#load(layout, cursor, out, Math.max(end, cursor.headersEnd))
      this.#baseOffset = cursor.baseOffset
      this.#baseTimestamp = cursor.appendTime ?? cursor.baseTimestamp
      this.#batch = cursor.batch
    }
    this.#addRow(cursor, cursor.offsetDelta, cursor.appendTime === null ? cursor.timestampDelta : 0)
    if (this.#count === rowsMax) this.flush()
  }

  queueRest(cursor: RecordCursor, tally: { count: number }, limits: RestLimits): void {
    if (this.#batch === null || cursor.batch !== this.#batch) return
    const [layout, out] = [this.#layout, this.#out!]
    const { countMax, bytesMax } = limits
    const hasTimes = cursor.appendTime === null
    while (tally.count < countMax && out.length < bytesMax && cursor.next()) {
      tally.count++
      const { timestampDelta } = cursor
      const hasRoom = cursor.headersEnd <= this.#windowEnd && this.#count < rowsMax - 1
      if (hasRoom && this.#batch !== null && Number.isSafeInteger(timestampDelta))
        this.#addRow(cursor, cursor.offsetDelta, hasTimes ? timestampDelta : 0)
      else this.queue(layout, cursor, out)
    }
  }

  flush(): void {
    const count = this.#count
    if (count === 0) return
    this.#count = 0
    const { bytes: steps, embedsJson, repeatsMax } = this.#layout
    const sourceAt = stepsAt + steps.length + slack
    const size = this.#windowEnd - this.#windowStart
    const outAt = sourceAt + size + slack
    const fixed = (count + this.#headerCount) * (stepGrowthMax * steps.length + signsMax)
    this.#headerCount = 0
    this.#reserve(outAt + Math.max(growthMax, repeatsMax) * size + fixed + slack)
    const end = this.#print(
      stepsAt,
      stepsAt + steps.length,
      rowsAt,
      count,
      sourceAt - this.#windowStart,
      this.#baseOffset,
      this.#baseTimestamp,
      embedsJson ? 1 : 0,
      cacheAt,
      outAt,
    )
    this.#out!.slice(this.#bytes, outAt, end >>> 0)
  }

  /** Copies the bytes from this record up to `end`, so that the caller may reuse them. */
  #load(layout: Layout, record: CurrentRecord, out: OutputBuffer, end: number): void {
    this.flush()
    const start = findStart(record)
    const sourceAt = stepsAt + layout.bytes.length + slack
    this.#reserve(sourceAt + end - start)
    if (layout !== this.#layout) this.#bytes.set(layout.bytes, stepsAt)
    this.#bytes.set(record.bytes.subarray(start, end), sourceAt)
    this.#layout = layout
    this.#out = out
    this.#windowStart = start
    this.#windowEnd = end
  }

  #addRow(record: CurrentRecord, offsetDelta: number, timestampDelta: number): void {
    const at = (rowsAt + this.#count++ * rowBytes) >> 2
    const integers = this.#integers
    integers[at] = record.keyStart
    integers[at + 1] = record.keyEnd
    integers[at + 2] = record.valueStart
    integers[at + 3] = record.valueEnd
    integers[at + 4] = record.headerCount
    integers[at + 5] = record.headersStart
    this.#fractions[(at >> 1) + 3] = offsetDelta
    this.#fractions[(at >> 1) + 4] = timestampDelta
    this.#headerCount += record.headerCount
  }

  #reserve(size: number): void {
    if (size <= this.#bytes.length) return
    this.#memory.grow(Math.ceil((size - this.#bytes.length) / pageBytes))
    const { buffer } = this.#memory
    this.#bytes = new Uint8Array(buffer)
    this.#integers = new Int32Array(buffer)
    this.#fractions = new Float64Array(buffer)
  }
}

/** The key, the value and the headers of a record follow each other. */
const findStart = ({ keyStart, valueStart, headersStart }: CurrentRecord): number =>
  keyStart >= 0 ? keyStart : valueStart >= 0 ? valueStart : headersStart

let printer: Printer | null = null

export type Print = (layout: Layout, record: CurrentRecord, out: OutputBuffer) => void

/** Appends the text of the record. */
export const printRecord: Print = (layout, record, out) => {
  printer ??= new Printer()
  printer.print(layout, record, out)
}

/**
 * The same, but the text may wait until `flushRecords`, so that the engine prints the records of a
 * batch together. Call that before you read or write `out`.
 */
export const queueRecord: Print = (layout, record, out) => {
  printer ??= new Printer()
  printer.queue(layout, record, out)
}

/**
 * If the cursor's record has just been queued, queues the next ones of its batch with the same
 * layout. `tally` counts them, also if a malformed record throws.
 */
export function queueRest(
  cursor: RecordCursor,
  tally: { count: number },
  limits: RestLimits,
): void {
  printer?.queueRest(cursor, tally, limits)
}

export const flushRecords = (): void => printer?.flush()
