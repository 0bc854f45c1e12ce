import { byTopic, type TopicPartition } from '../../client/topic-partition.ts'

/**
 * The partitions that a group should read, but in which it has neither an offset nor an owner: the
 * rest of the topics that it has any partition of, and the topics that its members subscribe to.
 */
export function listUncommitted(
  known: Iterable<TopicPartition>,
  subscribed: readonly string[],
  countPartitions: (topic: string) => number,
): TopicPartition[] {
  const topics = byTopic(known)
  return [...new Set([...topics.keys(), ...subscribed])].flatMap((topic) => {
    const numbers = new Set(topics.get(topic)?.map(({ partition }) => partition))
    const others: TopicPartition[] = []
    for (let partition = 0, count = countPartitions(topic); partition < count; partition++) {
      if (!numbers.has(partition)) others.push({ topic, partition })
    }
    return others
  })
}

export const listSubscribed = (
  members: readonly { readonly subscription?: readonly string[] | undefined }[],
): string[] => members.flatMap(({ subscription = [] }) => subscription)
