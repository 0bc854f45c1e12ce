/**
 * The Produce requests without a response, by leader. A leader that takes requests and does not
 * answer may be suspended. If another broker then names a new leader, the connection to the old one
 * is closed, so that its batches are sent again long before `request.timeout.ms`.
 */
import { KafkaError } from '../../protocol/errors.ts'
import type { Connection } from '../../wire/connection.ts'
import type { Cluster } from '../cluster.ts'
import type { PartitionBatch } from './partition-queue.ts'

interface Leader {
  readonly connection: Connection
  readonly requests: Set<readonly PartitionBatch[]>
  /** The time of the last response, or of the first request after a pause. */
  heardAt: number
  /** There is a timer. It ends when no request is left. */
  isWatched: boolean
}

/** A leader with all replicas in sync answers within milliseconds. */
const silentMs = 500
const checkAgainMs = 250

export class InFlight {
  readonly #cluster: Cluster
  readonly #leaders = new Map<number, Leader>()

  constructor(cluster: Cluster) {
    this.#cluster = cluster
  }

  get isEmpty(): boolean {
    return [...this.#leaders.values()].every(({ requests }) => requests.size === 0)
  }

  countTo(leaderId: number): number {
    return this.#leaders.get(leaderId)?.requests.size ?? 0
  }

  /** Returns the function to call when the request is answered or has failed. */
  sent(leaderId: number, connection: Connection, batches: readonly PartitionBatch[]): () => void {
    let leader = this.#leaders.get(leaderId)
    if (leader?.connection !== connection) {
      const requests = leader?.requests ?? new Set()
      leader = { connection, requests, heardAt: this.#now(), isWatched: false }
      this.#leaders.set(leaderId, leader)
    } else if (leader.requests.size === 0) leader.heardAt = this.#now()
    const sentTo = leader
    sentTo.requests.add(batches)
    if (!sentTo.isWatched) this.#watch(leaderId, sentTo, silentMs)
    return () => {
      sentTo.requests.delete(batches)
      sentTo.heardAt = this.#now()
    }
  }

  #now(): number {
    return this.#cluster.settings.host.clock.monotonic()
  }

  #watch(leaderId: number, leader: Leader, delayMs: number): void {
    leader.isWatched = true
    this.#cluster.settings.host.clock.schedule(delayMs, () => {
      leader.isWatched = false
      if (!leader.connection.isOpen || leader.requests.size === 0) return
      // At least 1 ms, or a difference that is rounded down would fire this timer without end.
      const quietSince = Math.max(leader.heardAt, leader.connection.throttledUntil)
      const leftMs = silentMs - (this.#now() - quietSince)
      if (leftMs > 0) return this.#watch(leaderId, leader, Math.max(leftMs, 1))
      leader.isWatched = true
      this.#checkLeader(leaderId, leader).then(
        () => this.#watch(leaderId, leader, checkAgainMs),
        (error) => {
          if (!(error instanceof KafkaError)) throw error
          this.#watch(leaderId, leader, checkAgainMs)
        },
      )
    })
  }

  async #checkLeader(leaderId: number, { connection, requests }: Leader): Promise<void> {
    const others = [...this.#cluster.cache.brokers.keys()].filter((id) => id !== leaderId)
    const other = others.find((id) => this.#cluster.openConnection(id) !== null) ?? others[0]
    if (other === undefined) return
    const queues = [...requests].flat().map(({ queue }) => queue)
    const topics = new Set(queues.map(({ topic }) => topic))
    await this.#cluster.metadata([...topics], { on: await this.#cluster.broker(other) })
    const hasMoved = queues.some(({ topic, partition }) => {
      const leader = this.#cluster.leaderOf(topic, partition)
      return leader !== null && leader.id !== leaderId
    })
    if (hasMoved && requests.size > 0) connection.close()
  }
}
