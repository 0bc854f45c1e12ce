/**
 * Lets a running write wait for its in-sync replicas, as it waits for a leader. After a restart, a
 * leader often serves for a few seconds before its followers have caught up.
 */
import { durationText } from '../../base/duration.ts'
import type { ErrorName } from '../../protocol/errors.ts'
import type { Cluster } from '../cluster.ts'
import type { PartitionBatch, PartitionQueue } from './partition-queue.ts'
import type { ProducerSettings } from './settings.ts'

const refusals: readonly ErrorName[] = ['NOT_ENOUGH_REPLICAS', 'NOT_ENOUGH_REPLICAS_AFTER_APPEND']
/** A shorter shortage isn't worth a warning. */
const warnAfterMs = 1000

export class ReplicaShortage {
  readonly #cluster: Cluster
  readonly #settings: ProducerSettings
  /** When each partition that is short of replicas first refused a batch. */
  readonly #since = new Map<PartitionQueue, number>()
  #hasAcknowledgement = false
  #hasWarned = false

  constructor(cluster: Cluster, settings: ProducerSettings) {
    this.#cluster = cluster
    this.#settings = settings
  }

  noteAcknowledgement(queue: PartitionQueue): void {
    this.#hasAcknowledgement = true
    if (this.#since.size === 0) return
    for (const short of this.#since.keys()) {
      if (short === queue || !short.isWaiting) this.#since.delete(short)
    }
    this.#hasWarned &&= this.#since.size > 0
  }

  /**
   * Takes a failed attempt, and returns whether the batch waits for replicas. A write without any
   * acknowledgement doesn't, because its topic may never have had enough. Neither does a batch
   * without a sequence, which each repetition could duplicate.
   */
  excuses({ queue, sequence }: PartitionBatch, error: ErrorName): boolean {
    const { host, imitatesKafka } = this.#cluster.settings
    const mayWait = this.#settings.awaitsFailover && !imitatesKafka && this.#hasAcknowledgement
    if (!mayWait || sequence < 0 || !refusals.includes(error)) return false
    // The partition has a leader, so a later failover gets its full time.
    this.#cluster.outages.noteSuccess(queue)
    const now = host.clock.monotonic()
    const since = this.#since.get(queue) ?? now
    this.#since.set(queue, since)
    if (!this.#hasWarned && now - since >= warnAfterMs) this.#warn(queue.topic)
    return true
  }

  #warn(topic: string): void {
    this.#hasWarned = true
    const { feedMemory, deliveryTimeoutMs } = this.#settings
    const limit = `for up to ${durationText(deliveryTimeoutMs)} (delivery.timeout.ms)`
    const text = `${topic} has too few in-sync replicas (min.insync.replicas), so its records wait ${feedMemory === null ? limit : 'in memory'}`
    this.#cluster.settings.warn(text)
  }
}
