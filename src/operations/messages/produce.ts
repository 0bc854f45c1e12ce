/** Produces a record that a user has entered in `top` or the web UI. */

import type { Cluster } from '../../client/cluster.ts'
import {
  type OutgoingRecord,
  producerOptions,
  type Written,
  writeRecords,
} from '../../client/write-records.ts'
import { findExistingTopic } from '../../inspect/messages/existing-topic.ts'
import { KafkaError } from '../../protocol/errors.ts'

export type NewMessage = OutgoingRecord & { readonly topic: string }

/** Resolves when all in-sync replicas have the record. */
export async function produceMessage(cluster: Cluster, message: NewMessage): Promise<Written> {
  await ensureWritable(cluster, message)
  const topics = [{ topic: message.topic, records: [message] }]
  const [written] = await writeRecords(cluster, topics, { ...producerOptions, lingerMs: 0 })
  return written!
}

/**
 * Throws if the topic or the partition does not exist, because a producer would create the topic.
 * Also throws for Kafka's internal topics, because a foreign record can break the groups or
 * transactions in them.
 */
export async function ensureWritable(
  cluster: Cluster,
  { topic, partition = null }: { topic: string; partition?: number | null | undefined },
): Promise<void> {
  const { isInternal, partitions } = await findExistingTopic(cluster, topic)
  if (isInternal) {
    throw new KafkaError('INVALID_TOPIC_EXCEPTION', `${topic} is an internal topic`)
  }
  const count = partitions.length
  if (partition === null || (partition >= 0 && partition < count)) return
  throw new KafkaError(
    'UNKNOWN_TOPIC_OR_PARTITION',
    `${topic} has no partition ${partition}; its partitions are 0 to ${count - 1}`,
  )
}
