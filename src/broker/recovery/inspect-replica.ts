/** Compares a replica at startup with what the metadata and the last run say that it had. */

import { larger, smaller } from '../../base/bigint.ts'
import { partitionMetadataFile } from '../../log/directories/names.ts'
import type { LogConfig } from '../../log/log-config.ts'
import type { LogManager } from '../../log/log-manager.ts'
import type { PartitionLog } from '../../log/partition-log.ts'
import type { MissingRecords } from '../../log/recovery/log-damage.ts'
import type { PartitionImage } from '../../metadata/image.ts'
import type { ReplicaId } from './incidents.ts'
import type { LastRun } from './last-run.ts'
import { findLogEnd, findMissedRollback, restoredReason } from './rollback-epochs.ts'

export interface Inspected extends ReplicaId {
  readonly brokerId: number
  readonly assignment: PartitionImage
  readonly config: LogConfig
}

export interface Findings {
  /** Undefined if the replica has to start empty. */
  readonly log: PartitionLog | undefined
  readonly missing: readonly MissingRecords[]
  /** The files that were rebuilt. */
  readonly repairs: readonly string[]
  /** A clause that says where the bytes that no longer belong to the log are. */
  readonly keptCopy: string | null
}

const nothing: Findings = { log: undefined, missing: [], repairs: [], keptCopy: null }
const unidentified = `${partitionMetadataFile} is missing or damaged`

export function inspectReplica(logs: LogManager, replica: Inspected, lastRun?: LastRun): Findings {
  const findings = inspectFiles(logs, replica)
  const { log } = findings
  const isUnseen = log === undefined && mayBeElsewhere(logs, replica)
  const outdated = lastRun && !isUnseen ? compareWithLastRun(log, replica, lastRun) : null
  // Only a replica that others refill needs an end to be measured against.
  const isSole = replica.assignment.replicas.length === 1
  const isKnown = findings.missing.some(({ from, to }) =>
    to === null ? isSole : to === outdated?.to && from <= outdated.from,
  )
  const missing = outdated === null || isKnown ? findings.missing : [...findings.missing, outdated]
  return { ...findings, missing: log === undefined ? missing : catchUp(log, replica, missing) }
}

function compareWithLastRun(
  log: PartitionLog | undefined,
  replica: Inspected,
  { isOutdated, findEnd }: LastRun,
): MissingRecords | null {
  const end = findEnd(replica)
  const logEndOffset = log?.logEndOffset ?? 0n
  const older = 'its log directory was replaced by an older copy'
  if (end === undefined) return isOutdated ? { from: logEndOffset, to: null, reason: older } : null
  const { endOffset: to, lastEpoch } = end
  const reason = isOutdated ? older : `the log ended at offset ${to} at shutdown`
  const { startOffset = to } = end
  const firstOffset = log?.store.segments.first.baseOffset ?? 0n
  if (startOffset < smaller(firstOffset, to)) {
    const lostTo = to > logEndOffset ? to : firstOffset
    return {
      from: startOffset,
      to: lostTo,
      reason: `the log started at offset ${startOffset} at shutdown`,
    }
  }
  if (to > logEndOffset) return { from: logEndOffset, to, reason }
  // An older copy may be as long, with records that were truncated or rolled back since.
  if (log === undefined || lastEpoch < 0 || log.epochs.epochAt(to - 1n) === lastEpoch) return null
  return to > log.logStartOffset
    ? { from: log.logStartOffset, to, reason: 'it is an older copy' }
    : null
}

/** Applies a rollback that this log has missed. */
function catchUp(
  log: PartitionLog,
  { assignment }: Inspected,
  missing: readonly MissingRecords[],
): readonly MissingRecords[] {
  const rollback = findMissedRollback(assignment, findLogEnd(log))
  if (rollback === undefined) return missing
  const { startOffset, endOffset } = rollback
  // An older copy may predate the rollback, although the broker itself had gone on from there.
  const kept = missing.flatMap((range) =>
    range.from < endOffset ? range : { ...range, from: endOffset },
  )
  const deletedTo = smaller(log.logStartOffset, endOffset)
  if (kept.every(({ from }) => from >= endOffset)) log.truncateDamaged(endOffset)
  if (deletedTo <= startOffset) return kept
  return [
    { from: startOffset, to: deletedTo, reason: restoredReason, unless: 'deleted-again' },
    ...kept,
  ]
}

