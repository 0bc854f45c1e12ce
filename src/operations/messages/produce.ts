/** Produces a record that a user has entered in `top` or the web UI. */

import { capitalize } from '../../base/format.ts'
import type { Cluster } from '../../client/cluster.ts'
import type { TopicIdentity } from '../../client/deleted-topic.ts'
import {
  type OutgoingRecord,
  producerOptions,
  type Written,
  writeRecords,
} from '../../client/write-records.ts'
import { explainMissingPartition, findShownTopic } from '../../inspect/messages/existing-topic.ts'
import { KafkaError } from '../../protocol/errors.ts'
import { routeTombstone } from './tombstone.ts'

interface Target {
  readonly topic: string
  /** The topic that a form has shown. A script has seen none. */
  readonly topicId?: string | undefined
  readonly partition?: number | null | undefined
}

export type NewMessage = OutgoingRecord & Target

export interface ProducedMessage extends Written {
  /** A sentence, if a tombstone may have left a value of its key behind. */
  readonly problem?: string
}

/** Resolves when all in-sync replicas have the record. */
export async function produceMessage(
  cluster: Cluster,
  message: NewMessage,
): Promise<ProducedMessage> {
  const { topic, key, value, partition = null } = message
  const target = await ensureWritable(cluster, message)
  const isTombstone = key !== null && value === null
  // With a named partition, the lookup only serves the warning.
  const route = isTombstone ? await routeTombstone(cluster, { ...target, key }) : null
  // The lookup may have taken seconds.
  if (route !== null) await ensureWritable(cluster, target)
  const topics = [
    { topic, records: [{ ...message, partition: partition ?? route?.partition ?? null }] },
  ]
  const [written] = await writeRecords(cluster, topics, { ...producerOptions, lingerMs: 0 })
  const problem = (await route?.report(written!.partition))?.problem
  return problem ? { ...written!, problem: `${capitalize(problem)}.` } : written!
}

/**
 * Throws if the topic or the partition does not exist, because a producer would create the topic.
 * Also throws for Kafka's internal topics, because a foreign record can break the groups or
 * transactions in them, and if the name no longer belongs to the topic that was shown.
 */
export async function ensureWritable(
  cluster: Cluster,
  { topic, topicId: shownId, partition = null }: Target,
): Promise<TopicIdentity & { readonly partitionCount: number }> {
  const { topicId, isInternal, partitions } = await findShownTopic(cluster, {
    topic,
    topicId: shownId,
  })
  if (isInternal) {
    throw new KafkaError('INVALID_TOPIC_EXCEPTION', `${topic} is an internal topic`)
  }
  const count = partitions.length
  if (partition === null || (partition >= 0 && partition < count))
    return { topic, topicId, partitionCount: count }
  throw explainMissingPartition(topic, partition, count)
}
