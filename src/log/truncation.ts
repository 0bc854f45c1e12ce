/**
 * Truncation: a follower removes records that its leader does not have, at the end of its log or
 * all of them.
 */
import { type Flushing, syncFolderNow } from './flushing/flushing.ts'
import type { LeaderEpochs } from './leader-epochs.ts'
import type { LogConfig } from './log-config.ts'
import type { LogOffsets } from './log-offsets.ts'
import type { ProducerState } from './producers/producer-state.ts'
import { markRestart, unmarkRestart } from './recovery/interrupted-restart.ts'
import { restoreProducers } from './recovery/recovery.ts'
import { findTail } from './recovery/set-aside.ts'
import { replaceIndexes } from './segments/segment-indexes.ts'
import type { SegmentStore } from './segments/segment-store.ts'

export interface TruncatableLog {
  readonly name: string
  readonly store: SegmentStore
  readonly epochs: LeaderEpochs
  readonly producers: ProducerState
  readonly flushing: Flushing
  readonly offsets: LogOffsets
  readonly config: LogConfig
}

/** The offset must be in the log, and not below its start. */
export function truncateTo(offset: bigint, log: TruncatableLog): void {
  const { name, store, epochs, flushing, config } = log
  const { context, segments } = store
  ensureReadable(offset, log)
  if (offset < flushing.flushedTo || offset < log.offsets.highWatermark) {
    context.lowerCheckpoints(name, offset)
  }
  context.lowerCleanedUpTo(name, offset)
  try {
    epochs.truncateFromEndNow(offset)
  } catch (error) {
    throw context.handleDiskError(error)
  }
  // Flush what is removed. Otherwise removed records could return after a crash, among the ones
  // written in their place.
  orGoOffline(log, () => {
    // Remove the last segment first. If the broker stops in the middle, the remaining log has no
    // gap. After a power cut recovery sees a gap, except in a compacted log: gaps are usual there.
    const dropped = [...segments].filter(({ baseOffset }) => baseOffset > offset).reverse()
    const atATime = config.cleanupPolicies.includes('compact') ? 1 : dropped.length
    while (dropped.length > 0) {
      store.drop(dropped.splice(0, atATime), { snapshots: true, config })
      syncFolderNow(store)
    }
    const cutBytes = segments.active.truncateTo(offset)
    if (cutBytes > 0) segments.active.log.syncNow()
    setLogEndOffset(offset, log)
    restoreProducersAt(offset, log)
  })
}

/**
 * Like `truncateTo`, but does not wait for the disk, so that many logs can be truncated at once.
 * Remove them from the checkpoints together first, or each one rewrites those files. A power cut
 * within the next moment can bring the records back.
 */
export function truncateAtOnce(offset: bigint, log: TruncatableLog): void {
  const { store, config, epochs } = log
  const { context, segments } = store
  ensureReadable(offset, log)
  context.removeFromCheckpoints(log.name)
  context.lowerCleanedUpTo(log.name, offset)
  try {
    epochs.truncateFromEndNow(offset)
    const dropped = [...segments].filter(({ baseOffset }) => baseOffset > offset).reverse()
    store.drop(dropped, { snapshots: true, config })
    segments.active.truncateTo(offset)
    store.snapshots.removeWhere((each) => each > offset)
    setLogEndOffset(offset, log)
  } catch (error) {
    throw context.handleDiskError(error, { final: true })
  }
  segments.active.log.sync().catch((error) => context.handleDiskError(error, { final: true }))
}

/**
 * Like `truncateTo`, but also works if the records at the offset are damaged: everything after the
 * intact batches of that segment goes.
 */
export function truncateDamaged(offset: bigint, log: TruncatableLog): void {
  const { name, store, config } = log
  const { segment, position } = findTail(store, offset)
  store.context.lowerCheckpoints(name, offset)
  orGoOffline(log, () => {
    segment.resize(position)
    segment.log.syncNow()
    replaceIndexes(segment, config.indexIntervalBytes)
  })
  truncateTo(offset, log)
}

/**
 * Finds the place before anything is changed. If a damaged batch hides it, the truncation fails.
 * Otherwise records that should be gone would stay before the ones written next.
 */
function ensureReadable(offset: bigint, { store: { context, segments } }: TruncatableLog): void {
  try {
    segments.floor(offset)?.find(offset)
  } catch (error) {
    throw context.handleDiskError(error, { final: true })
  }
}

/**
 * Removes all records and starts an empty log at the offset. After a crash the log is either the
 * old one or the new one.
 */
export function restartAt(offset: bigint, log: TruncatableLog): void {
  const { store, flushing, offsets } = log
  const { context } = store
  context.lowerCleanedUpTo(log.name, offset)
  try {
    markRestart(offset, store)
  } catch (error) {
    throw context.handleDiskError(error)
  }
  // Not before the marker is flushed: without the old start, records below it would be back after a
  // crash.
  try {
    if (offset < flushing.flushedTo || offset < offsets.highWatermark) {
      context.lowerCheckpoints(log.name, offset)
    }
    // The next start would take the old one for a lost first segment.
    if (offset > offsets.logStartOffset) context.removeStart(log.name)
  } catch (error) {
    // The disk is full. The log stays as it is.
    if (context.offline() === null) orGoOffline(log, () => unmarkRestart(offset, store))
    throw error
  }
  orGoOffline(log, () => replaceSegments(offset, log))
}

function replaceSegments(offset: bigint, log: TruncatableLog): void {
  const { store, config, epochs, producers, offsets, flushing } = log
  store.drop([...store.segments], { snapshots: true, config })
  store.snapshots.removeWhere(() => true)
  epochs.clear()
  store.create(offset)
  syncFolderNow(store)
  unmarkRestart(offset, store)
  offsets.logStartOffset = offset
  offsets.logEndOffset = offset
  offsets.highWatermark = offset
  flushing.truncatedTo(offset)
  producers.clear()
  producers.endOffset = offset
}

/** If `work` fails, the log is half truncated, and the directory goes offline. */
function orGoOffline({ store: { context } }: TruncatableLog, work: () => void): void {
  try {
    work()
  } catch (error) {
    throw context.handleDiskError(error, { final: true })
  }
}

function setLogEndOffset(offset: bigint, { offsets, flushing }: TruncatableLog): void {
  offsets.logEndOffset = offset
  if (offsets.highWatermark > offset) offsets.highWatermark = offset
  flushing.truncatedTo(offset)
}

function restoreProducersAt(end: bigint, { store, producers, offsets }: TruncatableLog): void {
  if (producers.endOffset === end) return
  store.snapshots.removeWhere((offset) => offset > end)
  restoreProducers(store, producers, end)
  producers.endOffset = end
  producers.onHighWatermarkUpdated(offsets.highWatermark)
}
