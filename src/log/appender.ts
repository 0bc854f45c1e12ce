/**
 * Appends batches to a partition: validates them, starts new segments, and updates indexes,
 * producers and leader epochs.
 *
 * Invariant: A batch that was refused or could not be written leaves nothing in the log. If that
 * cannot be guaranteed, the log directory goes offline.
 */
import * as layout from '../protocol/batch/layout.ts'
import { assignOffsets, type BatchRules, validateBatch } from '../protocol/batch/validate.ts'
import { type ErrorName, KafkaError } from '../protocol/errors.ts'
import { type Appended, type AppendOptions, type Refused, refused } from './appended.ts'
import { checkIncoming } from './check-incoming.ts'
import type { LogContext } from './context.ts'
import type { Flushing } from './flushing/flushing.ts'
import type { LeaderEpochs } from './leader-epochs.ts'
import type { LogConfig } from './log-config.ts'
import type { LogOffsets } from './log-offsets.ts'
import type { Origin } from './producers/check.ts'
import type { EndedTransaction, ProducerState } from './producers/producer-state.ts'
import { recallBatches } from './recovery/recovery.ts'
import * as fields from './segments/batch-fields.ts'
import { type Incoming, shouldRoll } from './segments/roll.ts'
import { relativeOffsetMax } from './segments/segment.ts'
import type { SegmentStore } from './segments/segment-store.ts'

export interface AppenderParts {
  readonly name: string
  readonly topic: string
  readonly context: LogContext
  readonly config: LogConfig
  readonly store: SegmentStore
  readonly epochs: LeaderEpochs
  readonly producers: ProducerState
  readonly flushing: Flushing
  readonly offsets: LogOffsets
}

/** The errors for a batch that the topic's limits for sizes and times do not allow. */
const limits: ReadonlySet<ErrorName> = new Set(['MESSAGE_TOO_LARGE', 'INVALID_TIMESTAMP'])

export class Appender {
  readonly #name: string
  readonly #topic: string
  readonly #context: LogContext
  readonly #store: SegmentStore
  readonly #epochs: LeaderEpochs
  readonly #producers: ProducerState
  readonly #flushing: Flushing
  readonly #offsets: LogOffsets
  #config: LogConfig
  #rules: BatchRules
  #jitterMs: number

  constructor(parts: AppenderParts) {
    this.#name = parts.name
    this.#topic = parts.topic
    this.#context = parts.context
    this.#store = parts.store
    this.#epochs = parts.epochs
    this.#producers = parts.producers
    this.#flushing = parts.flushing
    this.#offsets = parts.offsets
    this.#config = parts.config
    this.#rules = batchRules(parts.config, parts.name)
    this.#jitterMs = this.#randomJitterMs()
  }

  set config(config: LogConfig) {
    const jitterChanged = config.segmentJitterMs !== this.#config.segmentJitterMs
    this.#config = config
    if (jitterChanged) this.#jitterMs = this.#randomJitterMs()
    this.#rules = batchRules(config, this.#name)
  }

