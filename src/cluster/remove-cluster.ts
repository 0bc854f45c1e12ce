/** Deletes a stopped cluster from its directory, and finds out what that leaves. */

import { basename, dirname, join, resolve, sep } from 'node:path'
import { orNull } from '../base/or-null.ts'
import {
  hasJackdawFiles,
  hasPartitions,
  hidesClusterId,
  isLogDirectory,
  listForeignDirectories,
  skimClusterId,
} from '../broker/log-directory-files.ts'
import { readOutsideDirectories } from '../broker/outside-directories.ts'
import {
  fileExists,
  findKind,
  findLinkTarget,
  isListingDenied,
  isSameFile,
  listFiles,
  removeFiles,
  removeIfEmpty,
} from '../host/files.ts'
import { brokerIds } from './brokers.ts'
import { readCheckpoint, removeCheckpointFiles } from './checkpoint-time.ts'
import {
  checkpointPath,
  dataPath,
  dataRoot,
  historyPath,
  listHomeDirectories,
  listHomeFiles,
  propertiesPath,
  securityPath,
} from './home.ts'
import type { LocalCluster } from './local-cluster.ts'
import { findFormerRoot, followPath } from './moved-home.ts'
import { findLogDirectories, mayHoldRecords, removeLogDirectory } from './own-files.ts'
import { skimWritten } from './settings/file.ts'
import { parseOverrides, readRecord } from './settings/overrides.ts'
import { searchHomes } from './user-homes.ts'

export interface Removal {
  readonly ids: readonly number[]
  /** Those in `data`. */
  readonly logDirectories: readonly string[]
  /** The result of `listNamedDirectories`. */
  readonly named: readonly string[]
}

export interface Remains {
  /** Where records remain or may remain, by real path. */
  readonly records: readonly string[]
  /** The log directories in `data` that the user may not list. */
  readonly closed: readonly string[]
  /** The removed links in place of other subdirectories than `data`. */
  readonly links: readonly { readonly path: string; readonly target: string }[]
  /** What is left in the cluster's subdirectories. A log directory is listed by its entries. */
  readonly left: readonly string[]
  /** What the next cluster can't start beside, or would take for its own. */
  readonly obstacles: readonly string[]
}

/**
 * The log directories that the brokers use or have used. A stop ends the overrides, so call it before.
 * It skips a file that it can't read, because a reset is the remedy of last resort.
 */
export function listNamedDirectories(local: LocalCluster, ids: readonly number[]): string[] {
  const { host, home } = local
  const listNamed = (id: number) => {
    const used = orNull(() => readOutsideDirectories(host.disk, historyPath(home, id))) ?? []
    // Without the file, only the history can show that this is a copy.
    const written =
      orNull(() => skimWritten(host, home, id)) ?? new Map([['log.dirs', used.join(',')]])
    const layers = [written, parseOverrides(readRecord(home, id)?.overrides ?? [])]
    const values = layers.flatMap((settings) =>
      ['log.dirs', 'log.dir', 'metadata.log.dir'].flatMap((name) => settings.get(name) ?? []),
    )
    const paths = [...values.join(',').split(','), ...used]
    // Until its first start, a copy's files name the original's directories.
    const former = orNull(() => findFormerRoot(host, home, id, written))
    return paths
      .flatMap((path) => (path.trim() === '' ? [] : resolve(home.root, path.trim())))
      .map((path) => (former === null ? path : followPath(path, former, home)))
  }
  return ids.flatMap(listNamed).map((path) => orNull(() => findLinkTarget(path)) ?? path)
}

/**
 * The log directories in `data`, except those that show another cluster's ID, or hide theirs, and
 * have no sign of Jackdaw, such as the volume of a container with Apache Kafka.
 */
export function listOwnLogDirectories(
  { host, home }: LocalCluster,
  { ids, named }: Omit<Removal, 'logDirectories'>,
): string[] {
  const own = [...named, ...ids.map((id) => findLinkTarget(dataPath(home, id)))]
  const clusterIds = own.flatMap((path) => skimClusterId(path) ?? [])
  const isOthers = (path: string) => {
    const clusterId = skimClusterId(path)
    const isOfOther =
      clusterId === null
        ? hidesClusterId(path) && !own.includes(findLinkTarget(path))
        : !clusterIds.includes(clusterId)
    return isOfOther && !hasJackdawFiles(path)
  }
  return findLogDirectories(host.disk, home).filter((path) => !isOthers(path))
}

