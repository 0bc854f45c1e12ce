/**
 * A share partition on the leader of its topic partition. It carries out what the core decides: it
 * reads the log, writes the share state, ends locks, and wakes the fetches that wait.
 *
 * It lives for as long as this broker leads without interruption. After `close`, the next fetch
 * reads the share state again.
 */

import { isoDuration } from '../../../base/duration.ts'
import type { Cancel, Clock } from '../../../host/clock.ts'
import { type ErrorName, errorName, KafkaError } from '../../../protocol/errors.ts'
import {
  type AcknowledgementBatch,
  acknowledge,
  hasRenewal,
  type Refusal,
} from '../../../shares/partition/acknowledge.ts'
import {
  type AcquiredRecords,
  type AcquireRequest,
  acquire,
  lastAcquirable,
  nextAcquirable,
} from '../../../shares/partition/acquire.ts'
import { endArchiving, listArchiving } from '../../../shares/partition/archive.ts'
import { nextLockEnd, releaseExpired, releaseMember } from '../../../shares/partition/release.ts'
import {
  type ExhaustedRecords,
  failedState,
  offsetAt,
  openSharePartition,
  type ShareLimits,
  type SharePartition,
  startAt,
} from '../../../shares/partition/share-partition.ts'
import { beginWrite, endWrite } from '../../../shares/partition/write.ts'
import type { HostedReplica } from '../../replication/hosted-replica.ts'
import type { SharePersister, ShareStateKey, ShareStateResult } from '../state/persister.ts'
import { acquiredBatches, readLogBatches } from './read-batches.ts'

export interface ShareConfig extends ShareLimits {
  readonly autoOffsetReset: string
  readonly isReadCommitted: boolean
  readonly mayRenewLocks: boolean
}

export interface LedPartitionOptions {
  readonly key: ShareStateKey
  readonly hosted: HostedReplica
  readonly clock: Clock
  readonly persister: SharePersister
  /** The current configurations of the group. */
  readonly config: () => ShareConfig
  readonly onGivenUp: (records: readonly ExhaustedRecords[]) => void
  /** Resolves when the dead letters are written, or have failed for good. */
  readonly writeDeadLetters: (records: readonly ExhaustedRecords[]) => Promise<void>
  /** Called when the share state is read. `isNew`: the group has done nothing here yet. */
  readonly onLoaded: (state: SharePartition, isNew: boolean) => void
  /** Called when a read or write of the share state has ended, and after `close`. */
  readonly onSettled: () => void
}

export interface DeliveryRequest extends AcquireRequest {
  readonly bytesMax: number
  readonly atLeastOneBatch: boolean
  readonly room: (size: number) => Buffer
}

export interface Delivery {
  readonly records: Uint8Array
  readonly acquired: readonly AcquiredRecords[]
}

/** Null: the records are acknowledged, and that is written. */
export type Acknowledged = Refusal | null

export const notLeader: Refusal = { error: 'NOT_LEADER_OR_FOLLOWER', message: null }
export const noDelivery: Delivery = { records: new Uint8Array(0), acquired: [] }

/** A fetch that finds only aborted records reads this often. Then other requests get their turn. */
const readsPerFetchMax = 16

export class LedPartition {
  /** Null while the share state is being read. Times are those of the monotonic clock. */
  state: SharePartition | null = null
  /** Why the partition is closed. Null: it is not. */
  failure: Refusal | null = null
  readonly key: ShareStateKey
  readonly hosted: HostedReplica
  /** The fetches that wait for records, the oldest first. */
  readonly waiting = new Set<() => void>()
  readonly #options: LedPartitionOptions
  #leaderEpoch: number
  /** A rollback replaces the log. */
  readonly #log: HostedReplica['log']
  readonly #stopWatching: () => void
  /** Requests that wait for a write, by its number. */
  readonly #afterWrite = new Map<number, ((outcome: Acknowledged) => void)[]>()
  #stateEpoch = -1
  /**
   * The start offset depends on when it was chosen, and the share state does not have it yet. The
   * next leader would choose a later one, and skip the records that nobody has acknowledged.
   */
  #isStartVolatile = false
  #lockTimer: { readonly at: number; readonly cancel: Cancel } | null = null
  #isWakeDue = false
  #isArchiving = false

