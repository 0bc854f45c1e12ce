/**
 * The log of one partition: its segments, offsets, leader epochs and producers.
 *
 *   logStartOffset ≤ lastStableOffset ≤ highWatermark ≤ logEndOffset
 *
 * Invariants: Once an append has returned `ok`, its batch is in the file. A failed append leaves
 * nothing in the log, or it takes the log directory offline. Offsets only grow, except in
 * `truncateTo` and `restartAt`.
 */
import { assert } from '../base/assert.ts'
import { larger, smaller } from '../base/bigint.ts'
import { KafkaError } from '../protocol/errors.ts'
import { type AbortedRange, abortedTransactions } from './aborted.ts'
import { type Appended, type AppendOptions, type Refused, refused } from './appended.ts'
import { Appender } from './appender.ts'
import type { LogContext } from './context.ts'
import { writeTopicId } from './directories/directory-files.ts'
import { Flushing } from './flushing/flushing.ts'
import type { LeaderEpochs } from './leader-epochs.ts'
import type { LogConfig } from './log-config.ts'
import type { LogOffsets } from './log-offsets.ts'
import type { ProducerState } from './producers/producer-state.ts'
import { type ReadOptions, readBatches, type Slice } from './read.ts'
import type { LogDamage } from './recovery/log-damage.ts'
import { findTail, setAside } from './recovery/set-aside.ts'
import type { Segment } from './segments/segment.ts'
import type { SegmentStore } from './segments/segment-store.ts'
import {
  offsetForTimestamp,
  offsetOfMaxTimestamp,
  type TimedOffset,
} from './segments/time-lookup.ts'
import {
  restartAt,
  type TruncatableLog,
  truncateAtOnce,
  truncateDamaged,
  truncateTo,
} from './truncation.ts'

/** What `loadPartition` found in the partition's folder. */
export interface LogParts {
  readonly topic: string
  readonly partition: number
  readonly context: LogContext
  readonly config: LogConfig
  readonly store: SegmentStore
  readonly epochs: LeaderEpochs
  readonly producers: ProducerState
  readonly logStartOffset: bigint
  readonly logEndOffset: bigint
  readonly highWatermark: bigint
  readonly recoveryPoint: bigint
  readonly damage: LogDamage
}

/** A log with more records than this always gets a producer snapshot at a clean stop. */
const recordsWithoutSnapshotMax = 1000n

export class PartitionLog {
  readonly topic: string
  readonly partition: number
  /** The topic and the partition, joined by a hyphen. */
  readonly name: string
  readonly store: SegmentStore
  readonly epochs: LeaderEpochs
  readonly producers: ProducerState
  readonly damage: LogDamage
  /**
   * The cleaner is compacting this log. Retention waits until it is done. A truncation, a close or
   * a change of `cleanup.policy` ends the compaction.
   */
  compacting = false
  /**
   * The log is being copied to another log directory. The cleaner must not touch it: it could
   * remove records that were not copied yet.
   */
  copying = false
  /** Called when the log start has moved, for any reason. Followers have to learn of it. */
  onStartMoved: () => void = () => {}
  readonly #context: LogContext
  readonly #flushing: Flushing
  readonly #appender: Appender
  readonly #offsets: LogOffsets
  #config: LogConfig
  #closed = false

  constructor(parts: LogParts) {
    const { topic, partition, context, config, store, epochs, producers } = parts
    const { logStartOffset, highWatermark, logEndOffset } = parts
    const name = `${topic}-${partition}`
    const offsets = { logStartOffset, highWatermark, logEndOffset }
    const flushing = new Flushing(parts, () => offsets.logEndOffset)
    this.topic = topic
    this.partition = partition
    this.name = name
    this.store = store
    this.epochs = epochs
    this.producers = producers
    this.damage = parts.damage
    this.#context = context
    this.#offsets = offsets
    this.#flushing = flushing
    this.#config = config
    const appending = { name, context, config, store, epochs, producers, flushing, offsets }
    this.#appender = new Appender({ ...appending, topic: this.topic })
  }

  /** Empty if `partition.metadata` was lost. */
  get topicId(): string {
    return this.store.topicId
  }

  setTopicId(topicId: string): void {
    this.#guarded(() => writeTopicId(this.#context.disk, this.directory, topicId))
    this.store.topicId = topicId
    this.store.folderDirty = true
    this.store.parentDirty = true
  }

  /** The partition's folder. */
  get directory(): string {
    return this.store.folder
  }

  get logStartOffset(): bigint {
    return this.#offsets.logStartOffset
  }

  get logEndOffset(): bigint {
    return this.#offsets.logEndOffset
  }

  get highWatermark(): bigint {
    return this.#offsets.highWatermark
  }

