import type { TopicDescription } from '../client/admin/describe-topics.ts'

const topicsOfCoordinators = ['__consumer_offsets', '__transaction_state', '__share_group_state']
/** The replication factor that `jackdaw start --brokers 3` gives these topics. */
const copiesMax = 3
/** The new replicas of a partition. */
export interface Move {
  readonly topic: string
  readonly partition: number
  readonly replicas: readonly number[]
}

/**
 * The replication factor of these topics depends on the number of brokers, so it may shrink when a
 * broker is removed.
 */
export const mayLoseCopy = (topic: string): boolean => topicsOfCoordinators.includes(topic)

/**
 * Adds replicas to the partitions of internal topics that can have more. The brokers with the
 * fewest replicas come first.
 */
export function moreCopies(
  topics: readonly TopicDescription[],
  brokers: readonly number[],
): Move[] {
  const copies = Math.min(copiesMax, brokers.length)
  const load = new Map(brokers.map((each) => [each, 0]))
  const take = (id: number) => load.set(id, (load.get(id) ?? 0) + 1)
  for (const { partitions } of topics) for (const { replicas } of partitions) replicas.forEach(take)
  return topics
    .filter(({ name }) => mayLoseCopy(name))
    .flatMap(({ name, partitions }) =>
      partitions.flatMap(({ partition, replicas }) => {
        if (replicas.length >= copies) return []
        const free = brokers.filter((each) => !replicas.includes(each))
        free.sort((a, b) => load.get(a)! - load.get(b)! || a - b)
        const added = free.slice(0, copies - replicas.length)
        added.forEach(take)
        return [{ topic: name, partition, replicas: [...replicas, ...added] }]
      }),
    )
}
