/** Reads the newest snapshot and the metadata log after it when a node starts. */

import { DamagedMetadata } from '../../log/segments/damage.ts'
import { ImageLoader } from '../../metadata/image-loader.ts'
import { baseOffsetOf, batches, lastOffsetOf, sizeOf } from '../../protocol/batch/layout.ts'
import { type LogView, lastEpoch, type OffsetAndEpoch } from '../../raft/log-view.ts'
import type { VoterControlRecord } from '../../raft/messages.ts'
import { voterSetsOf } from '../../raft/voter-history.ts'
import type { VoterSet } from '../../raft/voters.ts'
import { summarize } from './metadata-batches.ts'
import { type MetadataLog, readIntact, readLog } from './metadata-log.ts'
import type { QuorumFiles } from './quorum-files.ts'
import {
  readWholeSnapshot,
  removeLeftovers,
  type Snapshot,
  snapshotName,
  snapshotsIn,
} from './snapshots.ts'

export interface Recovered {
  /** Has the metadata of the snapshot. Those of the log are applied when they are committed. */
  readonly loader: ImageLoader
  readonly view: LogView
  /** The size of the log after the snapshot. It counts towards the next snapshot. */
  readonly bytesSinceSnapshot: number
  /** The voters of the snapshot, then those of the log. The last set counts. */
  readonly voterSets: readonly VoterSet[]
}

/** `configured`: the voters of the configuration, which count until the log names others. */
export function recover(log: MetadataLog, files: QuorumFiles, configured: VoterSet): Recovered {
  removeLeftovers(files)
  const loader = new ImageLoader()
  let base = configured
  const snapshots = snapshotsIn(files)
  const newest = snapshots.findLast((id) => {
    const snapshot = readWholeSnapshot(files.read(snapshotName(id))!)
    if (snapshot === null) return false
    // The records of a bootstrap snapshot aren't committed until a controller writes them.
    const isBootstrap = id.endOffset === 0n && snapshot.records.length > 0 && !lacksBootstrap(log)
    loader.reset(isBootstrap ? { ...snapshot, records: [] } : snapshot, id)
    base = votersOf(snapshot, id, configured)
    return true
  })
  // A crash came after a snapshot from the leader was stored and before it replaced the log.
  if (newest !== undefined && log.logEndOffset < newest.endOffset) log.restartAt(newest.endOffset)
  const known = newest?.endOffset ?? 0n
  if (log.logStartOffset > known) {
    throw new DamagedMetadata(
      `the log __cluster_metadata-0 starts at offset ${log.logStartOffset}, but there is no complete snapshot (.checkpoint file) up to this offset`,
      { hasIntactStart: false },
    )
  }
  let scanned = scan(log, newest ?? null)
  // The same crash with a longer log. Its last epoch is older than the snapshot's, so the end of
  // the log was never committed.
  if (newest !== undefined && lastEpoch(scanned.view) < newest.epoch) {
    log.restartAt(newest.endOffset)
    scanned = scan(log, newest)
  }
  const { view, bytesSinceSnapshot, voterRecords } = scanned
  const voterSets = [base, ...voterSetsOf({ voterSets: [base] }, voterRecords)]
  return { loader, view, bytesSinceSnapshot, voterSets }
}

/**
 * Whether the log continues from the bootstrap snapshot without repeating its records. Releases of
 * Jackdaw that predate KIP-1170 wrote such logs.
 */
function lacksBootstrap(log: MetadataLog): boolean {
  for (let offset = log.logStartOffset; offset < log.logEndOffset; ) {
    for (const { records, lastOffset } of readLog(log, offset, log.logEndOffset)) {
      const kind = records[0]?.kind
      if (kind !== undefined) return kind !== 'beginTransaction' && kind !== 'featureLevel'
      offset = lastOffset + 1n
    }
  }
  return false
}

/** The voters at the end of a snapshot. */
export function votersOf(
  { voters, kraftVersion }: Snapshot,
  { endOffset }: { endOffset: bigint },
  configured: VoterSet,
): VoterSet {
  return voters === null ? configured : { offset: endOffset - 1n, kraftVersion, voters }
}

/** Reads only what raft needs. The other records are decoded when they are applied. */
function scan(
  log: MetadataLog,
  snapshot: OffsetAndEpoch | null,
): { view: LogView; bytesSinceSnapshot: number; voterRecords: VoterControlRecord[] } {
  const { logStartOffset: startOffset, logEndOffset: endOffset } = log
  const view: LogView = { startOffset, endOffset, epochs: [], snapshot }
  const snapshotEnd = snapshot?.endOffset ?? 0n
  let bytesSinceSnapshot = 0
  const voterRecords: VoterControlRecord[] = []
  for (let offset = startOffset; offset < endOffset; ) {
    const found = summarize(readIntact(log, offset, endOffset))
    if (found === null) break
    const { bytes, epochs } = found
    for (const each of epochs) {
      if (view.epochs.at(-1)?.epoch !== each.epoch) view.epochs.push(each)
    }
    for (const at of batches(bytes)) {
      // No checksum covers a batch's offset, but this log has no gaps.
      if (
        offset > startOffset ? baseOffsetOf(bytes, at) !== offset : baseOffsetOf(bytes, at) > offset
      ) {
        // Recovery wouldn't cut the log here, so removing the marks wouldn't help.
        throw new DamagedMetadata(`__cluster_metadata-0 has no batch at offset ${offset}`, {
          hasIntactStart: false,
        })
      }
      offset = lastOffsetOf(bytes, at) + 1n
      if (baseOffsetOf(bytes, at) >= snapshotEnd) bytesSinceSnapshot += sizeOf(bytes, at)
    }
    voterRecords.push(...found.voterRecords.filter((each) => each.offset >= snapshotEnd))
  }
  return { view, bytesSinceSnapshot, voterRecords }
}
