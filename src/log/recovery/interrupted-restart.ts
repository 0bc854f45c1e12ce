/**
 * Makes the restart of a log at another offset a single step. A marker in the partition's folder
 * is flushed before anything changes, and removed when the new log is flushed. If the broker stops
 * in between, the next start finishes the restart.
 *
 * The marker's name ends in `.deleted`, so Apache Kafka removes the file at its start. Otherwise
 * the marker could empty a log that Apache Kafka has written to in the meantime.
 */

import type { LogContext } from '../context.ts'
import * as names from '../directories/names.ts'
import { leaderEpochFile } from '../directories/names.ts'

interface Folder {
  readonly context: Pick<LogContext, 'disk' | 'logger'>
  readonly folder: string
}

const markerSuffix = `.restart${names.deletedSuffix}`

const markerOf = (folder: string, offset: bigint) =>
  `${folder}/${names.offsetName(offset)}${markerSuffix}`

export function markRestart(offset: bigint, { context: { disk }, folder }: Folder): void {
  disk.writeFile(markerOf(folder, offset), new Uint8Array(0))
  disk.syncDirectory(folder)
}

export function unmarkRestart(offset: bigint, { context: { disk }, folder }: Folder): void {
  disk.remove(markerOf(folder, offset))
  disk.syncDirectory(folder)
}

/** The offset of a restart that was interrupted; null if there was none. */
export function interruptedRestart(present: readonly string[]): bigint | null {
  const offsets = present.map((name) => names.offsetOf(name, markerSuffix))
  return offsets.find((offset) => offset !== null) ?? null
}

/**
 * Removes the old log and creates the new one. Call this after the old one was removed from the
 * checkpoints: its start would count for the new one.
 */
export function finishRestart(
  offset: bigint,
  { context, folder, present }: Folder & { readonly present: readonly string[] },
): void {
  const { disk, logger } = context
  const isOld = (name: string) => isOfSegment.test(name) && !name.endsWith(markerSuffix)
  for (const name of present) {
    if (isOld(name) || name === leaderEpochFile) disk.remove(`${folder}/${name}`)
  }
  disk.writeFile(`${folder}/${names.offsetName(offset)}${names.logSuffix}`, new Uint8Array(0))
  disk.syncDirectory(folder)
  unmarkRestart(offset, { context, folder })
  logger.warn({ folder }, `finished an interrupted restart of the log at offset ${offset}`)
}

/** Snapshots of the metadata have a hyphen after the offset. They stay. */
const isOfSegment = /^\d{20}\./
