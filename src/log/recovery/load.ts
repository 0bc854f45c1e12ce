/**
 * Opens the folder of a partition and recovers its log if necessary.
 *
 * After a clean stop only the batches after the last index entry of each segment are read, and none
 * of a log whose files have not changed since.
 */

import { basename } from 'node:path'
import { larger, smaller } from '../../base/bigint.ts'
import type { LogContext } from '../context.ts'
import type { IndexChecksums } from '../directories/aborted-checksums.ts'
import type { ClosedLog } from '../directories/closed-logs.ts'
import { readTopicId } from '../directories/directory-files.ts'
import * as names from '../directories/names.ts'
import { leaderEpochFile, partitionMetadataFile } from '../directories/names.ts'
import { type EpochStart, LeaderEpochs, parseEpochs } from '../leader-epochs.ts'
import type { LogConfig } from '../log-config.ts'
import { PartitionLog } from '../partition-log.ts'
import { ProducerState } from '../producers/producer-state.ts'
import { DamagedMetadata } from '../segments/damage.ts'
import { Segment } from '../segments/segment.ts'
import { indexFault, replaceIndexes } from '../segments/segment-indexes.ts'
import { SegmentStore } from '../segments/segment-store.ts'
import type { Segments } from '../segments/segments.ts'
import { finishRestart, interruptedRestart } from './interrupted-restart.ts'
import { cleanUpFolder, type FolderContents } from './leftovers.ts'
import type { LogDamage } from './log-damage.ts'
import {
  findGap,
  findMissingEnd,
  findMissingSegments,
  findMissingStart,
} from './missing-records.ts'
import {
  findIntactEnd,
  type Recovered,
  rebuildEpochs,
  rebuildTransactionIndex,
  recoverSegment,
  restoreProducers,
} from './recovery.ts'
import { setAside, type Tail } from './set-aside.ts'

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
  /** Retention may have removed segments after `logStartOffset` without recording it. */
  readonly isStartOutdated?: boolean
  /**
   * The cleaner's checkpoint. If it is not null, the log was compacted, and a segment may end
   * before the next one starts.
   */
  readonly cleanedUpTo: bigint | null
  /** What the last stop knew of the log, if that still holds. */
  readonly closed?: ClosedLog | null
  /** The same, even if files have changed since. */
  readonly lastStop?: ClosedLog | null
  readonly abortedChecksums?: IndexChecksums
  /** For the metadata log: throws DamagedMetadata rather than cut anything below this offset. */
  readonly flushedTo?: bigint
}

/** What the folder of a partition has, and the end of its log. */
interface Found {
  readonly store: SegmentStore
  readonly epochs: LeaderEpochs
  readonly producers: ProducerState
  readonly logEndOffset: bigint
  /** All of the log is flushed. */
  readonly isClean: boolean
  readonly damage: LogDamage
}

/** Reads the folder with these files, and recovers the log if necessary. */
function readFolder(options: LoadOptions, present: readonly string[]): Found {
  const { context, folder } = options
  const { disk } = context
  // Read this file first: if a newer release wrote it, this throws before anything is changed.
  const ownTopicId = present.includes(partitionMetadataFile) ? readTopicId(disk, folder) : null
  const topicId = ownTopicId ?? options.topicId ?? ''
  const epochFile = `${folder}/${leaderEpochFile}`
  const saved = present.includes(leaderEpochFile) ? LeaderEpochs.open(disk, epochFile) : null
  const epochs = saved ?? new LeaderEpochs(disk, epochFile)
  const contents = cleanUpFolder(context, folder, {
    present,
    lastOffsetOf: (name) => lastOffsetIn(context, folder, name),
  })
  const store = new SegmentStore(context, folder, { topicId, snapshots: contents.snapshots })
  for (const baseOffset of contents.segments) store.open(baseOffset)
  const producers = new ProducerState()
  const damage: LogDamage = { missing: [], repairs: [], keptCopy: null }
  const loaded = { options, store, contents, epochs, producers, damage }
  const { lastStop = null } = options
  const logStartOffset = options.logStartOffset ?? 0n
  if (store.segments.count === 0) store.create(logStartOffset)
  const { segments } = store
  const cleanEndOffset = options.clean ? openClean(loaded) : null
  const logEndOffset = cleanEndOffset ?? recover(loaded)
  if (options.topic !== names.metadataTopic) {
    damage.missing.unshift(...findMissingSegments({ segments, present, lastStop, logStartOffset }))
    const missingStart =
      lastStop === null &&
      !options.isStartOutdated &&
      findMissingStart(options.logStartOffset, segments.first)
    if (missingStart && !damage.missing.some(({ from }) => from === missingStart.from)) {
      damage.missing.unshift(missingStart)
    }
    ensureEpochs(loaded, {
      logEndOffset,
      isLost: saved === null && !contents.segments.every(isNew),
    })
  }
  return { store, epochs, producers, logEndOffset, isClean: cleanEndOffset !== null, damage }

  // The file of a new log is only written by its first flush.
  function isNew(baseOffset: bigint): boolean {
    return !options.clean && baseOffset === contents.segments[0] && contents.segments.length === 1
  }
}

