/** Finds a topic's replicas in the local cluster's directory, without asking a broker. */
import { join } from 'node:path'
import { ascending } from '../../../base/bigint.ts'
import { plural } from '../../../base/format.ts'
import { describeMissingName } from '../../../base/missing-name.ts'
import { brokerIds, runningProcess } from '../../../cluster/brokers.ts'
import { dataPath, type Home } from '../../../cluster/home.ts'
import { readWritten } from '../../../cluster/settings/file.ts'
import { clusterHost } from '../../../cluster/system-host.ts'
import { ToolError } from '../../../compat/tool-error.ts'
import { systemDisk as disk } from '../../../host/disk.ts'
import { fileExists } from '../../../host/files.ts'
import { readTopicId } from '../../../log/directories/directory-files.ts'
import { metadataTopic, partitionMetadataFile } from '../../../log/directories/names.ts'
import type { MetadataImage, TopicImage } from '../../../metadata/image.ts'
import { describeError } from '../../../protocol/describe-error.ts'
import { readMetadata } from '../../local/read-metadata.ts'

export interface LocalReplica {
  /** Such as `orders-0`. */
  readonly name: string
  readonly broker: number
  readonly directory: string
  /** The metadata doesn't vouch for it, so it may lack committed records. */
  readonly mayBeBehind: boolean
}

/** The log directories of each broker. */
type Directories = ReadonlyMap<number, readonly string[]>

const hint = 'Name the segments with --files instead.'

/** One replica of each partition, and the names of the partitions that have none on disk. */
export function findLocalReplicas(
  home: Home,
  topicName: string,
  partition: number | undefined,
): { replicas: LocalReplica[]; missing: string[] } {
  const directories = new Map(brokerIds({ disk }, home).map((id) => [id, listLogDirs(home, id)]))
  if (directories.size === 0)
    throw new ToolError(`there is no local cluster in ${home.root}`, { hint })
  const { image, replica } = readNewestMetadata(directories)
  const topic = image.topicsByName.get(topicName)
  if (topic === undefined && topicName !== metadataTopic)
    throw new ToolError(describeMissingName('topic', topicName, image.topicsByName.keys()))
  const count = topic?.partitions.length ?? 1
  if (partition !== undefined && (partition < 0 || partition >= count)) {
    const range = `it has ${plural(count, 'partition')}, numbered from 0`
    throw new ToolError(`${topicName} has no partition ${partition}; ${range}`)
  }
  if (topic === undefined) return { replicas: [replica], missing: [] }
  const replicas: LocalReplica[] = []
  const missing: string[] = []
  for (const index of partition === undefined ? topic.partitions.keys() : [partition]) {
    const found = chooseReplica(topic, index, directories)
    if (found === null) missing.push(`${topicName}-${index}`)
    else replicas.push(found)
  }
  return { replicas, missing }
}

/** A running broker knows best, because overrides and variables aren't in its properties file. */
function listLogDirs(home: Home, id: number): string[] {
  const { logDirs, directories: [metadata] = [] } = runningProcess(clusterHost, home, id) ?? {}
  return logDirs && metadata ? [...logDirs, metadata.path] : listConfiguredDirs(home, id)
}

/** The usual directory comes first: a copied cluster's settings name the original until it starts. */
function listConfiguredDirs(home: Home, id: number): string[] {
  const settings = readWritten({ disk }, home, id)
  const named = ['log.dirs', 'log.dir', 'metadata.log.dir']
    .flatMap((name) => settings.get(name)?.split(',') ?? [])
    .map((path) => path.trim())
    .filter((path) => path !== '')
  const usual = dataPath(home, id)
  const isUsed = named.some((path) => path.endsWith(usual.slice(home.root.length)))
  return isUsed ? [usual, ...named] : named
}

/** A broker that was stopped earlier doesn't know the latest topics and leaders. */
function readNewestMetadata(directories: Directories): {
  image: MetadataImage
  replica: LocalReplica
} {
  const name = `${metadataTopic}-0`
  let problem = 'the local cluster has no metadata log'
  const logs = [...directories].flatMap(([broker, paths]) => {
    const directory = paths.map((path) => join(path, name)).find(fileExists)
    if (directory === undefined) return []
    try {
      const { image } = readMetadata(directory, () => {})
      // A snapshot counts its own offsets, and only its name says where it ends.
      const offsets = disk.names(directory).map((file) => BigInt(/^\d{20}/.exec(file)?.[0] ?? 0))
      const end = [image.offset, ...offsets].sort(ascending).at(-1)!
      return [{ image, end, replica: { name, broker, directory, mayBeBehind: false } }]
    } catch (error) {
      problem = `the local cluster's topics can't be looked up: ${describeError(error)}`
      return []
    }
  })
  const [newest] = logs.sort((a, b) => b.image.epoch - a.image.epoch || ascending(b.end, a.end))
  if (newest === undefined) throw new ToolError(problem, { hint })
  return newest
}

/** The leader's replica. A stopped cluster may have no leader, but knows who had every record. */
function chooseReplica(
  topic: TopicImage,
  partition: number,
  directories: Directories,
): LocalReplica | null {
  const name = `${topic.name}-${partition}`
  const { leader, isr, elr, lastKnownElr, replicas } = topic.partitions[partition]!
  const complete = [leader, ...isr, ...elr]
  for (const broker of [...complete, ...lastKnownElr, ...replicas]) {
    const directory = directories
      .get(broker)
      ?.map((path) => join(path, name))
      .find((path) => belongsTo(path, topic))
    if (directory !== undefined)
      return { name, broker, directory, mayBeBehind: !complete.includes(broker) }
  }
  return null
}

/** A stopped broker may still have a deleted topic of the same name. */
function belongsTo(directory: string, { id }: TopicImage): boolean {
  if (!fileExists(join(directory, partitionMetadataFile))) return fileExists(directory)
  return (readTopicId(disk, directory) ?? id) === id
}
