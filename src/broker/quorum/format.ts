/**
 * Formats log directories as Kafka's `storage format` does.
 *
 * bootstrap.checkpoint has the first records of the cluster. The folder of the metadata log may
 * have an empty snapshot, 00000000000000000000-0000000000.checkpoint, which names the first voters
 * (KIP-853). It is missing if the voters are static or if the directory is to join a quorum.
 * Kafka 4.4 writes the first records into that snapshot instead (KIP-1170).
 */

import type { Clock } from '../../host/clock.ts'
import type { Disk } from '../../host/disk.ts'
import { formatMetaProperties } from '../../log/directories/directory-files.ts'
import { bootstrapFile, metaPropertiesFile } from '../../log/directories/names.ts'
import { initialRecords } from '../../metadata/features.ts'
import type { MetadataRecord } from '../../metadata/records.ts'
import type { Voter } from '../../raft/voters.ts'
import { socketVoterEndpoint } from './node-addresses.ts'
import { diskFiles, type QuorumFiles } from './quorum-files.ts'
import { readSnapshot, readWholeSnapshot, snapshotBytes, snapshotName } from './snapshots.ts'

/** The levels of kraft.version that this software supports. */
export const kraftVersions = { min: 0, max: 1 }

/**
 * Returns the first records of the cluster, with the credentials of the first users. Writes the
 * file if the directory is new.
 */
export function bootstrapRecords(
  files: QuorumFiles,
  now: number,
  users: readonly MetadataRecord[] = [],
): MetadataRecord[] {
  const bytes = files.read(bootstrapFile)
  if (bytes !== null && bytes.length > 0) return readSnapshot(bytes).records
  const records = [...initialRecords(), ...users]
  files.replace(bootstrapFile, snapshotBytes(records, { lastContained: 0n, now, epoch: 0 }))
  return records
}

const bootstrapSnapshot = snapshotName({ endOffset: 0n, epoch: 0 })

/** The first records of a cluster that Kafka 4.4 has formatted. Empty for any other directory. */
export function readBootstrapSnapshot(files: QuorumFiles): MetadataRecord[] {
  const bytes = files.read(bootstrapSnapshot)
  return (bytes && readWholeSnapshot(bytes))?.records ?? []
}

/** The voters that `formatVoters` has written to the folder of the metadata log, if any. */
export function readFirstVoters(disk: Disk, folder: string): readonly Voter[] {
  const path = `${folder}/${bootstrapSnapshot}`
  if (disk.stat(path) === null) return []
  return readWholeSnapshot(disk.readFile(path))?.voters ?? []
}

/** Writes the snapshot with the first voters. `files`: the folder of the metadata log. */
export function formatVoters(files: QuorumFiles, voters: readonly Voter[], now: number): void {
  const voterSet = { offset: -1n, kraftVersion: kraftVersions.max, voters }
  const bytes = snapshotBytes([], { lastContained: BigInt(now), now, epoch: 0, voterSet })
  files.replace(bootstrapSnapshot, bytes)
}

export interface NewNode {
  readonly id: number
  readonly directory: string
  readonly directoryId: string
}

/** New nodes that form a quorum together. */
export interface NewQuorum {
  readonly clusterId: string
  readonly nodes: readonly NewNode[]
}

/**
 * Formats the directory of one node of a new quorum, like `storage format --initial-controllers`.
 * The nodes listen on unix sockets (docs/concepts/kraft.md).
 */
export function formatNewNode(
  host: { disk: Disk; clock: Clock },
  node: NewNode,
  { clusterId, nodes }: NewQuorum,
): void {
  const voters = nodes.map(({ id, directoryId }) => ({
    id,
    directoryId,
    endpoints: [socketVoterEndpoint(id)],
    kraftVersion: kraftVersions,
  }))
  formatDirectory(host, node, { clusterId, voters })
}

/** Without voters, the node finds them in its configuration when it starts. */
export function formatDirectory(
  { disk, clock }: { disk: Disk; clock: Clock },
  { id, directory, directoryId }: NewNode,
  {
    clusterId,
    voters,
    users = [],
  }: { clusterId: string; voters: readonly Voter[]; users?: readonly MetadataRecord[] },
): void {
  const now = clock.now()
  disk.makeDirectory(directory)
  if (users.length > 0) bootstrapRecords(diskFiles(disk, directory), now, users)
  if (voters.length > 0) {
    const metadata = `${directory}/__cluster_metadata-0`
    disk.makeDirectory(metadata)
    bootstrapRecords(diskFiles(disk, directory), now)
    formatVoters(diskFiles(disk, metadata), voters, now)
  }
  const text = formatMetaProperties({ clusterId, nodeId: id, directoryId }, new Date(now))
  diskFiles(disk, directory).replace(metaPropertiesFile, Buffer.from(text))
}
