/**
 * Tells a partition from a user's directory with a similar name, such as `batch-3`. Only the files
 * inside can, and a directory without them is never opened or deleted.
 */
import type { Disk } from '../../host/disk.ts'
import { leaderEpochFile, partitionMetadataFile, quorumStateFile, setAsideFile } from './names.ts'

const fixedNames = [partitionMetadataFile, leaderEpochFile, quorumStateFile, setAsideFile]
/** Segments, indexes and snapshots, also in the middle of a deletion, compaction or download. */
const numberedName =
  /^\d{20}(\.(log|index|timeindex|txnindex|snapshot|restart)|-\d{10}\.checkpoint)(\.(deleted|cleaned|swap|part|tmp))*$/

const isPartitionFile = (name: string): boolean =>
  numberedName.test(name) || fixedNames.includes(name.replace(/\.tmp$/, ''))

export const hasPartitionFiles = (disk: Disk, directory: string): boolean =>
  disk.names(directory).some(isPartitionFile)

/** An empty directory isn't foreign, because a crash can leave one. */
export function isForeignDirectory(disk: Disk, directory: string): boolean {
  if (disk.stat(`${directory}/${partitionMetadataFile}`) !== null) return false
  const names = disk.names(directory)
  return names.length > 0 && !names.some(isPartitionFile)
}
