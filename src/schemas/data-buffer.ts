import { copyInto } from '../base/bytes.ts'
import { OutputBuffer } from '../base/output-buffer.ts'

/** From this length on, Node's encoder is faster than a loop, although each call of it is slow. */
const nativeTextMin = 64

/** Collects the data of one record, whose values are mostly short. */
export class DataBuffer extends OutputBuffer {
  /** Writes a byte and then a text, provided that the text is short and ASCII. */
  tryAscii(first: number, text: string): boolean {
    const { length } = text
    if (length >= nativeTextMin) return false
    const bytes = this.room(length + 1)
    const start = this.length + 1
    for (let i = 0; i < length; i++) {
      const code = text.charCodeAt(i)
      if (code > 0x7f) return false
      bytes[start + i] = code
    }
    bytes[start - 1] = first
    this.length = start + length
    return true
  }

  copy(): Buffer {
    const copy = Buffer.allocUnsafe(this.length)
    copyInto(copy, 0, this.bytes, 0, this.length)
    return copy
  }
}
