/** Reads the committed records of a range of offsets. */

import type { Cluster } from '../../client/cluster.ts'
import { Consumer } from '../../client/consumer.ts'
import { type PartitionRange, type RecordVisitor, visitRange } from '../../client/read-range.ts'
import type { TopicPartition } from '../../client/topic-partition.ts'
import type { Range } from './ranges.ts'

const fetchBytesMax = 4 * 1024 * 1024
const prefetchBytes = 2 * 1024 * 1024
/** The records exist already. A fetch that waits at the end would only hold up the next one. */
const fetchMaxWaitMs = 10

export function openConsumer(cluster: Cluster, autoOffsetReset: 'earliest' | 'none'): Consumer {
  return new Consumer(cluster, {
    enableAutoCommit: false,
    isolationLevel: 'read_committed',
    autoOffsetReset,
    allowAutoCreateTopics: false,
    fetchMaxBytes: fetchBytesMax,
    prefetchBytes,
    fetchMaxWaitMs,
  })
}

/** The offset of the first committed record in the ranges. */
export async function findFirstRecord(
  cluster: Cluster,
  { topic, partition }: TopicPartition,
  ranges: readonly Range[],
): Promise<bigint | null> {
  let found: bigint | null = null
  for (const range of ranges) {
    await readRange(cluster, { topic, partition, ...range }, (run) => {
      found = run.offset()
      return false
    })
    if (found !== null) break
  }
  return found
}

/** Calls `visit` at each record that still exists, until it returns false. */
export const readRange = (
  cluster: Cluster,
  range: PartitionRange,
  visit: RecordVisitor,
): Promise<void> => visitRange(openConsumer(cluster, 'earliest'), range, visit)