/**
 * A restored copy may have other records than those of the last shutdown. One witness is enough,
 * because either the last batch's epoch or the file may be the damaged part.
 */
function isSameHistory(noted: readonly EpochStart[], last: Segment, own: LeaderEpochs): boolean {
  const { nextOffset, lastEpoch } = last.readEnd()
  const start = noted.findLast(({ startOffset }) => startOffset < nextOffset)
  if (start === undefined || lastEpoch < 0) return true
  return [lastEpoch, own.epochAt(nextOffset - 1n)].includes(start.epoch)
}

/** Replicas compare their logs by these epochs, so a wrong one could cost the best copy. */
function ensureEpochs(
  { options, store, epochs, damage }: Loaded,
  { logEndOffset, isLost }: { logEndOffset: bigint; isLost: boolean },
): void {
  const last = [...store.segments].findLast(({ size }) => size > 0)
  if (last === undefined) return
  const { lastStop = null, folder } = options
  const isCovered =
    lastStop?.topicId === store.topicId && BigInt(lastStop.logEndOffset) >= logEndOffset
  const noted = isCovered ? parseEpochs(lastStop.leaderEpochs, folder) : null
  if (noted !== null && isSameHistory(noted, last, epochs)) {
    if (!epochs.restore(noted, logEndOffset)) return
  } else {
    // Recovery has just taken the epochs of this segment from its batches.
    if (!isLost && last.changed) return
    const { nextOffset, lastEpoch } = last.readEnd()
    const isDeleted = nextOffset <= (epochs.all()[0]?.startOffset ?? 0n)
    if (
      lastEpoch < 0 ||
      (!isLost && (isDeleted || epochs.epochAt(nextOffset - 1n) === lastEpoch))
    ) {
      return
    }
    rebuildEpochs(store.segments, epochs)
    epochs.saveNow()
  }
  // The file has no entry for deleted records, and needn't exist if there are no others.
  if ((options.logStartOffset ?? 0n) >= logEndOffset) return
  options.context.logger.warn({ file: `${folder}/${leaderEpochFile}` }, 'the file was rebuilt')
  damage.repairs.push(leaderEpochFile)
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
  const damage = { missing: [], repairs: [], keptCopy: null }
  return { store, epochs, producers, logEndOffset, isClean: true, damage }
}

export function loadPartition(options: LoadOptions): PartitionLog {
  const { context, folder, closed = null } = options
  if (closed !== null) return openLog(options, reopen(options, closed))
  const present = context.disk.names(folder)
  const restart = interruptedRestart(present)
  if (restart === null) return openLog(options, readFolder(options, present))
  context.removeFromCheckpoints(`${options.topic}-${options.partition}`)
  finishRestart(restart, { context, folder, present })
  const nothing = { recoveryPoint: null, logStartOffset: null, highWatermark: null, lastStop: null }
  return loadPartition({ ...options, ...nothing })
}

