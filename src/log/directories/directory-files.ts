/**
 * The small files that identify the owner of a log directory and the topic of a partition, and that
 * mark a clean stop.
 */
import { formatProperties, parseProperties } from '../../base/properties.ts'
import { uuidText, writeUuid } from '../../base/uuid.ts'
import type { Disk } from '../../host/disk.ts'
import { KafkaError } from '../../protocol/errors.ts'

export const metaPropertiesFile = 'meta.properties'
export const cleanShutdownFile = '.kafka_cleanshutdown'
export const partitionMetadataFile = 'partition.metadata'

export interface MetaProperties {
  readonly clusterId: string
  readonly nodeId: number
  /** Each log directory has its own id. */
  readonly directoryId: string
}

/** Null if the directory is new. */
export function readMetaProperties(disk: Disk, directory: string): MetaProperties | null {
  const path = `${directory}/${metaPropertiesFile}`
  if (disk.stat(path) === null) return null
  const properties = parseProperties(Buffer.from(disk.readFile(path)).toString())
  const version = properties.get('version')
  if (version !== '1') throw refused(`${path} ${versionFault(version)}`)
  const nodeId = readRequired(properties, 'node.id', path)
  if (!/^\d+$/.test(nodeId)) {
    throw refused(`${path} is damaged: node.id is "${nodeId}"; ${correction}`)
  }
  return {
    clusterId: readRequired(properties, 'cluster.id', path),
    nodeId: Number(nodeId),
    directoryId: normalizeUuid(properties.get('directory.id') ?? ''),
  }
}

/** The last character has four unused bits, and the metadata has the ID without them. */
function normalizeUuid(text: string): string {
  const bytes = new Uint8Array(16)
  return writeUuid(bytes, 0, text) ? uuidText(bytes) : text
}

const correction =
  'restore node.id and cluster.id in that file, or set log.dirs to another directory'

function versionFault(version: string | undefined): string {
  if (version === undefined) return `is damaged: it has no version; ${correction}`
  const known = `has version ${version}; only version 1 is supported`
  return version === '0'
    ? `${known}: it belongs to a ZooKeeper-based cluster, so migrate it to KRaft with an older Kafka release first`
    : `${known}: a newer Kafka release wrote it; set log.dirs to another directory`
}

const refused = (message: string) => new KafkaError('INCONSISTENT_CLUSTER_ID', message)

export function formatMetaProperties(
  { clusterId, nodeId, directoryId }: MetaProperties,
  now: Date,
): string {
  const properties: [string, string][] = [
    ['node.id', String(nodeId)],
    ['directory.id', directoryId],
    ['version', '1'],
    ['cluster.id', clusterId],
  ]
  return `#\n#${javaDate(now)}\n${formatProperties(properties)}`
}

function readRequired(properties: Map<string, string>, name: string, path: string): string {
  const value = properties.get(name)
  if (value !== undefined) return value
  throw refused(`${path} is damaged: it has no ${name}; ${correction}`)
}

/** Formats a date as Java does: `Tue Nov 24 01:50:00 UTC 2026`. */
function javaDate(date: Date): string {
  const [weekday, day, month, year, time] = date.toUTCString().replace(',', '').split(' ')
  return `${weekday} ${month} ${day} ${time} UTC ${year}`
}

/**
 * The broker epoch at the last clean stop, or −1 if the file has none. Null if the last stop was
 * not clean.
 */
export function readCleanShutdown(disk: Disk, directory: string): bigint | null {
  const path = `${directory}/${cleanShutdownFile}`
  if (disk.stat(path) === null) return null
  try {
    const text = Buffer.from(disk.readFile(path)).toString()
    return BigInt((JSON.parse(text) as { brokerEpoch: number }).brokerEpoch)
  } catch {
    return -1n
  }
}

export function formatCleanShutdown(brokerEpoch: bigint): string {
  return `{"version":0,"brokerEpoch":${brokerEpoch}}`
}

/** The topic id. Null if the file is incomplete or damaged. */
export function readTopicId(disk: Disk, folder: string): string | null {
  const path = `${folder}/${partitionMetadataFile}`
  const text = Buffer.from(disk.readFile(path)).toString()
  if (text.includes('\0') || text.length < partitionMetadataSize) return null
  const match = /^version: 0\ntopic_id: (\S{22})\n?$/.exec(text)
  if (match !== null) return match[1]!
  const version = /^version: (\d+)\n/.exec(text)?.[1]
  if (version === undefined || version === '0') return null
  throw new KafkaError(
    'KAFKA_STORAGE_ERROR',
    `${path} has version ${version}; only version 0 is supported, so a newer Kafka release must have written it`,
  )
}

const partitionMetadataSize = 'version: 0\ntopic_id: '.length + 22

/** The file is not flushed here. The partition's first flush includes it. */
export function writeTopicId(disk: Disk, folder: string, topicId: string): void {
  const path = `${folder}/${partitionMetadataFile}`
  disk.writeFile(`${path}.tmp`, Buffer.from(formatTopicId(topicId)))
  disk.rename(`${path}.tmp`, path)
}

export function formatTopicId(topicId: string): string {
  return `version: 0\ntopic_id: ${topicId}`
}
