import { groupBy } from '../base/group-by.ts'
export type TopicPartition = { readonly topic: string; readonly partition: number }

/**
 * The key of a partition in a map, such as `orders-0`. It is unique: a topic's name may contain
 * hyphens, but the partition's number does not.
 */
export function partitionKey(topic: string, partition: number): string {
  return `${topic}-${partition}`
}

export const keyOf = ({ topic, partition }: TopicPartition): string =>
  partitionKey(topic, partition)

export function parsePartitionKey(key: string): TopicPartition {
  const end = key.lastIndexOf('-')
  return { topic: key.slice(0, end), partition: Number(key.slice(end + 1)) }
}

/** Groups by topic, and keeps the order. */
export const byTopic = <T extends TopicPartition>(items: Iterable<T>): Map<string, T[]> =>
  groupBy(items, ({ topic }) => topic)

/** The topics of a request, which names each topic once. */
export const requestTopics = <T extends TopicPartition, P>(
  items: Iterable<T>,
  partitionOf: (item: T) => P,
): { name: string; partitions: P[] }[] =>
  [...byTopic(items)].map(([name, list]) => ({ name, partitions: list.map(partitionOf) }))

/** The partition numbers of each topic, as a request or an assignment lists them. */
export const listByTopic = (
  items: Iterable<TopicPartition>,
): { topic: string; partitions: number[] }[] =>
  [...byTopic(items)].map(([topic, list]) => ({
    topic,
    partitions: list.map(({ partition }) => partition),
  }))

export function comparePartitions(a: TopicPartition, b: TopicPartition): number {
  if (a.topic !== b.topic) return a.topic < b.topic ? -1 : 1
  return a.partition - b.partition
}

/** Splits the list into groups that name each partition only once. */
export function withoutRepeats<P extends TopicPartition>(partitions: readonly P[]): P[][] {
  const groups: P[][] = []
  const mentions = new Map<string, number>()
  for (const each of partitions) {
    const key = partitionKey(each.topic, each.partition)
    const index = mentions.get(key) ?? 0
    mentions.set(key, index + 1)
    groups[index] ??= []
    groups[index].push(each)
  }
  return groups
}
