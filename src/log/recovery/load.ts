/**
 * Opens the folder of a partition and recovers its log if necessary.
 *
 * After a clean stop only the batches after the last index entry of each segment are read, and none
 * of a log whose files have not changed since.
 */
import { larger, smaller } from '../../base/bigint.ts'
import { KafkaError } from '../../protocol/errors.ts'
import type { LogContext } from '../context.ts'
import type { ClosedLog } from '../directories/closed-logs.ts'
import {
  cleanShutdownFile,
  partitionMetadataFile,
  readTopicId,
} from '../directories/directory-files.ts'
import * as names from '../directories/names.ts'
import { LeaderEpochs, leaderEpochFile, parseEpochs } from '../leader-epochs.ts'
import type { LogConfig } from '../log-config.ts'
import { PartitionLog } from '../partition-log.ts'
import { ProducerState } from '../producers/producer-state.ts'
import { Segment } from '../segments/segment.ts'
import { indexFault, replaceIndexes } from '../segments/segment-indexes.ts'
import { SegmentStore } from '../segments/segment-store.ts'
import type { Segments } from '../segments/segments.ts'
import { finishRestart, interruptedRestart } from './interrupted-restart.ts'
import { cleanUpFolder, type FolderContents } from './leftovers.ts'
import { rebuildTransactionIndex, recoverSegment, restoreProducers } from './recovery.ts'

export interface LoadOptions {
  readonly context: LogContext
  readonly folder: string
  readonly topic: string
  readonly partition: number
  /** The topic id if `partition.metadata` is missing. */
  readonly topicId?: string | undefined
  readonly config: LogConfig
  /** The broker stopped cleanly, so all files are complete. */
  readonly clean: boolean
  /**
   * These offsets come from the checkpoints; null if a checkpoint has no line for the partition.
   */
  readonly recoveryPoint: bigint | null
  readonly logStartOffset: bigint | null
  readonly highWatermark: bigint | null
  /**
   * The cleaner's checkpoint. If it is not null, the log was compacted, and a segment may end
   * before the next one starts.
   */
  readonly cleanedUpTo: bigint | null
  /** What the last stop knew of the log, if that still holds. */
  readonly closed?: ClosedLog | null
}

/** What the folder of a partition has, and the end of its log. */
interface Found {
  readonly store: SegmentStore
  readonly epochs: LeaderEpochs
  readonly producers: ProducerState
  readonly logEndOffset: bigint
  /** All of the log is flushed. */
  readonly isClean: boolean
}

/** Reads the folder with these files, and recovers the log if necessary. */
function readFolder(options: LoadOptions, present: readonly string[]): Found {
  const { context, folder } = options
  const { disk } = context
  // Read these files first: if one of them is damaged, this throws before anything is changed.
  const ownTopicId = present.includes(partitionMetadataFile) ? readTopicId(disk, folder) : null
  const topicId = ownTopicId ?? options.topicId ?? ''
  const epochFile = `${folder}/${leaderEpochFile}`
  const epochs = present.includes(leaderEpochFile)
    ? LeaderEpochs.open(disk, epochFile)
    : new LeaderEpochs(disk, epochFile)
  const contents = cleanUpFolder(context, folder, {
    present,
    lastOffsetOf: (name) => lastOffsetIn(context, folder, name),
  })
  const store = new SegmentStore(context, folder, { topicId, snapshots: contents.snapshots })
  for (const baseOffset of contents.segments) store.open(baseOffset)
  const producers = new ProducerState()
  const loaded = { options, store, contents, epochs, producers }
  if (store.segments.count === 0) store.create(options.logStartOffset ?? 0n)
  const cleanEndOffset = options.clean ? openClean(loaded) : null
  const logEndOffset = cleanEndOffset ?? recover(loaded)
  return { store, epochs, producers, logEndOffset, isClean: cleanEndOffset !== null }
}

