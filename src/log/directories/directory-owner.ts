/**
 * Checks the owner of the log directories before anything is written: all must belong to this node
 * and one cluster, or be new.
 */
import { KafkaError } from '../../protocol/errors.ts'
import type { LogDirectory } from './log-directory.ts'
import { logSuffix, metadataTopic, metaPropertiesFile } from './names.ts'

const metadataFolder = `${metadataTopic}-0`

export function checkIdentity(
  directory: LogDirectory,
  { clusterId, nodeId }: { clusterId: string | null; nodeId: number },
): void {
  const { identity } = directory
  if (identity === null) return
  const file = `${directory.path}/${metaPropertiesFile}`
  if (identity.nodeId !== nodeId) {
    throw new KafkaError(
      'INCONSISTENT_CLUSTER_ID',
      `${file} says that the directory belongs to node ${identity.nodeId}, but this is node ${nodeId}: if it's a copy, move it away; otherwise set node.id=${identity.nodeId}, or set log.dirs to another directory`,
    )
  }
  if (clusterId !== null && identity.clusterId !== clusterId) {
    throw new KafkaError(
      'INCONSISTENT_CLUSTER_ID',
      `${file} says that the directory belongs to the cluster ${identity.clusterId}, not to ${clusterId}: set log.dirs to another directory`,
    )
  }
}

/**
 * A directory without `meta.properties` must have no partitions. Otherwise they would count as
 * unknown and be renamed to `-stray`.
 */
export function checkUnclaimed({ identity, context: { disk }, path }: LogDirectory): void {
  if (identity !== null) return
  const folder = disk
    .list(path)
    .find(({ name, isDirectory }) => isDirectory && isSomebodys(name, `${path}/${name}`))
  if (folder === undefined) return
  throw new KafkaError(
    'KAFKA_STORAGE_ERROR',
    `${path} contains ${folder.name}, but no ${metaPropertiesFile} to identify its owner: restore that file, or set log.dirs to an empty directory`,
  )

  function isSomebodys(name: string, folder: string): boolean {
    // An interrupted format creates this folder without a log in it.
    const isHalfMade =
      name === metadataFolder && !disk.names(folder).some((each) => each.endsWith(logSuffix))
    return name !== 'lost+found' && !isHalfMade
  }
}

/**
 * Checks that the directory ids differ, because the metadata names the directory of each replica by
 * its id.
 */
export function checkDistinct(directories: readonly LogDirectory[]): void {
  const paths = new Map<string, string>()
  for (const { id, path } of directories) {
    const other = paths.get(id)
    if (id !== '' && other !== undefined) {
      throw new KafkaError(
        'KAFKA_STORAGE_ERROR',
        `${other}/${metaPropertiesFile} and ${path}/${metaPropertiesFile} have the same directory.id ${id}, so one is a copy of the other: remove the copy from log.dirs`,
      )
    }
    paths.set(id, path)
  }
}

/**
 * Checks that the metadata log is where it is expected. Otherwise the broker would start a new
 * cluster without any topics.
 */
export function checkMetadataDirectory(directory: LogDirectory, metadata: LogDirectory): void {
  const folder = `${directory.path}/${metadataFolder}`
  if (directory === metadata || directory.context.disk.stat(folder) === null) return
  throw new KafkaError(
    'KAFKA_STORAGE_ERROR',
    `${folder} is a metadata log outside the metadata log directory, ${metadata.path}: set metadata.log.dir=${directory.path} to use it, or move it away`,
  )
}
