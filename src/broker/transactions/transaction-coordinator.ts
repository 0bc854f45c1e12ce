/**
 * The transaction coordinator of a broker. It has the transactional ids of the partitions of
 * __transaction_state that the broker leads. The partition is a hash of the id.
 *
 * The broker's part in transactions of other coordinators is here, too: it writes their markers,
 * and verifies partitions before appends.
 */
import { type Clock, pause } from '../../host/clock.ts'
import type { Net } from '../../host/net.ts'
import type { MetadataImage } from '../../metadata/image.ts'
import { type ErrorName, KafkaError } from '../../protocol/errors.ts'
import { coordinatorPartition } from '../../protocol/names.ts'
import type { OutcomeOf, RequestEvent } from '../../transactions/events.ts'
import { refuse } from '../../transactions/refuse.ts'
import type { TransactionMetadata } from '../../transactions/state.ts'
import type { Settings } from '../configs/settings.ts'
import { type CoordinatorJournal, coordinatorJournal } from '../coordinators/journal.ts'
import type { GroupCoordinator } from '../groups/group-coordinator.ts'
import type { Logger } from '../logger.ts'
import type { Endpoint } from '../metadata/endpoints.ts'
import { transactionsTopic } from '../metadata/internal-topics.ts'
import {
  brokerConnections,
  type NodeConnections,
  type NodeConnectionsOptions,
} from '../network/node-connections.ts'
import type { Replicas, TopicPartition } from '../replication/replicas.ts'
import { MarkerSender } from './marker-sender.ts'
import type { ProducerIds } from './producer-ids.ts'
import { TransactionShard } from './shard.ts'
import { Verification } from './verification.ts'
import { verifyAtCoordinator } from './verify-at-coordinator.ts'
import { type Marker, writeMarker } from './write-marker.ts'

export interface TransactionCoordinatorOptions {
  readonly host: { readonly net: Net; readonly clock: Clock }
  readonly brokerId: number
  readonly logger: Logger
  readonly settings: Settings
  readonly image: () => MetadataImage
  readonly replicas: Replicas
  readonly groups: GroupCoordinator
  readonly producerIds: ProducerIds
  /** Where this broker reaches another one. */
  readonly endpointOf: (brokerId: number) => Endpoint | null
  readonly security?: NodeConnectionsOptions['security']
}

const abortPollMs = 5

export class TransactionCoordinator {
  readonly verification: Verification
  readonly #options: TransactionCoordinatorOptions
  readonly #journal: CoordinatorJournal
  readonly #markers: MarkerSender
  readonly #connections: readonly NodeConnections[]
  readonly #shards = new Map<number, TransactionShard>()
  readonly #cancels = new Map<string, () => void>()

