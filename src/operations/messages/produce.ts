/** Produces a record that a user has entered in `top` or the web UI. */

import { partitionByCrc32, partitionByFnv1a } from '../../base/key-hashes.ts'
import type { Cluster } from '../../client/cluster.ts'
import {
  type OutgoingRecord,
  producerOptions,
  type Written,
  writeRecords,
} from '../../client/write-records.ts'
import { findExistingTopic } from '../../inspect/messages/existing-topic.ts'
import { KafkaError } from '../../protocol/errors.ts'

export type NewMessage = OutgoingRecord & {
  readonly topic: string
  /** The record that this one is a copy of, even if the user has edited it. */
  readonly original?: Original | undefined
}

interface Original {
  readonly topic: string
  readonly partition: number
  readonly key: Uint8Array | null
}

/** Resolves when all in-sync replicas have the record. */
export async function produceMessage(cluster: Cluster, message: NewMessage): Promise<Written> {
  const partitionCount = await ensureWritable(cluster, message)
  const partition = message.partition ?? findKeptPartition(message, partitionCount)
  const topics = [{ topic: message.topic, records: [{ ...message, partition }] }]
  const [written] = await writeRecords(cluster, topics, { ...producerOptions, lingerMs: 0 })
  return written!
}

/**
 * A tombstone has to reach its record, and another client's key stays where that client puts it.
 * Any other copy follows its key, which may have moved since partitions were added.
 */
function findKeptPartition(
  { topic, key, value, original }: NewMessage,
  count: number,
): number | null {
  if (original?.topic !== topic || original.partition >= count) return null
  if (key === null || original.key === null || Buffer.compare(key, original.key) !== 0) return null
  const isOfOtherClient = [partitionByCrc32, partitionByFnv1a].some(
    (hash) => hash(key, count) === original.partition,
  )
  return value === null || isOfOtherClient ? original.partition : null
}

/**
 * Throws if the topic or the partition does not exist, because a producer would create the topic.
 * Also throws for Kafka's internal topics, because a foreign record can break the groups or
 * transactions in them. Returns the number of partitions.
 */
export async function ensureWritable(
  cluster: Cluster,
  { topic, partition = null }: { topic: string; partition?: number | null | undefined },
): Promise<number> {
  const { isInternal, partitions } = await findExistingTopic(cluster, topic)
  if (isInternal) {
    throw new KafkaError('INVALID_TOPIC_EXCEPTION', `${topic} is an internal topic`)
  }
  const count = partitions.length
  if (partition === null || (partition >= 0 && partition < count)) return count
  throw new KafkaError(
    'UNKNOWN_TOPIC_OR_PARTITION',
    `${topic} has no partition ${partition}; its partitions are 0 to ${count - 1}`,
  )
}
