/**
 * Checks that the offsets of a preview still stand for the same records. A rollback or an unclean
 * election truncates a log, and new records then get those offsets under the same topic ID.
 */

import { type EpochOffset, findTruncations } from '../client/admin/epoch-ends.ts'
import type { Cluster } from '../client/cluster.ts'
import { keyOf, type TopicPartition } from '../client/topic-partition.ts'
import { readRecords } from '../inspect/messages/records-at.ts'
import type { Match } from '../inspect/messages/scan.ts'
import type { ResendRequest } from '../inspect/messages/types.ts'
import { KafkaError } from '../protocol/errors.ts'

export interface ShownOffset extends EpochOffset {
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
  const [first] = await findTruncations(cluster, shown)
  if (first !== undefined) throw explainTruncation(first)
}

/** Throws if another record has the offset of one that was shown. One that is gone passes. */
export async function ensureSameRecords(
  cluster: Cluster,
  { topic, topicId, records }: Pick<ResendRequest, 'topic' | 'topicId' | 'records'>,
): Promise<void> {
  const shown = records.filter(({ timestamp }) => timestamp !== undefined)
  const timestamps = new Map(shown.map((at) => [`${at.partition} ${at.offset}`, at.timestamp]))
  const check = (matches: readonly Match[]) => {
    for (const { partition, offset, timestamp } of matches)
      if (timestamps.get(`${partition} ${offset}`) !== timestamp)
        throw explainTruncation({ topic, partition })
    return true
  }
  await readRecords(cluster, topic, shown, check, topicId)
}

function explainTruncation(at: TopicPartition): KafkaError {
  const text = `partition ${keyOf(at)} was rolled back or truncated meanwhile, so nothing was changed`
  return new KafkaError('OFFSET_OUT_OF_RANGE', text)
}
