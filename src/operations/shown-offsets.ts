/**
 * Checks that the offsets of a preview still stand for the same records. A rollback or an unclean
 * election truncates a log, and new records then get those offsets under the same topic ID.
 */

import { listEpochEnds } from '../client/admin/epoch-ends.ts'
import type { Cluster } from '../client/cluster.ts'
import { orThrow } from '../client/result.ts'
import { keyOf, type TopicPartition } from '../client/topic-partition.ts'
import { KafkaError } from '../protocol/errors.ts'

export interface ShownOffset extends TopicPartition {
  readonly offset: bigint
  /** The leader's epoch when the offset was read. A script has seen none. */
  readonly leaderEpoch: number | undefined
}

/** Call this right after reading the offset, which has brought the leader's epoch up to date. */
export const pinOffset = (
  cluster: Cluster,
  { topic, partition }: TopicPartition,
  offset: bigint,
): ShownOffset => ({
  topic,
  partition,
  offset,
  leaderEpoch: cluster.leaderOf(topic, partition)?.epoch,
})

/** Call this after `findShownTopic`, which refreshes the leaders' epochs. */
export async function ensureNotTruncated(
  cluster: Cluster,
  shown: readonly ShownOffset[],
): Promise<void> {
  const outdated = shown.flatMap(({ leaderEpoch = -1, ...at }) => {
    const current = cluster.leaderOf(at.topic, at.partition)?.epoch ?? -1
    return leaderEpoch >= 0 && current > leaderEpoch ? { ...at, leaderEpoch } : []
  })
  if (outdated.length === 0) return
  for (const [at, result] of await listEpochEnds(cluster, outdated)) {
    const end = orThrow(result)
    if (end === null || end >= at.offset) continue
    const text = `${keyOf(at)} was rolled back or truncated meanwhile, so nothing was changed`
    throw new KafkaError('OFFSET_OUT_OF_RANGE', text)
  }
}
