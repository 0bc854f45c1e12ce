import {
  type Place,
  readVarint,
  readVarlong,
  readVarlongExactly,
  VarintError,
} from '../../base/varint.ts'
import { codecById, decompressedBytesMax } from './compression/codecs.ts'
import { skipHeaders } from './headers.ts'
import { invalid } from './invalid.ts'
import {
  baseOffsetOf,
  baseTimestampOf,
  codecIdOf,
  countOf,
  headerSize,
  magicOf,
  maxTimestampOf,
  sizeOf,
  timestampTypeOf,
} from './layout.ts'
import { type LegacyMessage, legacyMessages } from './legacy.ts'

/** The record that a cursor has reached, or one with other parts in the same form. */
export type CurrentRecord = Pick<
  RecordCursor,
  | 'bytes'
  | 'appendTime'
  | 'keyStart'
  | 'keyEnd'
  | 'valueStart'
  | 'valueEnd'
  | 'headerCount'
  | 'headersStart'
  | 'headersEnd'
  | 'offset'
  | 'timestamp'
>

/**
 * Iterates over the records of a batch of magic 2. No record becomes an object: after `next()` the
 * fields say where the parts of the record are in `bytes`. The start and end of a null part are −1.
 *
 *  | length | attributes | timestampDelta | offsetDelta | keyLength | key | valueLength | value | …
 *    varint   int8 (0)     varlong          varint        varint            varint
 *
 *  … | headerCount | headers …        a header:  | keyLength | key (UTF-8) | valueLength | value |
 *      varint                                      varint                    varint
 *
 * A length of −1 is null. As in Kafka, any negative length is null, except that of a header's key.
 */
export class RecordCursor implements Place {
  /** The bytes of the batch, or the decompressed records. */
  bytes: Uint8Array = nothing
  position = 0
  end = 0

  /** The number of records. */
  count = 0
  baseOffset = 0n
  baseTimestamp = 0n
  /** The time of all records if the batch has LogAppendTime, else null. */
  appendTime: bigint | null = null
  /** A new object for each batch, even if it has the same memory. Null in the old formats. */
  batch: object | null = null

  /** The fields from here on belong to the current record. */
  offsetDelta = 0
  /** Exact up to 2⁵³. `timestamp()` is always exact. */
  timestampDelta = 0
  keyStart = -1
  keyEnd = -1
  valueStart = -1
  valueEnd = -1
  headerCount = 0
  headersStart = 0
  headersEnd = 0

  readonly #decompressedBytesMax: number
  #read = 0
  #start = 0
  #timestampAt = 0
  #limit: bigint | null = null
  #limitDelta = 0
  #legacy: readonly LegacyMessage[] | null = null

  constructor(limits: { decompressedBytesMax?: number } = {}) {
    this.#decompressedBytesMax = limits.decompressedBytesMax ?? decompressedBytesMax
  }

  /**
   * Moves before the first record of the batch at this position. The batch must be complete (see
   * `batches`), and can have any magic.
   */
  open(bytes: Uint8Array, at = 0): this {
    this.#read = 0
    this.#limit = null
    if (magicOf(bytes, at) < 2) return this.#openLegacy(bytes, at)
    this.#legacy = null
    this.batch = {}
    this.count = countOf(bytes, at)
    if (this.count < 0) {
      throw invalid(`Found invalid record count ${this.count} in magic v2 batch`)
    }
    this.baseOffset = baseOffsetOf(bytes, at)
    this.baseTimestamp = baseTimestampOf(bytes, at)
    this.appendTime =
      timestampTypeOf(bytes, at) === 'LogAppendTime' ? maxTimestampOf(bytes, at) : null
    const recordsStart = at + headerSize
    const recordsEnd = at + sizeOf(bytes, at)
    const codecId = codecIdOf(bytes, at)
    if (codecId === 0 || this.count === 0) {
      this.bytes = bytes
      this.position = this.#start = recordsStart
      this.end = recordsEnd
      return this
    }
    this.bytes = codecById(codecId).decompress(
      bytes.subarray(recordsStart, recordsEnd),
      this.#decompressedBytesMax,
    )
    this.position = this.#start = 0
    this.end = this.bytes.length
    return this
  }

