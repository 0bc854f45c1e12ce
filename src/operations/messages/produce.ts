/** Produces a record for a console. */

import type { Cluster } from '../../client/cluster.ts'
import type { DeliveryFailure } from '../../client/producer/settings.ts'
import { Producer } from '../../client/producer.ts'
import { producerOptions } from '../../client/write-records.ts'
import { findExistingTopic } from '../../inspect/messages/existing-topic.ts'
import type { Header } from '../../protocol/batch/headers.ts'
import { KafkaError } from '../../protocol/errors.ts'

export type NewMessage = {
  readonly topic: string
  /** By default the hash of the key determines the partition. */
  readonly partition?: number | null
  readonly key: Uint8Array | null
  /** Null writes a tombstone. */
  readonly value: Uint8Array | null
  readonly headers?: readonly Header[]
  /** In milliseconds. The current time by default. */
  readonly timestamp?: number
}

export type Written = {
  readonly partition: number
  /**
   * Null if a response was lost. The next response then only says that the broker already has the
   * record.
   */
  readonly offset: bigint | null
}

/** Resolves when all replicas in sync have the record. */
export async function produceMessage(
  cluster: Cluster,
  { topic, partition = null, key, value, headers = [], timestamp }: NewMessage,
): Promise<Written> {
  await ensureWritable(cluster, { topic, partition })
  const written: Written[] = []
  const failures: DeliveryFailure[] = []
  const producer = new Producer(cluster, {
    ...producerOptions,
    lingerMs: 0,
    onDelivered: ({ partition: at, baseOffset }) =>
      written.push({ partition: at, offset: baseOffset < 0n ? null : baseOffset }),
    onFailure: (failure) => failures.push(failure),
  })
  const target = await producer.topic(topic)
  target.append(timestamp ?? cluster.settings.host.clock.now(), key, value, headers, partition)
  await producer.close()
  if (failures[0] !== undefined) throw failures[0].error
  return written[0]!
}

/**
 * Throws if the topic or the partition does not exist, because a producer would create the topic.
 * Also throws for Kafka's internal topics, because a foreign record can break the groups or
 * transactions in them.
 */
export async function ensureWritable(
  cluster: Cluster,
  { topic, partition = null }: { topic: string; partition?: number | null },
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
