/** Reads a partition and reduces each record to a number for its content. */

import { exactText } from '../../base/format.ts'
import { UserError } from '../../base/user-error.ts'
import type { Cluster } from '../../client/cluster.ts'
import { Consumer } from '../../client/consumer.ts'
import { type PartitionRange, visitRange } from '../../client/read-range.ts'
import type { TopicPartition } from '../../client/topic-partition.ts'
import type { CurrentRecord } from '../../protocol/batch/cursor.ts'
import { Column, type DigestTable } from './digest-table.ts'
import type { Listing } from './match-records.ts'

export type Span = PartitionRange & { readonly cluster: Cluster }

/**
 * Returns a positive number for the schema that a key or value refers to, if it's to be compared by
 * that schema and not by its ID. Otherwise returns 0.
 */
export type SchemaResolver = (id: number, size: number) => number
export type Resolvers = { readonly key: SchemaResolver; readonly value: SchemaResolver }

/** Each record takes about 70 bytes of memory. */
export const recordsMax = 50_000_000

export const rejectSize = ({ topic, partition }: TopicPartition): UserError =>
  new UserError(
    `${topic}-${partition} has more than ${exactText(recordsMax)} records, which is too many to ` +
      'compare at once\nVerify one period at a time with --from and --to.',
  )

export async function visitRecords(
  span: Span,
  isolationLevel: 'read_committed' | 'read_uncommitted',
  visit: (record: CurrentRecord, offset: bigint) => void,
): Promise<void> {
  const { cluster, start, end } = span
  if (start >= end) return
  const consumer = new Consumer(cluster, {
    isolationLevel,
    enableAutoCommit: false,
    allowAutoCreateTopics: false,
    // Records that are deleted during the comparison count as deleted before it.
    autoOffsetReset: 'earliest',
    fetchMaxWaitMs: 10,
    onDeletion: 'stay',
  })
  await visitRange(consumer, span, (run, offset) => {
    visit(run.cursor, offset)
    return true
  })
}

/** Serializes the parts of a record without ambiguity. Each result is valid until the next call. */
export class RecordEncoder {
  readonly #resolvers: Resolvers
  #buffer = Buffer.allocUnsafe(4096)
  #keyEnd = 0

  constructor(resolvers: Resolvers) {
    this.#resolvers = resolvers
  }

  encode(record: CurrentRecord): Buffer {
    const { bytes, keyStart, keyEnd, valueStart, valueEnd, headersStart, headersEnd } = record
    const size = 24 + keyEnd - keyStart + valueEnd - valueStart + headersEnd - headersStart
    if (size > this.#buffer.length) this.#buffer = Buffer.allocUnsafe(2 * size)
    this.#keyEnd = this.#writePart(0, bytes, keyStart, keyEnd, this.#resolvers.key)
    let at = this.#writePart(this.#keyEnd, bytes, valueStart, valueEnd, this.#resolvers.value)
    at = this.#buffer.writeBigInt64BE(record.timestamp(), at)
    if (record.headerCount === 0) return this.#buffer.subarray(0, at)
    this.#buffer.set(bytes.subarray(headersStart, headersEnd), at)
    return this.#buffer.subarray(0, at + headersEnd - headersStart)
  }

  /** Of the record that was encoded last. */
  get key(): Buffer {
    return this.#buffer.subarray(0, this.#keyEnd)
  }

  /** Copies of the parts, by the names that users know them by. */
  split(record: CurrentRecord): Record<'key' | 'value' | 'timestamp' | 'headers', Buffer> {
    const whole = Buffer.from(this.encode(record))
    const valueEnd = this.#keyEnd + 8 + record.valueEnd - record.valueStart
    return {
      key: whole.subarray(0, this.#keyEnd),
      value: whole.subarray(this.#keyEnd, valueEnd),
      timestamp: whole.subarray(valueEnd, valueEnd + 8),
      headers: whole.subarray(valueEnd + 8),
    }
  }

  /** Writes the size or −1, the schema's number and the bytes. */
  #writePart(at: number, bytes: Uint8Array, start: number, end: number, resolve: SchemaResolver) {
    const buffer = this.#buffer
    const size = end - start
    buffer.writeInt32BE(start < 0 ? -1 : size, at)
    if (size > 0) buffer.set(bytes.subarray(start, end), at + 8)
    const schema = size >= 5 && bytes[start] === 0 ? resolve(buffer.readInt32BE(at + 9), size) : 0
    buffer.writeInt32BE(schema, at + 4)
    if (schema !== 0) buffer.writeInt32BE(0, at + 9)
    return at + 8 + size
  }
}

export async function readListing(
  span: Span,
  { encoder, table, withKeys }: { encoder: RecordEncoder; table: DigestTable; withKeys: boolean },
): Promise<Listing & { readonly oldestTimestamp: bigint | null }> {
  const [contents, keys] = [new Column(Uint32Array), new Column(Uint32Array)]
  const offsets = new Column(Float64Array)
  let oldestTimestamp: bigint | null = null
  await visitRecords(span, 'read_committed', (record, offset) => {
    if (contents.length === recordsMax) throw rejectSize(span)
    contents.push(table.intern(encoder.encode(record)))
    offsets.push(Number(offset))
    if (withKeys) keys.push(2 * table.intern(encoder.key) + (record.valueStart < 0 ? 1 : 0))
    const timestamp = record.timestamp()
    if (oldestTimestamp === null || timestamp < oldestTimestamp) oldestTimestamp = timestamp
  })
  return {
    contents: contents.toArray(),
    offsets: offsets.toArray(),
    keys: withKeys ? keys.toArray() : null,
    oldestTimestamp,
  }
}
