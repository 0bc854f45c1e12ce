import type { Cluster } from './cluster.ts'
import type { TopicPartition } from './topic-partition.ts'

/** Requests the metadata of the topics, so that the cache has their leaders and errors. */
export async function knowTopics(
  { cluster, timeoutMs }: { readonly cluster: Cluster; readonly timeoutMs?: number | undefined },
  partitions: readonly TopicPartition[],
): Promise<void> {
  const topics = [...new Set(partitions.map(({ topic }) => topic))]
  await cluster.atAny({ callName: 'metadata', timeoutMs }, async (on) => {
    await cluster.metadata(topics, { on })
  })
}
