/** Log directories of another owner are refused and not changed. New directories are claimed. */
import { expect, test } from 'vitest'
import { FolderNode, SimDisk } from '../sim/disk.ts'
import { append, defaults, topicId, world } from './support.ts'

const meta = '/data/meta.properties'

async function written(): Promise<SimDisk> {
  const { disk, logs } = await world(new SimDisk(), { clusterId: 'ours' })
  append(logs.create('t', 0, topicId, defaults), 'k=0')
  logs.metadataLog()
  await logs.close({ brokerEpoch: 1n })
  return disk.afterKill()
}

function paths(folder: FolderNode, at = ''): string[] {
  return [...folder.entries].flatMap(([name, node]) => {
    const path = `${at}/${name}`
    return node instanceof FolderNode ? [path, ...paths(node, path)] : [path]
  })
}

test.each<{ what: string; damage: (disk: SimDisk) => void; says: RegExp }>([
  {
    what: 'partitions without meta.properties',
    damage: (disk) => disk.remove(meta),
    says: /^\/data contains \S+, but no meta\.properties to identify its owner: restore that file, or set log\.dirs to an empty directory$/,
  },
  {
    what: 'partitions without meta.properties in a second directory',
    damage: (disk) => disk.makeDirectory('/more/theirs-0'),
    says: /^\/more contains theirs-0, but no meta\.properties/,
  },
  {
    what: 'a user’s photos in a second directory',
    damage: (disk) => disk.makeDirectory('/more/photos'),
    says: /^\/more contains photos, but no meta\.properties/,
  },
  {
    what: 'a copy of a log directory',
    damage: (disk) => {
      disk.makeDirectory('/more')
      disk.writeFile('/more/meta.properties', disk.readFile(meta))
    },
    says: /^\/data\/meta\.properties and \/more\/meta\.properties have the same directory\.id \S{22}, so one is a copy of the other: remove the copy from log\.dirs$/,
  },
  {
    what: 'a metadata log in a wrong directory',
    damage: (disk) => {
      disk.makeDirectory('/more/__cluster_metadata-0')
      const theirs = 'version=1\ncluster.id=ours\nnode.id=1\ndirectory.id=TBd0t3WHQ3y8Cl2rXyDCqA\n'
      disk.writeFile('/more/meta.properties', Buffer.from(theirs))
    },
    says: /^\/more\/__cluster_metadata-0 is a metadata log outside the metadata log directory, \/data: set metadata\.log\.dir=\/more to use it/,
  },
])('a start refuses $what', async ({ damage, says }) => {
  const disk = await written()
  damage(disk)
  disk.makeDirectory('/more')
  const before = paths(disk.root)
  const opened = () => world(disk, { clusterId: 'ours', directories: ['/data', '/more'] })
  await expect(opened()).rejects.toThrow(says)
  // The directory is not renamed, and the next start prints the same.
  await expect(opened()).rejects.toThrow(says)
  expect(paths(disk.root)).toEqual(before)
})

test.each<{ what: string; prepare: (disk: SimDisk) => void }>([
  { what: 'is missing', prepare: () => {} },
  { what: 'is empty', prepare: (disk) => disk.makeDirectory('/more') },
  { what: 'is a new disk', prepare: (disk) => disk.makeDirectory('/more/lost+found') },
  {
    what: 'was formatted incompletely',
    prepare: (disk) => disk.makeDirectory('/more/__cluster_metadata-0'),
  },
])('a start claims a directory that $what', async ({ prepare }) => {
  const disk = await written()
  prepare(disk)
  const alone = { clusterId: 'ours', directories: ['/more'] }
  const beside = { clusterId: 'ours', directories: ['/data', '/more'] }
  const isMetadata = disk.stat('/more/__cluster_metadata-0') !== null
  const { logs } = await world(disk, isMetadata ? alone : beside)
  expect(logs.directories().at(-1)).toMatchObject({ path: '/more', online: true })
  expect(Buffer.from(disk.readFile('/more/meta.properties')).toString()).toContain(
    'cluster.id=ours',
  )
})
