/** The values of librdkafka's `partitioner`. Each puts a key where librdkafka puts it. */
import { partitionByCrc32, partitionByFnv1a } from '../../../base/key-hashes.ts'
import { partitionForKey } from '../../../base/murmur2.ts'
import type { KeyPartitioner } from '../../../client/producer/settings.ts'

type Hash = (key: Uint8Array, partitionCount: number) => number

const murmur2: Hash = (key, count) => partitionForKey(key, count, 0, key.length)

const noKey = new Uint8Array(0)

export const librdkafkaDefault: KeyPartitioner = (key, count) =>
  key?.length ? partitionByCrc32(key, count) : null

const partitioners = new Map<string, KeyPartitioner>([
  ['random', () => null],
  ['consistent', (key, count) => partitionByCrc32(key ?? noKey, count)],
  ['consistent_random', librdkafkaDefault],
  ['murmur2', (key, count) => murmur2(key ?? noKey, count)],
  ['murmur2_random', (key, count) => key && murmur2(key, count)],
  ['fnv1a', (key, count) => partitionByFnv1a(key ?? noKey, count)],
  ['fnv1a_random', (key, count) => key && partitionByFnv1a(key, count)],
])

/** Null if the settings name none of them. Other clients have a `partitioner` with other values. */
export const findPartitioner = (settings: ReadonlyMap<string, string>): KeyPartitioner | null =>
  partitioners.get(settings.get('partitioner')?.trim() ?? '') ?? null