function openLog(options: LoadOptions, found: Found): PartitionLog {
  const { context, topic, partition, config } = options
  const { store, epochs, producers, isClean, damage } = found
  let { logEndOffset } = found
  const { segments } = store
  const missingEnd = findMissingEnd(logEndOffset, options)
  if (missingEnd !== null && !damage.missing.some(({ from }) => from === logEndOffset)) {
    damage.missing.push(missingEnd)
  }
  let logStartOffset = larger(options.logStartOffset ?? 0n, segments.first.baseOffset)
  if (logEndOffset < logStartOffset) {
    context.logger.warn(
      { partition: `${topic}-${partition}`, logStartOffset, logEndOffset },
      'the log ends before its start offset, so it was emptied and continues there',
    )
    const { first } = segments
    const reason = `the log ended at offset ${logEndOffset}, before its start offset ${logStartOffset}`
    // The start offset may be the damaged part, so no record of this log can be vouched for.
    damage.missing.push({ from: first.baseOffset, to: logEndOffset, reason })
    damage.keptCopy =
      setAside(store, { segment: first, position: 0, offset: first.baseOffset }) ?? damage.keptCopy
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
  } else if (!isClean && recoveryPoint < logEndOffset) {
    // The process may have been killed before it flushed the names of its new files.
    store.folderDirty = true
    store.parentDirty ||= recoveryPoint <= segments.first.baseOffset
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
    damage,
  })
}

interface Loaded {
  readonly options: LoadOptions
  readonly store: SegmentStore
  readonly contents: FolderContents
  readonly epochs: LeaderEpochs
  readonly producers: ProducerState
  readonly damage: LogDamage
}

/**
 * Returns the log end offset. Null if the log does not end with a whole batch: something changed
 * the file after the clean stop, and the log needs recovery.
 */