  asLeader(records: Uint8Array, options: AppendOptions): Appended | Refused {
    const { origin, apiVersion = 13, now } = options
    if (origin !== 'client') return this.#appendBatch(records, options, -1n)
    const accepted = validateBatch(records, { ...this.#rules, now, apiVersion })
    // The topic may have got other limits since the producer sent this batch for the first time.
    if (!accepted.ok && limits.has(accepted.error)) return this.#duplicateOr(accepted, records)
    if (!accepted.ok) return accepted
    return this.#appendBatch(accepted.bytes, options, accepted.appendTime)
  }

  /** Throws CORRUPT_MESSAGE or KAFKA_STORAGE_ERROR. */
  asFollower(batches: Uint8Array): Appended {
    const { bytes, firstOffset, lastOffset, maxTimestamp } = checkIncoming(
      batches,
      this.#offsets.logEndOffset,
      this.#name,
    )
    const now = this.#context.clock.now()
    try {
      this.#rollIfNeeded({ size: bytes.length, maxTimestamp, firstOffset, lastOffset }, now)
      this.#write(bytes)
    } catch (error) {
      throw this.#context.handleDiskError(error)
    }
    return this.#result({ baseOffset: firstOffset, lastOffset }, -1n)
  }

  /** Starts a new segment at this offset. The old one is flushed in the background. */
  roll(baseOffset: bigint): void {
    const old = this.#store.segments.active
    if (old.size === 0 && old.baseOffset === baseOffset) return
    this.#store.seal(old)
    this.#producers.endOffset = this.#offsets.logEndOffset
    this.#store.takeSnapshot(this.#producers)
    this.#store.syncFirstSegmentName()
    this.#store.create(baseOffset)
    this.#store.context.recordStart(this.#name)
    this.#jitterMs = this.#randomJitterMs()
    // A failure takes the directory offline and reaches those who wait for a flush. Nobody waits
    // here.
    this.#flushing.flushInBackground().catch(() => {})
  }

  /** Appends one batch as the leader, which assigns its offsets. */
  #appendBatch(
    batch: Uint8Array,
    { origin, leaderEpoch, now, transactionVersion = 0 }: AppendOptions,
    appendTime: bigint,
  ): Appended | Refused {
    const baseOffset = this.#offsets.logEndOffset
    if (layout.producerIdOf(batch) >= 0n) {
      const result = this.#checkProducer(batch, { origin, transactionVersion })
      if (result !== null) return result
    }
    assignOffsets(batch, { baseOffset, leaderEpoch })
    const lastOffset = layout.lastOffsetOf(batch)
    const maxTimestamp = layout.maxTimestampOf(batch)
    try {
      this.#context.claimSpace(this.#topic, batch.length, origin === 'client' ? 'records' : 'state')
      const incoming = { size: batch.length, maxTimestamp, firstOffset: baseOffset, lastOffset }
      this.#ensureFitsSegment(batch.length)
      this.#rollIfNeeded(incoming, now)
      if (this.#epochs.latest !== leaderEpoch) this.#epochs.assign(leaderEpoch, baseOffset)
      this.#write(batch)
    } catch (error) {
      return refused(this.#context.handleDiskError(error))
    }
    return this.#result({ baseOffset, lastOffset }, appendTime)
  }

  /**
   * The result for a duplicate, or for a batch that its producer must not append. Null for a batch
   * to append.
   */
  #checkProducer(
    batch: Uint8Array,
    { origin, transactionVersion }: { origin: Origin; transactionVersion: number },
  ): Appended | Refused | null {
    const duplicate = origin === 'client' ? this.#duplicateOf(batch) : null
    if (duplicate !== null) return duplicate
    const place = { topicPartition: this.#name, offset: this.#offsets.logEndOffset, origin }
    const fault = this.#producers.fault(batch, 0, { ...place, transactionVersion })
    if (fault === null) return null
    if (fault.error !== 'OUT_OF_ORDER_SEQUENCE_NUMBER') return refused(fault)
    return this.#duplicateOr(refused(fault), batch)
  }

  /** The first append's result if the log has this batch already, otherwise the refusal. */
  #duplicateOr(refusal: Refused, batch: Uint8Array): Appended | Refused {
    try {
      if (this.#producers.lacksBatches) recallBatches(this.#store, this.#producers)
    } catch (error) {
      return refused(this.#context.handleDiskError(error))
    }
    return this.#duplicateOf(batch) ?? refusal
  }

  /** The first append's result, if the producer sent this batch before. */
  #duplicateOf(batch: Uint8Array): Appended | null {
    const duplicate = this.#producers.duplicate(batch, 0)
    if (duplicate === null) return null
    const { lastOffset, offsetDelta, timestamp } = duplicate
    const baseOffset = lastOffset - BigInt(offsetDelta)
    return { ...this.#result({ baseOffset, lastOffset }, timestamp), duplicate: true }
  }

  /** If this throws, no part of the bytes is in the log, or the directory is offline. */
  #write(bytes: Uint8Array): void {
    const { active } = this.#store.segments
    try {
      active.append(bytes)
    } catch (error) {
      this.#cutTail()
      throw error
    }
    try {
      this.#updateState(bytes)
    } catch (error) {
      throw this.#context.handleDiskError(error, { final: true })
    }
  }

  /** Removes a partly written batch, so that the next one does not follow it. */
  #cutTail(): void {
    try {
      this.#store.segments.active.cutTail()
    } catch (error) {
      throw this.#context.handleDiskError(error, { final: true })
    }
  }

  /**
   * Updates indexes, leader epochs, producers and the log end offset for batches that were written.
   */
  #updateState(bytes: Uint8Array): void {
    const { active } = this.#store.segments
    let position = active.size - bytes.length
    for (let at = 0; at < bytes.length; ) {
      const size = layout.sizeOf(bytes, at)
      const lastOffset = fields.lastOffsetOf(bytes, at)
      const maxTimestamp = fields.maxTimestampOf(bytes, at)
      active.updateIndexes(
        { position, size, lastOffset, maxTimestamp },
        this.#config.indexIntervalBytes,
      )
      this.#epochs.addBatch(bytes, at)
      this.#offsets.logEndOffset = lastOffset + 1n
      const ended = this.#producers.apply(bytes, at)
      if (ended?.aborted) this.#indexAborted(ended)
      at += size
      position += size
    }
    this.#producers.endOffset = this.#offsets.logEndOffset
  }

  #indexAborted(ended: EndedTransaction): void {
    const { producerId, firstOffset, lastOffset } = ended
    const lastStableOffset = this.#producers.lastStableOffset(ended)
    this.#store.segments.active.transactionIndex.append({
      producerId,
      firstOffset,
      lastOffset,
      lastStableOffset,
    })
  }

  #result(range: { baseOffset: bigint; lastOffset: bigint }, appendTime: bigint): Appended {
    const unflushed = this.#offsets.logEndOffset - this.#flushing.flushedTo
    const flushed = Number(unflushed) >= this.#config.flushMessages ? this.#flushing.flush() : null
    // The caller may ignore `flushed`, as a copy to another directory does: that log is flushed as
    // a whole before it is used. A failure must not become an unhandled rejection then.
    flushed?.catch(() => {})
    return {
      ok: true,
      ...range,
      appendTime,
      logStartOffset: this.#offsets.logStartOffset,
      duplicate: false,
      flushed,
    }
  }

  /** Only for a leader. A follower copies whatever its leader has accepted (KAFKA-17375). */
  #ensureFitsSegment(size: number): void {
    const { segmentBytes } = this.#config
    if (size <= segmentBytes) return
    throw new KafkaError(
      'RECORD_LIST_TOO_LARGE',
      `Message batch size is ${size} bytes in append to partition ${this.#name}, which exceeds the maximum configured segment size of ${segmentBytes}.`,
    )
  }

  #rollIfNeeded(incoming: Incoming, now: number): void {
    const config = this.#config
    const options = { config, now, jitterMs: this.#jitterMs }
    if (!shouldRoll(this.#store.segments.active, incoming, options)) return
    // Start the segment at the log end offset if the new offsets fit into it. Segments then follow
    // each other without a gap, and recovery can tell from a gap that records were lost.
    const fits = incoming.lastOffset - this.#offsets.logEndOffset <= BigInt(relativeOffsetMax)
    this.roll(fits ? this.#offsets.logEndOffset : incoming.firstOffset)
  }

  /**
   * A random part of `segment.jitter.ms`, so that many partitions do not roll at the same moment.
   */
  #randomJitterMs(): number {
    const { segmentJitterMs, segmentMs } = this.#config
    return Math.floor(this.#context.random.number() * Math.min(segmentJitterMs, segmentMs))
  }
}

/** The checks that the topic's configuration asks for. `now` is set for each batch. */
function batchRules(config: LogConfig, topicPartition: string): BatchRules {
  const level = config.compression in config.compressionLevels
  return {
    topicPartition,
    now: 0,
    timestampType: config.timestampType,
    timestampBeforeMaxMs: config.timestampBeforeMaxMs,
    timestampAfterMaxMs: config.timestampAfterMaxMs,
    messageBytesMax: config.messageBytesMax,
    recordBytesMax: config.recordBytesMax,
    compacted: config.cleanupPolicies.includes('compact'),
    compression: config.compression,
    ...(level ? { compressionLevel: config.compressionLevels[config.compression as 'gzip'] } : {}),
  }
}
