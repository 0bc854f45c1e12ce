/**
 * Loads the WebAssembly that finds lines, parses them, and writes and checks records
 * (`engine.as.ts`), and lays out its memory:
 *
 *   result       3 × 8                  further results of a call
 *   patterns     3 × patternMax         separators
 *   names        9 × 16                 the fields of a record in JSON
 *   prefix       prefixMax              a key that all lines share
 *   lines        beginningMax and       the lines that `cutLines` returns
 *                windowSize
 *   bounds       linesMax × 2 × int32   their starts and ends
 *   rests        linesMax × 2 × int32   the same without their headers
 *   lineSpans    linesMax × 7 × int32   what the lines become: their spans,
 *   lineHeaders  windowSize             headers,
 *   lineTimes    linesMax × float64     timestamps
 *   partitions   linesMax × int32       and partitions
 *   source       windowSize             arguments from other memory: the source,
 *   spans        linesMax × 7 × int32   its spans,
 *   headers      windowSize             its headers,
 *   timestamps   linesMax × float64     its timestamps,
 *   order        linesMax × int32       and the order of the records
 *   out          outSize                the records
 *   values       windowSize             the part of a batch in which `findField` looks
 *   path         patternMax             and the path of the field
 *
 * Some unused bytes follow each area. There is one such memory: a result is valid until the next
 * call.
 */
import { copyInto } from '../../../base/bytes.ts'
import { HeaderBytes } from '../header-bytes.ts'
import { type Choice, type Slices, spanWidth, type Times } from '../spans.ts'
import { engineBytes } from './engine-bytes.ts'
import { instantiate } from './webassembly.ts'

/** How many bytes of a source are handled together. They fit into the processor's caches. */
export const windowSize = 256 * 1024
/** How much of a line from an earlier source `cutLines` takes. */
export const beginningMax = 4096
/** How many lines are handled together. */
export const linesMax = 8192
/** How much of a batch `findField` copies at once. */
const valuesAheadBytes = 32 * 1024
const prefixMax = 1024
const outSize = 3 * windowSize
const patternMax = 256
/** Without key, value and headers. */
const recordSizeMin = 7
const slack = 64
/** Pages of 64 KiB, enough for all areas. */
const pages = 49
/** In the order of `Field` in `json.as.ts`. */
const fieldNames = [
  ...['topic', 'partition', 'offset', 'leaderEpoch', 'timestamp', 'timestampType'],
  ...['key', 'value', 'headers'],
]
const nameBytes = 16

/**
 * Whole lines of one chunk. `bounds` has the start and end of each line, without its line ending.
 */
export type Lines = {
  readonly source: Uint8Array
  readonly bounds: Int32Array
  readonly count: number
}

export type LinesOfSource = Lines & {
  /** The start of the first line that does not end in the window or has no room. */
  readonly next: number
  /** Whether another line may end after `next`. */
  readonly hasMore: boolean
}

/** How headers stand at the beginning of a line. */
export type HeaderSeparators = {
  /** Between the headers and the rest of the line. */
  readonly delimiter: Uint8Array
  /** Between two headers. */
  readonly separator: Uint8Array
  /** Between the key and the value of a header. */
  readonly keySeparator: Uint8Array
}

/** What lines of JSON become. The timestamps and partitions are −1 for a record without them. */
export type RecordRows = {
  readonly spans: Int32Array
  readonly timestamps: Float64Array
  readonly partitions: Int32Array
  readonly headers: HeaderBytes
}

/** The encoded records before the one at `next`. */
export type Written = {
  readonly next: number
  readonly bytes: Uint8Array
  readonly maxTimestampDelta: number
}

/** What a valid batch needs to know of its records. */
export type CheckedRecords = {
  readonly leastTimestampDelta: number
  readonly largestTimestampDelta: number
  readonly haveKeys: boolean
}

