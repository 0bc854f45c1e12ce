import { inParallel } from '../../base/in-parallel.ts'
import { describeMissingName } from '../../base/missing-name.ts'
import { noSuchTopic } from '../../client/admin/topics.ts'
import type { Cluster } from '../../client/cluster.ts'
import { isDeleted, TopicDeleted, type TopicIdentity } from '../../client/deleted-topic.ts'
import { knowTopics } from '../../client/know-topics.ts'
import type { TopicMetadata } from '../../client/metadata-cache.ts'
import type { TopicPartition } from '../../client/topic-partition.ts'
import { pause } from '../../host/clock.ts'
import { KafkaError } from '../../protocol/errors.ts'

/**
 * Throws immediately if the topic does not exist. Does not create it. With `topicId`, throws
 * TopicDeleted if that topic is gone, even if another one has its name.
 */
export async function findExistingTopic(
  cluster: Cluster,
  name: string,
  topicId?: string,
): Promise<TopicMetadata> {
  if (topicId === undefined) await knowTopics({ cluster }, [{ topic: name, partition: 0 }])
  else if (await isDeleted(cluster, { topic: name, topicId })) throw new TopicDeleted(name)
  if (cluster.cache.topics.get(name)?.error === 'UNKNOWN_TOPIC_OR_PARTITION')
    throw new KafkaError('UNKNOWN_TOPIC_OR_PARTITION', await noSuchTopic(cluster, name))
  return getCachedTopic(cluster, name)
}

export const explainMissingPartition = (
  topic: string,
  partition: number,
  count: number,
): KafkaError =>
  new KafkaError(
    'UNKNOWN_TOPIC_OR_PARTITION',
    `topic ${topic} has no partition ${partition}; its partitions are 0 to ${count - 1}`,
  )

/** A new partition takes a moment to reach all brokers. */
const newPartitionMs = 1000

/**
 * Throws if a topic lacks one of the partitions, for which a request would wait until its timeout.
 * The topics' metadata must have just been requested. Their own errors are left to the caller.
 */
export async function refuseMissingPartitions(
  cluster: Cluster,
  partitions: readonly TopicPartition[],
): Promise<void> {
  const { cache, settings } = cluster
  const { clock } = settings.host
  const deadline = clock.monotonic() + newPartitionMs
  const isMissing = ({ topic, partition }: TopicPartition) =>
    cache.topics.get(topic)?.error === 'NONE' && cache.findPartition(topic, partition) === undefined
  for (;;) {
    const missing = partitions.find(isMissing)
    if (missing === undefined) return
    const { topic, partition } = missing
    if (clock.monotonic() >= deadline)
      throw explainMissingPartition(topic, partition, cache.topics.get(topic)!.partitions.length)
    await pause(clock, settings.retryBackoffMs)
    await knowTopics({ cluster }, [missing])
  }
}

/** The topic that a question was about. A script has seen none, so it has no ID. */
export interface ShownTopic {
  readonly topic: string
  readonly topicId: string | undefined
}

/**
 * Call this right before a confirmed change whose request only takes a topic's name. It throws if
 * the name no longer belongs to the topic that was shown.
 */
export async function findShownTopic(
  cluster: Cluster,
  { topic, topicId }: ShownTopic,
): Promise<TopicMetadata> {
  try {
    return await findExistingTopic(cluster, topic, topicId)
  } catch (error) {
    if (!(error instanceof TopicDeleted)) throw error
    const fate = cluster.cache.idOf(topic) === null ? 'deleted' : 'deleted and recreated'
    throw new TopicDeleted(topic, `topic ${topic} was ${fate} meanwhile, so nothing was changed`)
  }
}

export async function findShownTopics(
  cluster: Cluster,
  topics: readonly ShownTopic[] = [],
): Promise<void> {
  await inParallel(topics, (shown) => findShownTopic(cluster, shown))
}

/** The IDs of topics whose metadata has just been requested for a preview or a question. */
export const listShownTopics = ({ cache }: Cluster, names: readonly string[]): TopicIdentity[] =>
  [...new Set(names)].flatMap((topic) => {
    const topicId = cache.idOf(topic)
    return topicId === null ? [] : { topic, topicId }
  })

/** Like `findExistingTopic`, for a topic whose metadata has just been requested. */
export function getCachedTopic(cluster: Cluster, name: string): TopicMetadata {
  const known = cluster.cache.topics.get(name)
  const error = known?.error ?? 'UNKNOWN_TOPIC_OR_PARTITION'
  if (known === undefined || error === 'UNKNOWN_TOPIC_OR_PARTITION') {
    throw new KafkaError(error, describeMissingName('topic', name))
  }
  if (error === 'TOPIC_AUTHORIZATION_FAILED') {
    throw new KafkaError(error, `not authorized to describe topic ${name}`)
  }
  if (error !== 'NONE') throw new KafkaError(error)
  return known
}
