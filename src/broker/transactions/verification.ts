/**
 * Before the first records of a transaction are appended to a partition, the coordinator verifies
 * that the partition is part of the transaction, or adds it (KIP-890). Otherwise a late record
 * could stay without a marker for ever. Further requests of the same producer and partition wait
 * for the response, so that the log keeps their order.
 */
import { type Clock, pause } from '../../host/clock.ts'
import type { ErrorName } from '../../protocol/errors.ts'
import type { ProducerIdAndEpoch } from '../../transactions/events.ts'
import type { TopicPartition } from '../replication/replicas.ts'

export interface Claim {
  readonly transactionalId: string
  readonly producerId: bigint
  readonly producerEpoch: number
  /**
   * Whether to add the partition, for clients that leave this to the brokers, or only to verify it.
   */
  readonly adds: boolean
}

export interface VerificationOptions {
  readonly clock: Clock
  readonly verify: (claim: Claim, at: TopicPartition) => Promise<ErrorName>
  readonly retryBackoffMs: () => number
  readonly retryBackoffMaxMs: () => number
}

interface Use<T> {
  /**
   * Whether the partition already has records of the transaction. Then it needs no verification.
   */
  readonly isOpen: () => boolean
  readonly use: (error: ErrorName) => T
}

/** The requests of one producer and partition that wait, in their order. */
interface Queue {
  waiting: number
  /** The number of transactions that have ended since the first request. */
  ends: number
  /** The highest epoch of the markers of these transactions. */
  endEpoch: number
  last: Promise<unknown>
}

export class Verification {
  readonly #options: VerificationOptions
  readonly #queues = new Map<string, Queue>()

  constructor(options: VerificationOptions) {
    this.#options = options
  }

  /** Whether requests wait. Then later ones must wait, too. */
  isPending(at: TopicPartition, producerId: bigint): boolean {
    return this.#queues.has(keyOf(at, producerId))
  }

  /** Calls `use` when the coordinator has answered, in the order of the calls. */
  async verified<T>(claim: Claim, at: TopicPartition, how: Use<T>): Promise<Awaited<T>> {
    const key = keyOf(at, claim.producerId)
    const queue = this.#queues.get(key) ?? {
      waiting: 0,
      ends: 0,
      endEpoch: -1,
      last: Promise.resolve(),
    }
    this.#queues.set(key, queue)
    queue.waiting++
    const before = queue.last
    const request = before
      .then(() => (how.isOpen() ? 'NONE' : this.#verify(claim, at, queue)))
      // The object keeps the next request from waiting for the promise that `use` may return.
      .then((error) => ({ used: how.use(error) }))
      .finally(() => {
        if (--queue.waiting === 0) this.#queues.delete(key)
      })
    queue.last = request.catch(() => {})
    return await (await request).used
  }

  /** Called for a marker. Requests that still wait to append to the ended transaction must fail. */
  ended(at: TopicPartition, { producerId, producerEpoch }: ProducerIdAndEpoch): void {
    const queue = this.#queues.get(keyOf(at, producerId))
    if (queue === undefined) return
    queue.ends++
    queue.endEpoch = Math.max(queue.endEpoch, producerEpoch)
  }

  async #verify(claim: Claim, at: TopicPartition, queue: Queue): Promise<ErrorName> {
    const { clock, verify, retryBackoffMs, retryBackoffMaxMs } = this.#options
    const since = clock.monotonic()
    for (;;) {
      const { ends } = queue
      const error = await verify(claim, at)
      if (error === 'NONE') return checkNotEnded(claim, queue, ends)
      const isEnough = clock.monotonic() - since >= retryBackoffMaxMs()
      // The previous transaction is still ending, which usually takes only a moment.
      if (error !== 'CONCURRENT_TRANSACTIONS' || !claim.adds || isEnough) return error
      await pause(clock, retryBackoffMs())
    }
  }
}

/**
 * Checks that the verified transaction hasn't ended since the request to the coordinator. A marker
 * with a higher epoch, as after a timeout, gives an error that clients recover from (KAFKA-19690).
 * If brokers add partitions, a marker with the same epoch belongs to the previous transaction.
 */
function checkNotEnded(claim: Claim, { ends, endEpoch }: Queue, endsBefore: number): ErrorName {
  if (endEpoch > claim.producerEpoch) return 'INVALID_PRODUCER_EPOCH'
  return claim.adds || ends === endsBefore ? 'NONE' : 'INVALID_TXN_STATE'
}

const keyOf = ({ topic, partition }: TopicPartition, producerId: bigint): string =>
  `${topic}-${partition} ${producerId}`
