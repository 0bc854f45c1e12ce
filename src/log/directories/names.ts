/** The names of the files and folders of a log directory. */

export const metaPropertiesFile = 'meta.properties'
export const bootstrapFile = 'bootstrap.checkpoint'
export const cleanShutdownFile = '.kafka_cleanshutdown'
export const checkpointFiles = {
  recoveryPoint: 'recovery-point-offset-checkpoint',
  highWatermark: 'replication-offset-checkpoint',
  logStart: 'log-start-offset-checkpoint',
  cleaner: 'cleaner-offset-checkpoint',
} as const

export const closedLogsFile = '.jackdaw_cleanshutdown'
export const moveFile = '.jackdaw_move'
/**
 * Exists while `log-start-offset-checkpoint` may name segments that retention has removed. It's
 * empty, so a full disk has room for it.
 */
export const outdatedStartsFile = '.jackdaw_outdated_starts'
export const witnessFile = '.jackdaw_quorum'
export const reserveFile = '.jackdaw_reserve'
export const abortedChecksumsFile = '.jackdaw_txnindexes'
export const earlierRollbacksFile = '.jackdaw_rollbacks'

/** `jackdaw reset` deletes only the files in these two lists, and in this order. */
export const kafkaFiles: readonly string[] = [
  ...Object.values(checkpointFiles),
  ...[cleanShutdownFile, bootstrapFile, metaPropertiesFile],
]
export const jackdawFiles: readonly string[] = [
  ...[closedLogsFile, moveFile, outdatedStartsFile, witnessFile, reserveFile],
  ...[abortedChecksumsFile, earlierRollbacksFile],
]

export const partitionMetadataFile = 'partition.metadata'
export const leaderEpochFile = 'leader-epoch-checkpoint'
export const quorumStateFile = 'quorum-state'
/** Tells a copy of cut records from other `-stray` directories. */
export const setAsideFile = 'set-aside'

export const logSuffix = '.log'
export const offsetIndexSuffix = '.index'
export const timeIndexSuffix = '.timeindex'
export const transactionIndexSuffix = '.txnindex'
export const snapshotSuffix = '.snapshot'
/** No longer used. Removed after `file.delete.delay.ms`. */
export const deletedSuffix = '.deleted'
/** Being written by the cleaner, incomplete. */
export const cleanedSuffix = '.cleaned'
/** Complete, and about to replace the segments that it was made from. */
export const swapSuffix = '.swap'

export const segmentSuffixes = [
  logSuffix,
  offsetIndexSuffix,
  timeIndexSuffix,
  transactionIndexSuffix,
] as const

/** An offset in 20 digits. */
export function offsetName(offset: bigint): string {
  return String(offset).padStart(20, '0')
}

const digits = 20

/** The offset in the name of a file with this suffix; null for other files. */
export function offsetOf(name: string, suffix: string): bigint | null {
  if (name.length !== digits + suffix.length || !name.endsWith(suffix)) return null
  const text = name.slice(0, digits)
  return /^\d+$/.test(text) ? BigInt(text) : null
}

export type FolderState = 'live' | 'delete' | 'future' | 'stray'

export interface PartitionFolder {
  readonly topic: string
  readonly partition: number
  readonly state: FolderState
}

/** Reads the name of a partition's folder; null if Kafka does not use such a name. */
export function parseFolder(name: string): PartitionFolder | null {
  const marked = /^(.+)\.[0-9a-f]{32}-(delete|future|stray)$/.exec(name)
  const plain = /^(.+)-(\d+)$/.exec(marked?.[1] ?? name)
  if (plain === null || (marked === null && /-(delete|future|stray)$/.test(name))) return null
  return {
    topic: plain[1]!,
    partition: Number(plain[2]),
    state: (marked?.[2] as FolderState | undefined) ?? 'live',
  }
}

const fileNameMax = 255

/**
 * The name of a partition's folder when it is no longer or not yet in use. A long topic name is
 * shortened.
 */
export function markedFolder(
  topic: string,
  partition: number,
  { state, uniqueHex }: { state: Exclude<FolderState, 'live'>; uniqueHex: string },
): string {
  const suffix = `-${partition}.${uniqueHex}-${state}`
  return topic.slice(0, fileNameMax - suffix.length) + suffix
}

/**
 * Whether the topic name fits into the name of a future log's folder, which must have all of it
 * (KAFKA-4893).
 */
export function futureFolderFits(topic: string, partition: number): boolean {
  return `${topic}-${partition}.`.length + uniqueDigits + '-future'.length <= fileNameMax
}

const uniqueDigits = 32

export const metadataTopic = '__cluster_metadata'
