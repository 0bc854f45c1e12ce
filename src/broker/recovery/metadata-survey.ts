/** Finds the intact prefix of a metadata log, without changing a file. */
import type { Disk } from '../../host/disk.ts'
import { logSuffix, metadataTopic, offsetOf, parseFolder } from '../../log/directories/names.ts'
import { isIntact } from '../../protocol/batch/integrity.ts'
import * as layout from '../../protocol/batch/layout.ts'
import { KafkaError } from '../../protocol/errors.ts'
import type { Voter } from '../../raft/voters.ts'
import { summarize } from '../quorum/metadata-batches.ts'
import { diskFiles } from '../quorum/quorum-files.ts'
import { readWholeSnapshot, snapshotName, snapshotsIn } from '../quorum/snapshots.ts'
import { comparePositions, type LogPosition } from './quorum-order.ts'
import type { Witness } from './witness.ts'

export interface Survey {
  readonly position: LogPosition
  /** Whether the log in use consists of this prefix. */
  readonly isWhole: boolean
  /** Null if they are static or unknown. */
  readonly voters: readonly Voter[] | null
  readonly snapshot: { name: string; bytes: Uint8Array; endOffset: bigint } | null
  /** Those after the snapshot. */
  readonly batches: readonly Uint8Array[]
}

const metadataFolder = `${metadataTopic}-0`

/** A rejoining node may have set its best log aside, as earlier releases did without a leader. */
export function surveyMetadata(disk: Disk, directory: string, witness: Witness | null): Survey {
  const strays = (witness?.isRejoining ? disk.names(directory) : []).filter((name) => {
    const folder = parseFolder(name)
    return folder?.topic === metadataTopic && folder.state === 'stray'
  })
  const surveys = [
    surveyFolder(disk, `${directory}/${metadataFolder}`, witness),
    ...strays.map((name) => ({
      ...surveyFolder(disk, `${directory}/${name}`, witness),
      isWhole: false,
    })),
  ]
  return surveys.sort((a, b) => comparePositions(b.position, a.position))[0]!
}

function surveyFolder(disk: Disk, folder: string, witness: Witness | null): Survey {
  const exists = disk.stat(folder)?.isDirectory === true
  const base = exists ? findSnapshot(disk, folder) : null
  const segments = (exists ? disk.names(folder) : [])
    .filter((name) => offsetOf(name, logSuffix) !== null)
    .sort()
  const startOffset = base?.endOffset ?? 0n
  const batches: Uint8Array[] = []
  let isWhole = true
  let endOffset = startOffset
  const findLastEpoch = () =>
    batches.length === 0 ? (base?.epoch ?? 0) : layout.leaderEpochOf(batches.at(-1)!)
  for (const batch of readSegments(disk, folder, segments)) {
    // Damage below the snapshot costs no metadata.
    if (batch === null) isWhole = false
    else if (layout.baseOffsetOf(batch) === endOffset) {
      const epoch = layout.leaderEpochOf(batch)
      const isDescending = epoch < findLastEpoch()
      // No checksum covers an epoch, and either of the two may be the wrong one.
      if (isDescending) batches.pop()
      if (isDescending || contradicts(batch, witness)) {
        isWhole = false
        break
      }
      batches.push(batch)
      endOffset = layout.lastOffsetOf(batch) + 1n
    } else if (layout.baseOffsetOf(batch) >= startOffset) {
      isWhole = false
      break
    }
  }
  endOffset = batches.length === 0 ? startOffset : layout.lastOffsetOf(batches.at(-1)!) + 1n
  const voterRecords = batches.flatMap((batch) => summarize(batch)?.voterRecords ?? [])
  return {
    position: { lastEpoch: findLastEpoch(), endOffset: String(endOffset) },
    isWhole: isWhole && (offsetOf(segments[0] ?? '', logSuffix) ?? 0n) <= startOffset,
    voters: voterRecords.findLast(({ voters }) => voters)?.voters ?? base?.voters ?? null,
    snapshot: base,
    batches,
  }
}

function findSnapshot(disk: Disk, folder: string) {
  const files = diskFiles(disk, folder)
  for (const id of snapshotsIn(files).reverse()) {
    const name = snapshotName(id)
    const bytes = files.read(name)!
    const snapshot = readWholeSnapshot(bytes)
    if (snapshot !== null) return { ...id, name, bytes, voters: snapshot.voters }
  }
  return null
}

/** Whether the batch has another epoch than the witness recorded for it. */
function contradicts(batch: Uint8Array, witness: Witness | null): boolean {
  if (witness === null || witness.lastEpoch < 0) return false
  const isFlushed = layout.lastOffsetOf(batch) < BigInt(witness.flushedTo)
  return isFlushed && layout.leaderEpochOf(batch) > witness.lastEpoch
}

/** Yields null for the damaged rest of a segment. */
function* readSegments(
  disk: Disk,
  folder: string,
  names: readonly string[],
): Generator<Uint8Array | null> {
  for (const name of names) {
    const bytes = disk.readFile(`${folder}/${name}`)
    let end = 0
    try {
      for (const at of layout.batches(bytes)) {
        const batch = bytes.subarray(at, at + layout.sizeOf(bytes, at))
        end = at + batch.length
        yield isIntact(batch) ? batch : null
      }
    } catch (error) {
      if (!(error instanceof KafkaError)) throw error
    }
    if (end < bytes.length) yield null
  }
}
