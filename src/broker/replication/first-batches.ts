/**
 * Keeps a producer's later batches from overtaking a first one that this broker has turned away.
 * A log accepts any sequence number from a producer that it doesn't know, so the retry of the
 * first batch would be out of order for ever (KAFKA-15591).
 *
 * The retry may never come, or go to another broker. So a later batch gets a retriable error, and
 * only for a while: outdated evidence can delay a producer, but not fail it.
 */
import type { Clock } from '../../host/clock.ts'
import type { PartitionLog } from '../../log/partition-log.ts'
import * as layout from '../../protocol/batch/layout.ts'
import { type ErrorName, fateOf } from '../../protocol/errors.ts'

/** Only the batches that were sent before the refusal arrived are out of order. */
export const firstBatchWaitMs = 5000
/** The oldest refusals are forgotten first. */
const awaitedMax = 10_000

interface AwaitedBatch {
  readonly sequence: number
  readonly error: ErrorName
  readonly until: number
}

export class FirstBatches {
  readonly #clock: Clock
  /** The refused first batches, oldest first. */
  readonly #awaited = new Map<string, AwaitedBatch>()

  constructor(clock: Clock) {
    this.#clock = clock
  }

  /**
   * Notes the outcome of an append. `topic` is the ID if the broker doesn't know the name yet.
   * A real refusal only counts for sequence 0, so those that `check` causes never renew a wait.
   */
  note(
    topic: string,
    partition: number,
    batch: Uint8Array,
    error: ErrorName | 'NONE',
    source: 'real' | 'injected' = 'real',
  ): void {
    if (!isIdempotent(batch)) return
    const sequence = layout.baseSequenceOf(batch)
    const comesAgain = error !== 'NONE' && isRetried(batch, error)
    const isEvidence = comesAgain && (sequence === 0 || source === 'injected')
    if (!isEvidence && this.#awaited.size === 0) return
    const now = this.#clock.monotonic()
    const key = formatKey(topic, partition, batch)
    const earlier = this.#findEarlier(key, sequence)
    if (isEvidence) {
      this.#awaited.delete(key)
      this.#awaited.set(key, { ...(earlier ?? { sequence, error }), until: now + firstBatchWaitMs })
    } else if (error === 'NONE' || (!comesAgain && earlier === null)) this.#awaited.delete(key)
    for (const [oldest, { until }] of this.#awaited) {
      if (until > now && this.#awaited.size <= awaitedMax) break
      this.#awaited.delete(oldest)
    }
  }

  /** The error for a batch that the log would take in place of an awaited one; otherwise null. */
  check(batch: Uint8Array, log: PartitionLog): ErrorName | null {
    if (this.#awaited.size === 0 || !isIdempotent(batch)) return null
    if (log.producers.get(layout.producerIdOf(batch)) !== undefined) return null
    const find = (topic: string) =>
      this.#findEarlier(formatKey(topic, log.partition, batch), layout.baseSequenceOf(batch))
    const first = find(log.topic) ?? find(log.topicId)
    if (first === null) return null
    // A full disk may last until the producer gives up, and then it should report that cause.
    return first.error === 'KAFKA_STORAGE_ERROR' ? first.error : 'NOT_LEADER_OR_FOLLOWER'
  }

  /** The batch before this sequence number that is still awaited, if any. */
  #findEarlier(key: string, sequence: number): AwaitedBatch | null {
    const awaited = this.#awaited.get(key)
    if (awaited === undefined || awaited.until <= this.#clock.monotonic()) return null
    return awaited.sequence < sequence ? awaited : null
  }
}

const isIdempotent = (batch: Uint8Array): boolean =>
  batch.length >= layout.headerSize &&
  layout.magicOf(batch) === 2 &&
  layout.producerIdOf(batch) >= 0n

/** The Java client splits a batch that is too large, and sends the parts (KIP-126). */
const isRetried = (batch: Uint8Array, error: ErrorName): boolean =>
  error === 'MESSAGE_TOO_LARGE' ? layout.countOf(batch) > 1 : fateOf(error) !== 'final'

const formatKey = (topic: string, partition: number, batch: Uint8Array): string =>
  `${topic} ${partition} ${layout.producerIdOf(batch)} ${layout.producerEpochOf(batch)}`