  /**
   * Every transaction below this offset has ended. A `read_committed` consumer reads up to here.
   */
  get lastStableOffset(): bigint {
    const unstable = this.producers.firstUnstableOffset
    if (unstable === null || unstable >= this.#offsets.highWatermark)
      return this.#offsets.highWatermark
    return larger(unstable, this.#offsets.logStartOffset)
  }

  /**
   * Everything below this offset is flushed: records and indexes. Recovery after a crash begins
   * here.
   */
  get recoveryPoint(): bigint {
    return this.#flushing.recoveryPoint
  }

  /** All records below this offset are flushed. Their indexes may not be. */
  get flushedTo(): bigint {
    return this.#flushing.flushedTo
  }

  /** Whether a flush would have nothing to do. */
  get isFlushed(): boolean {
    return !this.#flushing.dirty
  }

  /**
   * How often the log was truncated or restarted. Whoever looked at the records earlier compares
   * this number to see whether they are still the same.
   */
  get truncations(): number {
    return this.#flushing.truncations
  }

  get sizeBytes(): number {
    return this.store.segments.sizeBytes()
  }

  /** The log directory has failed. Appends and reads are refused. */
  get offline(): boolean {
    return this.#context.offline() !== null
  }

  get closed(): boolean {
    return this.#closed
  }

  get config(): LogConfig {
    return this.#config
  }

  set config(config: LogConfig) {
    this.#config = config
    this.#appender.config = config
  }

  appendAsLeader(records: Uint8Array, options: AppendOptions): Appended | Refused {
    const offline = this.#unusable()
    if (offline !== null) return refused(offline)
    return this.#appender.asLeader(records, options)
  }

  /**
   * Appends batches as the leader sent them; they already have their offsets. Throws
   * CORRUPT_MESSAGE or KAFKA_STORAGE_ERROR.
   */
  appendAsFollower(batches: Uint8Array): Appended {
    const offline = this.#unusable()
    if (offline !== null) throw offline
    return this.#appender.asFollower(batches)
  }

  /**
   * Reads whole batches from the offset on. The result is empty if there is no batch below `upTo`.
   */
  read(offset: bigint, options: ReadOptions): Slice {
    const offline = this.#unusable()
    if (offline !== null) throw offline
    return this.#guarded(() =>
      readBatches(this.store.segments, offset, options, this.#offsets.logEndOffset),
    )
  }

  /** The aborted transactions that have records in `bytes`, which were read at the offset. */
  abortedTransactions(offset: bigint, bytes: Uint8Array, upTo: bigint): AbortedRange[] {
    return this.#guarded(() => abortedTransactions(this.store.segments, { offset, bytes, upTo }))
  }

  /**
   * Returns whether the high watermark moved. It never moves back, nor beyond the end of the log.
   */
  advanceHighWatermark(offset: bigint): boolean {
    const target = smaller(offset, this.#offsets.logEndOffset)
    if (target <= this.#offsets.highWatermark) return false
    this.#offsets.highWatermark = target
    this.producers.onHighWatermarkUpdated(target)
    return true
  }

  offsetForTimestamp(timestamp: bigint): TimedOffset | null {
    return this.#guarded(() =>
      offsetForTimestamp(this.store.segments, timestamp, this.#offsets.logStartOffset),
    )
  }

  offsetOfMaxTimestamp(): TimedOffset | null {
    return this.#guarded(() => offsetOfMaxTimestamp(this.store.segments))
  }

  epochEndOffset(leaderEpoch: number): { leaderEpoch: number; endOffset: bigint } {
    return this.epochs.endOffset(leaderEpoch, this.#offsets.logEndOffset)
  }

  /** A new leader's epoch starts at the end of the log, even if the leader never writes in it. */
  beginEpoch(leaderEpoch: number): void {
    if (this.#unusable() !== null) return
    this.epochs.assign(leaderEpoch, this.#offsets.logEndOffset)
  }

  /**
   * Moves the start of the log, for DeleteRecords and retention. It never moves back, and an offset
   * above the high watermark is an error.
   */
  advanceLogStartOffset(offset: bigint): void {
    if (offset > this.#offsets.highWatermark) {
      throw new KafkaError(
        'OFFSET_OUT_OF_RANGE',
        `Cannot increment the log start offset to ${offset} of partition ${this.name} since it is larger than the high watermark ${this.#offsets.highWatermark}`,
      )
    }
    if (offset <= this.#offsets.logStartOffset) return
    this.#offsets.logStartOffset = offset
    this.epochs.truncateFromStart(offset)
    this.producers.onLogStartUpdated(offset)
    this.onStartMoved()
  }

  /**
   * Removes all records from the offset on. A follower does this with records that its leader does
   * not have.
   */
  truncateTo(offset: bigint): void {
    if (offset >= this.#offsets.logEndOffset) return
    if (offset < this.#offsets.logStartOffset) return this.restartAt(offset)
    truncateTo(offset, this.#truncatable())
  }

  /** Removes all records from the offset on, where the log is damaged. */
  truncateDamaged(offset: bigint): void {
    if (offset <= this.#offsets.logStartOffset) this.restartAt(offset)
    else truncateDamaged(offset, this.#truncatable())
  }

  /** Copies the records from the offset on, before they're cut. Returns what `setAside` says. */
  setAside(offset: bigint): string | null {
    return this.#guarded(() => setAside(this.store, findTail(this.store, offset)))
  }

  /** Removes the records from the offset on, for a rollback to a checkpoint. */
  rollBackTo(offset: bigint): void {
    truncateAtOnce(offset, this.#truncatable())
    // All replicas that can lead have the records of a checkpoint. A broker that has just started
    // may not have learned that.
    this.advanceHighWatermark(offset)
    this.forgetProducers()
  }

  /**
   * After a rollback, a connected producer continues with the sequence number after records that
   * are gone. The log accepts any sequence number from a producer that it does not know.
   */
  forgetProducers(): void {
    this.producers.clear()
    this.producers.endOffset = this.#offsets.logEndOffset
  }

  /**
   * Removes all records and starts an empty log at the offset. A follower does this if its leader
   * has already deleted the records that the follower needs next, or after it has loaded a
   * snapshot.
   */
  restartAt(offset: bigint): void {
    restartAt(offset, this.#truncatable())
  }

  /**
   * Resolves when everything that was appended before this call is flushed. Rejects if that is no
   * longer possible. Callers that wait at the same time share one fdatasync.
   */
  flush(): Promise<void> {
    return this.#flushing.flush()
  }

  /** Like `flush`, but a long one doesn't delay the flushes that acknowledgements wait for. */
  flushInBackground(): Promise<void> {
    return this.#flushing.flushInBackground()
  }

  flushNow(): void {
    this.#flushing.flushNow()
  }

  /**
   * Starts a new segment at the end of the log, unless the active one is empty. The old segment is
   * flushed in the background.
   */
  roll(): void {
    if (this.store.segments.active.size > 0)
      this.#guarded(() => this.#appender.roll(this.logEndOffset))
  }

  /** Called regularly: flushes the log when `flush.ms` is over. */
  tick(now: number): void {
    if (this.#closed || this.offline) return
    const { lastFlushMs, flushedTo } = this.#flushing
    // The clock may have been set back since the last flush.
    const isDue = Math.abs(now - lastFlushMs) >= this.#config.flushMs
    if (flushedTo < this.#offsets.logEndOffset && isDue) {
      // A failure takes the directory offline and reaches those who wait for a flush. Nobody waits
      // here.
      this.#flushing.flushInBackground().catch(() => {})
    }
  }

  /** Flushes the log and leaves its files as Kafka does at a clean stop. */
  async closeCleanly(): Promise<void> {
    if (this.#closed) return
    if (!this.offline) {
      this.#guarded(() => this.writeIndexesAndSnapshot())
      if (!this.#isUntouched) {
        this.#guarded(() => this.#flushing.prepare())
        await this.flush()
      }
    }
    this.close()
  }

  /**
   * The log never had a record. A power cut may take its files, because the next start creates them
   * again.
   *
   * After an earlier power cut an index may have had entries of records that were lost. They must
   * not come back.
   */
  get #isUntouched(): boolean {
    const { active } = this.store.segments
    return this.logEndOffset === 0n && this.truncations === 0 && !active.hasChangedIndexes
  }

  /**
   * Writes the indexes and a producer snapshot, so that the next start need not read the records.
   */
  writeIndexesAndSnapshot(): void {
    const { active } = this.store.segments
    if (active.changed) this.store.seal(active)
    this.producers.endOffset = this.logEndOffset
    if (!this.#needsNoSnapshot) this.store.takeSnapshot(this.producers)
  }

  /**
   * A clean start takes a log without a snapshot for one without producers, in Apache Kafka too.
   * Only a start after a crash reads the records then.
   */
  get #needsNoSnapshot(): boolean {
    const { segments, snapshots } = this.store
    return (
      this.producers.size === 0 &&
      snapshots.offsets.length === 0 &&
      segments.count === 1 &&
      this.logEndOffset - segments.active.baseOffset <= recordsWithoutSnapshotMax
    )
  }

  /** Closes the files without a flush. */
  close(): void {
    this.#closed = true
    this.#flushing.close()
    for (const segment of this.store.segments) segment.close()
  }

  #truncatable(): TruncatableLog {
    const { name, store, epochs, producers, config } = this
    const [offsets, flushing] = [this.#offsets, this.#flushing]
    return { name, store, epochs, producers, config, offsets, flushing }
  }

  #unusable(): KafkaError | null {
    if (this.#closed) return new KafkaError('KAFKA_STORAGE_ERROR', `${this.name} is closed`)
    return this.#context.offline()
  }

  #guarded<T>(work: () => T): T {
    try {
      return work()
    } catch (error) {
      throw this.#context.handleDiskError(error)
    }
  }

  /** Removes segments, for retention. */
  dropSegments(dropped: readonly Segment[]): void {
    assert(dropped.length < this.store.segments.count, 'one segment always stays')
    this.#guarded(() => this.store.drop(dropped, { snapshots: true, config: this.#config }))
  }
}
