/** Reads the committed records of a range of offsets. */

import { smaller } from '../base/bigint.ts'
import { type IsolationLevel, listOffsets, type OffsetSpec } from './admin/offsets.ts'
import type { Cluster } from './cluster.ts'
import { Consumer } from './consumer.ts'
import type { Range } from './offset-ranges.ts'
import { type PartitionRange, type RecordVisitor, visitRange } from './read-range.ts'
import { orThrow } from './result.ts'
import type { TopicPartition } from './topic-partition.ts'

const fetchBytesMax = 4 * 1024 * 1024
const prefetchBytes = 2 * 1024 * 1024
/** The records exist already. A fetch that waits at the end would only hold up the next one. */
const fetchMaxWaitMs = 10

export function openConsumer(cluster: Cluster, autoOffsetReset: 'earliest' | 'none'): Consumer {
  return new Consumer(cluster, {
    enableAutoCommit: false,
    isolationLevel: 'read_committed',
    autoOffsetReset,
    onDeletion: 'stay',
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

/**
 * Calls `visit` at each record that still exists, until it returns false. `onDeleted` gets each
 * part of the range that was deleted before it was read.
 */
export function readRange(
  cluster: Cluster,
  range: PartitionRange,
  visit: RecordVisitor,
  onDeleted?: (part: PartitionRange) => void,
): Promise<void> {
  const consumer = openConsumer(cluster, 'earliest')
  consumer.observe({
    found({ lost, offset }) {
      const end = smaller(offset, range.end)
      if (lost !== null && lost < end) onDeleted?.({ ...range, start: lost, end })
    },
    committed() {},
    deleted() {},
    returned() {},
    recreated() {},
  })
  return visitRange(consumer, range, visit)
}

export async function readOffsets(
  cluster: Cluster,
  { topic, partitions }: { topic: string; partitions: readonly number[] },
  spec: OffsetSpec,
  isolationLevel: IsolationLevel = 'read_committed',
): Promise<Map<number, bigint>> {
  const asked = partitions.map((partition) => ({ topic, partition, spec }))
  const found = await listOffsets(cluster, asked, { isolationLevel })
  return new Map([...found].map(([{ partition }, result]) => [partition, orThrow(result).offset]))
}
