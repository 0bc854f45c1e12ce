/** Deletes a topic or its records, and adds partitions to it, if it's still the one that was shown. */

import { zeroUuid } from '../base/uuid.ts'
import { readCleanupPolicy } from '../client/admin/configs.ts'
import { deleteRecords, toTimeSpec } from '../client/admin/offsets.ts'
import { createPartitions, deleteTopics } from '../client/admin/topics.ts'
import type { Cluster } from '../client/cluster.ts'
import { roundTripsAllowed } from '../client/health.ts'
import { orThrow } from '../client/result.ts'
import { keyOf } from '../client/topic-partition.ts'
import { countOffsets } from '../inspect/lag/compute.ts'
import { readOffsets } from '../inspect/lag/offsets.ts'
import { findShownTopic, type ShownTopic } from '../inspect/messages/existing-topic.ts'
import { describeError } from '../protocol/describe-error.ts'
import { KafkaError } from '../protocol/errors.ts'
import { ensureNotTruncated, pinOffset, type ShownOffset } from './shown-offsets.ts'

export interface RecordsRequest extends ShownTopic {
  /** Only records that are older than this time, in milliseconds. Null for all records. */
  readonly olderThan: number | null
}

export interface RecordsPreview extends ShownTopic {
  /** An upper bound on the number of records that will be deleted. */
  readonly records: bigint
  /** The partitions that lose records, with the offset of the first one that stays. */
  readonly partitions: readonly Omit<ShownOffset, 'topic'>[]
}

/** Records that are written after the preview are not deleted. */
export async function previewRecords(
  cluster: Cluster,
  { olderThan, ...shown }: RecordsRequest,
): Promise<RecordsPreview> {
  const { topic } = shown
  const known = await findShownTopic(cluster, shown)
  const all = known.partitions.map(({ partition }) => ({ topic, partition }))
  const [starts, ends, times] = await Promise.all([
    readOffsets({ cluster }, all, 'earliest'),
    readOffsets({ cluster }, all, 'latest'),
    olderThan === null ? null : readOffsets({ cluster }, all, toTimeSpec(olderThan)),
    refuseCompacted(cluster, topic),
  ])
  let records = 0n
  const partitions = all.flatMap((at) => {
    const [start, end] = [starts.get(keyOf(at)) ?? 0n, ends.get(keyOf(at)) ?? 0n]
    const offset = times?.get(keyOf(at)) ?? end
    if (offset <= start) return []
    records += countOffsets(start, offset)
    return [pinOffset(cluster, at, offset)]
  })
  return { topic, topicId: known.topicId, records, partitions }
}

/** How long a preview waits for the policy, besides round trips. */
const policyWaitMs = 1500

/** If the policy is late, or the user may not read it, the broker decides. */
async function refuseCompacted(cluster: Cluster, name: string): Promise<void> {
  const timeoutMs = policyWaitMs + roundTripsAllowed * cluster.longestRoundTripMs
  const policy = await readCleanupPolicy(cluster, name, { timeoutMs })
  if (!policy?.includes('compact') || policy.includes('delete')) return
  const text = `topic ${name} is compacted, and Kafka only deletes records if ${policyName} includes delete`
  throw new KafkaError('POLICY_VIOLATION', text)
}

const policyName = 'cleanup.policy'

export async function removeRecords(cluster: Cluster, preview: RecordsPreview): Promise<void> {
  const { topic, partitions } = preview
  await findShownTopic(cluster, preview)
  await ensureNotTruncated(
    cluster,
    partitions.map((at) => ({ ...at, topic })),
  )
  const wanted = partitions.map(({ partition, offset: beforeOffset }) => ({
    topic,
    partition,
    beforeOffset,
  }))
  const results = [...(await deleteRecords(cluster, wanted)).values()]
  const errors = results.flatMap((result) => (result.ok ? [] : result.error))
  const [first] = errors
  if (first === undefined) return
  if (errors.length === results.length) throw first
  const done = `${results.length - errors.length} of ${results.length} partitions`
  throw new KafkaError(first.error, `deleted the records in only ${done}: ${describeError(first)}`)
}

export async function removeTopic(cluster: Cluster, shown: ShownTopic): Promise<void> {
  const { topic, topicId = zeroUuid } = shown
  // Brokers before Kafka 2.8 only delete by name.
  if (topicId !== zeroUuid) await findShownTopic(cluster, shown)
  const topicIds = new Map([[topic, topicId]])
  orThrow((await deleteTopics(cluster, [topic], { topicIds })).get(topic)!)
}

export interface MorePartitions extends ShownTopic {
  /** The new number of partitions, with those that the topic has. */
  readonly count: number
}

export async function addPartitions(cluster: Cluster, request: MorePartitions): Promise<void> {
  const { topic, count } = request
  await findShownTopic(cluster, request)
  orThrow((await createPartitions(cluster, new Map([[topic, { count }]]))).get(topic)!)
}
