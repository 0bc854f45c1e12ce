/** Leaves out the topics that were deleted while the facts were being read. */
import type { MetadataCache } from '../../client/metadata-cache.ts'
import type { TopicPartition } from '../../client/topic-partition.ts'
import type { Facts } from './facts.ts'

export function omitDeletedTopics(facts: Facts, cache: MetadataCache): Facts {
  const deleted = new Set(
    facts.topicNames.filter(
      (name) => cache.topics.get(name)?.error === 'UNKNOWN_TOPIC_OR_PARTITION',
    ),
  )
  if (deleted.size === 0) return facts
  const exists = (name: string) => !deleted.has(name)
  const isInExisting = ({ topic }: TopicPartition) => exists(topic)
  return {
    ...facts,
    topicNames: facts.topicNames.filter(exists),
    topics: facts.topics.filter(({ name }) => exists(name)),
    impaired: (facts.impaired ?? []).filter(({ name }) => exists(name)),
    groups: facts.groups.map(({ group, detail, partitions, ...rest }) => ({
      ...rest,
      group: { ...group, topics: group.topics.filter(exists) },
      detail: { ...detail, partitions: detail.partitions.filter(isInExisting) },
      partitions: partitions.filter(isInExisting),
    })),
  }
}
