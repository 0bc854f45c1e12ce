/**
 * Log directories with wrong content: the message names the file and a solution, and nothing is
 * removed.
 */
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { systemDisk } from '../../src/host/disk.ts'
import { KafkaError } from '../../src/protocol/errors.ts'
import { FolderNode, SimDisk } from '../sim/disk.ts'
import { SeededRandom } from '../sim/random.ts'
import {
  append,
  batch,
  contents,
  defaults,
  listeningLogger,
  openMetadata,
  topicId,
  world,
} from './support.ts'

async function written(): Promise<SimDisk> {
  const { disk, logs } = await world(new SimDisk(), { clusterId: 'ours' })
  const log = logs.create('t', 0, topicId, defaults)
  append(log, 'k=0')
  await logs.close({ brokerEpoch: 1n })
  return disk.afterKill()
}

/** All paths except those that a start changes: checkpoints, locks and the mark of a clean stop. */
function paths(folder: FolderNode, at = ''): string[] {
  return [...folder.entries].flatMap(([name, node]) => {
    if (/checkpoint|\.kafka_cleanshutdown|\.lock/.test(name)) return []
    const path = `${at}/${name}`
    return node instanceof FolderNode ? [path, ...paths(node, path)] : [path]
  })
}

const meta = '/data/meta.properties'
const metaSays = (text: string) => (disk: SimDisk) => disk.writeFile(meta, Buffer.from(text))

describe('a start is refused because it finds', () => {
  test.each<{ what: string; damage: (disk: SimDisk) => void; says: RegExp }>([
    {
      what: 'another cluster',
      damage: metaSays(
        'version=1\ncluster.id=theirs\nnode.id=1\ndirectory.id=TBd0t3WHQ3y8Cl2rXyDCqA\n',
      ),
      says: /^\/data\/meta\.properties says .* the cluster theirs, not to ours: set log\.dirs to another directory$/,
    },
    {
      what: 'another node',
      damage: metaSays(
        'version=1\ncluster.id=ours\nnode.id=7\ndirectory.id=TBd0t3WHQ3y8Cl2rXyDCqA\n',
      ),
      says: /^\/data\/meta\.properties says .* node 7, but this is node 1: if it's a copy, move it away; otherwise set node\.id=7, or set log\.dirs to another directory$/,
    },
    {
      what: 'the format of a cluster with ZooKeeper',
      damage: metaSays('version=0\nbroker.id=1\n'),
      says: /^\/data\/meta\.properties has version 0; only version 1 is supported: it belongs to a ZooKeeper-based cluster, so migrate it to KRaft with an older Kafka release first$/,
    },
    {
      what: 'an unknown newer version',
      damage: metaSays('version=2\ncluster.id=ours\nnode.id=1\n'),
      says: /^\/data\/meta\.properties has version 2; only version 1 is supported: a newer Kafka release wrote it; set log\.dirs to another directory$/,
    },
    {
      what: 'a meta.properties with garbage',
      damage: metaSays('\0\0\0\0'),
      says: /^\/data\/meta\.properties is damaged: it has no version; restore that file/,
    },
    {
      what: 'a meta.properties without a cluster id',
      damage: metaSays('version=1\nnode.id=1\n'),
      says: /^\/data\/meta\.properties is damaged: it has no cluster\.id; restore that file/,
    },
    {
      what: 'a node id that is not a number',
      damage: metaSays('version=1\ncluster.id=ours\nnode.id=one\n'),
      says: /^\/data\/meta\.properties is damaged: node\.id is "one"; restore that file/,
    },
    {
      what: 'a malformed directory id',
      damage: metaSays(
        'version=1\ncluster.id=ours\nnode.id=1\ndirectory.id=AAAAAAAAAAA!AAAAAAAAAQ\n',
      ),
      says: /^\/data\/meta\.properties is damaged: directory\.id is "A+!A+Q"; restore that file/,
    },
    {
      what: 'a folder that does not belong to a partition',
      damage: (disk) => disk.makeDirectory('/data/photos'),
      says: /^\/data\/photos is not a partition directory \(TOPIC-NUMBER\); move it out of the log directory$/,
    },
    {
      what: 'a partition.metadata of a newer version',
      damage: (disk) =>
        disk.writeFile(
          '/data/t-0/partition.metadata',
          Buffer.from(`version: 9\ntopic_id: ${'x'.repeat(22)}`),
        ),
      says: /^\/data\/t-0\/partition\.metadata has version 9; only version 0 is supported, so a newer Kafka release must have written it$/,
    },
  ])('$what', async ({ damage, says }) => {
    const disk = await written()
    damage(disk)
    const before = paths(disk.root)
    const opened = world(disk, { clusterId: 'ours' })
    await expect(opened).rejects.toThrow(KafkaError)
    await expect(opened).rejects.toThrow(says)
    expect(paths(disk.root)).toEqual(before)
  })

  test('a start refuses a partition that is in two directories', async () => {
    const disk = await written()
    const { logs } = await world(disk, {
      directories: ['/data', '/more'],
      random: new SeededRandom(8),
    })
    await logs.close({ brokerEpoch: 1n })
    const both = disk.afterKill()
    both.makeDirectory('/more/t-0')
    for (const name of both.names('/data/t-0')) {
      both.writeFile(`/more/t-0/${name}`, both.readFile(`/data/t-0/${name}`))
    }
    const before = paths(both.root)
    await expect(world(both, { directories: ['/data', '/more'] })).rejects.toThrow(
      /^the partition t-0 exists in two log directories, \/data\/t-0 and \/more\/t-0: move one of them away$/,
    )
    expect(paths(both.root)).toEqual(before)
  })
})

