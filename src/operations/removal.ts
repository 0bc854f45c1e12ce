/** Deletes topics, groups and records, and adds partitions to a topic. */

import { deleteGroups } from '../client/admin/group-offsets.ts'
import { deleteRecords } from '../client/admin/offsets.ts'
import { createPartitions, deleteTopics } from '../client/admin/topics.ts'
import type { Cluster } from '../client/cluster.ts'
import { orThrow } from '../client/result.ts'
import { keyOf } from '../client/topic-partition.ts'
import { countOffsets } from '../inspect/lag/compute.ts'
import { readOffsets } from '../inspect/lag/offsets.ts'
import { findExistingTopic } from '../inspect/messages/existing-topic.ts'

export interface RecordsRequest {
  readonly topic: string
  /** Only records that are older than this time, in milliseconds. Null for all records. */
  readonly olderThan: number | null
}

export interface RecordsPreview {
  readonly topic: string
  /** An upper bound on the number of records that will be deleted. */
  readonly records: bigint
  /** The partitions that lose records, with the offset of the first one that stays. */
  readonly partitions: readonly { readonly partition: number; readonly offset: bigint }[]
}

/** Records that are written after the preview are not deleted. */
export async function previewRecords(
  cluster: Cluster,
  { topic, olderThan }: RecordsRequest,
): Promise<RecordsPreview> {
  const known = await findExistingTopic(cluster, topic)
  const all = known.partitions.map(({ partition }) => ({ topic, partition }))
  const [starts, ends, times] = await Promise.all([
    readOffsets({ cluster }, all, 'earliest'),
    readOffsets({ cluster }, all, 'latest'),
    olderThan === null ? null : readOffsets({ cluster }, all, BigInt(Math.floor(olderThan))),
  ])
  let records = 0n
  const partitions = all.flatMap((at) => {
    const [start, end] = [starts.get(keyOf(at)) ?? 0n, ends.get(keyOf(at)) ?? 0n]
    const offset = times?.get(keyOf(at)) ?? end
    if (offset <= start) return []
    records += countOffsets(start, offset)
    return [{ partition: at.partition, offset }]
  })
  return { topic, records, partitions }
}

export async function removeRecords(
  cluster: Cluster,
  { topic, partitions }: Pick<RecordsPreview, 'topic' | 'partitions'>,
): Promise<void> {
  const wanted = partitions.map(({ partition, offset: beforeOffset }) => ({
    topic,
    partition,
    beforeOffset,
  }))
  for (const result of (await deleteRecords(cluster, wanted)).values()) orThrow(result)
}

export async function removeTopic(cluster: Cluster, topic: string): Promise<void> {
  orThrow((await deleteTopics(cluster, [topic])).get(topic)!)
}

/** The group must have no members. */
export async function removeGroup(cluster: Cluster, group: string): Promise<void> {
  orThrow((await deleteGroups(cluster, [group])).get(group)!)
}

export interface MorePartitions {
  readonly topic: string
  /** The new number of partitions, with those that the topic has. */
  readonly count: number
}

export async function addPartitions(
  cluster: Cluster,
  { topic, count }: MorePartitions,
): Promise<void> {
  orThrow((await createPartitions(cluster, new Map([[topic, { count }]]))).get(topic)!)
}
