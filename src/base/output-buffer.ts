import { copyInto } from './bytes.ts'

const sizeInitial = 64 * 1024

/** A growing buffer for text and bytes that will be written to a file descriptor. */
export class OutputBuffer {
  bytes: Buffer = Buffer.allocUnsafe(sizeInitial)
  length = 0

  slice(source: Uint8Array, start: number, end: number): void {
    const size = end - start
    if (this.length + size > this.bytes.length) this.#grow(size)
    this.length = copyInto(this.bytes, this.length, source, start, end)
  }

  all(source: Uint8Array): void {
    this.slice(source, 0, source.length)
  }

  byte(byte: number): void {
    if (this.length === this.bytes.length) this.#grow(1)
    this.bytes[this.length++] = byte
  }

  /** The buffer, with free space for `size` bytes after `length`. */
  room(size: number): Buffer {
    if (this.length + size > this.bytes.length) this.#grow(size)
    return this.bytes
  }

  text(text: string): void {
    // A UTF-16 code unit takes at most three bytes in UTF-8.
    if (this.length + text.length * 3 > this.bytes.length) this.#grow(text.length * 3)
    this.length += this.bytes.write(text, this.length)
  }

  /** Returns the content. What follows goes to the memory of `next`. */
  take(next: Buffer = Buffer.allocUnsafe(Math.max(sizeInitial, this.bytes.length))): Buffer {
    const taken = this.bytes.subarray(0, this.length)
    this.bytes = next
    this.length = 0
    return taken
  }

  #grow(size: number): void {
    const bigger = Buffer.allocUnsafe(Math.max(this.bytes.length * 2, this.length + size))
    this.bytes.copy(bigger, 0, 0, this.length)
    this.bytes = bigger
  }
}