/** How the rows of CSV become JSON. */
export type RowLayout = {
  /** For each column, an int32 size and the JSON that precedes its text. */
  readonly prefixes: Uint8Array
  readonly columnCount: number
  /** −1 for records without keys. */
  readonly keyColumn: number
  readonly delimiter: number
}

export type PackedRows = {
  /** Records as `RecordPacker` has them. */
  readonly packed: Uint8Array
  readonly count: number
  /** The position and the line of the next row. */
  readonly next: number
  readonly line: number
  /** The line of the last row, and its first cell with the escapes of JSON. */
  readonly lastLine: number
  readonly lastCell: Uint8Array
}

/** The names and indexes on the way to a JSON field, in the engine's form. */
export class FieldPath {
  readonly bytes: Uint8Array

  constructor(steps: readonly string[]) {
    this.bytes = Buffer.concat(
      steps.flatMap((step) => {
        const name = Buffer.from(step)
        const index = /^(0|[1-9]\d{0,8})$/.test(step) ? Number(step) : step === 'length' ? -2 : -1
        return [new Uint8Array(Int32Array.of(name.length, index).buffer), name]
      }),
    )
  }
}

/** `unusual` JSON may be invalid, and needs a parser. */
const fieldSearches = ['unusual', 'absent', 'found'] as const
export type FieldSearch = (typeof fieldSearches)[number]

/** Where a record's value lies. Records with the same `batch` share bytes that don't change. */
type ValueOfRecord = {
  readonly bytes: Uint8Array
  readonly valueStart: number
  readonly valueEnd: number
  readonly batch?: object | null
}

export type Range = { start: number; end: number }

type Calls = {
  checkRecords(...places: number[]): number
  cutLines(...places: number[]): number
  findField(...places: number[]): number
  findKeys(...places: number[]): number
  findOddQuotes(...places: number[]): number
  findUnbalancedLine(...places: number[]): number
  packRows(...places: number[]): number
  splitHeaders(...places: number[]): number
  splitLines(...places: number[]): number
  scanRecords(...places: number[]): number
  writeRecords(...places: number[]): number
}

class Engine {
  readonly #buffer: ArrayBuffer
  readonly #calls: Calls
  #end = 0
  readonly #result: DataView
  readonly #patterns: readonly Uint8Array[]
  readonly #names: Uint8Array
  readonly #prefix: Uint8Array
  readonly #lines: Uint8Array
  readonly #bounds: Int32Array
  readonly #rests: Int32Array
  readonly #lineSpans: Int32Array
  readonly #lineHeaders: Uint8Array
  readonly #lineTimes: Float64Array
  readonly #partitions: Int32Array
  readonly #source: Uint8Array
  readonly #spans: Int32Array
  readonly #headers: Uint8Array
  readonly #timestamps: Float64Array
  readonly #order: Int32Array
  readonly #out: Uint8Array
  readonly #values: Uint8Array
  readonly #path: Uint8Array
  /** What `findField` has in its areas. It runs for each record, so the addresses are kept. */
  readonly #loaded

  constructor() {
    const { memory, exports } = instantiate(engineBytes, pages)
    this.#calls = exports as Calls
    this.#buffer = memory.buffer
    this.#result = new DataView(this.#buffer, this.#place(24), 24)
    this.#patterns = [patternMax, patternMax, patternMax].map((size) => this.#bytes(size))
    this.#names = this.#bytes(fieldNames.length * nameBytes)
    fieldNames.forEach((name, field) => {
      this.#names.set(Buffer.from(`"${name}"`), field * nameBytes)
      this.#names[(field + 1) * nameBytes - 1] = name.length + 2
    })
    this.#prefix = this.#bytes(prefixMax)
    this.#lines = this.#bytes(beginningMax + windowSize)
    this.#bounds = this.#integers(linesMax * 2)
    this.#rests = this.#integers(linesMax * 2)
    this.#lineSpans = this.#integers(linesMax * spanWidth)
    this.#lineHeaders = this.#bytes(windowSize)
    this.#lineTimes = new Float64Array(this.#buffer, this.#place(linesMax * 8), linesMax)
    this.#partitions = this.#integers(linesMax)
    this.#source = this.#bytes(windowSize)
    this.#spans = this.#integers(linesMax * spanWidth)
    this.#headers = this.#bytes(windowSize)
    this.#timestamps = new Float64Array(this.#buffer, this.#place(linesMax * 8), linesMax)
    this.#order = this.#integers(linesMax)
    this.#out = this.#bytes(outSize)
    this.#values = this.#bytes(windowSize)
    this.#path = this.#bytes(patternMax)
    this.#loaded = {
      batch: null as object | null,
      start: 0,
      end: 0,
      path: null as FieldPath | null,
      valuesAt: this.#values.byteOffset,
      pathAt: this.#path.byteOffset,
      stackAt: this.#patterns[2]!.byteOffset,
      resultAt: this.#result.byteOffset,
      result: new Int32Array(this.#buffer, this.#result.byteOffset, 2),
    }
  }

