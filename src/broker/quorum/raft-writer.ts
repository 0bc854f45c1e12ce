/** Carries out the raft core's effects that write to the log and the files, in their order. */
import type { Clock } from '../../host/clock.ts'
import { KafkaError } from '../../protocol/errors.ts'
import { leaderChangeMessage } from '../../protocol/records/control.ts'
import type { OffsetAndEpoch } from '../../raft/log-view.ts'
import type { RaftEffect, RaftEvent } from '../../raft/messages.ts'
import type { RaftNode } from '../../raft/node.ts'
import { currentVoters } from '../../raft/voter-history.ts'
import type { ReplicaKey, VoterSet } from '../../raft/voters.ts'
import { controlBatch } from './metadata-batches.ts'
import type { MetadataLog } from './metadata-log.ts'
import type { QuorumFiles } from './quorum-files.ts'
import { writeQuorumState } from './quorum-state.ts'
import { readWholeSnapshot, snapshotName } from './snapshots.ts'
import {
  type ControlRecord,
  controlRecord,
  kraftVersionRecord,
  voterSetRecords,
  votersRecord,
} from './voter-records.ts'

export interface RaftWriterOptions {
  readonly node: RaftNode
  readonly log: MetadataLog
  readonly files: QuorumFiles
  readonly clock: Clock
  /** Flushes what a leader has appended, and reports it to the core. */
  readonly flush: () => void
  /** Called when a snapshot from the leader has replaced the log. Returns the snapshot's voters. */
  readonly onSnapshot: (id: OffsetAndEpoch) => VoterSet
}

export class RaftWriter {
  readonly #options: RaftWriterOptions

  constructor(options: RaftWriterOptions) {
    this.#options = options
  }

  /**
   * Returns whether the log must be flushed before any message of this step is sent. `follow`
   * passes an event to the core that it must handle first.
   */
  write(effect: RaftEffect, follow: (event: RaftEvent) => void): boolean {
    const { node, log, files } = this.#options
    switch (effect.kind) {
      case 'persist':
        writeQuorumState(files, effect.state, currentVoters(node))
        return false
      case 'append-leader-change': {
        const { epoch, granting, voterSet } = effect
        this.#append(epoch, [leaderChange(node, granting), ...voterSetRecords(voterSet)])
        return false
      }
      case 'append-voters': {
        const { epoch, kraftVersion, voters, upgrade } = effect
        const level = upgrade ? [kraftVersionRecord(kraftVersion)] : []
        this.#append(epoch, [...level, votersRecord(voters)])
        const endOffset = log.logEndOffset
        const voterSet = { offset: endOffset - 1n, kraftVersion, voters }
        follow({ kind: 'voters-appended', voterSet, endOffset })
        return false
      }
      case 'append':
        log.appendAsFollower(effect.records.bytes)
        return true
      case 'truncate':
        log.truncateTo(effect.offset)
        return true
      case 'write-snapshot':
        files.writeAt(`${snapshotName(effect.snapshotId)}.part`, effect.position, effect.bytes)
        return false
      case 'install-snapshot': {
        const name = snapshotName(effect.snapshotId)
        assertWhole(files, `${name}.part`)
        files.publish(`${name}.part`, name)
        log.restartAt(effect.snapshotId.endOffset)
        const voterSet = this.#options.onSnapshot(effect.snapshotId)
        follow({ kind: 'snapshot-installed', voterSet })
        return true
      }
      default:
        return false
    }
  }

  #append(leaderEpoch: number, records: readonly ControlRecord[]): void {
    const { log, clock, flush } = this.#options
    const now = clock.now()
    const batch = controlBatch(records, now)
    const appended = log.appendAsLeader(batch, { leaderEpoch, origin: 'raft', now })
    if (!appended.ok) throw new KafkaError(appended.error, appended.message)
    flush()
  }
}

/**
 * Checks the snapshot before it replaces the log. With only a part of the topics, the node would
 * delete its replicas of the others.
 */
function assertWhole(files: QuorumFiles, name: string): void {
  const bytes = files.read(name)
  if (bytes !== null && readWholeSnapshot(bytes) !== null) return
  throw new KafkaError(
    'KAFKA_STORAGE_ERROR',
    `the snapshot ${name} from the metadata quorum leader is corrupt`,
  )
}

/**
 * Version 1 has directory ids, but Kafka 4.3 writes version 0 at every level of kraft.version and
 * cannot read another one.
 */
function leaderChange({ key, voters }: RaftNode, granting: readonly ReplicaKey[]): ControlRecord {
  const voter = ({ id }: ReplicaKey) => ({ voterId: id })
  return controlRecord(leaderChangeMessage, {
    version: 0,
    leaderId: key.id,
    voters: voters.map(voter),
    grantingVoters: granting.map(voter),
  })
}
