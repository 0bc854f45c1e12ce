import { KafkaError } from './errors.ts'
import { readShortString, readUuid, shortStringMax } from './interned.ts'

/** The length of a string is an int16. Kafka also enforces this maximum in flexible versions. */
export const stringBytesMax = 0x7fff

// The maximum size of one decoded message, in words of about 32 bytes. Without it a frame full of
// empty structs could grow to fifty times its size. A hundred megabytes of records are only a few
// words.
const wordsMax = 8_000_000

/** Reads the protocol's types from one buffer. Throws if a value does not fit inside it. */
export class Reader {
  readonly buffer: Buffer
  /** A view of the same bytes. V8 reads numbers fastest from a DataView. */
  readonly view: DataView
  position: number
  #words = 0
  #last: Repeated | undefined

  constructor(bytes: Uint8Array, position = 0) {
    const { buffer, byteOffset, length } = bytes
    this.buffer = Buffer.isBuffer(bytes) ? bytes : Buffer.from(buffer, byteOffset, length)
    this.view = new DataView(buffer, byteOffset, length)
    this.position = position
  }

  get remaining(): number {
    return this.buffer.length - this.position
  }

  int8(): number {
    return this.view.getInt8(this.take(1))
  }

  int16(): number {
    return this.view.getInt16(this.take(2))
  }

  int32(): number {
    return this.view.getInt32(this.take(4))
  }

  /** The bits of an int32, as an unsigned number. */
  uvarint(): number {
    const { buffer } = this
    let at = this.position
    let value = 0
    for (let shift = 0; shift <= 28; shift += 7) {
      // After the end this is `undefined`, which counts as 0. The check below throws then.
      const byte = buffer[at++]!
      value |= (byte & 0x7f) << shift
      if (byte < 0x80) {
        this.position = at
        return value >>> 0
      }
      if (at > buffer.length) throw malformed('the bytes end inside a varint')
    }
    throw malformed('a varint of more than 5 bytes')
  }

  string(length: number): string {
    if (length > stringBytesMax) throw malformed(`a string of ${length} bytes`)
    const at = this.take(length)
    if (length <= shortStringMax) return readShortString(this.buffer, at, length)
    const text = this.buffer.utf8Slice(at, at + length)
    // Each invalid byte becomes three, and then the string could not be written again.
    if (3 * length > stringBytesMax && Buffer.byteLength(text) > stringBytesMax) {
      throw malformed(`a string of ${length} bytes that are not UTF-8`)
    }
    return text
  }

  uuidAt(at: number): string {
    return readUuid(this.buffer, this.view, at)
  }

  bytes(length: number): Uint8Array {
    const at = this.take(length)
    return this.buffer.subarray(at, at + length)
  }

  /**
   * Reads the number of elements of an array. An element needs at least `bytesMin` bytes here and
   * `words` words in memory. Throws before anything is allocated if they cannot fit.
   */
  count(count: number, bytesMin: number, words: number): number {
    if (count * bytesMin > this.remaining) {
      throw malformed(`an array of ${count} elements in ${this.remaining} bytes`)
    }
    this.#words += 1 + count * words
    if (this.#words > wordsMax) throw malformed('more elements than fit into memory')
    return count
  }

  /**
   * Calls `read`, or returns the previous value if the bytes are the same. The caller must not
   * change the value.
   */
  repeated<T>(read: (reader: Reader) => T): T {
    const { buffer, position } = this
    const last = this.#last
    if (last?.read === read && this.remaining >= last.end - last.start) {
      const end = position + last.end - last.start
      if (buffer.compare(buffer, last.start, last.end, position, end) === 0) {
        this.position = end
        return last.value as T
      }
    }
    const value = read(this)
    this.#last = { read, start: position, end: this.position, value }
    return value
  }

  /** Skips `size` bytes and returns the position where they start. */
  take(size: number): number {
    const at = this.position
    const end = at + size
    if (size < 0 || end > this.buffer.length) {
      throw malformed(
        `${size} bytes expected at ${at}, but only ${this.buffer.length - at} are left`,
      )
    }
    this.position = end
    return at
  }
}

type Repeated = { read: (reader: Reader) => unknown; start: number; end: number; value: unknown }

export function malformed(what: string): KafkaError {
  return new KafkaError('INVALID_REQUEST', `malformed message: ${what}`)
}
