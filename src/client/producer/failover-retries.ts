/**
 * The console producer's three retries last six seconds, but Kafka needs nine to notice a dead
 * leader or follower. So attempts that fail during a failover don't count.
 */
import type { KafkaError } from '../../protocol/errors.ts'
import type { Cluster } from '../cluster.ts'
import type { PartitionBatch, PartitionQueue } from './partition-queue.ts'

export class FailoverRetries {
  readonly #cluster: Cluster
  /** When each partition first failed after its last delivery. */
  readonly #failingSince = new Map<PartitionQueue, number>()

  constructor(cluster: Cluster) {
    this.#cluster = cluster
  }

  noteDelivery(queue: PartitionQueue): void {
    this.#failingSince.delete(queue)
  }

  /** Whether a failover may explain this error. That ends after `failoverMs` without a delivery. */
  excuses({ queue, sequence }: PartitionBatch, { error }: KafkaError, now: number): boolean {
    const { cache, settings } = this.#cluster
    const isUnanswered = error === 'REQUEST_TIMED_OUT' || error === 'NETWORK_EXCEPTION'
    // Without a sequence, each repetition of an unanswered batch could be a duplicate.
    const isSafe = error === 'NOT_LEADER_OR_FOLLOWER' || (isUnanswered && sequence >= 0)
    const replicas = cache.findPartition(queue.topic, queue.partition)?.replicas ?? []
    if (!isSafe || replicas.length < 2) return false
    const since = this.#failingSince.get(queue) ?? now
    this.#failingSince.set(queue, since)
    return now - since < settings.failoverMs
  }
}