describe('a start names a folder that has the name of a file', () => {
  const base = '/data/t-0/00000000000000000000'
  test.each([
    '/data/meta.properties',
    '/data/recovery-point-offset-checkpoint',
    '/data/log-start-offset-checkpoint',
    '/data/.kafka_cleanshutdown',
    '/data/t-0/partition.metadata',
    '/data/t-0/leader-epoch-checkpoint',
    `${base}.log`,
    `${base}.index`,
    `${base}.timeindex`,
    `${base}.txnindex`,
    '/data/t-0/00000000000000000001.snapshot',
  ])('%s', async (path) => {
    for (const stop of ['clean', 'kill'] as const) {
      const disk = await written()
      if (stop === 'kill') disk.remove('/data/.kafka_cleanshutdown')
      disk.remove(path)
      disk.makeDirectory(path)
      const before = paths(disk.root)
      const opened = world(disk, { clusterId: 'ours' })
      await expect(opened).rejects.toThrow(KafkaError)
      await expect(opened).rejects.toThrow(path)
      await expect(opened).rejects.toThrow('): expected a file but found a directory; move it')
      expect(paths(disk.root)).toEqual(before)
    }
  })
})

test('a start refuses a metadata log that ends in the middle of a batch after a clean stop, until the user decides', async () => {
  const { disk, logs } = await world(new SimDisk())
  const log = logs.metadataLog()
  for (let i = 0; i < 3; i++) {
    log.appendAsLeader(batch({ records: [`=${i}`] }), { leaderEpoch: 1, origin: 'raft', now: 0 })
  }
  await logs.close({ brokerEpoch: 1n })
  const path = '/data/__cluster_metadata-0/00000000000000000000.log'
  const whole = Buffer.from(disk.readFile(path))
  let left = disk.afterKill()
  left.writeFile(path, whole.subarray(0, whole.length - 5))
  const opening = async () => {
    left = left.afterKill()
    return (await openMetadata(await world(left))).logEndOffset
  }
  const refusal =
    /^\/data\/__cluster_metadata-0\/0+\.log ends with a truncated batch \(\d+ of \d+ bytes\), .*Restore \/data from a backup, or remove \.kafka_cleanshutdown/
  for (let i = 0; i < 2; i++) await expect(opening()).rejects.toThrow(refusal)
  expect(left.readFile(path)).toHaveLength(whole.length - 5)
  left.remove('/data/.kafka_cleanshutdown')
  expect(await opening()).toBe(2n)
})

test('a start names a file that has the name of a log directory', async () => {
  const disk = new SimDisk()
  disk.writeFile('/data', Buffer.from('mine'))
  await expect(world(disk)).rejects.toThrow(
    /'\/data'\): expected a directory but found a file; move it/,
  )
  expect(Buffer.from(disk.readFile('/data')).toString()).toBe('mine')
})

