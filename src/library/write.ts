import type { ClientOptions } from '../client/settings.ts'
import { type OutgoingRecord, writeRecords } from '../client/write-records.ts'
import type { NewRecord, RecordValue } from './types.ts'

/** Resolves when all in-sync replicas have the records. Throws the first error. */
export async function writeTopic(
  options: ClientOptions,
  topic: string,
  records: readonly (string | NewRecord)[],
): Promise<void> {
  const partitions = new Set(
    records.flatMap((record) => (typeof record === 'string' ? [] : (record.partition ?? []))),
  )
  // As in librdkafka, -1 leaves the choice to the partitioner.
  partitions.delete(-1)
  const encoded = { topic, records: encodeRecords(records), partitions }
  await writeRecords(options, [encoded], { lingerMs: 0 })
}

/** Lazy, so that the encoded records don't all have to fit in memory. */
function* encodeRecords(records: readonly (string | NewRecord)[]): Iterable<OutgoingRecord> {
  for (const given of records) {
    const record = typeof given === 'string' ? { value: given } : given
    const { key = null, value = null, headers = {}, partition, timestamp } = record
    const pairs: [string, RecordValue][] = Array.isArray(headers)
      ? headers
      : Object.entries(headers)
    yield {
      key: bytesOf(key),
      value: bytesOf(value),
      headers: pairs.map(([name, text]) => ({ key: name, value: bytesOf(text) })),
      partition,
      timestamp,
    }
  }
}

function bytesOf(value: RecordValue): Uint8Array | null {
  if (value === null || value instanceof Uint8Array) return value
  return Buffer.from(typeof value === 'string' ? value : JSON.stringify(value))
}