  constructor(options: TransactionCoordinatorOptions) {
    this.#options = options
    const { host, brokerId, settings, image, replicas } = options
    const { clock } = host
    const requestTimeoutMs = settings.get('request.timeout.ms')
    // Verifications are answered at once, but markers wait for replicas. Separate connections keep
    // a verification from waiting for markers.
    const forVerification = brokerConnections({
      ...options,
      purpose: 'verification',
      requestTimeoutMs,
    })
    const forMarkers = brokerConnections({ ...options, purpose: 'markers', requestTimeoutMs })
    this.#connections = [forVerification, forMarkers]
    this.#journal = coordinatorJournal(
      { replicas, clock },
      { topic: transactionsTopic, baseSequence: -1 },
    )
    this.#markers = new MarkerSender({
      brokerId,
      clock,
      logger: options.logger,
      connections: forMarkers,
      image,
      requestTimeoutMs,
      write: (marker, at) => this.writeMarker(marker, at),
    })
    this.verification = new Verification({
      clock,
      verify: (claim, at) =>
        verifyAtCoordinator(claim, at, {
          local: this,
          brokerId,
          image: image(),
          connections: forVerification,
          timeoutMs: requestTimeoutMs,
        }),
      retryBackoffMs: () => settings.get('add.partitions.to.txn.retry.backoff.ms'),
      retryBackoffMaxMs: () => settings.get('add.partitions.to.txn.retry.backoff.max.ms'),
    })
    this.#checkEvery(
      'check-timeout',
      settings.get('transaction.abort.timed.out.transaction.cleanup.interval.ms'),
    )
    this.#checkEvery(
      'check-expiration',
      settings.get('transaction.remove.expired.transaction.cleanup.interval.ms'),
    )
  }

  request<E extends RequestEvent>(transactionalId: string, event: E): Promise<OutcomeOf<E>> {
    const shard = this.#shards.get(this.partitionOf(transactionalId))
    if (shard !== undefined) return shard.request(transactionalId, event)
    return Promise.resolve(refuse(event, 'NOT_COORDINATOR') as OutcomeOf<E>)
  }

  /** Writes the marker that ends a transaction to a partition that this broker leads. */
  writeMarker(marker: Marker, at: TopicPartition): Promise<ErrorName> {
    const { host, replicas, groups } = this.#options
    return writeMarker(marker, at, {
      clock: host.clock,
      replicas,
      groups,
      verification: this.verification,
    })
  }

  /** The partition of __transaction_state whose leader coordinates the id. */
  partitionOf(transactionalId: string): number {
    const { image, settings } = this.#options
    const count = image().topicsByName.get(transactionsTopic)?.partitions.length
    return coordinatorPartition(
      transactionalId,
      count ?? settings.get('transaction.state.log.num.partitions'),
    )
  }

  /** Called when this broker becomes the leader of a partition. A second call loads it again. */
  load(partition: number, leaderEpoch: number): void {
    this.unload(partition)
    const { host, logger, settings, image, producerIds } = this.#options
    const { clock } = host
    logger.debug({ partition, leaderEpoch }, 'coordinates transactions')
    const shard = new TransactionShard({
      partition,
      journal: this.#journal,
      clock,
      logger,
      world: () => ({
        now: clock.now(),
        transactionMaxTimeoutMs: settings.get('transaction.max.timeout.ms'),
        transactionalIdExpirationMs: settings.get('transactional.id.expiration.ms'),
        transactionVersion: image().features.get('transaction.version') ?? 0,
      }),
      producerId: () => producerIds.next(),
      sendMarkers: (markers, isWanted) =>
        this.#markers.send({ ...markers, coordinatorEpoch: leaderEpoch }, isWanted),
    })
    this.#shards.set(partition, shard)
  }

  unload(partition: number): void {
    this.#shards.get(partition)?.close()
    this.#shards.delete(partition)
  }

  /** All transactional ids of this coordinator, or an error while some are loading. */
  async list(): Promise<{
    error: ErrorName | 'NONE'
    transactions: [string, TransactionMetadata][]
  }> {
    const found = await Promise.all([...this.#shards.values()].map((each) => each.list()))
    if (!found.every((ofShard) => ofShard !== null)) {
      return { error: 'COORDINATOR_LOAD_IN_PROGRESS', transactions: [] }
    }
    return { error: 'NONE', transactions: found.flat() }
  }

  /**
   * Aborts the open transactions of this coordinator. Resolves with their number when all their
   * markers are written. Once the client that asked for it is gone, it aborts no more.
   */
  async abortAll(withinMs: number, disconnected: AbortSignal): Promise<number> {
    const { clock } = this.#options.host
    const deadline = clock.monotonic() + withinMs
    let aborted = 0
    for (;;) {
      if (disconnected.aborted) throw new KafkaError('NETWORK_EXCEPTION')
      const shards = [...this.#shards.values()]
      for (const shard of shards) aborted += shard.abortAll()
      if (shards.every(({ isIdle }) => isIdle)) return aborted
      if (clock.monotonic() >= deadline) {
        const why = shards.every(({ isLoaded }) => isLoaded)
          ? 'an open transaction could not be aborted'
          : 'a partition of __transaction_state isn\'t loaded, so its transactions are unknown. "jackdaw status" reports a damaged log'
        throw new KafkaError('REQUEST_TIMED_OUT', why)
      }
      await pause(clock, abortPollMs)
    }
  }

  /** Waits for pending writes, then refuses all requests. */
  async close(): Promise<void> {
    for (const cancel of this.#cancels.values()) cancel()
    await Promise.all([...this.#shards.values()].map((each) => each.settled()))
    for (const partition of [...this.#shards.keys()]) this.unload(partition)
    for (const connections of this.#connections) connections.close()
  }

  #checkEvery(kind: 'check-timeout' | 'check-expiration', intervalMs: number): void {
    const cancel = this.#options.host.clock.schedule(intervalMs, () => {
      for (const shard of this.#shards.values()) shard.checkAll(kind)
      this.#checkEvery(kind, intervalMs)
    })
    this.#cancels.set(kind, cancel)
  }
}
