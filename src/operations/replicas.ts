/** Plans reassignments that put replicas on the least loaded brokers. */
import { describeTopics, type TopicDescription } from '../client/admin/describe-topics.ts'
import { listTopics } from '../client/admin/topics.ts'
import type { Cluster } from '../client/cluster.ts'
import { orThrow } from '../client/result.ts'
import type { TopicPartition } from '../client/topic-partition.ts'
import { ClusterError } from '../cluster/brokers.ts'

/** The new replicas of a partition. */
export type Move = TopicPartition & { readonly replicas: readonly number[] }

type Topic = Pick<TopicDescription, 'name' | 'partitions'>

const coordinatorTopics = ['__consumer_offsets', '__transaction_state', '__share_group_state']
/** The replication factor that `jackdaw start --brokers 3` gives these topics. */
const coordinatorReplicasMax = 3

/** The replication factor of these topics follows the number of brokers. */
export const isCoordinatorTopic = (topic: string): boolean => coordinatorTopics.includes(topic)

/** Omits topics that are deleted during the call. Throws any other error. */
export async function describeAllTopics(cluster: Cluster): Promise<TopicDescription[]> {
  const names = (await listTopics(cluster)).map(({ name }) => name)
  return [...(await describeTopics(cluster, names)).values()]
    .filter((result) => result.ok || result.error.error !== 'UNKNOWN_TOPIC_OR_PARTITION')
    .map(orThrow)
}

/** Counts the replicas of each broker, including those that it has handed out. */
class BrokerLoad {
  readonly #counts: Map<number, number>

  constructor(brokers: readonly number[], topics: readonly Topic[]) {
    this.#counts = new Map(brokers.map((id) => [id, 0]))
    for (const { partitions } of topics) for (const { replicas } of partitions) this.#add(replicas)
  }

  /** Up to `count` of the least loaded brokers that aren't in `replicas`. */
  choose(count: number, replicas: readonly number[]): number[] {
    const chosen = [...this.#counts]
      .filter(([id]) => !replicas.includes(id))
      .sort(([id, load], [otherId, otherLoad]) => load - otherLoad || id - otherId)
      .slice(0, Math.max(0, count))
      .map(([id]) => id)
    this.#add(chosen)
    return chosen
  }

  #add(replicas: readonly number[]): void {
    for (const id of replicas) {
      const count = this.#counts.get(id)
      if (count !== undefined) this.#counts.set(id, count + 1)
    }
  }
}

/**
 * Changes a topic's replication factor, balancing only this topic. Out-of-sync replicas are removed
 * first, then the last ones in the list.
 */
export function planReplicationFactor(
  topic: Topic,
  count: number,
  brokers: readonly number[],
): Move[] {
  const load = new BrokerLoad(brokers, [topic])
  return topic.partitions.flatMap(({ partition, replicas, isr, elr }) => {
    if (replicas.length === count) return []
    const rank = (id: number) => (isr.includes(id) ? 0 : elr?.includes(id) ? 1 : 2)
    const best = [...replicas].sort((a, b) => rank(a) - rank(b)).slice(0, count)
    const kept = replicas.filter((id) => best.includes(id))
    const added = load.choose(count - replicas.length, replicas)
    return [{ topic: topic.name, partition, replicas: [...kept, ...added] }]
  })
}

/** Adds replicas to the partitions of the coordinators' topics that can have more. */
export function planCoordinatorReplicas(
  topics: readonly Topic[],
  brokers: readonly number[],
): Move[] {
  const count = Math.min(coordinatorReplicasMax, brokers.length)
  const load = new BrokerLoad(brokers, topics)
  return topics
    .filter(({ name }) => isCoordinatorTopic(name))
    .flatMap(({ name, partitions }) =>
      partitions.flatMap(({ partition, replicas }) => {
        if (replicas.length >= count) return []
        const added = load.choose(count - replicas.length, replicas)
        return [{ topic: name, partition, replicas: [...replicas, ...added] }]
      }),
    )
}

/**
 * Replaces broker `id` in each of its partitions. Only the coordinators' topics may end up with
 * fewer replicas.
 */
export function planBrokerRemoval(
  topics: readonly Topic[],
  { id, others }: { id: number; others: readonly number[] },
): Move[] {
  const load = new BrokerLoad(others, topics)
  return topics.flatMap(({ name, partitions }) =>
    partitions.flatMap(({ partition, leader, replicas }) => {
      if (!replicas.includes(id)) return []
      if (leader === null) {
        throw new ClusterError(
          `${name}-${partition} has no leader, so its records cannot be moved off broker ${id}\n` +
            'Start the broker first, or delete the topic.',
        )
      }
      const replacement = load.choose(1, replicas)
      const mayShrink = isCoordinatorTopic(name) && replicas.length > 1
      if (replacement.length === 0 && !mayShrink) {
        throw new ClusterError(
          `${name}-${partition} has a replica on every broker: without broker ${id}, there are ` +
            `too few brokers for ${replicas.length} replicas`,
        )
      }
      const moved = replicas.flatMap((replica) => (replica === id ? replacement : replica))
      return [{ topic: name, partition, replicas: moved }]
    }),
  )
}