function openClean(loaded: Loaded): bigint | null {
  const { options, store, producers } = loaded
  const { context } = options
  const { active } = store.segments
  for (const segment of store.segments) checkFlushed(segment, loaded)
  if (active.size > 0) active.openToWrite()
  const { nextOffset: logEndOffset, fault } = active.readEnd()
  if (fault !== null) {
    // Its records are flushed before anybody learns of them, so a clean stop leaves none torn.
    if (options.topic === names.metadataTopic) {
      throw new DamagedMetadata(
        `${active.log.path} ends with ${fault}, although it was closed cleanly`,
      )
    }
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
    if (!toRecover.includes(segment)) checkFlushed(segment, loaded)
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
      const reason = `nothing precedes ${basename(segment.log.path)}`
      beforeCut(
        loaded,
        { segment, position: 0, offset: segment.baseOffset },
        { nextOffset, reason },
      )
      warn(
        context,
        segment,
        `deleted: the records before it, starting at offset ${nextOffset}, are lost`,
      )
      store.drop(rest, { snapshots: true, config })
      break
    }
    noteGap(segment, nextOffset, loaded)
    producers.endOffset = segment.baseOffset
    const recovered = recoverSegment(segment, { producers, epochs, indexIntervalBytes })
    nextOffset = recovered.nextOffset
    const { fault, end } = recovered
    const cutBytes = segment.size - end
    noteRecovered(segment, recovered, loaded)
    segment.resize(end)
    if (rest.length > 1 || fault !== null) store.takeSnapshot(producers)
    if (fault !== null) {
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

function noteRecovered(segment: Segment, recovered: Recovered, loaded: Loaded): void {
  const { options, store, damage } = loaded
  const { nextOffset, end, fault, gap } = recovered
  const file = basename(segment.log.path)
  // No checksum covers a batch's offset, and a wrong one would make all later batches look stale.
  if (gap !== null && gap.from < (options.flushedTo ?? 0n)) {
    throw new DamagedMetadata(`${segment.log.path} has no batch at offset ${gap.from}`, {
      hasIntactStart: false,
    })
  }
  if (gap !== null && gap.to > (options.logStartOffset ?? 0n)) {
    const missing = { ...gap, reason: `${file} skips these offsets`, isEndUnchecked: true }
    // The cleaner never touches the active segment, so a gap there was copied from a compacted log.
    // That one has no fault after it, and the high watermark passes it within seconds.
    const isSuspect =
      segment === store.segments.active &&
      ((fault !== null && !recovered.isTorn) || gap.to > (options.highWatermark ?? gap.to))
    if (isSuspect && mayHaveGaps(options)) damage.missing.push({ ...missing, unless: 'copied' })
    if (!mayHaveGaps(options)) damage.missing.push({ ...missing, unless: 'compacted' })
  }
  if (fault === null) return
  const tail = { segment, position: end, offset: nextOffset }
  const isTorn = recovered.isTorn && segment === store.segments.active
  beforeCut(loaded, tail, { nextOffset, reason: `${file} has ${fault} at byte ${end}`, isTorn })
}

/** Only a torn last write that no other file vouches for is dropped without a trace. */
function beforeCut(
  { options, store, damage }: Loaded,
  tail: Tail,
  { nextOffset, reason, isTorn }: { nextOffset: bigint; reason: string; isTorn?: boolean },
): void {
  const { flushedTo = 0n } = options
  if (nextOffset < flushedTo) {
    throw new DamagedMetadata(
      `${store.folder}: ${reason}, although the log was flushed up to offset ${flushedTo}`,
    )
  }
  const to = findMissingEnd(nextOffset, options)?.to ?? null
  if (isTorn && to === null) return
  damage.missing.push({ from: nextOffset, to, reason })
  damage.keptCopy = setAside(store, tail)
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

/** Checks the indexes and the end of a segment whose records recovery does not read. */
function checkFlushed(segment: Segment, loaded: Loaded): void {
  const { options, store, damage } = loaded
  const next = store.segments.after(segment)
  // Compaction may empty a segment too, but not without its time index.
  const wasEmptied = next !== undefined && segment.size === 0 && segment.timeIndex.count > 0
  ensureIndexes(segment, loaded)
  if (next === undefined || next.baseOffset <= (options.logStartOffset ?? 0n)) return
  const { nextOffset, fault } = segment.readEnd()
  if (fault === null && !wasEmptied) return noteGap(next, nextOffset, loaded)
  const intact = findIntactEnd(segment)
  if (intact.isWhole && !wasEmptied) {
    // The last index entry is wrong, and not the records.
    replaceIndexes(segment, options.config.indexIntervalBytes)
    return noteGap(next, intact.nextOffset, loaded)
  }
  const last = next.baseOffset - 1n
  const what = fault ?? 'no batches'
  warn(options.context, segment, `${what}: the records from there to ${last} cannot be read`)
  const reason = `${basename(segment.log.path)} has ${what}`
  damage.missing.push({ from: intact.nextOffset, to: next.baseOffset, reason })
}

/** Notes flushed records that are missing. Reads continue after the gap, as in Apache Kafka. */
function noteGap(segment: Segment, nextOffset: bigint, { options, damage }: Loaded): void {
  const { baseOffset } = segment
  if (baseOffset <= (options.logStartOffset ?? 0n) || mayHaveGaps(options)) return
  const gap = findGap(nextOffset, segment)
  if (gap === null) return
  damage.missing.push(gap)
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
function ensureIndexes(segment: Segment, { options, store, contents, damage }: Loaded): void {
  const { context, config } = options
  const name = names.offsetName(segment.baseOffset)
  const isThere = (suffix: string) => contents.names.has(name + suffix)
  const missing = !isThere(names.offsetIndexSuffix) || !isThere(names.timeIndexSuffix)
  const fault = missing && segment.size > 0 ? 'an index is missing' : indexFault(segment)
  if (fault !== null) {
    warn(context, segment, `${fault}: the indexes were rebuilt`)
    const unreadable = replaceIndexes(segment, config.indexIntervalBytes)
    if (unreadable !== null) context.damaged(unreadable)
    // A crash may come before the indexes of a flushed segment are written.
    if (options.clean) damage.repairs.push(`the indexes of ${name}${names.logSuffix}`)
  }
  const { transactionIndex, baseOffset } = segment
  const checksum = options.abortedChecksums?.[String(baseOffset)]
  if (!isThere(names.transactionIndexSuffix) && checksum === undefined) return
  const end = store.segments.after(segment)?.baseOffset ?? segment.readNextOffset()
  const hasChanged = checksum !== undefined && checksum !== transactionIndex.checksum
  const transactionFault =
    transactionIndex.fault(baseOffset, end) ?? (hasChanged ? 'its checksum has changed' : null)
  if (transactionFault === null) return
  const { path } = transactionIndex.file
  const before = transactionIndex.checksum
  rebuildTransactionIndex(segment, store)
  // The checksum was out of date.
  if (transactionIndex.checksum === before) return
  context.disk.syncDirectory(store.folder)
  warn(context, segment, `${path}: ${transactionFault}: it was rebuilt`)
  damage.repairs.push(basename(path))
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
