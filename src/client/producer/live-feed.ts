/**
 * Lets the records of an input that can't be read again wait out an outage, for as long as they fit
 * into `feedMemory`. Without it, a batch expires `delivery.timeout.ms` after it was begun.
 */
import { maxTimestampOf } from '../../protocol/batch/layout.ts'
import type { KafkaError } from '../../protocol/errors.ts'
import type { Cluster } from '../cluster.ts'
import { describeLastAttempt } from '../last-attempt.ts'
import { keyOf } from '../topic-partition.ts'
import {
  findFate,
  type PartitionBatch,
  type PartitionQueue,
  type ProducerBuffer,
} from './partition-queue.ts'

/** A partition is stalled once its batches have waited this long without an acknowledgement. */
const stallMs = 5000
/** The default of `producer.id.expiration.ms`. Reading the brokers' value takes a permission. */
const producerIdExpirationMs = 86_400_000
const never = Number.POSITIVE_INFINITY

export class LiveFeed {
  /** Whether a partition has stalled before the end of the input. */
  hasStalled = false
  /** After a signal, neither the input's end nor a full buffer starts the time anew. */
  isInterrupted = false
  readonly #cluster: Cluster
  readonly #buffer: ProducerBuffer
  /** When the producer had got all of the input. */
  #endedAt: number | null = null
  /** One of the stalled partitions. */
  #stalled: PartitionQueue | null = null
  /** No partition can stall before this time. */
  #checkAt = 0
  #hasWarned = false

  constructor(cluster: Cluster, buffer: ProducerBuffer) {
    this.#cluster = cluster
    this.#buffer = buffer
  }

  noteEnd(now: number): void {
    this.#endedAt ??= now
  }

  /** Enlarges the buffer while a partition is stalled. Returns the time of the next check. */
  checkStalls(now: number): number {
    if (this.#stalled !== null && isStalled(this.#stalled, now)) return never
    if (now < this.#checkAt) return this.#checkAt
    const slowest = this.#buffer.findLongestWaiting()
    this.#stalled = slowest !== null && isStalled(slowest, now) ? slowest : null
    this.#buffer.isStalled = this.#stalled !== null
    this.hasStalled ||= this.#stalled !== null && this.#endedAt === null
    this.#hasWarned &&= this.#stalled !== null
    if (slowest === null || this.#stalled !== null) return never
    this.#checkAt = slowest.waitingSince + stallMs
    return this.#checkAt
  }

  /** The time from which `delivery.timeout.ms` counts. It's infinite while more input can wait. */
  findTimeoutStart({ createdAt, queue }: PartitionBatch): number {
    const filledAt = this.#stalled === null ? null : this.#buffer.fullSince
    const closedAt = this.#endedAt ?? filledAt ?? never
    const isIgnored = this.isInterrupted && closedAt !== never
    return Math.max(createdAt, queue.waitingSince, isIgnored ? 0 : closedAt)
  }

  /**
   * Whether a failed attempt uses none of the default retries. A short input that has ended still
   * fails quickly, and so does a batch without a sequence, which each repetition could duplicate.
   */
  excuses({ sequence }: PartitionBatch): boolean {
    const isPatient = this.#endedAt === null || (this.hasStalled && !this.isInterrupted)
    return isPatient && sequence >= 0 && this.#buffer.settings.awaitsFailover
  }

  /** Takes the error of an excused attempt, and warns once for each outage. */
  noteFailure({ queue }: PartitionBatch, error: KafkaError, now: number): void {
    if (this.#hasWarned || !isStalled(queue, now)) return
    this.#hasWarned = true
    const text = `${keyOf(queue)} isn't taking records, so they wait in memory`
    this.#cluster.settings.warn(`${text}; ${describeLastAttempt(error)}`)
  }

  /**
   * Takes a batch that was just acknowledged. A leader forgets a producer whose last timestamp is
   * too old, and then doesn't recognize a batch that it has appended before.
   */
  mayRepeat(batch: PartitionBatch, now: number): boolean {
    if (findFate(batch) !== 'unknown' || now - batch.createdAt < stallMs) return false
    return this.#buffer.clock.now() - Number(maxTimestampOf(batch.bytes)) >= producerIdExpirationMs
  }
}

const isStalled = (queue: PartitionQueue, now: number): boolean =>
  queue.isWaiting && now >= queue.waitingSince + stallMs