  constructor(options: LedPartitionOptions) {
    this.#options = options
    this.key = options.key
    this.hosted = options.hosted
    this.#leaderEpoch = options.hosted.state.leaderEpoch
    this.#log = options.hosted.log
    this.#stopWatching = options.hosted.onChange(() => this.#replicaChanged())
    void this.#load()
  }

  /** Whether the share state is being read or written, or dead letters are. */
  get isBusy(): boolean {
    return this.failure === null && (this.#isArchiving || (this.state?.isWriting ?? true))
  }

  /** Whether no fetch waits, and the share state has everything that is in memory. */
  get isIdle(): boolean {
    const { state } = this
    if (state === null || this.isBusy || state.isChanged || this.#isStartVolatile) return false
    return this.waiting.size === 0 && nextLockEnd(state) === null
  }

  /** The offset of the first record that a member could get now. Null: there is none. */
  nextOffset(): bigint | null {
    const { state } = this
    if (state === null || this.failure !== null || this.#isStartVolatile) return null
    const next = nextAcquirable(state, this.#options.config())
    return next !== null && next.offset < this.#readableEnd ? next.offset : null
  }

  /** The size of the batches from the next offset on, counted up to `enough`. */
  readableBytes(enough: number): number {
    const offset = this.nextOffset()
    if (offset === null) return 0
    const upTo = this.#readableEnd
    const options = { bytesMax: enough, upTo, atLeastOneBatch: true, isReadCommitted: false }
    const { bytes, lastOffsets } = readLogBatches(this.hosted.log, offset, options)
    return (lastOffsets.at(-1) ?? upTo) + 1n < upTo ? enough : bytes.length
  }

  /** Throws a KafkaError if the log cannot be read. */
  deliver(request: DeliveryRequest): Delivery {
    const config = this.#options.config()
    const { bytesMax, atLeastOneBatch, room, recordsMax } = request
    for (let reads = 0; reads < readsPerFetchMax; reads++) {
      const offset = this.nextOffset()
      if (offset === null) break
      const state = this.state!
      const batches = readLogBatches(this.hosted.log, offset, {
        bytesMax,
        atLeastOneBatch,
        room,
        upTo: this.#readableEnd,
        lastWanted: lastAcquirable(state, config, recordsMax),
        isReadCommitted: config.isReadCommitted,
      })
      if (batches.bytes.length === 0) break
      const now = this.#options.clock.monotonic()
      const { acquired, exhausted } = acquire(state, request, batches, config, now)
      if (exhausted.length > 0) this.#changed(exhausted)
      if (acquired.length === 0) {
        // No acknowledgement will follow, and the stored lag must not count what was skipped.
        state.isChanged ||= batches.undeliverable.length > 0
        void this.#write()
        continue
      }
      this.#endLocksAt(now + config.lockDurationMs)
      return { records: acquiredBatches(batches, acquired), acquired }
    }
    return noDelivery
  }

  acknowledge(
    memberId: string,
    batches: readonly AcknowledgementBatch[],
  ): Acknowledged | Promise<Acknowledged> {
    const config = this.#options.config()
    const { mayRenewLocks, lockDurationMs } = config
    if (!mayRenewLocks && hasRenewal(batches)) {
      const message = 'Renewing acquisition locks is not enabled for the group.'
      return { error: 'INVALID_RECORD_STATE', message }
    }
    if (this.state === null) {
      const message =
        'Batch record not found. The request batch offsets are not found in the cache.'
      return { error: 'INVALID_RECORD_STATE', message }
    }
    const renewedUntil = this.#options.clock.monotonic() + lockDurationMs
    const outcome = acknowledge(this.state, memberId, batches, renewedUntil, failedState(config))
    // The group may have shorter locks now than when the records were acquired.
    this.#endLocksAt(renewedUntil)
    if (typeof outcome !== 'number') return outcome
    const written = this.#whenWritten(outcome)
    void this.#write()
    return written
  }

  /** Releases all records of the member. Resolves when that is written, or has failed. */
  async release(memberId: string): Promise<void> {
    const { state } = this
    if (state === null || this.failure !== null) return
    const { config, clock } = this.#options
    const exhausted = releaseMember(state, memberId, config(), clock.monotonic())
    if (!state.isChanged) return
    const written = this.#whenWritten(state.write)
    this.#changed(exhausted)
    await written
  }

  /** Requests that wait get the failure. */
  close(failure: Refusal): void {
    if (this.failure !== null) return
    this.failure = failure
    this.#stopWatching()
    this.#lockTimer?.cancel()
    for (const number of [...this.#afterWrite.keys()]) this.#answer(number, failure)
    this.#wake()
    this.#options.onSettled()
  }

  get #readableEnd(): bigint {
    const { log } = this.hosted
    return this.#options.config().isReadCommitted ? log.lastStableOffset : log.highWatermark
  }

  async #load(): Promise<void> {
    const { persister, key, config, onSettled } = this.#options
    const stored = await persister.read(key, this.#leaderEpoch)
    if (this.failure !== null) return
    if (stored.errorCode !== 0) return this.close(refusalFor(stored))
    const { autoOffsetReset } = config()
    const isNew = stored.startOffset < 0n
    try {
      const startOffset = isNew ? this.#firstOffset(autoOffsetReset) : stored.startOffset
      this.state = openSharePartition(startOffset, stored.batches)
    } catch (error) {
      if (!(error instanceof KafkaError)) throw error
      return this.close({ error: error.error, message: null })
    }
    this.#options.onLoaded(this.state, isNew)
    this.#stateEpoch = stored.stateEpoch
    this.#isStartVolatile = isNew && autoOffsetReset.toLowerCase() !== 'earliest'
    this.#replicaChanged()
    void this.#archive()
    onSettled()
  }

  #firstOffset(autoOffsetReset: string): bigint {
    const { log } = this.hosted
    const [strategy, duration = ''] = autoOffsetReset.split(':')
    if (strategy!.toLowerCase() === 'earliest') return log.logStartOffset
    const agoMs = isoDuration(duration)
    if (agoMs === null) return log.highWatermark
    const since = Math.max(0, this.#options.clock.now() - agoMs)
    const found = log.offsetForTimestamp(BigInt(since))
    return found !== null && found.offset < log.highWatermark ? found.offset : log.highWatermark
  }

  #replicaChanged(): void {
    const { leading, state: replica, log } = this.hosted
    // If an epoch was skipped, another broker may have led in it and changed the share state.
    const hasGap = replica.leaderEpoch > this.#leaderEpoch + 1
    if (!leading || hasGap || log !== this.#log || log.offline) return this.close(notLeader)
    this.#leaderEpoch = replica.leaderEpoch
    const { state } = this
    if (state === null) return
    const start = offsetAt(state, state.start)
    // As in Kafka, a group has no start offset before it gets records.
    const isStartDue = this.#isStartVolatile && !state.isWriting && log.highWatermark > start
    // Deleted records must not count as lag.
    if (isStartDue || log.logStartOffset > start) {
      startAt(state, log.logStartOffset)
      state.isChanged = true
      void this.#write()
    }
    this.#wake()
  }

  /** Records have come back from a member, or have been archived. */
  #changed(exhausted: readonly ExhaustedRecords[]): void {
    if (exhausted.length > 0) this.#options.onGivenUp(exhausted)
    void this.#write()
    this.#wake()
  }

  async #write(): Promise<void> {
    const { persister, key, config, clock, onSettled } = this.#options
    const state = this.state!
    const write = beginWrite(state, config())
    if (write === null) return
    const { number, startOffset, deliveryCompleteCount, batches } = write
    const result = await persister.write(key, {
      stateEpoch: this.#stateEpoch,
      leaderEpoch: this.#leaderEpoch,
      startOffset,
      deliveryCompleteCount,
      batches,
    })
    if (this.failure !== null) return
    const refusal = result.errorCode === 0 ? null : refusalFor(result)
    const hasFailed = refusal !== null
    // Any other error means that the share state has a new leader, was reset or was deleted.
    if (hasFailed && (refusal.error !== 'COORDINATOR_NOT_AVAILABLE' || this.#isStartVolatile)) {
      return this.close(refusal)
    }
    this.#isStartVolatile = false
    const exhausted = endWrite(state, { number, hasFailed }, config(), clock.monotonic())
    if (hasFailed) this.#endLocksAt(nextLockEnd(state))
    this.#answer(number, refusal)
    this.#changed(exhausted)
    void this.#archive()
    onSettled()
  }

  /** Every write of the share state is followed by this, so no record is left waiting. */
  async #archive(): Promise<void> {
    const { config, writeDeadLetters, onSettled } = this.#options
    if (this.#isArchiving || this.failure !== null) return
    const records = listArchiving(this.state!, config())
    if (records.length === 0) return
    this.#isArchiving = true
    await writeDeadLetters(records)
    this.#isArchiving = false
    if (this.failure !== null) return
    endArchiving(this.state!, records)
    void this.#write()
    void this.#archive()
    onSettled()
  }

  #whenWritten(number: number): Promise<Acknowledged> {
    return new Promise((resolve) => {
      const known = this.#afterWrite.get(number)
      if (known === undefined) this.#afterWrite.set(number, [resolve])
      else known.push(resolve)
    })
  }

  #answer(number: number, outcome: Acknowledged): void {
    for (const resolve of this.#afterWrite.get(number) ?? []) resolve(outcome)
    this.#afterWrite.delete(number)
  }

  /** One timer serves all locks. It may fire for a lock whose records are acknowledged by then. */
  #endLocksAt(at: number | null): void {
    if (at === null || (this.#lockTimer !== null && this.#lockTimer.at <= at)) return
    const { clock, config } = this.#options
    this.#lockTimer?.cancel()
    const cancel = clock.schedule(Math.ceil(at - clock.monotonic()), () => {
      this.#lockTimer = null
      this.#changed(releaseExpired(this.state!, config(), clock.monotonic()))
      this.#endLocksAt(nextLockEnd(this.state!))
    })
    this.#lockTimer = { at, cancel }
  }

  /** Wakes only as many fetches as there are records for. Several changes in a row wake once. */
  #wake(): void {
    if (this.#isWakeDue || this.waiting.size === 0) return
    this.#isWakeDue = true
    queueMicrotask(() => {
      this.#isWakeDue = false
      for (const wake of this.waiting) {
        if (this.failure === null && this.nextOffset() === null) return
        wake()
      }
    })
  }
}

/** What a member is told of an error of the share coordinator. */
function refusalFor({ errorCode, errorMessage: message }: ShareStateResult): Refusal {
  return { error: errorsOfMembers[errorName(errorCode)] ?? 'UNKNOWN_SERVER_ERROR', message }
}

const errorsOfMembers: { readonly [E in ErrorName]?: ErrorName } = {
  BROKER_NOT_AVAILABLE: 'COORDINATOR_NOT_AVAILABLE',
  COORDINATOR_LOAD_IN_PROGRESS: 'COORDINATOR_NOT_AVAILABLE',
  COORDINATOR_NOT_AVAILABLE: 'COORDINATOR_NOT_AVAILABLE',
  NETWORK_EXCEPTION: 'COORDINATOR_NOT_AVAILABLE',
  NOT_COORDINATOR: 'COORDINATOR_NOT_AVAILABLE',
  REQUEST_TIMED_OUT: 'COORDINATOR_NOT_AVAILABLE',
  FENCED_LEADER_EPOCH: 'NOT_LEADER_OR_FOLLOWER',
  FENCED_STATE_EPOCH: 'NOT_LEADER_OR_FOLLOWER',
  GROUP_ID_NOT_FOUND: 'GROUP_ID_NOT_FOUND',
  UNKNOWN_TOPIC_OR_PARTITION: 'UNKNOWN_TOPIC_OR_PARTITION',
}
