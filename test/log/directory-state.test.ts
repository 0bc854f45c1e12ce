/** The checkpoints of a log directory, and what changes when it fails. */
import { expect, test, vi } from 'vitest'
import { formatChecked, readChecked } from '../../src/log/directories/checked-json.ts'
import { parseCheckpoint, readCheckpoint } from '../../src/log/directories/checkpoints.ts'
import type { LogManager } from '../../src/log/log-manager.ts'
import type { PartitionLog } from '../../src/log/partition-log.ts'
import { SimDisk } from '../sim/disk.ts'
import { append, defaults, topicId, world } from './support.ts'

const directories = ['/a', '/b']
const otherId = 'AAAAAAAAAAAAAAAAAAAAAQ'
const fail = ({ store }: PartitionLog) =>
  store.context.handleDiskError(Object.assign(new Error('EIO'), { code: 'EIO' }))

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
  fail(log)
  fail(log)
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
  fail(log)
  const directoryId = logs.directories()[index]!.id
  expect(
    logs.futures.recover({ topic: 't', partition: 0, topicId: id, directoryId })?.directory,
  ).toBe(path)
})
