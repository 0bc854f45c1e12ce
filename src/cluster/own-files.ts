/**
 * Deletes a cluster's files from a directory that may be a user's project. No tree is removed for
 * its name: a file goes by its exact path, a partition or checkpoint only if its files prove it to
 * be one, and any other directory only once it's empty. A name that `home.ts` doesn't list therefore
 * leaves litter, and never costs the user a file.
 */

import { dirname, join, sep } from 'node:path'
import { joinSome } from '../base/format.ts'
import {
  clearLogDirectory,
  hasPartitions,
  holdsPartition,
  isLogDirectory,
  isPartition,
} from '../broker/log-directory-files.ts'
import type { Disk } from '../host/disk.ts'
import {
  fileExists,
  findKind,
  findLinkTarget,
  isListingDenied,
  listFiles,
  removeIfEmpty,
} from '../host/files.ts'
import { dataPath, dataRoot, type Home, parseBrokerFileName } from './home.ts'

/**
 * The log directories at any depth of `data`, innermost first. A symbolic link to one is listed, but
 * never entered.
 */
export function findLogDirectories(disk: Disk, home: Home): string[] {
  const search = (directory: string): string[] => {
    const names = listFiles(directory)
    // A cluster directory inside `data`, such as a backup, is another cluster.
    const isOtherHome = names.some((name) => parseBrokerFileName(name) !== null)
    const inner = names.flatMap((name) => {
      const path = join(directory, name)
      if (isPartition(disk, directory, name) || (isOtherHome && name === 'data')) return []
      const kind = findKind(path)
      if (kind === 'directory') return search(path)
      return kind === 'link' && isLogDirectory(disk, path) ? [path] : []
    })
    return isLogDirectory(disk, directory) ? [...inner, directory] : inner
  }
  return findKind(dataRoot(home)) === 'directory' ? search(dataRoot(home)) : []
}

/**
 * Empties a log directory in `data`. Of a symbolic link, only the link goes, because a copy of a
 * cluster has links to the original's records. Returns where the links led.
 */
export function removeLogDirectory(disk: Disk, home: Home, path: string): string[] {
  const kind = findKind(path)
  if (kind === null) return []
  const linked = kind === 'link' ? [findLinkTarget(path)] : []
  if (kind === 'link') disk.remove(path)
  else if (kind === 'directory') linked.push(...clearLogDirectory(disk, path))
  const data = dataRoot(home) + sep
  for (let parent = dirname(path); parent.startsWith(data); parent = dirname(parent))
    removeIfEmpty(parent)
  return linked
}

/** A link counts, because it may lead to a disk that isn't mounted. */
export const hasLogDirectory = (disk: Disk, home: Home, id: number): boolean =>
  findKind(dataPath(home, id)) === 'link' || isLogDirectory(disk, dataPath(home, id))

/** Returns where the broker's records remain. The other brokers still need a link at `data`. */
export function removeBrokerData(disk: Disk, home: Home, id: number): string[] {
  const path = dataPath(home, id)
  const linked =
    findKind(dataRoot(home)) === 'link'
      ? [path].filter(fileExists).map(findLinkTarget)
      : removeLogDirectory(disk, home, path)
  return linked.filter((target) => mayHoldRecords(disk, target))
}

/** For the target of a link. One that doesn't exist may be on a disk that isn't mounted. */
export const mayHoldRecords = (disk: Disk, path: string): boolean =>
  !fileExists(path) || hasPartitions(disk, path) || holdsPartition(disk, path)

export function describeKeptRecords(paths: readonly string[]): [fact: string, hint: string] {
  const denied = paths.filter(isListingDenied)
  const present = paths.filter((path) => !denied.includes(path) && fileExists(path))
  const missing = paths.filter((path) => !denied.includes(path) && !present.includes(path))
  const facts = [
    ...(present.length > 0 ? [`records remain in ${joinSome(present)}`] : []),
    ...(missing.length > 0 ? [`records may remain in ${joinSome(missing)} (not found)`] : []),
    ...(denied.length > 0 ? [`records may remain in ${joinSome(denied)} (permission denied)`] : []),
  ]
  return [
    facts.join(', and '),
    "Jackdaw deletes no records behind a symbolic link or outside the cluster's data directory. Delete them yourself if no other cluster uses them.",
  ]
}
