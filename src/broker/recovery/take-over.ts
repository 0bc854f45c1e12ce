/** Makes this node the only voter, in an epoch that no other node has used. */
import type { Clock } from '../../host/clock.ts'
import type { Disk } from '../../host/disk.ts'
import type { LogManager } from '../../log/log-manager.ts'
import type { PartitionLog } from '../../log/partition-log.ts'
import { DamagedMetadata } from '../../log/segments/damage.ts'
import { KafkaError } from '../../protocol/errors.ts'
import type { Voter } from '../../raft/voters.ts'
import { kraftVersions } from '../quorum/format.ts'
import { controlBatch } from '../quorum/metadata-batches.ts'
import { diskFiles } from '../quorum/quorum-files.ts'
import { writeQuorumState } from '../quorum/quorum-state.ts'
import { voterSetRecords } from '../quorum/voter-records.ts'
import type { Survey } from './metadata-survey.ts'

export interface TakeOver {
  readonly disk: Disk
  readonly clock: Clock
  readonly logs: LogManager
  readonly survey: Survey
  readonly epoch: number
  readonly own: Voter
}

export function takeOver({ disk, clock, logs, survey, epoch, own }: TakeOver): void {
  const log = (survey.isWhole ? openWhole(logs) : null) ?? salvage(disk, logs, survey)
  const voterSet = { offset: log.logEndOffset, kraftVersion: kraftVersions.max, voters: [own] }
  const state = { leaderId: -1, leaderEpoch: epoch, votedFor: null }
  writeQuorumState(diskFiles(disk, log.directory), state, voterSet)
  const now = clock.now()
  const batch = controlBatch(voterSetRecords(voterSet), now)
  const appended = log.appendAsLeader(batch, { leaderEpoch: epoch, origin: 'raft', now })
  if (!appended.ok) throw new KafkaError(appended.error, appended.message)
  log.flushNow()

  function openWhole(logs: LogManager): PartitionLog | null {
    try {
      const log = logs.metadataLog()
      return log.logEndOffset === BigInt(survey.position.endOffset) ? log : null
    } catch (error) {
      if (error instanceof DamagedMetadata) return null
      throw error
    }
  }
}

/** Builds a new log from the intact prefix, and keeps the damaged one as `-stray`. */
function salvage(disk: Disk, logs: LogManager, { snapshot, batches }: Survey): PartitionLog {
  logs.putMetadataAside()
  const log = logs.metadataLog()
  if (snapshot !== null) {
    diskFiles(disk, log.directory).replace(snapshot.name, snapshot.bytes)
    if (snapshot.endOffset > 0n) log.restartAt(snapshot.endOffset)
  }
  for (const batch of batches) log.appendAsFollower(batch)
  return log
}