/** The log as the last stop left it. */
function reopen({ context, folder }: LoadOptions, closed: ClosedLog): Found {
  const epochFile = `${folder}/${leaderEpochFile}`
  const starts = parseEpochs(closed.leaderEpochs, epochFile)
  const epochs = new LeaderEpochs(context.disk, epochFile, starts)
  const { topicId, snapshots, hasProducers } = closed
  const store = new SegmentStore(context, folder, { topicId, snapshots: snapshots.map(BigInt) })
  for (const baseOffset of closed.segments) store.open(BigInt(baseOffset))
  const producers = new ProducerState()
  const logEndOffset = BigInt(closed.logEndOffset)
  removeOldSnapshots(store, logEndOffset)
  if (hasProducers) openProducers(store, producers, logEndOffset)
  return { store, epochs, producers, logEndOffset, isClean: true }
}

export function loadPartition(options: LoadOptions): PartitionLog {
  const { context, folder, closed = null } = options
  if (closed !== null) return openLog(options, reopen(options, closed))
  const present = context.disk.names(folder)
  const restart = interruptedRestart(present)
  if (restart === null) return openLog(options, readFolder(options, present))
  context.removeFromCheckpoints(`${options.topic}-${options.partition}`)
  finishRestart(restart, { context, folder, present })
  const nothing = { recoveryPoint: null, logStartOffset: null, highWatermark: null }
  return loadPartition({ ...options, ...nothing })
}

function openLog(options: LoadOptions, found: Found): PartitionLog {
  const { context, topic, partition, config } = options
  const { store, epochs, producers, isClean } = found
  let { logEndOffset } = found
  const { segments } = store
  let logStartOffset = larger(options.logStartOffset ?? 0n, segments.first.baseOffset)
  if (logEndOffset < logStartOffset) {
    context.logger.warn(
      { partition: `${topic}-${partition}`, logStartOffset, logEndOffset },
      'the log ends before its start offset, so it was emptied and continues there',
    )
    store.drop([...segments], { snapshots: true, config })
    store.create(logStartOffset)
    producers.clear()
    logEndOffset = logStartOffset
  }
  logStartOffset = larger(logStartOffset, segments.first.baseOffset)
  epochs.truncateFromEnd(logEndOffset)
  epochs.truncateFromStart(logStartOffset)
  producers.endOffset = logEndOffset
  producers.onLogStartUpdated(logStartOffset)
  const recoveryPoint = smaller(options.recoveryPoint ?? 0n, logEndOffset)
  const highWatermark = larger(
    smaller(options.highWatermark ?? logStartOffset, logEndOffset),
    logStartOffset,
  )
  producers.onHighWatermarkUpdated(highWatermark)
  if (logEndOffset === 0n) {
    // A stop does not flush a log without records. The first flush has to include its files' names.
    store.folderDirty = true
    store.parentDirty = true
  }
  return new PartitionLog({
    topic,
    partition,
    context,
    config,
    store,
    epochs,
    producers,
    logStartOffset,
    logEndOffset,
    highWatermark,
    recoveryPoint: isClean ? logEndOffset : recoveryPoint,
  })
}

interface Loaded {
  readonly options: LoadOptions
  readonly store: SegmentStore
  readonly contents: FolderContents
  readonly epochs: LeaderEpochs
  readonly producers: ProducerState
}

/**
 * Returns the log end offset. Null if the log does not end with a whole batch: something changed
 * the file after the clean stop, and the log needs recovery.
 */
function openClean(loaded: Loaded): bigint | null {
  const { options, store, producers } = loaded
  const { context } = options
  const { active } = store.segments
  for (const segment of store.segments) {
    ensureIndexes(segment, loaded)
    const before = store.segments.before(segment)
    if (before !== undefined) warnOfBadEnd(before, segment, options)
  }
  if (active.size > 0) active.openToWrite()
  const { nextOffset: logEndOffset, fault } = active.readEnd()
  if (fault !== null) {
    if (options.topic === names.metadataTopic) throw damagedMetadataLog(active, fault)
    warn(
      context,
      active,
      `it ends with ${fault} despite a clean shutdown, so the whole segment is being recovered`,
    )
    return null
  }
  removeOldSnapshots(store, logEndOffset)
  if (store.snapshots.offsets.length > 0) openProducers(store, producers, logEndOffset)
  return logEndOffset
}

