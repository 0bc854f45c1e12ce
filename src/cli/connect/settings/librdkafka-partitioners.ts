/** The values of librdkafka's `partitioner`. Each puts a key where librdkafka puts it. */
import { crc32 } from '../../../base/checksum.ts'
import { partitionForKey } from '../../../base/murmur2.ts'
import type { KeyPartitioner } from '../../../client/producer/settings.ts'

type Hash = (key: Uint8Array, partitionCount: number) => number

const consistent: Hash = (key, count) => crc32(key) % count
const murmur2: Hash = (key, count) => partitionForKey(key, count, 0, key.length)

/** Like Sarama, takes the absolute value of the signed hash. */
const fnv1a: Hash = (key, count) =>
  Math.abs(key.reduce((hash, byte) => Math.imul(hash ^ byte, 0x01000193), 0x811c9dc5 | 0)) % count

const noKey = new Uint8Array(0)

export const librdkafkaDefault: KeyPartitioner = (key, count) =>
  key?.length ? consistent(key, count) : null

const partitioners = new Map<string, KeyPartitioner>([
  ['random', () => null],
  ['consistent', (key, count) => consistent(key ?? noKey, count)],
  ['consistent_random', librdkafkaDefault],
  ['murmur2', (key, count) => murmur2(key ?? noKey, count)],
  ['murmur2_random', (key, count) => key && murmur2(key, count)],
  ['fnv1a', (key, count) => fnv1a(key ?? noKey, count)],
  ['fnv1a_random', (key, count) => key && fnv1a(key, count)],
])

/** Null if the settings name none of them. Other clients have a `partitioner` with other values. */
export const findPartitioner = (settings: ReadonlyMap<string, string>): KeyPartitioner | null =>
  partitioners.get(settings.get('partitioner')?.trim() ?? '') ?? null
