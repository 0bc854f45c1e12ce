import { KafkaError } from '../../protocol/errors.ts'
import type { MetadataCache } from '../metadata-cache.ts'
import type { TopicPartition } from '../topic-partition.ts'
import type { ConsumerSettings } from './settings.ts'

/** Topics by name, or by a pattern that is matched again with new metadata. */
export type Subscription =
  | { readonly topics: readonly string[] }
  | { readonly matches: (topic: string) => boolean }

/** Called inside `poll` and `close`, which wait for it. */
export type RebalanceListener = {
  /** Called before partitions are revoked, when their offsets may still be committed. */
  revoked?(partitions: readonly TopicPartition[]): void | Promise<void>
  assigned?(partitions: readonly TopicPartition[]): void | Promise<void>
  /** Called for partitions that another member may own already. Without it, `revoked` is called. */
  lost?(partitions: readonly TopicPartition[]): void | Promise<void>
}

export function subscribedTopics(
  subscription: Subscription | null,
  cache: MetadataCache,
  { excludeInternalTopics }: Pick<ConsumerSettings, 'excludeInternalTopics'>,
): readonly string[] {
  if (subscription === null) return []
  if ('topics' in subscription) return subscription.topics
  return [...cache.topics.values()]
    .filter(({ isInternal }) => !(isInternal && excludeInternalTopics))
    .map(({ name }) => name)
    .filter(subscription.matches)
}

/** Whether a topic that is subscribed by name does not exist, or not yet. */
export function areTopicsMissing(subscription: Subscription | null, cache: MetadataCache): boolean {
  if (subscription === null || !('topics' in subscription)) return false
  return subscription.topics.some((name) => (cache.topics.get(name)?.partitions.length ?? 0) === 0)
}

/** The error for the first of these topics that is invalid or not authorized. */
export function topicError(names: readonly string[], cache: MetadataCache): KafkaError | null {
  for (const name of names) {
    const error = cache.topics.get(name)?.error
    if (error === 'INVALID_TOPIC_EXCEPTION') {
      return new KafkaError(error, `Invalid topics: [${name}]`)
    }
    if (error === 'TOPIC_AUTHORIZATION_FAILED') {
      // The cause tells that the metadata has the error, which Kafka's consumer logs.
      const cause = new KafkaError(error)
      return new KafkaError(error, `Not authorized to access topics: [${name}]`, { cause })
    }
  }
  return null
}

/** As in Kafka's consumer, a refusal names the group. */
export function namingGroup(error: KafkaError, groupId: string | null): KafkaError {
  if (error.error !== 'GROUP_AUTHORIZATION_FAILED') return error
  return new KafkaError(error.error, `Not authorized to access group: ${groupId}`)
}
