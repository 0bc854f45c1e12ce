/** Compares a replica at startup with what the metadata and the last run say that it had. */
import { larger, smaller } from '../../base/bigint.ts'
import { partitionMetadataFile } from '../../log/directories/directory-files.ts'
import type { LogConfig } from '../../log/log-config.ts'
import type { LogManager } from '../../log/log-manager.ts'
import type { PartitionLog } from '../../log/partition-log.ts'
import type { MissingRecords } from '../../log/recovery/log-damage.ts'
import type { PartitionImage } from '../../metadata/image.ts'
import type { ReplicaId } from './incidents.ts'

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

export function inspectReplica(logs: LogManager, replica: Inspected): Findings {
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
  if (log.topicId !== topicId) return nothing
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

function findMissingLog(logs: LogManager, replica: Inspected): MissingRecords[] {
  const { topic, partition, topicId, assignment, brokerId } = replica
  const directoryId = assignment.directories[assignment.replicas.indexOf(brokerId)]
  if (logs.mayComeBack(directoryId) || logs.futures.get(topic, partition) !== undefined) return []
  const known = logs.findMissingLog(`${topic}-${partition}`, topicId)
  if (known !== null)
    return [{ from: known.from, to: known.to, reason: 'its directory is missing' }]
  const isReplaced =
    directoryId !== undefined &&
    !reservedDirectory.test(directoryId) &&
    logs.directoryPlaces().every(({ id }) => id !== directoryId)
  return isReplaced ? [{ from: 0n, to: null, reason: 'its log directory was replaced' }] : []
}

const reservedDirectory = /^A{20}/

/** The records may be those of a deleted topic with the same name, which only the user can tell. */
function putUnidentifiedAside(logs: LogManager, log: PartitionLog, replica: Inspected): Findings {
  const { logStartOffset: from, logEndOffset, highWatermark, directory } = log
  const to = replica.assignment.replicas.length === 1 ? logEndOffset : highWatermark
  const reason = `${partitionMetadataFile} is missing or damaged`
  const stray = logs.putAside(replica.topic, replica.partition)
  const restoring =
    replica.assignment.replicas.length === 1
      ? `. To restore them, stop the broker, copy ${directory}/${partitionMetadataFile} into that directory, and replace ${directory} with it`
      : ''
  return {
    ...nothing,
    missing: [{ from, to: to > from ? to : null, reason }],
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
