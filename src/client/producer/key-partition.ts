import { partitionForKey } from '../../base/murmur2.ts'
import type { ProducerSettings } from './settings.ts'

/** The settings that decide the partition of a key. Without any, keys are hashed as in Java. */
export type Partitioning = Partial<
  Pick<ProducerSettings, 'partitioner' | 'ignoreKeys' | 'roundRobin'>
>

/**
 * The partition of the key at `source[keyStart, keyEnd)`, or null if the key doesn't decide it.
 * A start of −1 is a record without a key.
 */
export function findKeyPartition(
  settings: Partitioning,
  partitionCount: number,
  source: Uint8Array,
  keyStart = 0,
  keyEnd: number = source.length,
): number | null {
  const { partitioner, ignoreKeys, roundRobin } = settings
  if (ignoreKeys || roundRobin) return null
  if (partitioner)
    return partitioner(keyStart < 0 ? null : source.subarray(keyStart, keyEnd), partitionCount)
  return keyStart < 0 ? null : partitionForKey(source, partitionCount, keyStart, keyEnd)
}
