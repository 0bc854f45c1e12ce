/** For a producer that outlives its topics: follows each name to the next topic that has it. */
import type { Cluster } from '../cluster.ts'
import type { TopicIdentity } from '../deleted-topic.ts'
import { MissingPartition } from '../unavailable.ts'
import type { PartitionQueue } from './partition-queue.ts'
import type { TopicPartitions } from './partitioner.ts'

export interface TopicEvents {
  /** Records are waiting for a topic that the metadata lacks. It's repeated with each refresh. */
  onMissing(topic: TopicIdentity): void
  /** Follows `onMissing` if the metadata lists the same topic again. */
  onReturned(topic: string): void
  onRecreated(topic: string, partitionCount: number): void
  /** The brokers now belong to another cluster. It's called before anything is sent there. */
  onNewCluster(): void
}

interface Followed {
  topicId: string
  /** Whether `onMissing` has been called since the metadata last listed a topic of this name. */
  isMissed: boolean
  /** The most partitions that each topic of this name has had. A stale broker can list fewer. */
  readonly counts: Map<string, number>
  /** The queues of the partitions that only an earlier topic had, in order. */
  readonly spare: PartitionQueue[]
}

export class TopicFollower {
  readonly #cluster: Cluster
  readonly #events: TopicEvents
  readonly #followed = new Map<TopicPartitions, Followed>()
  #clusterId: string | null

  constructor(cluster: Cluster, events: TopicEvents) {
    this.#cluster = cluster
    this.#events = events
    this.#clusterId = cluster.cache.clusterId
  }

  /** Returns true once for each new cluster, which may give the producer's ID to another one. */
  checkCluster(): boolean {
    const before = this.#clusterId
    this.#clusterId = this.#cluster.cache.clusterId
    if (before === null || before === this.#clusterId) return false
    for (const [{ queues }, { spare }] of this.#followed)
      for (const queue of [...queues, ...spare]) queue.dropIdentity()
    this.#events.onNewCluster()
    return true
  }

  /** Leaves the topic with the queues of the partitions that exist. Call it with new metadata. */
  update(partitions: TopicPartitions): void {
    const { cache } = this.#cluster
    const { topic, queues } = partitions
    const topicId = cache.idOf(topic)
    const followed: Followed = this.#followed.get(partitions) ?? {
      topicId: topicId!,
      isMissed: false,
      counts: new Map(),
      spare: [],
    }
    this.#followed.set(partitions, followed)
    const { counts, spare } = followed
    if (topicId === null) {
      if (!queues.some(({ waiting }) => waiting.length > 0)) return
      followed.isMissed = true
      this.#events.onMissing({ topic, topicId: followed.topicId })
      return
    }
    const count = Math.max(counts.get(topicId) ?? 0, cache.topics.get(topic)!.partitions.length)
    if (!cache.lists(topic, followed.topicId)) {
      for (const queue of queues) queue.expectEmptyLog()
      partitions.stickyQueue = null
      if (!counts.has(topicId)) this.#events.onRecreated(topic, count)
    } else if (followed.isMissed) this.#events.onReturned(topic)
    followed.isMissed = false
    followed.topicId = topicId
    counts.set(topicId, count)
    queues.push(...spare.splice(0))
    spare.push(...queues.splice(count))
    for (const queue of queues) queue.refusal = queue.heir = null
    for (const queue of spare) {
      if (!queue.isChosen) queue.heir = queues[queue.partition % count]!
      // Kafka's producer keeps the records until they expire.
      else if (!this.#cluster.settings.imitatesKafka)
        queue.refusal = new MissingPartition(queue, count)
      queue.handOver()
    }
  }
}