function removeOldSnapshots({ segments, snapshots }: SegmentStore, logEndOffset: bigint): void {
  snapshots.removeStrays(new Set([...segments].map(({ baseOffset }) => baseOffset)))
  snapshots.removeWhere((offset) => offset > logEndOffset)
}

function openProducers(store: SegmentStore, producers: ProducerState, logEndOffset: bigint): void {
  const { unreadable } = restoreProducers(store, producers, logEndOffset)
  for (const each of unreadable) {
    store.context.logger.warn({}, `removed an unreadable snapshot: ${each}`)
  }
}

/**
 * Recovers the segments that contain records at or after the recovery point. Everything before it
 * was flushed. Returns the log end offset.
 */
function recover(loaded: Loaded): bigint {
  const { options, store, epochs, producers } = loaded
  const { context, config, recoveryPoint } = options
  const { segments, snapshots } = store
  for (const segment of segments.from(recoveryPoint ?? 0n)) segment.checkFiles()
  const toRecover = segmentsToRecover(segments, recoveryPoint ?? 0n)
  snapshots.removeStrays(new Set([...segments].map(({ baseOffset }) => baseOffset)))
  for (const segment of segments) {
    if (!toRecover.includes(segment)) ensureIndexes(segment, loaded)
  }
  const first = toRecover[0]!
  snapshots.markOutdatedAbove(first.baseOffset)
  restoreProducers(store, producers, first.baseOffset)
  epochs.startRecovery(first.baseOffset)
  const { indexIntervalBytes } = config
  let nextOffset = first.baseOffset
  for (const [index, segment] of toRecover.entries()) {
    const rest = toRecover.slice(index)
    const mismatch = mismatchOf(segment, nextOffset, options)
    if (mismatch === 'stale') {
      warn(
        context,
        segment,
        'deleted: its records are also in the previous segment, or were truncated before the shutdown',
      )
      store.drop([segment], { snapshots: true, config })
      continue
    }
    if (mismatch === 'gap') {
      warn(
        context,
        segment,
        `deleted: the records before it, starting at offset ${nextOffset}, are lost`,
      )
      store.drop(rest, { snapshots: true, config })
      break
    }
    warnOfGap(segment, nextOffset, options)
    producers.endOffset = segment.baseOffset
    const recovered = recoverSegment(segment, { producers, epochs, indexIntervalBytes })
    nextOffset = recovered.nextOffset
    if (rest.length > 1 || recovered.fault !== null) store.takeSnapshot(producers)
    if (recovered.fault !== null) {
      const { fault, cutBytes } = recovered
      const which = nextOffset < (recoveryPoint ?? 0n) ? 'once flushed' : 'not flushed'
      warn(
        context,
        segment,
        `${fault}: removed ${cutBytes} bytes (${which}) and all later segments. The log now ends at offset ${nextOffset}`,
      )
      store.drop(rest.slice(1), { snapshots: true, config })
      // Without this sync the bytes that were cut off could return after the next crash, after
      // newly written batches.
      segment.log.syncNow()
      break
    }
    if (rest.length > 1) store.seal(segment)
  }
  snapshots.removeOutdated()
  if (segments.active !== toRecover.at(-1)) context.disk.syncDirectory(store.folder)
  return nextOffset
}

/**
 * Records of the metadata log are flushed before anybody learns of them. After a clean stop none
 * can be missing, unless the file was damaged.
 */
function damagedMetadataLog({ log }: Segment, fault: string): KafkaError {
  return new KafkaError(
    'KAFKA_STORAGE_ERROR',
    `${log.path} ends with ${fault}, although it was closed cleanly: some of the topics and configurations are lost. Restore the file from a backup, or remove ${cleanShutdownFile} from the log directory to continue with the remaining metadata, which renames the directories of unknown topics to -stray`,
  )
}

/**
 * The segments at or after the recovery point. If the segment before them overlaps the first one,
 * one of the two is out of date. It is added, because only reading both tells which.
 */
function segmentsToRecover(segments: Segments, recoveryPoint: bigint): Segment[] {
  let toRecover = segments.from(recoveryPoint)
  for (;;) {
    const first = toRecover[0]!
    const before = segments.before(first)
    if (before === undefined || before.readNextOffset() <= first.baseOffset) break
    toRecover = [before, ...toRecover]
  }
  if (toRecover.at(-1)!.size > 0) toRecover.at(-1)!.openToWrite()
  return toRecover
}

