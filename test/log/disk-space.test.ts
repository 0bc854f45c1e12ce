/** The room that a log directory leaves on its disk. */

import { setImmediate } from 'node:timers/promises'
import { expect, test, vi } from 'vitest'
import { DiskSpace } from '../../src/log/directories/disk-space.ts'
import { reserveFile } from '../../src/log/directories/names.ts'
import { SimDisk } from '../sim/disk.ts'
import { SeededRandom } from '../sim/random.ts'
import { createUnnamedError } from '../support/unnamed-error.ts'
import { append, batch, defaults, topicId, world } from './support.ts'

/** On a disk of this size, records leave 8000 bytes free, copies 4000 and state 1000. */
const totalBytes = 64_000n

test.each([
  ['records', 8100, true, 0],
  ['records', 8099, false, 0],
  ['copies', 4100, true, 0],
  ['copies', 4099, false, 0],
  ['state', 1100, true, 0],
  ['state', 1099, true, 2000],
] as const)(
  'only state may use the reserve: %s, %s bytes free',
  (use, free, isAdmitted, released) => {
    const disk = new SimDisk()
    disk.makeDirectory('/data')
    disk.writeFile(`/data/${reserveFile}`, Buffer.alloc(2000))
    const countReleased = () => (disk.stat(`/data/${reserveFile}`) === null ? 2000 : 0)
    disk.space = () => ({ totalBytes, usableBytes: BigInt(free + countReleased()) })
    const removeNow = vi.fn()
    const space = new DiskSpace({ disk, random: new SeededRandom(1) }, '/data', { removeNow })
    expect([space.admits(100, use), countReleased()]).toEqual([isAdmitted, released])
    expect(removeNow.mock.calls.length > 0).toBe(free < 8100)
  },
)

test.each([
  [true, 60_000n, true],
  [true, 25_000n, false],
  [false, 60_000n, false],
])(
  'a reserve is only created if it is wanted (%s) and fits (%s)',
  async (keepsReserve, usableBytes, isCreated) => {
    const { disk, logs } = await world(new SimDisk(), { keepsReserve })
    disk.space = () => ({ totalBytes, usableBytes })
    expect(logs.hasRoomForPartition()).toBe(true)
    expect([logs.freeSpace(), logs.freeSpace()]).toEqual([isCreated, false])
  },
)

test.each([
  ['t', 'client', 5000n, false],
  ['t', 'coordinator', 5000n, true],
  ['__consumer_offsets', 'client', 5000n, true],
  ['__consumer_offsets', 'coordinator', 500n, false],
  ['__cluster_metadata', 'raft', 500n, true],
] as const)(
  'a nearly full disk decides on %s from %s with %s free',
  async (topic, origin, usableBytes, isAccepted) => {
    const { disk, logs } = await world()
    disk.space = () => ({ totalBytes, usableBytes })
    const log = logs.create(topic, 0, topicId, defaults)
    const send = () =>
      log.appendAsLeader(batch({ records: ['k=v'], at: 0 }), { origin, leaderEpoch: 0, now: 0 }).ok
    expect([send(), logs.hasRoomForPartition()]).toEqual([isAccepted, false])
    // A disk that reports no size is never full.
    disk.space = () => ({ totalBytes: 0n, usableBytes: 0n })
    expect(send()).toBe(true)
  },
)

test('a new partition avoids a full disk', async () => {
  const { disk, logs } = await world(new SimDisk(), { directories: ['/a', '/b'] })
  disk.space = (path?: string) => ({ totalBytes, usableBytes: path === '/a' ? 0n : totalBytes })
  expect(logs.create('t', 0, topicId, defaults).directory).toBe('/b/t-0')
})

test('a write that is larger than the reserve is still refused', () => {
  const disk = new SimDisk()
  disk.makeDirectory('/data')
  disk.writeFile(`/data/${reserveFile}`, Buffer.alloc(2000))
  disk.space = () => ({ totalBytes, usableBytes: disk.stat(`/data/${reserveFile}`) ? 0n : 2000n })
  const space = new DiskSpace({ disk, random: new SeededRandom(1) }, '/data', { removeNow() {} })
  expect(space.admits(1001, 'state')).toBe(false)
})

test.each([
  ['waits for file.delete.delay.ms on a disk with room', 1n << 30n, 1],
  ['frees a full disk at once', 0n, 0],
])('deleting a partition %s', async (_why, usableBytes, foldersLeft) => {
  const { disk, logs: before } = await world()
  append(before.create('t', 0, topicId, defaults), 'k=v')
  await before.close({ brokerEpoch: 1n })
  const { logs, clock } = await world(disk)
  disk.space = () => ({ totalBytes: 1n << 31n, usableBytes })
  disk.faults.refuse = ({ kind }) => (kind === 'write' && usableBytes === 0n ? 'ENOSPC' : null)
  logs.delete('t', 0)
  clock.advance(1)
  await setImmediate()
  expect(disk.names('/data').filter((name) => name.startsWith('t-0'))).toHaveLength(foldersLeft)
  expect(logs.directories()[0]!.online).toBe(true)
})

test('records wait while a quota has no room for the reserve, and state uses what is left', () => {
  const disk = new SimDisk()
  disk.makeDirectory('/data')
  disk.space = () => ({ totalBytes, usableBytes: totalBytes })
  const writeFile = disk.writeFile.bind(disk)
  const spy = vi.spyOn(disk, 'writeFile').mockImplementation((path, bytes) => {
    writeFile(path, bytes.subarray(0, 10))
    throw createUnnamedError('EDQUOT')
  })
  const space = new DiskSpace({ disk, random: new SeededRandom(1) }, '/data', { removeNow() {} })
  space.keepsReserve = true
  const uses = ['records', 'state', 'copies', 'records'] as const
  expect(uses.map((use) => space.admits(100, use))).toEqual([false, true, false, false])
  expect(disk.stat(`/data/${reserveFile}`)).toBeNull()
  spy.mockRestore()
  expect(space.admits(100, 'records')).toBe(true)
  expect(disk.stat(`/data/${reserveFile}`)).not.toBeNull()
})
