/** Log directories in the lower layer of an overlay file system, which can't rename them. */
import { expect, test } from 'vitest'
import type { LogManager } from '../../src/log/log-manager.ts'
import { SimDisk } from '../sim/disk.ts'
import { SeededRandom } from '../sim/random.ts'
import { append, contents, defaults, topicId, world } from './support.ts'

const directories = ['/data', '/more']
const records = ['0 k=0', '1 k=1', '2 k=2']
const at = { topic: 't', partition: 0, topicId, directoryId: undefined }

/** A stopped broker with t-0 in three segments, and a complete copy of it in `/more`. */
async function seedImage(): Promise<SimDisk> {
  const { disk, logs } = await world(new SimDisk(), { directories })
  const log = logs.create('t', 0, topicId, defaults)
  for (const copy of [log, logs.futures.begin(log, '/more')]) {
    for (const value of [0, 1, 2]) {
      if (value > 0) copy.roll()
      append(copy, `k=${value}`)
    }
  }
  logs.metadataLog()
  await logs.close({ brokerEpoch: -1n })
  const image = disk.afterKill()
  const lower = new Set(listFolders(image))
  image.faults.refuse = ({ kind, path }) => (kind === 'rename' && lower.has(path) ? 'EXDEV' : null)
  return image
}

const listFolders = (disk: SimDisk): string[] =>
  directories.flatMap((directory) =>
    disk
      .list(directory)
      .flatMap(({ name, isDirectory }) => (isDirectory ? `${directory}/${name}` : [])),
  )

/** Such as `/data/t-0-stray 3`, with the number of segments. The trash is left out. */
const describeFolders = (disk: SimDisk): string[] =>
  listFolders(disk)
    .filter((path) => !path.endsWith('-delete'))
    .map((path) => {
      const segments = disk.names(path).filter((name) => name.endsWith('.log'))
      return `${path.replace(/\.[0-9a-f]{32}/, '')} ${segments.length}`
    })
    .sort()

const [metadata, live, future] = [
  '/data/__cluster_metadata-0 1',
  '/data/t-0 3',
  '/more/t-0-future 3',
]

const changes: [string, (logs: LogManager) => unknown, string[]][] = [
  ['deleted', (logs) => logs.delete('t', 0), [metadata]],
  ['set aside', (logs) => logs.putAside('t', 0), [metadata, '/data/t-0-stray 3', future]],
  [
    'replaced by its copy',
    (logs) => logs.futures.replace(logs.get('t', 0)!),
    [metadata, '/more/t-0 3'],
  ],
  [
    'the metadata log, and is set aside',
    (logs) => logs.putMetadataAside(),
    ['/data/__cluster_metadata-0-stray 1', live, future],
  ],
]

test.each(changes)("a log that can't be renamed is %s", async (_, change, folders) => {
  const { disk, logs } = await world(await seedImage(), { directories })
  change(logs)
  await logs.close({ brokerEpoch: -1n })
  expect(logs.directoryPlaces().map(({ online }) => online)).toEqual([true, true])
  expect(describeFolders(disk)).toEqual(folders)
})

test.each(changes)('a kill at any step leaves only whole logs if one is %s', async (_, change) => {
  const { disk, logs } = await world(await seedImage(), { directories })
  const crashes: SimDisk[] = []
  disk.faults.observe = () => crashes.push(disk.afterKill())
  change(logs)
  await logs.close({ brokerEpoch: -1n })
  expect(crashes.filter((crash) => crash.stat('/data/.jackdaw_move')).length).toBeGreaterThan(3)
  for (const crash of crashes) {
    const { logs } = await world(crash, { directories })
    for (const folder of describeFolders(crash)) expect(folder).toMatch(/t-0\S* 3$|metadata\S* 1$/)
    const log = logs.get('t', 0) ?? logs.futures.recover(at)
    if (log !== undefined) expect([contents(log), log.damage.missing]).toEqual([records, []])
    expect(crash.stat('/data/.jackdaw_move')).toBeNull()
  }
})

test('a power failure never brings back part of a deleted log, or deletes its successor', async () => {
  const { disk, logs } = await world(await seedImage(), { directories })
  const random = new SeededRandom(1)
  const crashes: SimDisk[] = []
  disk.faults.observe = () => crashes.push(disk.afterPowerCut(random))
  logs.delete('t', 0)
  logs.futures.prefer('t', 0, '/data')
  const next = logs.create('t', 0, 'bZ0lkNDmTUaVFr7hEmE1Hg', defaults)
  append(next, 'k=new')
  await next.flush()
  crashes.push(disk.afterPowerCut(random))
  const found: string[] = []
  for (const crash of crashes) {
    const log = (await world(crash, { directories })).logs.get('t', 0)
    found.push(log?.topicId === topicId ? String(contents(log)) : log ? 'successor' : 'none')
  }
  expect(new Set(found)).toEqual(new Set([String(records), 'none', 'successor']))
  expect(found.at(-1)).toBe('successor')
})
