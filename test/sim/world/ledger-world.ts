/**
 * A world that counts a replica as in sync only if it is in sync in all topics, including those of
 * the coordinators. So a power failure never loses the only copy of a record.
 */

import { createTopics } from '../../../src/client/admin/topics.ts'
import type { PartitionLog } from '../../../src/log/partition-log.ts'
import type { PartitionImage } from '../../../src/metadata/image.ts'
import { partitions, topic } from './topics.ts'
import { ClusterWorld } from './world.ts'

export const soonMs = 120_000

export class LedgerWorld extends ClusterWorld {
  /**
   * Starts all brokers and creates the topic, calls `then`, and waits until all replicas are in
   * sync.
   */
  async prepare(partitionCount: number, then = async () => {}): Promise<void> {
    const { brokers, client } = this
    for (const broker of brokers) broker.start()
    await this.until(soonMs, 'all come up', () => brokers.every(({ isReady }) => isReady))
    let isMade = false
    const { replicas, minInSync } = this.shape
    const configs = { 'min.insync.replicas': String(minInSync) }
    createTopics(client.admin, [
      { name: topic, partitions: partitionCount, replicationFactor: replicas, configs },
    ])
      .then(then)
      .then(() => {
        isMade = true
      })
    await this.until(soonMs, 'the topic is there', () => isMade && this.inSync())
  }

  override inSync(): boolean {
    return this.#everywhere(({ isr, replicas, leader }) => {
      return leader > 0 && isr.length === replicas.length
    })
  }

  /**
   * One in-sync replica is enough for a commit of offsets or transactions, by default. So the power
   * must not fail while a broker stops: the stopping broker may have left the in-sync replicas
   * already, by a decision that the controller has not committed yet.
   */
  override mayLoseOne(): boolean {
    return this.inSync() && !this.brokers.some(({ isStopping }) => isStopping)
  }

  override isOutOfSync(id: number): boolean {
    return this.#everywhere(({ isr }) => !isr.includes(id))
  }

  #everywhere(holds: (partition: PartitionImage) => boolean) {
    return this.brokers.every(({ node, isReady }) => {
      const topics = [...(node?.image.topicsByName.values() ?? [])]
      const all = topics.flatMap((each) => each.partitions)
      return isReady && all.length >= partitions && all.every((each) => holds(each))
    })
  }

  leading(name: string, partition: number): PartitionLog | null {
    const found = this.brokers
      .map(({ node }) => node?.replicas.get(name, partition))
      .filter((hosted) => hosted?.state.role === 'leading')
      .toSorted((a, b) => b!.state.leaderEpoch - a!.state.leaderEpoch)
    return found[0]?.log ?? null
  }
}
