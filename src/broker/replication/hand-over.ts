/**
 * Holds back NOT_LEADER_OR_FOLLOWER until the new leader of a partition knows that it leads.
 *
 * An Apache Kafka broker refuses records while it applies its new leadership. A producer with
 * several requests under way then gets an error for the first one, and
 * OUT_OF_ORDER_SEQUENCE_NUMBER for the next. librdkafka begins a new epoch after that, and repeats
 * the batches that the old leader had appended but not acknowledged. They would be there twice.
 *
 * Other producers repeat such a batch in any case: those without idempotence, and kafkajs, which
 * also picks another partition for it. So while a local cluster moves, the old leader asks the new
 * one for the batch, and acknowledges it if it is committed there.
 */
import { type Clock, pause } from '../../host/clock.ts'
import type { MetadataImage } from '../../metadata/image.ts'
import { listOffsets } from '../../protocol/apis/list-offsets.ts'
import { offsetForLeaderEpoch } from '../../protocol/apis/offset-for-leader-epoch.ts'
import { KafkaError } from '../../protocol/errors.ts'
import { unixListener } from '../network/listener-addresses.ts'
import type { NodeConnections } from '../network/node-connections.ts'
import type { TopicPartition } from './replicas.ts'

/** Producers get their error at the latest this long after the end of the leadership. */
const holdMaxMs = 2000
const askAgainMs = 5

export interface HandOverOptions {
  readonly brokerId: number
  readonly clock: Clock
  readonly image: () => MetadataImage
  /** Not those of the fetchers, whose requests wait for records. */
  readonly connections: Pick<NodeConnections, 'call' | 'close'>
}

interface Lost {
  readonly untilMs: number
  /** Null until a producer is refused. */
  held: Promise<void> | null
}

export class HandOver {
  readonly #options: HandOverOptions
  readonly #leading = new Set<string>()
  /** The leaderships that have just ended, the oldest first. */
  readonly #lost = new Map<string, Lost>()

  constructor(options: HandOverOptions) {
    this.#options = options
  }

  leadershipChanged({ topic, partition }: TopicPartition, isLeading: boolean): void {
    const key = `${topic}-${partition}`
    if (isLeading) {
      this.#leading.add(key)
      this.#lost.delete(key)
    } else if (this.#leading.delete(key)) {
      const now = this.#options.clock.monotonic()
      for (const [each, { untilMs }] of this.#lost) {
        if (untilMs > now) break
        this.#lost.delete(each)
      }
      this.#lost.set(key, { untilMs: now + holdMaxMs, held: null })
    }
  }

  /** Resolves when a refused producer may go to the new leader. Null: it may go at once. */
  successorReady(at: TopicPartition): Promise<void> | null {
    const lost = this.#lost.get(`${at.topic}-${at.partition}`)
    if (lost === undefined || this.#successorOf(at) === null) return null
    lost.held ??= this.#askUntil(at, lost.untilMs)
    return lost.held
  }

  /**
   * Whether the new leader has committed the records that this broker appended up to this offset,
   * in this epoch. False also if that is unknown.
   */
  async isCommitted(
    at: TopicPartition,
    { lastOffset, leaderEpoch }: { lastOffset: bigint; leaderEpoch: number },
  ): Promise<boolean> {
    const { brokerId, clock, connections } = this.#options
    const untilMs = this.#lost.get(`${at.topic}-${at.partition}`)?.untilMs ?? 0
    await this.successorReady(at)
    const successor = this.#successorOf(at)
    const left = () => ({ timeoutMs: untilMs - clock.monotonic() })
    if (successor === null || left().timeoutMs <= 0) return false
    const { leader, leaderEpoch: currentLeaderEpoch } = successor
    try {
      const asked = { partition: at.partition, currentLeaderEpoch, leaderEpoch }
      const ofEpoch = { replicaId: brokerId, topics: [{ topic: at.topic, partitions: [asked] }] }
      const { topics } = await connections.call(leader, offsetForLeaderEpoch, ofEpoch, left())
      const end = topics[0]?.partitions[0]
      if (end?.errorCode !== 0 || end.leaderEpoch !== leaderEpoch || end.endOffset <= lastOffset) {
        return false
      }
      // For a consumer, the latest offset is the high watermark.
      const latest = { partitionIndex: at.partition, currentLeaderEpoch, timestamp: -1n }
      const request = {
        replicaId: -1,
        isolationLevel: 0,
        timeoutMs: 0,
        topics: [{ name: at.topic, partitions: [latest] }],
      }
      while (left().timeoutMs > 0) {
        const listed = (await connections.call(leader, listOffsets, request, left())).topics[0]
          ?.partitions[0]
        if (listed?.errorCode === 0 && listed.offset > lastOffset) return true
        await pause(clock, askAgainMs)
      }
    } catch (error) {
      if (!(error instanceof KafkaError)) throw error
    }
    return false
  }

  close(): void {
    this.#options.connections.close()
  }

  /** Null also for a broker with a unix socket. That is Jackdaw, which catches up by itself. */
  #successorOf({ topic, partition }: TopicPartition) {
    const image = this.#options.image()
    const known = image.topicsByName.get(topic)?.partitions[partition]
    const leader = known && image.brokers.get(known.leader)
    if (known === undefined || leader === undefined || leader.id === this.#options.brokerId) {
      return null
    }
    return leader.endpoints.some(({ name }) => name === unixListener) ? null : known
  }

  /** Only the leader of the current epoch answers OffsetForLeaderEpoch without an error. */
  async #askUntil(at: TopicPartition, untilMs: number): Promise<void> {
    const { brokerId, clock, connections } = this.#options
    for (;;) {
      const successor = this.#successorOf(at)
      const timeoutMs = untilMs - clock.monotonic()
      if (successor === null || timeoutMs <= 0) return
      const { leader, leaderEpoch } = successor
      const asked = { partition: at.partition, currentLeaderEpoch: leaderEpoch, leaderEpoch }
      const request = { replicaId: brokerId, topics: [{ topic: at.topic, partitions: [asked] }] }
      try {
        const response = await connections.call(leader, offsetForLeaderEpoch, request, {
          timeoutMs,
        })
        if (response.topics[0]?.partitions[0]?.errorCode === 0) return
      } catch (error) {
        if (error instanceof KafkaError) return
        throw error
      }
      await pause(clock, askAgainMs)
    }
  }
}