  /** Moves before the first record again, without another decompression. */
  rewind(): this {
    this.#read = 0
    this.position = this.#start
    return this
  }

  /**
   * Moves to the next record. Returns false after the last one. Throws INVALID_RECORD with Kafka's
   * message for a malformed record.
   */
  next(): boolean {
    if (this.#read === this.count) return false
    if (this.#legacy !== null) this.#nextLegacy(this.#legacy[this.#read]!)
    else if (!this.#nextSimple()) this.#nextRecord()
    this.#read++
    if (this.#read === this.count && this.position !== this.end) {
      throw invalid('Incorrect declared batch size, records still remaining in file')
    }
    return true
  }

  /** Whether `offset() >= limit`, without a bigint for each record. */
  hasReached(limit: bigint): boolean {
    if (limit !== this.#limit) {
      this.#limit = limit
      this.#limitDelta = Number(limit - this.baseOffset)
    }
    return this.offsetDelta >= this.#limitDelta
  }

  offset(): bigint {
    if (this.#legacy !== null) return this.#legacy[this.#read - 1]!.offset
    return this.baseOffset + BigInt(this.offsetDelta)
  }

  /**
   * −1 if the format (magic 0) or the producer gave no time. As in Java, an overflow of the int64
   * wraps.
   */
  timestamp(): bigint {
    if (this.appendTime !== null) return this.appendTime
    if (this.#legacy !== null) return this.#legacy[this.#read - 1]!.timestamp
    const delta = Number.isSafeInteger(this.timestampDelta)
      ? BigInt(this.timestampDelta)
      : readVarlongExactly({ bytes: this.bytes, position: this.#timestampAt, end: this.end })
    return BigInt.asIntN(64, this.baseTimestamp + delta)
  }

  /**
   * Reads a record like almost all others: lengths and offset of at most three bytes, a time of at
   * most two, only short headers, and no malformed part. Using only local variables halves the
   * time. `#nextRecord` reads any other record, and reports errors.
   */
  #nextSimple(): boolean {
    const { bytes, end } = this
    let at = this.position
    if (end - at < simpleMin) return false
    let raw = bytes[at++]!
    if (raw > 0x7f) raw = (raw & 0x7f) | (bytes[at++]! << 7)
    if (raw > 0x3fff) raw = (raw & 0x3fff) | (bytes[at++]! << 14)
    const recordEnd = at + (raw >>> 1)
    if (raw > 0x1fffff || (raw & 1) !== 0 || recordEnd > end) return false
    const timestampAt = ++at
    let rawTimestamp = bytes[at++]!
    if (rawTimestamp > 0x7f) rawTimestamp = (rawTimestamp & 0x7f) | (bytes[at++]! << 7)
    let rawOffset = bytes[at++]!
    if (rawOffset > 0x7f) rawOffset = (rawOffset & 0x7f) | (bytes[at++]! << 7)
    if (rawOffset > 0x3fff) rawOffset = (rawOffset & 0x3fff) | (bytes[at++]! << 14)
    let rawKey = bytes[at++]!
    if (rawKey > 0x7f) rawKey = (rawKey & 0x7f) | (bytes[at++]! << 7)
    if (rawTimestamp > 0x3fff || rawOffset > 0x1fffff || rawKey > 0x3fff) return false
    const keyStart = at
    if ((rawKey & 1) === 0) at += rawKey >>> 1
    const keyEnd = at
    let rawValue = bytes[at++]!
    if (rawValue > 0x7f) rawValue = (rawValue & 0x7f) | (bytes[at++]! << 7)
    if (rawValue > 0x3fff) rawValue = (rawValue & 0x3fff) | (bytes[at++]! << 14)
    const valueStart = at
    if ((rawValue & 1) === 0) at += rawValue >>> 1
    const rawCount = bytes[at]!
    if (rawValue > 0x1fffff || (rawCount & 0x81) !== 0) return false
    let next = at + 1
    for (let left = rawCount; left > 0; left -= 2) {
      const rawName = bytes[next]!
      next += 1 + (rawName >>> 1)
      const rawSize = bytes[next]!
      if (((rawName & 1) | ((rawName | rawSize) & 0x80)) !== 0 || next >= recordEnd) return false
      next += 1 + ((rawSize & 1) === 0 ? rawSize >>> 1 : 0)
    }
    if (next !== recordEnd) return false
    const keyed = (rawKey & 1) === 0
    const valued = (rawValue & 1) === 0
    this.position = this.headersEnd = recordEnd
    this.headersStart = at + 1
    this.headerCount = rawCount >>> 1
    this.timestampDelta = (rawTimestamp >>> 1) ^ -(rawTimestamp & 1)
    this.offsetDelta = (rawOffset >>> 1) ^ -(rawOffset & 1)
    this.keyStart = keyed ? keyStart : -1
    this.keyEnd = keyed ? keyEnd : -1
    this.valueStart = valued ? valueStart : -1
    this.valueEnd = valued ? at : -1
    this.#timestampAt = timestampAt
    return true
  }

  #nextRecord(): void {
    const size = this.#recordSize()
    const start = this.position
    const { end } = this
    if (size > end - start) {
      throw invalid(
        `Invalid record size: expected ${size} bytes in record payload, but instead the buffer has only ${end - start} remaining bytes.`,
      )
    }
    try {
      this.position = this.#timestampAt = start + 1
      this.timestampDelta = readVarlong(this)
      this.offsetDelta = readVarint(this)
      const keySize = readVarint(this)
      this.keyStart = keySize < 0 ? -1 : this.position
      if (keySize > 0) this.position += keySize
      this.keyEnd = keySize < 0 ? -1 : this.position
      const valueSize = readVarint(this)
      this.valueStart = valueSize < 0 ? -1 : this.position
      if (valueSize > 0) this.position += valueSize
      this.valueEnd = valueSize < 0 ? -1 : this.position
      this.headerCount = readVarint(this)
      this.headersStart = this.position
      if (this.headerCount !== 0) skipHeaders(this, this.headerCount)
      this.headersEnd = this.position
    } catch (error) {
      if (error instanceof VarintError) throw invalid('Found invalid record structure', error)
      throw error
    }
    if (this.position - start !== size) {
      throw invalid(
        `Invalid record size: expected to read ${size} bytes in record payload, but instead read ${this.position - start}`,
      )
    }
  }

  #recordSize(): number {
    try {
      return readVarint(this)
    } catch (error) {
      if (!(error instanceof VarintError)) throw error
      throw invalid(
        error.fault === 'underflow'
          ? 'Incorrect declared batch size, premature EOF reached'
          : 'Varint is too long, the most significant bit in the 5th byte is set',
        error,
      )
    }
  }

  #openLegacy(bytes: Uint8Array, at: number): this {
    const { messages, source, appendTime } = legacyMessages(bytes, at, this.#decompressedBytesMax)
    this.#legacy = messages
    this.batch = null
    this.bytes = source
    this.position = this.#start = this.end = source.length
    this.count = messages.length
    this.baseOffset = messages[0]!.offset
    this.baseTimestamp = messages[0]!.timestamp
    this.appendTime = appendTime
    return this
  }

  #nextLegacy(message: LegacyMessage): void {
    this.offsetDelta = Number(message.offset - this.baseOffset)
    this.timestampDelta = Number(message.timestamp - this.baseTimestamp)
    this.keyStart = message.keyStart
    this.keyEnd = message.keyEnd
    this.valueStart = message.valueStart
    this.valueEnd = message.valueEnd
    this.headerCount = 0
    this.headersStart = this.headersEnd = Math.max(message.keyEnd, message.valueEnd, 0)
  }
}

const nothing = new Uint8Array(0)
/**
 * The maximum size of a simple record's varints before its key. With this many bytes left they need
 * no check of the bounds.
 */
const simpleMin = 16