/** A disk that refuses writes to files with this name. */
class ReadOnlyDisk extends SimDisk {
  readOnly: RegExp | null = null

  override open(...[path, mode]: Parameters<SimDisk['open']>): ReturnType<SimDisk['open']> {
    if (mode === 'read' || this.readOnly?.test(path) !== true) return super.open(path, mode)
    throw Object.assign(new Error(`EACCES: permission denied, open '${path}'`), { code: 'EACCES' })
  }

  override stat(path: string): ReturnType<SimDisk['stat']> {
    const stat = super.stat(path)
    // A change of the permissions is a change of the file.
    return stat !== null && this.readOnly?.test(path) ? { ...stat, changedMs: Infinity } : stat
  }
}

test.each(
  ['clean', 'kill'].flatMap((stop) =>
    ['log', 'index', 'timeindex'].map((suffix) => ({ stop, suffix })),
  ),
)(
  'a start reports a read-only $suffix file of the active segment (last stop: $stop)',
  async ({ stop, suffix }) => {
    const { root } = await written()
    const disk = new ReadOnlyDisk(root)
    if (stop === 'kill') disk.remove('/data/.kafka_cleanshutdown')
    disk.readOnly = new RegExp(`\\.${suffix}$`)
    const before = paths(disk.root)
    await expect(world(disk, { clusterId: 'ours' })).rejects.toThrow(
      `permission denied, open '/data/t-0/00000000000000000000.${suffix}'): give this user read and write permission`,
    )
    expect(paths(disk.root)).toEqual(before)
    const { logs } = await world(disk.afterKill(), { clusterId: 'ours' })
    expect(contents(logs.get('t', 0)!)).toEqual(['0 k=0'])
  },
)

test('a directory with a folder that has the name of a segment goes offline, and the other stays online', async () => {
  const disk = await written()
  disk.remove('/data/t-0/00000000000000000000.log')
  disk.makeDirectory('/data/t-0/00000000000000000000.log')
  const logger = listeningLogger()
  const directories = ['/data', '/more']
  const { logs } = await world(disk, { directories, metadataDirectory: '/more', logger })
  expect(logs.directories().map(({ path, online }) => [path, online])).toEqual([
    ['/data', false],
    ['/more', true],
  ])
  expect(logger.lines.join('\n')).toMatch(
    /error: the log directory \/data failed \(EISDIR.*0+\.log.*the log directory is offline until the broker restarts/,
  )
  const log = logs.create('u', 0, topicId, defaults)
  append(log, 'k=1')
  expect(contents(log)).toEqual(['0 k=1'])
})

test('a directory that is only for the metadata log gets no new partitions', async () => {
  const directories = ['/data', '/more']
  const { disk, logs } = await world(new SimDisk(), { directories, metadataDirectory: '/metadata' })
  for (const partition of [0, 1, 2]) logs.create('t', partition, topicId, defaults)
  const counts = logs
    .directories()
    .map((each) => [each.path, each.takesPartitions, each.logs.length])
  expect(counts).toEqual([
    ['/data', true, 2],
    ['/more', true, 1],
    ['/metadata', false, 0],
  ])
  // Earlier versions put some partitions there, and those stay in use.
  await logs.close({ brokerEpoch: 1n })
  const moved = { directories: ['/more'], metadataDirectory: '/data' }
  const again = await world(disk.afterKill(), moved)
  expect(again.logs.get('t', 0)?.directory).toBe('/data/t-0')
})

test('an error of the operating system names the file', () => {
  const folder = mkdtempSync(join(tmpdir(), 'jackdaw-disk-'))
  try {
    const path = join(folder, '00000000000000000000.log')
    mkdirSync(path)
    const file = systemDisk.open(path, 'read')
    expect(() => file.read(new Uint8Array(8), 0)).toThrow(
      `EISDIR: illegal operation on a directory, read, '${path}'`,
    )
    file.close()
    expect(() => systemDisk.open(path, 'create')).toThrow(path)
    systemDisk.writeFile(`${path}.txt`, Buffer.from('x'))
    const readOnly = systemDisk.open(`${path}.txt`, 'read')
    expect(() => readOnly.write(Buffer.from('y'), 0)).toThrow(`'${path}.txt'`)
    readOnly.close()
  } finally {
    rmSync(folder, { recursive: true })
  }
})