/** The home is locked. The properties files go last, so that an interrupted removal can be repeated. */
export function removeCluster(
  local: LocalCluster,
  { ids, logDirectories, named }: Removal,
): Remains {
  const { host, home } = local
  const { disk } = host
  const ownDirectories = ids.map((id) => dataPath(home, id))
  const cleared = [...new Set([...logDirectories, ...ownDirectories])]
  const linked = removeData(local, cleared)
  // A move can change whether the path of `run` is short enough for sockets.
  const homes = [home, { ...home, run: join(home.root, 'run') }]
  const files = homes.flatMap((each) => listHomeFiles(each, ids))
  const directories = [...new Set(homes.flatMap(listHomeDirectories))]
  const saved = ids.filter((id) => readCheckpoint(local, id) !== null)
  const links = removeSharedLinks(local, [...files, ...saved.map((id) => checkpointPath(home, id))])
  for (const id of ids) removeCheckpointFiles(local, id)
  removeFiles(disk, files)
  for (const directory of directories) removeIfEmpty(directory)
  removeFiles(
    disk,
    ids.map((id) => propertiesPath(home, id)),
  )
  const data = join(findLinkTarget(home.root), basename(dataRoot(home))) + sep
  const denied = [...new Set(named)].filter(isListingDenied)
  const closed = denied.filter((path) => path.startsWith(data))
  const records = [
    ...linked.filter((path) => mayHoldRecords(disk, path)),
    ...named.filter((path) => hasPartitions(disk, path)),
    ...denied.filter((path) => !closed.includes(path)),
  ]
  return {
    records: [...new Set(records)],
    closed,
    links,
    left: directories
      .flatMap((directory) => listLeft(directory, cleared))
      .filter((path) => !closed.includes(path)),
    obstacles: listObstacles(local, [...new Set([...cleared, dataPath(home, 1)])]),
  }
}

/** Returns where the removed links led. */
function removeData({ host: { disk }, home }: LocalCluster, directories: string[]): string[] {
  const data = dataRoot(home)
  if (findKind(data) !== 'link')
    return directories.flatMap((path) => removeLogDirectory(disk, home, path))
  const behind = listFiles(data).map((name) => join(data, name))
  const isOwn = (path: string) => directories.includes(path) || isLogDirectory(disk, path)
  const linked = (fileExists(data) ? behind.filter(isOwn) : [data]).map(findLinkTarget)
  disk.remove(data)
  return linked
}

/**
 * Removes a link in place of a subdirectory instead of the files behind it, if another cluster has
 * the same target. Checkpoints and keys can't be made again, so they always count as shared.
 */
function removeSharedLinks({ host, home }: LocalCluster, own: readonly string[]): Remains['links'] {
  const precious = [dirname(checkpointPath(home, 0)), securityPath(home, '')]
  const isShared = (path: string) =>
    searchHomes(host, { selected: home, env: {} }, ({ root }) =>
      !isSameFile(root, home.root) && isSameFile(join(root, basename(path)), path) ? root : null,
    ) !== null
  const isUsed = (path: string) => own.some((file) => dirname(file) === path && fileExists(file))
  const links = listHomeDirectories(home)
    .filter((path) => findKind(path) === 'link' && isUsed(path))
    .filter((path) => precious.includes(path) || isShared(path))
    .map((path) => ({ path, target: findLinkTarget(path) }))
  for (const { path } of links) host.disk.remove(path)
  return links
}

const listLeft = (directory: string, cleared: readonly string[]): string[] =>
  listFiles(directory).flatMap((name) => {
    const path = join(directory, name)
    const isOpened = cleared.some((other) => `${other}${sep}`.startsWith(path + sep))
    return isOpened && findKind(path) === 'directory' ? listLeft(path, cleared) : [path]
  })

function listObstacles({ host, home }: LocalCluster, directories: readonly string[]): string[] {
  const inDirectories = directories.flatMap((directory) => {
    if (findKind(directory) === 'file') return [directory]
    return listForeignDirectories(host.disk, directory).map((name) => join(directory, name))
  })
  return [...inDirectories, ...brokerIds(host, home).map((id) => propertiesPath(home, id))]
}
