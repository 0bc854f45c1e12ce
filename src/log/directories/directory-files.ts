/**
 * The small files that identify the owner of a log directory and the topic of a partition, and that
 * mark a clean stop.
 */

import { orNull } from '../../base/or-null.ts'
import { formatProperties, parsePropertiesFile } from '../../base/properties.ts'
import { uuidText, writeUuid } from '../../base/uuid.ts'
import type { Disk } from '../../host/disk.ts'
import { KafkaError } from '../../protocol/errors.ts'
import { cleanShutdownFile, metaPropertiesFile, partitionMetadataFile } from './names.ts'

export interface MetaProperties {
  readonly clusterId: string
  readonly nodeId: number
  /** Each log directory has its own id. */
  readonly directoryId: string
}

/** A directory whose `meta.properties` is damaged. `lines` are what the file should contain. */
export class UnidentifiedDirectory extends KafkaError {
  readonly directory: string
  readonly fault: string

  constructor(directory: string, fault: string, lines?: readonly string[]) {
    const how = lines
      ? `with the lines ${lines.map((line) => `"${line}"`).join(', ')}`
      : 'from a backup'
    const advice = `restore that file ${how}, or set log.dirs to another directory`
    super('INCONSISTENT_CLUSTER_ID', `${fault}; ${advice}`)
    this.directory = directory
    this.fault = fault
  }
}

/** Null if the directory is new. */
export function readMetaProperties(disk: Disk, directory: string): MetaProperties | null {
  const path = `${directory}/${metaPropertiesFile}`
  if (disk.stat(path) === null) return null
  const properties = parsePropertiesFile(Buffer.from(disk.readFile(path)).toString(), path)
  const damaged = (fault: string) =>
    new UnidentifiedDirectory(directory, `${path} is damaged: ${fault}`)
  const readRequired = (name: string): string => {
    const value = properties.get(name)
    if (value === undefined) throw damaged(`it has no ${name}`)
    return value
  }
  const version = readRequired('version')
  if (version !== '1') {
    throw new KafkaError('INCONSISTENT_CLUSTER_ID', `${path} ${versionFault(version)}`)
  }
  const nodeId = readRequired('node.id')
  if (!/^\d+$/.test(nodeId)) throw damaged(`node.id is "${nodeId}"`)
  const written = properties.get('directory.id') ?? ''
  const directoryId = written === '' ? '' : normalizeUuid(written)
  if (directoryId === null) throw damaged(`directory.id is "${written}"`)
  return { clusterId: readRequired('cluster.id'), nodeId: Number(nodeId), directoryId }
}

/**
 * The last character has four unused bits, and the metadata has the ID without them. Null if the
 * text isn't an ID.
 */
function normalizeUuid(text: string): string | null {
  const bytes = new Uint8Array(16)
  return writeUuid(bytes, 0, text) ? uuidText(bytes) : null
}

function versionFault(version: string): string {
  const known = `has version ${version}; only version 1 is supported`
  return version === '0'
    ? `${known}: it belongs to a ZooKeeper-based cluster, so migrate it to KRaft with an older Kafka release first`
    : `${known}: a newer Kafka release wrote it; set log.dirs to another directory`
}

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
  const readJson = () => JSON.parse(Buffer.from(disk.readFile(path)).toString())
  return orNull(() => BigInt(readJson().brokerEpoch)) ?? -1n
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