function inspectFiles(logs: LogManager, replica: Inspected): Findings {
  const { topic, partition, topicId, assignment, config } = replica
  const log = logs.get(topic, partition)
  if (log === undefined) return { ...nothing, missing: findMissingLog(logs, replica) }
  const { repairs, keptCopy } = log.damage
  if (log.topicId === '' && log.logEndOffset > log.logStartOffset) {
    return putUnidentifiedAside(logs, log, replica)
  }
  if (isMisspelt(log.topicId, topicId)) {
    log.setTopicId(topicId)
    repairs.push(partitionMetadataFile)
  }
  if (log.topicId !== topicId) {
    // A log without an ID and without records gets the topic's ID, so it stays.
    const isUnnamed = log.topicId === '' && log.logEndOffset === 0n
    const missing = isUnnamed ? findMissingLog(logs, replica) : findReplacedLog(logs, log, replica)
    return { ...nothing, missing }
  }
  const isCompacted = config.cleanupPolicies.includes('compact')
  const hasOthers = assignment.replicas.length > 1
  const missing = log.damage.missing
    .filter(({ unless }) => !isCompacted || unless !== 'compacted')
    .filter(({ unless }) => hasOthers || unless !== 'copied')
    .map((range) => (hasOthers && range.isEndUnchecked ? { ...range, to: null } : range))
  // No checksum covers a batch's epoch, and one from the future would win every election.
  const future = log.epochs.all().find(({ epoch }) => epoch > assignment.leaderEpoch)
  if (future !== undefined && hasOthers) {
    const reason = `a batch has the leader epoch ${future.epoch}, which never existed`
    missing.push({ from: future.startOffset, to: null, reason })
  }
  return { log, missing, repairs, keptCopy }
}

/** Topic IDs are random, so two that differ in one character are the same one, damaged. */
function isMisspelt(found: string, topicId: string): boolean {
  if (found === topicId || found.length !== topicId.length) return false
  return [...found].filter((character, index) => character !== topicId[index]).length === 1
}

const findDirectoryId = ({ assignment, brokerId }: Inspected): string | undefined =>
  assignment.directories[assignment.replicas.indexOf(brokerId)]

const mayBeElsewhere = (logs: LogManager, replica: Inspected): boolean =>
  logs.mayComeBack(findDirectoryId(replica)) ||
  logs.futures.get(replica.topic, replica.partition) !== undefined

/**
 * The directory has another topic's ID. Either the topic was recreated while this broker was away,
 * or the directory of the earlier topic was put back.
 */
function findReplacedLog(
  logs: LogManager,
  log: PartitionLog,
  replica: Inspected,
): MissingRecords[] {
  const { assignment, brokerId, topicId } = replica
  const reason =
    log.topicId === '' ? unidentified : 'its directory belongs to another topic with the same name'
  const known = logs.findMissingLog(log.name, topicId)
  if (logs.findLastStop(log.name) !== null) return known === null ? [] : [{ ...known, reason }]
  // Checkpoints have no topic IDs. One that fits this directory is about the earlier topic.
  if (known?.to === log.logEndOffset) return []
  const { lastInSync = [], lastKnownElr, elr } = assignment
  const wasInSync = [...lastInSync, ...lastKnownElr, ...elr].includes(brokerId)
  return wasInSync ? [{ from: 0n, to: null, reason }] : []
}

function findMissingLog(logs: LogManager, replica: Inspected): MissingRecords[] {
  const { topic, partition, topicId } = replica
  if (mayBeElsewhere(logs, replica)) return []
  const directoryId = findDirectoryId(replica)
  const known = logs.findMissingLog(`${topic}-${partition}`, topicId)
  if (known !== null)
    return [{ from: known.from, to: known.to, reason: 'its directory is missing' }]
  const isReplaced =
    directoryId !== undefined &&
    !reservedDirectory.test(directoryId) &&
    logs.directoryPlaces().every(({ id }) => id !== directoryId)
  if (isReplaced) return [{ from: 0n, to: null, reason: 'its log directory was replaced' }]
  // The metadata lacked the topic at an earlier start, and has been restored since.
  const stray = logs.findStray(topicId, partition)
  return stray === null
    ? []
    : [{ from: 0n, to: null, reason: `its directory was set aside as ${stray}` }]
}

const reservedDirectory = /^A{20}/

/** The records may be those of a deleted topic with the same name, which only the user can tell. */
function putUnidentifiedAside(logs: LogManager, log: PartitionLog, replica: Inspected): Findings {
  const { logStartOffset: from, logEndOffset, highWatermark, directory } = log
  const to = replica.assignment.replicas.length === 1 ? logEndOffset : highWatermark
  const stray = logs.putAside(replica.topic, replica.partition)
  const restoring =
    replica.assignment.replicas.length === 1
      ? `. To restore them, stop the broker, copy ${directory}/${partitionMetadataFile} into that directory, and replace ${directory} with it`
      : ''
  return {
    ...nothing,
    missing: [{ from, to: to > from ? to : null, reason: unidentified }],
    keptCopy: stray && `the records are in ${stray}${restoring}`,
  }
}

/** One range from the first missing record to the last. */
export function mergeMissing(missing: readonly MissingRecords[]): MissingRecords {
  const from = missing.map((range) => range.from).reduce(smaller)
  const ends = missing.flatMap(({ to }) => to ?? [])
  const { reason } = missing.find((range) => range.from === from)!
  const merged = { from, to: ends.length === 0 ? null : ends.reduce(larger), reason }
  const isDoubtful = missing.every(({ unless }) => unless === 'wrong-checkpoint')
  return isDoubtful ? { ...merged, unless: 'wrong-checkpoint' } : merged
}
