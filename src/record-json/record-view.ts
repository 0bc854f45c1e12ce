import { copyInto, int32At } from '../base/bytes.ts'
import type { CurrentRecord } from '../protocol/batch/cursor.ts'

/** A record for formatters and filters. The cursor is at the record. */
export type RecordView = {
  readonly topic: string
  readonly partition: number
  /** The leader epoch of the batch. −1 in formats without one. */
  readonly leaderEpoch: number
  readonly cursor: CurrentRecord
  /** Set if a share group has delivered the record. */
  readonly deliveryCount?: number
  /** Set if the value was decoded. */
  readonly schema?: SchemaName | undefined
  /** Set if the key was decoded. */
  readonly keySchema?: SchemaName | undefined
  /** The format that the user chose, if the part was decoded with it. */
  readonly keyFormat?: string | undefined
  readonly valueFormat?: string | undefined
  /** Set if the key or the value was decoded with a registry. */
  readonly origins?: Origins | undefined
}

/** For each decoded part, returns the JSON with which a producer can restore its bytes. */
export type Origins = { readonly [part in 'key' | 'value']: (() => string) | undefined } & {
  /** Whether a producer can restore the bytes from the subject of the topic alone. */
  readonly areImplied: () => boolean
}

export interface SchemaName {
  /** The short name and the version, such as `Order v3`. */
  readonly title: string
  /** Where the registry has it. */
  readonly subject: string
  /** Older registries do not name it. */
  readonly version: number | undefined
}

/** The shortest header that names a schema: `_schema_id`, and a guid of 16 bytes. */
const headerMin = 26
/** The name with its encoded length, so that a header which merely mentions it doesn't count. */
const valueIdHeader = Buffer.from('\x22__value_schema_id')

/** A quick test, without the registry. False is certain. */
export function mayHaveSchema(record: CurrentRecord): boolean {
  const { bytes, keyStart, valueStart, headersStart, headersEnd } = record
  return (
    (valueStart >= 0 && bytes[valueStart] === 0) ||
    (keyStart >= 0 && bytes[keyStart] === 0) ||
    headersEnd - headersStart > headerMin
  )
}

/** Whether the value names a schema, in its first five bytes or in a header, and is still bytes. */
export function hasUndecodedValue({ cursor, schema, valueFormat }: RecordView): boolean {
  const { bytes, valueStart, valueEnd, headersStart, headersEnd } = cursor
  if (valueStart < 0 || schema !== undefined) return false
  // Hex only spells the same bytes.
  if (valueFormat === 'hex') {
    const start = String.fromCharCode(
      ...bytes.subarray(valueStart, Math.min(valueStart + 10, valueEnd)),
    )
    if (/^00(?!0{8})[0-7].{7}/.test(start)) return true
  } else if (valueFormat !== undefined) return false
  const hasPrefix = valueEnd - valueStart >= 5 && bytes[valueStart] === 0
  if (hasPrefix && int32At(bytes, valueStart + 1) > 0) return true
  const size = headersEnd - headersStart
  return (
    size > headerMin &&
    Buffer.from(bytes.buffer, bytes.byteOffset + headersStart, size).includes(valueIdHeader)
  )
}

export interface DecodingUse {
  /** Whether the record waits for a retry of a failed registry, instead of staying as bytes. */
  readonly awaitsRetry: boolean
}

/** A record that is only shown can stay as bytes, but a filter would miss it. */
export const forFilter: DecodingUse = { awaitsRetry: true }

/** Finds the schemas of records. */
export interface RecordDecoder {
  mayHaveSchema(record: CurrentRecord): boolean
  /** The names of the formats that the user chose. A form writes in them. */
  readonly formatNames?: { readonly [side in 'key' | 'value']: string | undefined }
  /** Set if keys have a format. Rewrites a key that a user has typed the way it is decoded. */
  readonly normalizeKey?: (text: string) => string
  /**
   * The record with JSON in place of the parts that have a schema. A record without a known schema
   * is returned itself. A promise means that the schema must be fetched first.
   */
  decode(record: RecordView, use?: DecodingUse): RecordView | Promise<RecordView>
  /**
   * Why a record that names a schema is not decoded, as a sentence without its full stop. Null if
   * it names none, or was decoded. Call `decode` first. `only` leaves out the key.
   */
  problemOf(record: RecordView, only?: 'value'): string | null
  /**
   * The registry's error, if that has left a part of this result of `decode` undecoded. Null if the
   * registry doesn't know the ID, or if the part doesn't fit its schema.
   */
  findFailure?(decoded: RecordView): string | null
  /** Whether a record needed the cluster's own registry, which has lost its port. */
  lacksRegistry?(): boolean
  /** For consoles, which run for days: forgets old schemas, and retries a failed registry. */
  refresh(): void
}

type Part = Uint8Array | string | null

type Parts = {
  readonly key: Part
  readonly value: Part
  readonly schema: SchemaName | undefined
  readonly keySchema: SchemaName | undefined
} & Pick<RecordView, 'origins' | 'keyFormat' | 'valueFormat'>

/** The same record with another key and value. */
export function withParts(
  { topic, partition, leaderEpoch, cursor }: RecordView,
  { key, value, schema, keySchema, origins, keyFormat, valueFormat }: Parts,
): RecordView {
  const keySize = sizeOf(key)
  const headersStart = keySize + sizeOf(value)
  const headersEnd = headersStart + cursor.headersEnd - cursor.headersStart
  const bytes = Buffer.allocUnsafe(headersEnd)
  write(bytes, 0, key)
  write(bytes, keySize, value)
  copyInto(bytes, headersStart, cursor.bytes, cursor.headersStart, cursor.headersEnd)
  return {
    topic,
    partition,
    leaderEpoch,
    schema,
    keySchema,
    origins,
    keyFormat,
    valueFormat,
    cursor: new OwnRecord(cursor, bytes, {
      keyEnd: key === null ? -1 : keySize,
      valueStart: value === null ? -1 : keySize,
      headersStart,
    }),
  }
}

/** Keeps its parts when the cursor moves on. */
class OwnRecord implements CurrentRecord {
  readonly bytes: Uint8Array
  readonly appendTime: bigint | null
  readonly keyStart: number
  readonly keyEnd: number
  readonly valueStart: number
  readonly valueEnd: number
  readonly headerCount: number
  readonly headersStart: number
  readonly headersEnd: number
  readonly #offset: bigint
  readonly #timestamp: bigint

  constructor(
    cursor: CurrentRecord,
    bytes: Uint8Array,
    {
      keyEnd,
      valueStart,
      headersStart,
    }: Pick<CurrentRecord, 'keyEnd' | 'valueStart' | 'headersStart'>,
  ) {
    this.bytes = bytes
    this.appendTime = cursor.appendTime
    this.keyStart = keyEnd < 0 ? -1 : 0
    this.keyEnd = keyEnd
    this.valueStart = valueStart
    this.valueEnd = valueStart < 0 ? -1 : headersStart
    this.headerCount = cursor.headerCount
    this.headersStart = headersStart
    this.headersEnd = bytes.length
    this.#offset = cursor.offset()
    this.#timestamp = cursor.timestamp()
  }

  offset(): bigint {
    return this.#offset
  }

  timestamp(): bigint {
    return this.#timestamp
  }
}

const sizeOf = (part: Part): number =>
  typeof part === 'string' ? Buffer.byteLength(part) : (part?.length ?? 0)

function write(bytes: Buffer, at: number, part: Part): void {
  if (typeof part === 'string') bytes.write(part, at)
  else if (part !== null) copyInto(bytes, at, part, 0, part.length)
}
