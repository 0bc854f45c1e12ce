import { copyInto } from '../../base/bytes.ts'
import { writeVarint } from '../../base/varint.ts'
import { encodeHeaders, type Header } from './headers.ts'

const varintMax = 5

/** The encoded headers of many records in one buffer, for `Slices`. */
export class HeaderBytes {
  bytes: Buffer
  length = 0

  /** It moves to a larger buffer when this one is full. */
  constructor(bytes: Buffer = Buffer.allocUnsafe(4096)) {
    this.bytes = bytes
  }

  clear(): void {
    this.length = 0
  }

  /** Appends a header's key or value. A start of −1 is null. */
  part(source: Uint8Array, start: number, end: number): void {
    const size = start < 0 ? -1 : end - start
    this.#reserve(size + varintMax)
    this.length = writeVarint(this.bytes, this.length, size)
    if (size > 0) this.length = copyInto(this.bytes, this.length, source, start, end)
  }

  all(headers: readonly Header[]): void {
    const bytes = encodeHeaders(headers)
    this.encoded(bytes, 0, bytes.length)
  }

  /** Appends headers that are encoded already. */
  encoded(source: Uint8Array, start: number, end: number): void {
    this.#reserve(end - start)
    this.length = copyInto(this.bytes, this.length, source, start, end)
  }

  #reserve(size: number): void {
    if (this.length + size <= this.bytes.length) return
    const bigger = Buffer.allocUnsafe(Math.max(this.bytes.length * 2, this.length + size))
    this.bytes.copy(bigger, 0, 0, this.length)
    this.bytes = bigger
  }
}
