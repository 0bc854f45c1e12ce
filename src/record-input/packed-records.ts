/**
 * Records that aren't slices of the input, such as CSV rows or encoded values. They're packed one
 * after another, so that they take the same path as lines:
 *
 * | size | line | keySize | valueSize | headerCount | partition | time | value | key | headers |
 *
 * The time is a float64, and the other numbers are int32. A size of −1 is null.
 */
import { copyInto } from '../base/bytes.ts'
import { encodeHeaders, type Header } from '../protocol/batch/headers.ts'
import { spanWidth } from '../protocol/batch/spans.ts'
import type { CutLines, Cutter, Parts, Taken } from './parts.ts'

const [lineAt, keySizeAt, valueSizeAt, headerCountAt, partitionAt, timestampAt] = [
  4, 8, 12, 16, 20, 24,
]
const prefixBytes = 32

/** A string is stored as UTF-8. */
export type Part = Uint8Array | string | null

export interface NewRecord {
  readonly key: Part
  readonly value: Part
  readonly headers?: readonly Header[]
  readonly timestamp?: number | null
  readonly partition?: number | null
}

const viewOf = ({ buffer, byteOffset, length }: Uint8Array): DataView =>
  new DataView(buffer, byteOffset, length)

export class RecordPacker {
  #bytes = Buffer.allocUnsafeSlow(4096)
  #view = viewOf(this.#bytes)
  #length = 0
  #count = 0

  get count(): number {
    return this.#count
  }

  add({ key, value, headers = [], timestamp, partition }: NewRecord, line: number): void {
    const start = this.#open(line, timestamp ?? -1, partition ?? -1)
    this.#addPart(value, start + valueSizeAt)
    this.#addPart(key, start + keySizeAt)
    if (headers.length > 0) this.#addBytes(encodeHeaders(headers))
    this.#close(start, headers.length)
  }

  /** Adds a record of `taken`. A key or value that is undefined stays as it is. */
  addFrom(taken: Taken, index: number, line: number, key?: Part, value?: Part): void {
    const { source, spans, headers, timestamps } = taken.slices
    const at = index * spanWidth
    const start = this.#open(line, timestamps?.[index] ?? -1, taken.partitions?.[index] ?? -1)
    if (value !== undefined) this.#addPart(value, start + valueSizeAt)
    else this.#addRange(source, spans[at + 2]!, spans[at + 3]!, start + valueSizeAt)
    if (key === undefined) this.#addRange(source, spans[at]!, spans[at + 1]!, start + keySizeAt)
    else this.#addPart(key, start + keySizeAt)
    if (spans[at + 4]! > 0) this.#addBytes(headers!, spans[at + 5], spans[at + 6])
    this.#close(start, spans[at + 4]!)
  }

  /** Adds records that the engine has packed. */
  addPacked(bytes: Uint8Array, count: number): void {
    this.#addBytes(bytes)
    this.#count += count
  }

  /** Removes the records. The result is valid until the next one is added. */
  take(): CutLines {
    const lines = listRecords(this.#bytes.subarray(0, this.#length), this.#count)
    this.#length = 0
    this.#count = 0
    return lines
  }

  #open(line: number, timestamp: number, partition: number): number {
    this.#reserve(prefixBytes)
    const start = this.#length
    this.#view.setInt32(start + lineAt, line, true)
    this.#view.setInt32(start + partitionAt, partition, true)
    this.#view.setFloat64(start + timestampAt, timestamp, true)
    this.#length += prefixBytes
    return start
  }

  #close(start: number, headerCount: number): void {
    this.#view.setInt32(start, this.#length - start, true)
    this.#view.setInt32(start + headerCountAt, headerCount, true)
    this.#count++
  }

  #addPart(part: Part, sizeAt: number): void {
    const start = this.#length
    if (typeof part === 'string') {
      this.#reserve(3 * part.length)
      this.#length += this.#bytes.write(part, start)
    } else if (part !== null) this.#addBytes(part)
    this.#view.setInt32(sizeAt, part === null ? -1 : this.#length - start, true)
  }

  #addRange(source: Uint8Array, start: number, end: number, sizeAt: number): void {
    if (start >= 0) this.#addBytes(source, start, end)
    this.#view.setInt32(sizeAt, start < 0 ? -1 : end - start, true)
  }

  #addBytes(source: Uint8Array, start = 0, end = source.length): void {
    this.#reserve(end - start)
    this.#length = copyInto(this.#bytes, this.#length, source, start, end)
  }

  #reserve(size: number): void {
    if (this.#length + size <= this.#bytes.length) return
    const larger = Buffer.allocUnsafeSlow(Math.max(2 * this.#bytes.length, this.#length + size))
    this.#bytes.copy(larger, 0, 0, this.#length)
    this.#bytes = larger
    this.#view = viewOf(larger)
  }
}

function listRecords(source: Uint8Array, count: number): CutLines {
  const view = viewOf(source)
  const bounds = new Int32Array(count * 2)
  const numbers = new Int32Array(count)
  for (let i = 0, at = 0; i < count; i++) {
    numbers[i] = view.getInt32(at + lineAt, true)
    bounds[i * 2] = at
    at += view.getInt32(at, true)
    bounds[i * 2 + 1] = at
  }
  return { source, bounds, count, numbers }
}

/** For an input in which each chunk is a `source` from `RecordPacker.take`. */
export const packedCutter: Cutter = {
  *push(chunk) {
    const view = viewOf(chunk)
    let count = 0
    for (let at = 0; at < chunk.length; at += view.getInt32(at, true)) count++
    if (count > 0) yield listRecords(chunk, count)
  },
  finish: () => null,
  ensureFits() {},
  clone: () => packedCutter,
}

export const packedParts: Parts = {
  take({ source, bounds, count }) {
    const view = viewOf(source)
    const spans = new Int32Array(count * spanWidth)
    const timestamps = new Float64Array(count)
    const partitions = new Int32Array(count)
    for (let i = 0; i < count; i++) {
      const start = bounds[i * 2]!
      const at = i * spanWidth
      const keySize = view.getInt32(start + keySizeAt, true)
      const valueSize = view.getInt32(start + valueSizeAt, true)
      const keyStart = start + prefixBytes + Math.max(valueSize, 0)
      const headersStart = keyStart + Math.max(keySize, 0)
      spans[at] = keySize < 0 ? -1 : keyStart
      spans[at + 1] = keySize < 0 ? -1 : headersStart
      spans[at + 2] = valueSize < 0 ? -1 : start + prefixBytes
      spans[at + 3] = valueSize < 0 ? -1 : keyStart
      spans[at + 4] = view.getInt32(start + headerCountAt, true)
      spans[at + 5] = headersStart
      spans[at + 6] = bounds[i * 2 + 1]!
      timestamps[i] = view.getFloat64(start + timestampAt, true)
      partitions[i] = view.getInt32(start + partitionAt, true)
    }
    return { slices: { source, spans, count, headers: source, timestamps }, partitions }
  },
}

/** Calls `add` for each index until it throws. Its error becomes the fault after the records. */
export function packEach(
  packer: RecordPacker,
  { count, fault }: { count: number; fault?: unknown },
  add: (index: number) => void,
): Taken {
  let firstFault = fault
  try {
    for (let index = 0; index < count; index++) add(index)
  } catch (error) {
    firstFault = error
  }
  return { ...packedParts.take(packer.take()), fault: firstFault }
}
