/**
 * The quorum-state file with the epoch, the leader and the vote (KIP-595). Version 0 also has
 * static voters. Version 1 is for voters in the log (KIP-853).
 */

import { zeroUuid } from '../../base/uuid.ts'
import { quorumStateFile } from '../../log/directories/names.ts'
import { KafkaError } from '../../protocol/errors.ts'
import { formatQuorumState, parseQuorumState } from '../../protocol/records/files.ts'
import type { QuorumState } from '../../raft/messages.ts'
import type { VoterSet } from '../../raft/voters.ts'
import type { QuorumFiles } from './quorum-files.ts'

/** Null if the file is missing or damaged. */
export function readQuorumState(files: QuorumFiles): QuorumState | null {
  const value = readState(files)
  if (value === null) return null
  const { leaderId, leaderEpoch, votedId, votedDirectoryId } = value
  const votedFor = votedId < 0 ? null : { id: votedId, directoryId: votedDirectoryId ?? zeroUuid }
  return { leaderId, leaderEpoch, votedFor }
}

/** The static voters of the last start. Empty if they are unknown. */
export function staticVoterIds(files: QuorumFiles): number[] {
  return (readState(files)?.currentVoters ?? []).map(({ voterId }) => voterId)
}

function readState(files: QuorumFiles): ReturnType<typeof parseQuorumState>['value'] | null {
  const bytes = files.read(quorumStateFile)
  if (bytes === null) return null
  const text = Buffer.from(bytes).toString()
  try {
    const { value } = parseQuorumState(text)
    return [value.leaderId, value.leaderEpoch, value.votedId].every(Number.isInteger) ? value : null
  } catch (cause) {
    const isNewer = cause instanceof KafkaError && /"data_version":\s*\d/.test(text)
    if (!isNewer) return null
    throw new KafkaError(
      'KAFKA_STORAGE_ERROR',
      `__cluster_metadata-0/${quorumStateFile} in the metadata log directory cannot be read: ${cause.message}; restore the file from a backup, or move it away`,
      { cause },
    )
  }
}

export function writeQuorumState(
  files: QuorumFiles,
  { leaderId, leaderEpoch, votedFor }: QuorumState,
  { kraftVersion, voters }: VoterSet,
): void {
  const votedId = votedFor?.id ?? -1
  const votedDirectoryId = votedFor?.directoryId ?? zeroUuid
  const text =
    kraftVersion > 0
      ? formatQuorumState(1, { leaderId, leaderEpoch, votedId, votedDirectoryId })
      : formatQuorumState(0, {
          leaderId,
          leaderEpoch,
          votedId,
          currentVoters: voters.map(({ id }) => ({ voterId: id })),
        })
  files.replace(quorumStateFile, Buffer.from(text))
}
