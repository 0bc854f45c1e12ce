/** The checkpoints of a log directory, and what changes when it fails. */

import { expect, test, vi } from 'vitest'
import { formatChecked, readChecked } from '../../src/log/directories/checked-json.ts'
import { parseCheckpoint, readCheckpoint } from '../../src/log/directories/checkpoints.ts'
import { readMetaProperties } from '../../src/log/directories/directory-files.ts'
import type { LogManager } from '../../src/log/log-manager.ts'
import type { PartitionLog } from '../../src/log/partition-log.ts'
import { DamagedRecords } from '../../src/log/segments/damage.ts'
import { SimDisk } from '../sim/disk.ts'
import {
  append,
  contents,
  defaults,
  failDirectory,
  listeningLogger,
  readAll,
  topicId,
  world,
} from './support.ts'

const directories = ['/a', '/b']
const otherId = 'AAAAAAAAAAAAAAAAAAAAAQ'

test.each(['1\n1\nt 0 5\n', '0\n2\nt 0 5\n', '0\n1\nt 0 x\n'])(
  'the checkpoint %j is refused',
  (text) => {
    expect(() => parseCheckpoint(text, 'file')).toThrow('malformed')
  },
)

test.each([
  ['a right checksum', `${formatChecked({ end: 5 })}`, { end: 5 }],
  ['a wrong checksum', `${formatChecked({ end: 5 })}`.replace('5', '6'), null],
  ['no checksum', '{"end":5}', { end: 5 }],
])('a state file with %s is checked', async (_why, text, expected) => {
  const { disk } = await world()
  disk.writeFile('/data/file', Buffer.from(text))
  expect(readChecked(disk, '/data/file')).toEqual(expected)
})

test.each<[string, (log: PartitionLog, logs: LogManager) => void, (bigint | null)[]]>([
  ['a truncation of uncommitted records', (log) => log.truncateTo(5n), [2n, 4n, 5n]],
  ['a truncation of committed records', (log) => log.truncateTo(3n), [2n, 3n, 3n]],
  ['a truncation below the start', (log) => log.truncateTo(1n), [null, 1n, 1n]],
  ['a truncation of damage', (log) => log.truncateDamaged(3n), [2n, 3n, 3n]],
  ['a truncation of damage below the start', (log) => log.truncateDamaged(1n), [null, 1n, 1n]],
  ['a restart', (log) => log.restartAt(5n), [null, 4n, 5n]],
  ['a rollback', (log) => log.rollBackTo(3n), [2n, null, null]],
  ['a deletion', (_log, logs) => logs.delete('t', 0), [null, null, null]],
])('%s lowers the checkpoints of only its own log', async (_why, change, expected) => {
  const { disk, logs: before } = await world()
  for (const partition of [0, 1]) {
    const log = before.create('t', partition, topicId, defaults)
    for (let count = 0; count < 6; count++) append(log, 'k=v')
    log.advanceHighWatermark(4n)
    log.advanceLogStartOffset(2n)
  }
  await before.close({ brokerEpoch: 1n })
  const { logs } = await world(disk)
  change(logs.get('t', 0)!, logs)
  await null
  const names = ['logStart', 'highWatermark', 'recoveryPoint'] as const
  const read = (log: string) =>
    names.map((name) => readCheckpoint(disk, '/data', name).get(log) ?? null)
  expect([read('t-0'), read('t-1')]).toEqual([expected, [2n, 4n, 6n]])
})

test('a failed directory is reported once and never written to again', async () => {
  const { disk, logs } = await world(new SimDisk(), { directories })
  const log = [0, 1, 2, 3].map((partition) => logs.create('t', partition, topicId, defaults))[1]!
  const [good, bad] = logs.directories().map(({ id }) => id)
  const onOffline = vi.fn()
  logs.onDirectoryOffline(onOffline)
  const names = disk.names('/b')
  expect(() => log.store.context.handleDiskError(new Error('a bug'))).toThrow('a bug')
  expect(logs.mayComeBack(otherId)).toBe(false)
  failDirectory(log)
  failDirectory(log)
  expect(onOffline).toHaveBeenCalledOnce()
  expect([good, bad, undefined, 'A'.repeat(22)].filter((id) => logs.mayComeBack(id))).toEqual([bad])
  expect(logs.directories().map(({ totalBytes }) => totalBytes > 0n)).toEqual([true, false])
  expect(logs.get('t', 1)).toBeUndefined()
  expect(logs.putAside('t', 1)).toBeNull()
  logs.delete('t', 3)
  await logs.close({ brokerEpoch: 1n })
  expect(disk.names('/b')).toEqual(names)
  expect((await world(disk, { directories })).logs.previousBrokerEpoch).toBeNull()
})

test.each([
  ['', [false, false], '/a/t-0'],
  ['/a', [true, false], '/b/t-0'],
  ['*', [true, true], '/a/t-0'],
])('a new partition avoids the cordoned directories "%s" if it can', async (value, flags, path) => {
  const properties = { 'log.dirs': '/a,/b', 'cordoned.log.dirs': value }
  const { logs } = await world(new SimDisk(), { directories, properties })
  expect(logs.directories().map(({ cordoned }) => cordoned)).toEqual(flags)
  expect(logs.create('t', 0, topicId, defaults).directory).toBe(path)
})

test.each([
  ['the metadata names its directory', topicId, 1, '/b/t-0'],
  ['the metadata names the failed directory', topicId, 0, undefined],
  ['it belongs to an older topic', otherId, 1, undefined],
])('a future log only replaces a failed one if that is safe: %s', async (_why, id, index, path) => {
  const { logs } = await world(new SimDisk(), { directories })
  const log = logs.create('t', 0, topicId, defaults)
  logs.futures.begin(log, '/b')
  failDirectory(log)
  const directoryId = logs.directories()[index]!.id
  expect(
    logs.futures.recover({ topic: 't', partition: 0, topicId: id, directoryId })?.directory,
  ).toBe(path)
})

