/**
 * Handles a home that was moved, renamed or copied. Its properties files name the log directories
 * by absolute paths, which then belong to another home or do not exist. A broker that starts with
 * them would find no topics, or those of the other home.
 */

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
  const old = findFormerRoot({ disk }, home, id, properties)
  if (old === null) return
  assertUsablePath(home)
  let text = readFileText({ disk }, home, id)
  for (const name of pathProperties) {
    const value = properties.get(name)
    if (value === undefined) continue
    const followed = value.split(',').map((each) => followPath(each.trim(), old, home))
    text = withProperty(text, name, followed.join(','))
  }
  editFile({ disk }, home, id, () => text)
}

export const followPath = (path: string, old: string, { root }: Home): string =>
  path.startsWith(`${old}/`) ? root + path.slice(old.length) : path

/** The place from which the home was moved or copied, if a broker's file still names it. */
export function findFormerRoot(
  { disk }: Pick<ClusterHost, 'disk'>,
  home: Home,
  id: number,
  properties: ReadonlyMap<string, string>,
): string | null {
  const exists = (path: string) => disk.stat(path) !== null
  const paths = (properties.get('log.dirs') ?? properties.get('log.dir') ?? '').split(',')
  for (const path of paths.map((each) => each.trim())) {
    if (path === dataPath(home, id)) return null
    for (let end = path.lastIndexOf('/'); end > 0; end = path.lastIndexOf('/', end - 1)) {
      const [root, directory] = [path.slice(0, end), path.slice(end)]
      if (root === home.root) break
      if (!exists(`${home.root}${directory}/meta.properties`)) continue
      // Any other missing directory may be one that the user has just chosen.
      const isMoved = directory === `/data/${id}` && !exists(path)
      if (isMoved || exists(propertiesPath({ root }, id))) return root
    }
  }
  return null
}
