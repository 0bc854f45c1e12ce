/** A start compares each log with what the last clean stop recorded. */
import { setImmediate } from 'node:timers/promises'
import { expect, test } from 'vitest'
import { readCheckpoint } from '../../src/log/directories/checkpoints.ts'
import { formatCleanShutdown } from '../../src/log/directories/directory-files.ts'
import { offsetName } from '../../src/log/directories/names.ts'
import { SimDisk } from '../sim/disk.ts'
import { append, batch, defaults, topicId, world } from './support.ts'

/** Gaps are usual in a compacted log, so only the stop's record shows that something is missing. */
const config = { ...defaults, cleanupPolicies: ['compact' as const] }
const batchBytes = batch({ records: ['k=v'] }).length
const epochFile = '/data/t-0/leader-epoch-checkpoint'
const segmentAt = (offset: bigint) => `/data/t-0/${offsetName(offset)}.log`

/** Three segments of two batches. Each batch's offset is also its leader epoch. */
async function stop(disk = new SimDisk()) {
  const { logs } = await world(disk)
  const log = logs.create('t', 0, topicId, config)
  for (let leaderEpoch = 0; leaderEpoch < 6; leaderEpoch++) {
    if (leaderEpoch % 2 === 0) log.roll()
    append(log, 'k=v', { leaderEpoch })
  }
  await logs.close({ brokerEpoch: 1n })
  return disk
}

const start = async (disk: SimDisk) => (await world(disk, { config: () => config })).logs

test.each([
  ['whose change times are exact', false],
  ['whose change times are too coarse to tell', true],
])('a start finds a shortened segment on a disk %s', async (_why, isCoarse) => {
  const disk = new SimDisk()
  const stat = disk.stat.bind(disk)
  if (isCoarse) disk.stat = (path) => stat(path) && { ...stat(path)!, changedMs: 0 }
  await stop(disk)
  disk.open(segmentAt(2n), 'write').truncate(batchBytes)
  expect((await start(disk)).get('t', 0)!.damage.missing).toEqual([
    { from: 3n, to: 4n, reason: `${offsetName(2n)}.log is shorter than at shutdown` },
  ])
})

test.each([
  ['unchanged', (text: string) => text, []],
  ['wrong in the middle', (text: string) => text.replace('6\n', '5\n').replace('2 2\n', '')],
  ['empty', () => ''],
])('a start has all leader epochs if their file is %s', async (_why, edit, repairs?: string[]) => {
  const disk = await stop()
  const text = Buffer.from(disk.readFile(epochFile)).toString()
  disk.writeFile(epochFile, Buffer.from(edit(text)))
  const { epochs, damage } = (await start(disk)).get('t', 0)!
  expect(epochs.all().map(({ epoch }) => epoch)).toEqual([0, 1, 2, 3, 4, 5])
  expect(Buffer.from(disk.readFile(epochFile)).toString()).toBe(text)
  expect(damage.repairs).toEqual(repairs ?? ['leader-epoch-checkpoint'])
})

test('a broker records where its logs start, so that a crash cannot hide a lost segment', async () => {
  const disk = await stop()
  const logs = await start(disk)
  logs.dropEvidence()
  await setImmediate()
  expect(readCheckpoint(disk, '/data', 'logStart').get('t-0')).toBe(0n)
})

test.each([
  ['a clean stop', true, 1n],
  ['a crash', false, 2n],
])(
  'a broker that reached no controller after %s keeps only a clean stop’s epoch',
  async (_why, isClean, epoch) => {
    const disk = await stop()
    if (!isClean) disk.remove('/data/.kafka_cleanshutdown')
    await (await start(disk)).close({ brokerEpoch: 2n, isUnused: true })
    expect((await start(disk)).previousBrokerEpoch).toBe(epoch)
  },
)

test.each([
  [5n, 5n],
  [4n, null],
])('directories that stopped in epochs 5 and %s report the epoch %s', async (second, expected) => {
  const directories = ['/a', '/b']
  const { disk, logs } = await world(new SimDisk(), { directories })
  await logs.close({ brokerEpoch: 5n })
  disk.writeFile('/b/.kafka_cleanshutdown', Buffer.from(formatCleanShutdown(second)))
  expect((await world(disk, { directories })).logs.previousBrokerEpoch).toBe(expected)
})

test.each([
  [1000, []],
  [1001, [1001n]],
])('a stop after %s records without producers leaves the snapshots %s', async (count, offsets) => {
  const { disk, logs } = await world()
  append(logs.create('t', 0, topicId, defaults), { records: Array(count).fill('k=v') })
  await logs.close({ brokerEpoch: 1n })
  expect((await start(disk)).get('t', 0)!.store.snapshots.offsets).toEqual(offsets)
})

test('a start misses no records with a segment that was empty at the stop', async () => {
  const { disk, logs } = await world()
  // The batch is too far from the empty first segment, so it gets its own.
  const bytes = batch({ records: ['k=v'], baseOffset: 2n ** 32n, partitionLeaderEpoch: 0 })
  logs.create('t', 0, topicId, config).appendAsFollower(bytes)
  await logs.close({ brokerEpoch: 1n })
  disk.remove(segmentAt(0n))
  expect((await start(disk)).get('t', 0)!.damage.missing).toEqual([])
})
