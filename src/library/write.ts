import { Producer } from '../client/producer.ts'
import { type ClientOptions, clientSettings } from '../client/settings.ts'
import type { KafkaError } from '../protocol/errors.ts'
import type { NewRecord, RecordValue } from './types.ts'

/** Resolves when all replicas in sync have the records. Throws the first error. */
export async function writeRecords(
  options: ClientOptions,
  topic: string,
  records: readonly (string | NewRecord)[],
): Promise<void> {
  const failures: KafkaError[] = []
  const onFailure = ({ error }: { error: KafkaError }) => failures.push(error)
  const producer = new Producer(options, { acks: -1, lingerMs: 0, onFailure })
  const { clock } = clientSettings(options).host
  try {
    const target = await producer.topic(topic)
    for (const each of records) {
      const record = typeof each === 'string' ? { value: each } : each
      const { key = null, value = null, headers = {}, partition = null } = record
      const pairs: [string, RecordValue][] = Array.isArray(headers)
        ? headers
        : Object.entries(headers)
      const named = pairs.map(([name, text]) => ({
        key: name,
        value: bytesOf(text),
      }))
      const timestamp = record.timestamp ?? clock.now()
      const hasRoom = target.append(timestamp, bytesOf(key), bytesOf(value), named, partition)
      if (!hasRoom) await producer.room()
    }
  } finally {
    await producer.close()
  }
  if (failures.length > 0) throw failures[0]
}

function bytesOf(value: RecordValue): Uint8Array | null {
  if (value === null || value instanceof Uint8Array) return value
  return Buffer.from(typeof value === 'string' ? value : JSON.stringify(value))
}