/**
 * Whether a segment fits after the one before it. After a power cut a deleted segment may be back,
 * or a segment may have lost its end although the next one exists. Apache Kafka does not check
 * this.
 */
function mismatchOf(
  { baseOffset }: Segment,
  nextOffset: bigint,
  { config, cleanedUpTo, recoveryPoint, logStartOffset }: LoadOptions,
): 'stale' | 'gap' | null {
  if (baseOffset < nextOffset) return 'stale'
  if (baseOffset === nextOffset) return null
  // Flushed records are not lost in a crash. If they are missing, they were deleted, as are records
  // below the log start.
  if (nextOffset < (recoveryPoint ?? 0n) || baseOffset <= (logStartOffset ?? 0n)) return null
  return mayHaveGaps({ config, cleanedUpTo }) ? null : 'gap'
}

/**
 * Kafka's cleaner leaves gaps. It may have run after both the recovery point and its own checkpoint
 * were written.
 */
function mayHaveGaps({ config, cleanedUpTo }: Pick<LoadOptions, 'config' | 'cleanedUpTo'>) {
  return config.cleanupPolicies.includes('compact') || cleanedUpTo !== null
}

/** Warns if a segment does not end where the next one starts. */
function warnOfBadEnd(before: Segment, segment: Segment, options: LoadOptions): void {
  const { nextOffset, fault } = before.readEnd()
  if (fault === null) return warnOfGap(segment, nextOffset, options)
  const last = segment.baseOffset - 1n
  warn(options.context, before, `${fault}: the records from there to ${last} cannot be read`)
}

/**
 * Warns about flushed records that are missing, and does nothing else. Reads continue after the
 * gap, as in Apache Kafka.
 */
function warnOfGap(segment: Segment, nextOffset: bigint, options: LoadOptions): void {
  const { baseOffset } = segment
  const isMissing = baseOffset > nextOffset && baseOffset > (options.logStartOffset ?? 0n)
  if (!isMissing || mayHaveGaps(options)) return
  warn(
    options.context,
    segment,
    `records ${nextOffset} to ${baseOffset - 1n} are missing before this segment. Consumers skip them. If a file was moved, stop the broker and restore it`,
  )
}

function warn({ logger }: LogContext, { log }: Segment, message: string): void {
  logger.warn({ file: log.path }, message)
}

/** Checks the indexes of a segment that recovery does not read, and rebuilds the damaged ones. */
function ensureIndexes(segment: Segment, { options, store, contents }: Loaded): void {
  const { context, config } = options
  const name = names.offsetName(segment.baseOffset)
  const isThere = (suffix: string) => contents.names.has(name + suffix)
  const missing = !isThere(names.offsetIndexSuffix) || !isThere(names.timeIndexSuffix)
  const fault = missing && segment.size > 0 ? 'an index is missing' : indexFault(segment)
  if (fault !== null) {
    warn(context, segment, `${fault}: the indexes were rebuilt`)
    const damage = replaceIndexes(segment, config.indexIntervalBytes)
    if (damage !== null) context.damaged(damage)
  }
  if (!isThere(names.transactionIndexSuffix)) return
  const { transactionIndex, baseOffset } = segment
  const end = store.segments.after(segment)?.baseOffset ?? segment.readNextOffset()
  const transactionFault = transactionIndex.fault(baseOffset, end)
  if (transactionFault === null) return
  const { path } = transactionIndex.file
  warn(context, segment, `${path}: ${transactionFault}: it was rebuilt`)
  rebuildTransactionIndex(segment, store)
}

function lastOffsetIn({ files, clock }: LogContext, folder: string, swapLog: string): bigint {
  const baseOffset = names.offsetOf(swapLog, names.logSuffix + names.swapSuffix) ?? 0n
  const suffix = names.swapSuffix
  const segment = new Segment({
    files,
    directory: folder,
    baseOffset,
    fresh: false,
    createdMs: clock.now(),
    suffix,
  })
  const next = segment.readNextOffset()
  segment.close()
  return next - 1n
}