test('a broker whose only directory for partitions has failed says so', async () => {
  const { logs } = await world(new SimDisk(), { metadataDirectory: '/metadata' })
  failDirectory(logs.create('t', 0, topicId, defaults))
  // Otherwise the user would be told that the disk is full.
  expect(logs.hasRoomForPartition()).toBe(true)
  expect(() => logs.create('t', 1, topicId, defaults)).toThrow('all log directories have failed')
})

test('a new partition does not sync a failed directory for an earlier rename', async () => {
  const { disk, logs } = await world(new SimDisk(), { directories })
  const [failing] = [0, 1, 2].map((partition) => logs.create('t', partition, topicId, defaults))
  logs.putAside('t', 2)
  failDirectory(failing!)
  const touched = new Set<string>()
  disk.faults.observe = ({ path }) => void touched.add(path.slice(0, 2))
  logs.create('t', 2, topicId, defaults)
  expect([...touched]).toEqual(['/b'])
})

test('a second broker cannot use a directory that is locked', async () => {
  const { disk } = await world(new SimDisk(), { directories: ['/b'] })
  await expect(world(disk, { directories })).rejects.toThrow('/b is in use by process 1')
})

test('a directory from before directory IDs gets one, and keeps its cluster', async () => {
  const disk = new SimDisk()
  disk.makeDirectory('/data')
  const text = `version=1\nnode.id=1\ncluster.id=${otherId}\n`
  disk.writeFile('/data/meta.properties', Buffer.from(text))
  await world(disk)
  expect(readMetaProperties(disk, '/data')).toEqual({
    clusterId: otherId,
    nodeId: 1,
    directoryId: expect.stringMatching(/^[\w-]{22}$/),
  })
})

test('an empty log of an older topic is not given to a new topic with its name', async () => {
  const { logs } = await world()
  const log = logs.create('t', 0, topicId, defaults)
  expect([logs.get('t', 0, otherId), log.topicId, log.closed]).toEqual([undefined, topicId, true])
})

test('the metadata log is found by its name, and each log is only loaded once', async () => {
  const { logs } = await world()
  const log = logs.create('t', 0, topicId, defaults)
  await logs.load({ config: () => defaults })
  expect(logs.get('t', 0)).toBe(log)
  expect(logs.get('__cluster_metadata', 0)).toBe(logs.metadataLog())
})

test('an empty checkpoint file has no entries, as in Kafka', () => {
  expect(parseCheckpoint('', 'file')).toEqual(new Map())
})

test('damage is logged once, until its own partition is created again', async () => {
  const logger = listeningLogger()
  const { logs } = await world(new SimDisk(), { logger })
  const { store } = logs.create('t', 1, topicId, defaults)
  const report = () => {
    store.context.damaged(new DamagedRecords(store.segments.active, 0, 'a wrong checksum'))
    return logger.lines.filter((line) => line.startsWith('error')).length
  }
  expect(report()).toBe(1)
  logs.create('t', 10, topicId, defaults)
  expect(report()).toBe(1)
  logs.delete('t', 1)
  logs.create('t', 1, otherId, defaults)
  expect(report()).toBe(2)
})

test('the cleaner checkpoint moves with its log to another directory', async () => {
  const { disk, logs: before } = await world(new SimDisk(), { directories })
  append(before.create('t', 0, topicId, defaults), 'k=v')
  await before.close({ brokerEpoch: 1n })
  disk.writeFile('/a/cleaner-offset-checkpoint', Buffer.from('0\n1\nt 0 1\n'))
  const { logs } = await world(disk, { directories })
  const log = logs.get('t', 0)!
  logs.futures.begin(log, '/b').appendAsFollower(readAll(log)[0]!)
  logs.futures.replace(log)
  const offsets = directories.map((path) => readCheckpoint(disk, path, 'cleaner').get('t-0'))
  expect(offsets).toEqual([undefined, 1n])
})

test.each(['write', 'sync'])('a log stays where it is if a %s of its copy fails', async (step) => {
  const { disk, logs } = await world(new SimDisk(), { directories })
  const log = logs.create('t', 0, topicId, defaults)
  append(log, 'k=v')
  logs.futures.begin(log, '/b').appendAsFollower(readAll(log)[0]!)
  disk.faults.refuse = ({ kind, path }) => (kind === step && path.startsWith('/b') ? 'EIO' : null)
  expect(() => logs.futures.replace(log)).toThrow('the log directory /b failed')
  expect(logs.directories().map(({ online }) => online)).toEqual([true, false])
  expect(contents(logs.get('t', 0)!)).toEqual(['0 k=v'])
})

test('a start keeps only one of two future logs of a partition', async () => {
  const options = { directories: ['/a', '/b', '/c'] }
  const { disk, logs: before } = await world(new SimDisk(), options)
  const log = before.create('t', 0, topicId, defaults)
  for (const path of ['/b', '/c']) before.futures.begin(log, path)
  const { logs, disk: after } = await world(disk.afterKill(), options)
  expect(logs.directories().map(({ futures }) => futures.length)).toEqual([0, 1, 0])
  expect(after.names('/c')).toContainEqual(expect.stringMatching(/^t-0\..*-delete$/))
})

test('a broker remembers only the last 10,000 requests for a directory', async () => {
  const { futures } = (await world()).logs
  for (let partition = 0; partition <= 10_000; partition++) futures.prefer('t', partition, '/b')
  expect([0, 1].map((partition) => futures.takePreferred('t', partition))).toEqual([
    undefined,
    '/b',
  ])
})
