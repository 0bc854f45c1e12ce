/** Recognizes and empties the log directory of a stopped broker, which may have a user's files too. */
import { join } from 'node:path'
import type { Disk } from '../host/disk.ts'
import {
  findKind,
  findLinkTarget,
  isFile,
  listFiles,
  readStart,
  removeFiles,
  removeIfEmpty,
} from '../host/files.ts'
import { lockFileName } from '../host/lock-mark.ts'
import {
  jackdawFiles,
  kafkaFiles,
  metadataTopic,
  metaPropertiesFile,
  parseFolder,
} from '../log/directories/names.ts'
import { hasPartitionFiles, isForeignDirectory } from '../log/directories/partition-proof.ts'

const metadataFolder = `${metadataTopic}-0`
const metaPropertiesBytesMax = 4096

/** Unlike `disk.stat`, this doesn't throw for a user's file that can't be read or is a loop of links. */
const hasEntries = (path: string): boolean => listFiles(path).length > 0

export const holdsPartition = (disk: Disk, path: string): boolean =>
  hasEntries(path) && hasPartitionFiles(disk, path)

export const isPartition = (disk: Disk, directory: string, name: string): boolean =>
  parseFolder(name) !== null && holdsPartition(disk, join(directory, name))

export const hasPartitions = (disk: Disk, directory: string): boolean =>
  listFiles(directory).some((name) => isPartition(disk, directory, name))

/** Whether Jackdaw has used the directory. Apache Kafka writes none of these files. */
export const hasJackdawFiles = (directory: string): boolean =>
  listFiles(directory).some((name) => jackdawFiles.includes(name))

/** Null if `meta.properties` is missing or damaged, or is a user's file of that name. */
export function skimClusterId(directory: string): string | null {
  const text = readStart(join(directory, metaPropertiesFile), metaPropertiesBytesMax) ?? ''
  return /^version=\d/m.test(text) ? (/^cluster\.id=(\S+)/m.exec(text)?.[1] ?? null) : null
}

/** Whether the directory has a `meta.properties` that this user can't read. */
export const hidesClusterId = (directory: string): boolean =>
  listFiles(directory).includes(metaPropertiesFile) &&
  readStart(join(directory, metaPropertiesFile), 1) === null

/** Any one sign is enough, so that a damaged or half-formatted directory counts. */
export function isLogDirectory(disk: Disk, directory: string): boolean {
  const isSign = (name: string) =>
    jackdawFiles.includes(name) ||
    isPartition(disk, directory, name) ||
    (name === metadataFolder && !hasEntries(join(directory, name)))
  return skimClusterId(directory) !== null || listFiles(directory).some(isSign)
}

/** The subdirectories that aren't partitions. A broker can't be formatted beside them. */
export const listForeignDirectories = (disk: Disk, directory: string): string[] =>
  listFiles(directory).filter((name) => {
    const path = join(directory, name)
    if (name === 'lost+found' || findKind(path) !== 'directory') return false
    return parseFolder(name) === null || isForeignDirectory(disk, path)
  })

/**
 * Removes the partitions and the broker's files, and the directory if that empties it. Of a
 * partition that is a symbolic link, only the link goes. Returns the real paths of those partitions.
 */
export function clearLogDirectory(disk: Disk, directory: string): string[] {
  const linked: string[] = []
  for (const name of listFiles(directory)) {
    if (parseFolder(name) === null) continue
    const path = join(directory, name)
    const isProven = isPartition(disk, directory, name)
    // A link to nowhere may lead to a disk that isn't mounted.
    if (findKind(path) === 'link' && (isProven || !(hasEntries(path) || isFile(path)))) {
      linked.push(findLinkTarget(path))
      disk.remove(path)
    } else if (isProven) disk.removeTree(path)
    else removeIfEmpty(path)
  }
  // What identifies the directory goes last, so that an interrupted removal can be repeated.
  const names = [lockFileName, ...kafkaFiles, ...jackdawFiles]
  removeFiles(
    disk,
    names.map((name) => join(directory, name)),
  )
  removeIfEmpty(directory)
  return linked
}
