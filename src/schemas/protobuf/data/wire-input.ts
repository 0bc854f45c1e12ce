/** Protobuf's binary format: https://protobuf.dev/programming-guides/encoding/ */
import { DataError, LimitError } from '../../format.ts'

export const wireTypes = { varint: 0, fixed64: 1, bytes: 2, groupStart: 3, groupEnd: 4, fixed32: 5 }

/** Messages in messages. Protobuf's own libraries have the same limit. */
export const depthMax = 100

/**
 * The fields of all messages in a record, set or not. A message without content takes two bytes,
 * but JSON shows all its fields.
 */
export const fieldsMax = 5_000_000

const decoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true })

/** Reads from a record. Nothing is allocated for a length before it is known to be there. */
export class WireInput {
  readonly #bytes: Buffer
  #at = 0
  #end: number
  #fields = 0
  readonly #fieldsMax: number

  constructor(bytes: Uint8Array, fieldsMax: number) {
    this.#fieldsMax = fieldsMax
    this.#bytes = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength)
    this.#end = bytes.length
  }

  get isAtEnd(): boolean {
    return this.#at >= this.#end
  }

  get position(): number {
    return this.#at
  }

  /** The bytes that have been read since `start`. */
  since(start: number): Buffer {
    return this.#bytes.subarray(start, this.#at)
  }

  countFields(count: number): void {
    this.#fields += count
    if (this.#fields <= this.#fieldsMax) return
    throw new LimitError(`more than ${this.#fieldsMax} fields in one record`)
  }

  /** Reads a message, or packed values, that have their length in front. */
  within<T>(read: () => T): T {
    const length = this.#length()
    const outerEnd = this.#end
    this.#end = this.#at + length
    const value = read()
    this.#end = outerEnd
    return value
  }

  /** An unsigned number of 64 bits. It is a bigint if a number may not be able to hold it. */
  varint(): number | bigint {
    let value = 0
    let scale = 1
    for (let count = 0; count < 7; count++) {
      const byte = this.#byte()
      value += (byte & 0x7f) * scale
      if (byte < 0x80) return value
      scale *= 0x80
    }
    let wide = BigInt(value)
    for (let shift = 49n; shift < 70n; shift += 7n) {
      const byte = this.#byte()
      wide |= BigInt(byte & 0x7f) << shift
      if (byte < 0x80) return BigInt.asUintN(64, wide)
    }
    throw new DataError('a number has more than 10 bytes')
  }

  fixed32(): number {
    return this.#bytes.readUInt32LE(this.#skip(4))
  }

  fixed64(): bigint {
    return this.#bytes.readBigUInt64LE(this.#skip(8))
  }

  float(): number {
    return this.#bytes.readFloatLE(this.#skip(4))
  }

  double(): number {
    return this.#bytes.readDoubleLE(this.#skip(8))
  }

  bytes(): Buffer {
    const length = this.#length()
    const start = this.#skip(length)
    return this.#bytes.subarray(start, start + length)
  }

  string(): string {
    const start = this.#skip(this.#length())
    const text = this.#bytes.toString('utf8', start, this.#at)
    // The character stands for bytes that are no text, or for itself.
    if (text.includes('\ufffd')) {
      try {
        decoder.decode(this.#bytes.subarray(start, this.#at))
      } catch {
        throw new DataError('a string is not UTF-8')
      }
    }
    return text
  }

  /** Skips the value of an unknown field. */
  skip(wireType: number, number: number, depth = 0): void {
    if (wireType === wireTypes.varint) this.varint()
    else if (wireType === wireTypes.fixed64) this.#skip(8)
    else if (wireType === wireTypes.bytes) this.#skip(this.#length())
    else if (wireType === wireTypes.fixed32) this.#skip(4)
    else if (wireType === wireTypes.groupStart) this.#skipGroup(number, depth + 1)
    else throw new DataError(`field ${number} has the unknown wire type ${wireType}`)
  }

  /** The number of the next field, and how its value is written. */
  tag(): { number: number; wireType: number } {
    const tag = Number(this.varint())
    const number = Math.floor(tag / 8)
    if (number === 0 || number > 0x1fffffff)
      throw new DataError(`no field has the number ${number}`)
    return { number, wireType: tag % 8 }
  }

  #skipGroup(group: number, depth: number): void {
    if (depth > depthMax) throw new LimitError(`more than ${depthMax} levels of messages`)
    for (;;) {
      const { number, wireType } = this.tag()
      if (wireType === wireTypes.groupEnd && number === group) return
      this.skip(wireType, number, depth)
    }
  }

  #length(): number {
    const length = Number(this.varint())
    const left = this.#end - this.#at
    if (length <= left) return length
    throw new DataError(`a value of ${length} bytes, but only ${left} are left`)
  }

  #byte(): number {
    return this.#bytes[this.#skip(1)]!
  }

  /** Returns the position before. */
  #skip(length: number): number {
    const start = this.#at
    if (this.#end - start < length) throw new DataError('the data ends inside a value')
    this.#at = start + length
    return start
  }
}
