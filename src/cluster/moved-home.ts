/**
 * Handles a home that was moved, renamed or copied. Its properties files name the log directories
 * by absolute paths, which then belong to another home or do not exist. A broker that starts with
 * them would find no topics, or those of the other home.
 */

import { isSameFile } from '../host/files.ts'
import type { ClusterHost } from './brokers.ts'
import { dataPath, type Home, propertiesPath } from './home.ts'
import { editFile, readFileText, readWritten, withProperty } from './settings/file.ts'
import { assertUsablePath, isUsablePath } from './usable-path.ts'

const pathProperties = [
  'log.dirs',
  'log.dir',
  'metadata.log.dir',
  'listener.name.secure.ssl.keystore.location',
]

/**
 * Changes the paths of a broker's log directories and certificate to the home's new place. Paths
 * outside of the home stay as they are.
 */
export function followMove({ disk }: Pick<ClusterHost, 'disk'>, home: Home, id: number): void {
  const properties = readWritten({ disk }, home, id)
  // A home with a comma in its path can't be recognized among the split directories.
  if (properties.get('log.dirs')?.includes(dataPath(home, id)) && !isUsablePath(home.root)) return
  const former = findFormerPlace(properties, id)
  if (former === null || former.root === home.root) return
  const { root: old, directory } = former
  const hasData = disk.stat(`${home.root}${directory}/meta.properties`) !== null
  const isMoved = disk.stat(old + directory) === null
  const isCopied = disk.stat(propertiesPath({ root: old }, id)) !== null
  if (!hasData || !(isMoved || isCopied)) return
  assertUsablePath(home)
  let text = readFileText({ disk }, home, id)
  for (const name of pathProperties) {
    const value = properties.get(name)
    if (value === undefined) continue
    const followed = value
      .split(',')
      .map((each) => each.trim())
      .map((each) => (each.startsWith(`${old}/`) ? home.root + each.slice(old.length) : each))
    text = withProperty(text, name, followed.join(','))
  }
  editFile({ disk }, home, id, () => text)
}

/** The home of which this one is a copy that hasn't been started yet. */
export function findOriginal(
  { disk }: Pick<ClusterHost, 'disk'>,
  home: Home,
  id: number,
  properties: ReadonlyMap<string, string>,
): string | null {
  const root = findFormerPlace(properties, id)?.root
  if (root === undefined || isSameFile(root, home.root)) return null
  return disk.stat(propertiesPath({ root }, id)) === null ? null : root
}

/** The home for which this file was written, and the path of a log directory below it. */
function findFormerPlace(
  properties: ReadonlyMap<string, string>,
  id: number,
): { root: string; directory: string } | null {
  const paths = (properties.get('log.dirs') ?? properties.get('log.dir') ?? '').split(',')
  for (const pattern of [RegExp(`^(.*)(/data/${id})$`), /^(.+)(\/data\/.+)$/]) {
    const match = paths.map((path) => pattern.exec(path.trim())).find(Boolean)
    if (match) return { root: match[1]!, directory: match[2]! }
  }
  return null
}
