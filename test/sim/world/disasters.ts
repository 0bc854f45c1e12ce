/** Damages any number of files and directories of stopped brokers, as people and disks do. */
import type { SimDisk } from '../disk.ts'
import type { SeededRandom } from '../random.ts'
import { copyTree, damageOne } from './file-damage.ts'

export interface Target {
  readonly disk: SimDisk
  /** The same disk at an earlier time. */
  readonly backup: SimDisk
  readonly random: SeededRandom
  /** The directory of a partition. */
  readonly folder: string
}

const metadata = '/data/__cluster_metadata-0'

function restore({ disk, backup }: Target, path: string): void {
  disk.removeTree(path)
  if (backup.stat(path) !== null) copyTree(backup, disk, path)
}

export const listSegments = (disk: SimDisk, folder: string): string[] =>
  (disk.stat(folder) === null ? [] : disk.names(folder))
    .filter((name) => name.endsWith('.log'))
    .sort()

function cutEnd({ disk, random }: Target, folder: string): void {
  const name = listSegments(disk, folder).at(-1)
  if (name === undefined) return
  const bytes = disk.readFile(`${folder}/${name}`)
  const size = random.chance(0.5) ? 0 : random.below(bytes.length + 1)
  disk.writeFile(`${folder}/${name}`, bytes.slice(0, size))
}

/** Each returns the paths that it has damaged. */
export const disasters = {
  'log directory removed': ({ disk }) => {
    disk.removeTree('/data')
    return ['/data']
  },
  'log directory restored': (target) => {
    restore(target, '/data')
    return ['/data']
  },
  'all but the hidden files restored': (target) => {
    const names = [target.disk, target.backup].flatMap((disk) =>
      disk.stat('/data') ? disk.names('/data') : [],
    )
    for (const name of names) if (!name.startsWith('.')) restore(target, `/data/${name}`)
    return ['/data']
  },
  'partition removed': ({ disk, folder }) => {
    disk.removeTree(folder)
    return [folder]
  },
  'partition restored': (target) => {
    restore(target, target.folder)
    return [target.folder]
  },
  'first segment removed': ({ disk, folder }) => {
    const base = listSegments(disk, folder)[0]?.slice(0, -'log'.length)
    if (base === undefined) return []
    for (const name of disk.names(folder))
      if (name.startsWith(base)) disk.remove(`${folder}/${name}`)
    return [folder]
  },
  'partition cut': (target) => {
    cutEnd(target, target.folder)
    return [target.folder]
  },
  'quorum-state removed': ({ disk }) => {
    disk.removeTree(`${metadata}/quorum-state`)
    return [`${metadata}/quorum-state`]
  },
  'metadata removed': ({ disk }) => {
    disk.removeTree(metadata)
    return [metadata]
  },
  'metadata cut': (target) => {
    cutEnd(target, metadata)
    return [metadata]
  },
  'some files damaged': ({ disk, random, backup }) => {
    const paths: string[] = []
    // `--damage` covers flipped bits in records, which only a consumer notices.
    const isWanted = (kind: string) => kind !== 'partition .log' && kind !== 'log directory'
    for (let count = 1 + random.below(4); count > 0; count--) {
      const hasFolders =
        disk.stat('/data') && disk.names('/data').some((name) => /-\d+$/.test(name))
      if (hasFolders) paths.push(damageOne(disk, { random, earlier: backup, isWanted }).path)
    }
    return paths
  },
} satisfies Record<string, (target: Target) => string[]>

export type Disaster = keyof typeof disasters