  cutLines(source: Uint8Array, from: number, beginning: Uint8Array): LinesOfSource {
    const lines = this.#lines
    const end = Math.min(source.length, from + windowSize)
    lines.set(beginning)
    lines.set(source.subarray(from, end), beginning.length)
    const size = beginning.length + end - from
    const at = lines.byteOffset
    const places = [at, at, at + size, this.#bounds.byteOffset, linesMax, this.#result.byteOffset]
    const count = this.#calls.cutLines(...places)
    const next = count === 0 ? from : from + this.#result.getInt32(0, true) - beginning.length
    const hasMore = end < source.length || count === linesMax
    return { source: lines, bounds: this.#bounds, count, next, hasMore }
  }

  findLine(
    kind: 'findOddQuotes' | 'findUnbalancedLine',
    { source, bounds, count }: Lines,
    from: number,
  ): number {
    if (!this.#has(source) || !this.#has(bounds)) return from
    return this.#calls[kind](source.byteOffset, bounds.byteOffset, from, count)
  }

  prependToLines(source: Uint8Array, bytes: Uint8Array): Uint8Array | null {
    if (source !== this.#lines || bytes.length > prefixMax) return null
    this.#prefix.set(bytes)
    const { byteOffset } = this.#prefix
    return new Uint8Array(this.#buffer, byteOffset, source.byteOffset + source.length - byteOffset)
  }

  splitHeaders(
    { source, bounds, count }: Lines,
    { delimiter, separator, keySeparator }: HeaderSeparators,
  ): { rests: Lines; headers: Uint8Array } | null {
    const patterns = [delimiter, separator, keySeparator]
    if (!this.#has(source) || !this.#has(bounds) || !patterns.every(isShort)) return null
    const places = patterns.flatMap((pattern, i) => this.#pattern(i, pattern))
    const isDone = this.#calls.splitHeaders(
      ...[source.byteOffset, bounds.byteOffset, count, ...places],
      ...[this.#rests.byteOffset, this.#lineSpans.byteOffset],
      ...[this.#lineHeaders.byteOffset, windowSize],
    )
    if (isDone === 0) return null
    return { rests: { source, bounds: this.#rests, count }, headers: this.#lineHeaders }
  }

  splitLines(
    { source, bounds, count }: Lines,
    separator: Uint8Array | null,
    { isKeyOptional, hasHeaders = false }: SplitOptions,
  ): { spans: Int32Array; count: number } | null {
    const pattern = separator ?? nothing
    if (!this.#has(source) || !this.#has(bounds) || !isShort(pattern)) return null
    const done = this.#calls.splitLines(
      ...[source.byteOffset, bounds.byteOffset, count, ...this.#pattern(0, pattern)],
      ...[separator === null ? 0 : 1, isKeyOptional ? 1 : 0, hasHeaders ? 1 : 0],
      this.#lineSpans.byteOffset,
    )
    return { spans: this.#lineSpans, count: done }
  }

  loadLines({ source, bounds, count }: Lines): Lines {
    const [start, end] = [bounds[0]!, bounds[count * 2 - 1]!]
    if (this.#has(source) || count > linesMax || end - start > windowSize) {
      return { source, bounds, count }
    }
    this.#lines.set(source.subarray(start, end))
    for (let i = 0; i < count * 2; i++) this.#bounds[i] = bounds[i]! - start
    return { source: this.#lines, bounds: this.#bounds, count }
  }

  loadSlices(slices: Slices): Slices {
    const { source, spans, count } = slices
    if (count > linesMax || source.length > this.#lines.length) return slices
    this.#lines.set(source)
    this.#lineSpans.set(spans.subarray(0, count * spanWidth))
    const loaded = { ...slices, source: this.#lines, spans: this.#lineSpans }
    return slices.headers === source ? { ...loaded, headers: this.#lines } : loaded
  }

  recordRows(): RecordRows {
    const { buffer, byteOffset, length } = this.#lineHeaders
    return {
      spans: this.#lineSpans,
      timestamps: this.#lineTimes,
      partitions: this.#partitions,
      headers: new HeaderBytes(Buffer.from(buffer as ArrayBuffer, byteOffset, length)),
    }
  }

  scanRecords({ source, bounds, count }: Lines, from: number, headers: HeaderBytes): number {
    if (![source, bounds, headers.bytes].every((bytes) => this.#has(bytes))) return from
    const next = this.#calls.scanRecords(
      ...[source.byteOffset, bounds.byteOffset, from, count, this.#names.byteOffset],
      ...[this.#lineSpans.byteOffset, this.#lineTimes.byteOffset, this.#partitions.byteOffset],
      ...[headers.bytes.byteOffset, headers.length, windowSize, this.#result.byteOffset],
      // The patterns are free to serve as the stack for nested JSON.
      ...[this.#patterns[0]!.byteOffset, patternMax],
    )
    headers.length = this.#result.getInt32(0, true)
    return next
  }

  findField(record: ValueOfRecord, path: FieldPath, found: Range): FieldSearch {
    const { bytes, valueStart, valueEnd, batch = null } = record
    if (valueEnd - valueStart > windowSize || !isShort(path.bytes)) return 'unusual'
    const loaded = this.#loaded
    const isLoaded = batch !== null && batch === loaded.batch
    if (!isLoaded || valueStart < loaded.start || valueEnd > loaded.end) {
      const ahead = batch === null ? 0 : Math.min(valueStart + valuesAheadBytes, bytes.length)
      loaded.batch = batch
      loaded.start = valueStart
      loaded.end = Math.max(valueEnd, ahead)
      this.#values.set(bytes.subarray(valueStart, loaded.end))
    }
    if (path !== loaded.path) copyInto(this.#path, 0, path.bytes, 0, path.bytes.length)
    loaded.path = path
    const { valuesAt, pathAt, stackAt, resultAt, result } = loaded
    const start = valuesAt + valueStart - loaded.start
    const size = valueEnd - valueStart
    const outcome = this.#calls.findField(
      start,
      size,
      pathAt,
      path.bytes.length,
      stackAt,
      patternMax,
      resultAt,
    )
    found.start = valueStart + result[0]!
    found.end = valueStart + result[1]!
    return fieldSearches[outcome]!
  }

  findKeys({ source, spans, count }: Slices, from: number, paths: readonly FieldPath[]): number {
    const [first, second] = [paths[0]!.bytes, paths[1]?.bytes ?? nothing]
    if (!this.#has(source) || !this.#has(spans) || !isShort(first) || !isShort(second)) return from
    return this.#calls.findKeys(
      ...[source.byteOffset, spans.byteOffset, from, count],
      ...[...this.#pattern(0, first), ...this.#pattern(1, second)],
      ...[this.#patterns[2]!.byteOffset, patternMax],
    )
  }

  loadRows(bytes: Uint8Array): boolean {
    if (bytes.length <= windowSize) this.#source.set(bytes)
    return bytes.length <= windowSize
  }

  packRows(layout: RowLayout, from: number, to: number, line: number): PackedRows | null {
    const { prefixes, columnCount, keyColumn, delimiter } = layout
    if (prefixes.length > windowSize) return null
    this.#headers.set(prefixes)
    const [source, out, result] = [this.#source.byteOffset, this.#out, this.#result]
    const next = this.#calls.packRows(
      ...[source + from, source + to, this.#headers.byteOffset, columnCount, keyColumn, delimiter],
      ...[line, out.byteOffset, out.byteOffset + outSize - slack, result.byteOffset],
    )
    if (next === source + from) return null
    const read = (index: number) => result.getInt32(index * 4, true)
    return {
      packed: out.subarray(0, read(0)),
      count: read(1),
      next: next - source,
      line: read(2),
      lastLine: read(3),
      lastCell: out.subarray(read(4), read(5)),
    }
  }

  /** Copies a pattern into the memory. Returns its address and its size. */
  #pattern(index: number, pattern: Uint8Array): [address: number, size: number] {
    this.#patterns[index]!.set(pattern)
    return [this.#patterns[index]!.byteOffset, pattern.length]
  }

  writeRecords(
    slices: Slices,
    choice: Choice,
    { window, times, offsetDelta, sizeMax }: Where,
  ): Written {
    const most = Math.min(linesMax, Math.ceil(sizeMax / recordSizeMin))
    const { from, to, rows, order } = this.#chosen(choice, most)
    const source = this.#load(this.#source, slices.source, window)
    const spans = this.#loadRows(this.#spans, slices.spans, rows, spanWidth)
    const headers = this.#load(this.#headers, slices.headers ?? nothing, headersOf(slices, rows))
    const timestamps =
      slices.timestamps === undefined
        ? 0
        : this.#loadRows(this.#timestamps, slices.timestamps, rows, 1)
    const out = this.#out.byteOffset
    const next = this.#calls.writeRecords(
      spans,
      order,
      from,
      to,
      source.origin,
      source.low,
      source.high,
      headers.origin,
      headers.low,
      headers.high,
      timestamps,
      times.preset,
      times.base,
      offsetDelta,
      out,
      out + Math.min(sizeMax, outSize),
      this.#result.byteOffset,
    )
    return {
      next,
      bytes: this.#out.subarray(0, this.#result.getInt32(0, true)),
      maxTimestampDelta: this.#result.getFloat64(8, true),
    }
  }

  checkRecords(
    bytes: Uint8Array,
    start: number,
    end: number,
    count: number,
  ): CheckedRecords | null {
    const result = this.#result
    result.setInt32(4, 0, true)
    result.setFloat64(8, Number.POSITIVE_INFINITY, true)
    result.setFloat64(16, Number.NEGATIVE_INFINITY, true)
    const source = this.#source.byteOffset
    let at = start
    for (let checked = 0; checked < count; ) {
      const size = Math.min(end - at, windowSize)
      this.#source.set(bytes.subarray(at, at + size))
      const places = [source, source + size, checked, count, result.byteOffset]
      const next = this.#calls.checkRecords(...places)
      if (next === checked) return null
      checked = next
      at += result.getInt32(0, true)
    }
    if (at !== end) return null
    return {
      leastTimestampDelta: result.getFloat64(8, true),
      largestTimestampDelta: result.getFloat64(16, true),
      haveKeys: result.getInt32(4, true) === 0,
    }
  }

  /**
   * The first `most` records of the choice, and the rows that they use. Copies their order into the
   * memory.
   */
  #chosen({ from, to, order = null }: Choice, most: number) {
    let end = Math.min(to, from + most)
    if (order === null) return { from, to: end, rows: { first: from, end }, order: 0 }
    const first = order[from]!
    while (order[end - 1]! - first >= linesMax) end = from + ((end - from) >> 1)
    this.#order.set(order.subarray(from, end))
    // The address that `order[0]` would have.
    const at = this.#order.byteOffset - from * Int32Array.BYTES_PER_ELEMENT
    return { from, to: end, rows: { first, end: order[end - 1]! + 1 }, order: at }
  }

  /**
   * Copies bytes into the memory, unless they are there already. Returns the address that byte 0
   * has or would have, and the part that is there.
   */
  #load(into: Uint8Array, bytes: Uint8Array, { start, end }: { start: number; end: number }) {
    if (this.#has(bytes)) return { origin: bytes.byteOffset, low: 0, high: bytes.length }
    const high = Math.min(end, start + into.length, bytes.length)
    into.set(bytes.subarray(start, high))
    return { origin: into.byteOffset - start, low: start, high }
  }

  /** Copies rows into the memory. Returns the address that row 0 has or would have. */
  #loadRows<T extends Int32Array | Float64Array>(
    into: T,
    numbers: T,
    { first, end }: { first: number; end: number },
    width: number,
  ): number {
    if (this.#has(numbers)) return numbers.byteOffset
    into.set(numbers.subarray(first * width, end * width))
    return into.byteOffset - first * width * into.BYTES_PER_ELEMENT
  }

  #has(view: ArrayBufferView): boolean {
    return view.buffer === this.#buffer
  }

  #bytes(size: number): Uint8Array<ArrayBuffer> {
    return new Uint8Array(this.#buffer, this.#place(size), size)
  }

  #integers(count: number): Int32Array<ArrayBuffer> {
    return new Int32Array(this.#buffer, this.#place(count * 4), count)
  }

  #place(size: number): number {
    const at = this.#end
    this.#end += Math.ceil((size + slack) / slack) * slack
    return at
  }
}

export type Where = {
  /** The part of the source with the first records. At most `windowSize` bytes of it are used. */
  readonly window: { readonly start: number; readonly end: number }
  readonly times: Times
  /** The offset delta of the first record. */
  readonly offsetDelta: number
  /**
   * The room for the records. Each one needs `overheadMax` bytes beside its key, value and headers.
   */
  readonly sizeMax: number
}

let engine: Engine | null = null

function started(): Engine {
  engine ??= new Engine()
  return engine
}

/**
 * Finds the lines of a source from a position on, up to the end of a window. A line ends with a
 * newline, a carriage return, or both. If the window ends between these two, the newline is left
 * over. `beginning` is that of the first line, at most `beginningMax` bytes without a line end.
 */
export function cutLines(
  source: Uint8Array,
  from: number,
  beginning: Uint8Array = nothing,
): LinesOfSource {
  return started().cutLines(source, from, beginning)
}

/**
 * Parses the headers at the beginning of the lines from `cutLines`. `rests` has what follows them.
 * Returns null for lines in other memory, and if a header or its line is not as expected.
 */
export function splitHeaders(
  lines: Lines,
  separators: HeaderSeparators,
): { rests: Lines; headers: Uint8Array } | null {
  return started().splitHeaders(lines, separators)
}

type SplitOptions = {
  readonly isKeyOptional: boolean
  /** The lines are the rests from `splitHeaders`. */
  readonly hasHeaders?: boolean
}

/**
 * Converts the lines from `cutLines` to spans. Without a separator the whole line is the value.
 * Otherwise the key is before the separator and the value after it. Stops at a line without a
 * separator, unless keys are optional. Returns null for lines in other memory.
 */
export function splitLines(
  lines: Lines,
  separator: Uint8Array | null,
  options: SplitOptions,
): { spans: Int32Array; count: number } | null {
  return started().splitLines(lines, separator, options)
}

/**
 * Copies lines from other memory, so that `scanRecords` can parse them. Not if they are too large.
 */
export function loadLines(lines: Lines): Lines {
  return started().loadLines(lines)
}

/**
 * Copies records from other memory in place of the lines, unless they are too large. `writeRecords`
 * would otherwise copy them once for each partition.
 */
export function loadSlices(slices: Slices): Slices {
  return started().loadSlices(slices)
}

/**
 * The rows that `scanRecords` fills. There is one set of them, without headers at first. More rows
 * than that get memory of their own, and the caller has to fill them.
 */
export function recordRows(count: number): RecordRows {
  if (count <= linesMax) return started().recordRows()
  return {
    spans: new Int32Array(count * spanWidth),
    timestamps: new Float64Array(count),
    partitions: new Int32Array(count),
    headers: new HeaderBytes(),
  }
}

/**
 * The first line from number `from` on that has an odd number of quotes, or the number of lines.
 * That is `from` for lines in other memory.
 */
export function findOddQuotes(lines: Lines, from: number): number {
  return started().findLine('findOddQuotes', lines, from)
}

/** The same for a line that starts with a bracket, or with a brace that its end doesn't close. */
export function findUnbalancedLine(lines: Lines, from: number): number {
  return started().findLine('findUnbalancedLine', lines, from)
}

/**
 * A longer view of the source of `cutLines` or `loadLines`, which starts with these bytes. Null for
 * another source, and for too many bytes.
 */
export function prependToLines(source: Uint8Array, bytes: Uint8Array): Uint8Array | null {
  return started().prependToLines(source, bytes)
}

/**
 * Parses records of JSON from number `from` on, and returns the number of the first unusual one.
 * That is `from` for lines in other memory. Replaces the escapes in the lines themselves.
 */
export function scanRecords(lines: Lines, from: number, headers: HeaderBytes): number {
  return started().scanRecords(lines, from, headers)
}

/** Looks for a field in a value that isn't null. `found` gets its place in the record's bytes. */
export function findField(record: ValueOfRecord, path: FieldPath, found: Range): FieldSearch {
  return started().findField(record, path, found)
}

/**
 * Sets the keys of records from number `from` on to a field of their values, by the first of one or
 * two paths that exists. Returns the number of the first record whose key isn't null or a range of
 * its value. That is `from` for records in other memory.
 */
export function findKeys(slices: Slices, from: number, paths: readonly FieldPath[]): number {
  return started().findKeys(slices, from, paths)
}

/** Copies whole lines of CSV for `packRows`, unless they are too large. */
export function loadRows(bytes: Uint8Array): boolean {
  return started().loadRows(bytes)
}

/**
 * Packs the loaded rows between two positions, until one is unusual or has no room. Null if that is
 * the first one. No other function of the engine may have been called since `loadRows`.
 */
export function packRows(
  layout: RowLayout,
  from: number,
  to: number,
  line: number,
): PackedRows | null {
  return started().packRows(layout, from, to, line)
}

/**
 * Encodes the chosen records as in a batch. Stops at a record outside of the window, or without
 * room.
 */
export function writeRecords(slices: Slices, choice: Choice, where: Where): Written {
  return started().writeRecords(slices, choice, where)
}

/**
 * Checks the encoded records between two positions, whose offset deltas must count from 0. Returns
 * null if a record is malformed or unusual, such as one that is larger than a window.
 */
export function checkRecords(
  bytes: Uint8Array,
  start: number,
  end: number,
  count: number,
): CheckedRecords | null {
  return started().checkRecords(bytes, start, end, count)
}

const nothing = new Uint8Array(0)

const isShort = (pattern: Uint8Array): boolean => pattern.length <= patternMax

/**
 * From the first headers of these rows to the last ones: the headers are usually in the order of
 * the rows.
 */
function headersOf(
  { spans, headers = nothing }: Slices,
  { first, end }: { first: number; end: number },
) {
  if (headers.length === 0) return { start: 0, end: 0 }
  const has = (row: number) => spans[row * spanWidth + 4]! > 0
  const endOf = (row: number) => spans[row * spanWidth + 6]!
  let [low, high] = [first, end - 1]
  while (low < end && !has(low)) low++
  if (low === end) return { start: 0, end: 0 }
  while (!has(high)) high--
  return { start: spans[low * spanWidth + 5]!, end: Math.max(endOf(low), endOf(high)) }
}
