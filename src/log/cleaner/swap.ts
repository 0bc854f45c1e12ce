/** Writes a `.cleaned` segment, and replaces other segments with it. */
import * as names from '../directories/names.ts'
import type { PartitionLog } from '../partition-log.ts'
import * as fields from '../segments/batch-fields.ts'
import type { Segment } from '../segments/segment.ts'

export function appendCleaned(
  cleaned: Segment,
  batch: Uint8Array,
  indexIntervalBytes: number,
): void {
  const position = cleaned.append(batch)
  const lastOffset = fields.lastOffsetOf(batch, 0)
  const maxTimestamp = fields.maxTimestampOf(batch, 0)
  cleaned.updateIndexes(
    { position, size: batch.length, lastOffset, maxTimestamp },
    indexIntervalBytes,
  )
}

export function discard(log: PartitionLog, cleaned: Segment): void {
  cleaned.close()
  if (log.offline) return
  for (const path of cleaned.paths()) log.store.context.disk.remove(path)
}

/**
 * Replaces the old segments with the new one, in four steps. Each step is flushed before the next
 * one, so a start always finds either all old segments or the whole new one.
 *
 *   1. The new segment's files get the suffix `.swap`.
 *   2. The old segments get the suffix `.deleted`.
 *   3. The new `.log` file gets its final name.
 *   4. The new indexes get their final names.
 */
export function swap(log: PartitionLog, cleaned: Segment, group: readonly Segment[]): void {
  try {
    replaceSegments(log, cleaned, group)
  } catch (error) {
    // The replacement is half done, and only a restart can complete it.
    throw log.store.context.handleDiskError(error, { final: true })
  }
}

function replaceSegments(
  { store, config }: PartitionLog,
  cleaned: Segment,
  group: readonly Segment[],
) {
  const { disk } = store.context
  disk.setModified(cleaned.log.path, group.at(-1)!.modifiedMs())
  cleaned.changeSuffix(names.cleanedSuffix, names.swapSuffix)
  disk.syncDirectory(store.folder)
  store.drop(group, { snapshots: false, config })
  for (const { baseOffset } of group.slice(1)) store.dropSnapshot(baseOffset, config)
  store.segments.add(cleaned)
  disk.syncDirectory(store.folder)
  cleaned.log.changeSuffix(names.swapSuffix, '')
  disk.syncDirectory(store.folder)
  cleaned.changeSuffix(names.swapSuffix, '')
  cleaned.transactionIndex.removeIfEmpty()
  store.folderDirty = true
}
