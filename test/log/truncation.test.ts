/** What a log forgets when it is truncated or restarted, also if the broker or its disk fails. */
import { expect, test } from 'vitest'
import type { PartitionLog } from '../../src/log/partition-log.ts'
import type { SimDisk } from '../sim/disk.ts'
import { append, appendMarker, contents, defaults, marker, topicId, world } from './support.ts'

/** Writes the offsets up to `end`: aborted transactions of one record and its marker. */
function abortUpTo(log: PartitionLog, end: bigint): void {
  const producer = { producerId: 1n, producerEpoch: 0, transactional: true }
  for (let offset = Number(log.logEndOffset); offset < end; offset++) {
    if (offset % 2 === 1) appendMarker(log, marker('ABORT', producer))
    else append(log, { ...producer, baseSequence: offset / 2, records: ['k=v'] })
  }
}

/** Six offsets in one segment, with a producer snapshot at offset 3. */
async function withSnapshot() {
  const { disk, logs } = await world()
  abortUpTo(logs.create('t', 0, topicId, defaults), 3n)
  await logs.close({ brokerEpoch: 1n })
  const log = (await world(disk)).logs.get('t', 0)!
  abortUpTo(log, 6n)
  return log
}

function describeTransactions({ store, producers }: PartitionLog) {
  const index = store.segments.active.transactionIndex
  return { aborted: [...index.all()], bytes: index.file.size(), producers: producers.active() }
}

test.each([1n, 2n, 3n, 4n, 5n])(
  'a log that is truncated to offset %s has the transactions of one that never grew further',
  async (end) => {
    const expected = (await world()).logs.create('t', 0, topicId, defaults)
    abortUpTo(expected, end)
    const log = await withSnapshot()
    log.truncateTo(end)
    expect(describeTransactions(log)).toEqual(describeTransactions(expected))
  },
)

test.each([
  [2n, []],
  [3n, [3n]],
])('a rollback to offset %s keeps the producer snapshots %s', async (end, offsets) => {
  const log = await withSnapshot()
  log.rollBackTo(end)
  expect(log.store.snapshots.offsets).toEqual(offsets)
})

const checkpoint = '/data/t-0/00000000000000000002-0000000001.checkpoint'
const oldLog = { start: 0n, records: ['0 a=1', '1 b=2'], epoch: 3 }

/** Two flushed segments, and a file that isn't part of the log. */
async function withSegments() {
  const { disk, logs } = await world()
  const log = logs.create('t', 0, topicId, defaults)
  append(log, 'a=1', { leaderEpoch: 3 })
  log.roll()
  append(log, 'b=2', { leaderEpoch: 3 })
  log.advanceHighWatermark(2n)
  disk.writeFile(checkpoint, Buffer.from('x'))
  await logs.close({ brokerEpoch: 1n })
  return { disk, log: (await world(disk)).logs.get('t', 0)! }
}

async function reopen(disk: SimDisk) {
  const log = (await world(disk)).logs.get('t', 0)!
  expect([log.damage.missing, disk.stat(checkpoint)?.size]).toEqual([[], 1])
  return { start: log.logStartOffset, records: contents(log), epoch: log.epochs.latest }
}

test.each([1n, 9n])(
  'a kill during a restart at offset %s leaves either the old log or the new one',
  async (offset) => {
    const { disk, log } = await withSegments()
    const killed: SimDisk[] = []
    disk.faults.observe = () => void killed.push(disk.afterKill())
    log.restartAt(offset)
    const [untouched, ...marked] = killed
    expect(await reopen(untouched!)).toEqual(oldLog)
    expect(marked.length).toBeGreaterThan(5)
    for (const left of marked) {
      expect(await reopen(left)).toEqual({ start: offset, records: [], epoch: -1 })
    }
  },
)

test('a restart that finds the disk full is not finished by the next start', async () => {
  const { disk, log } = await withSegments()
  disk.faults.refuse = ({ path }) => (path.endsWith('offset-checkpoint.tmp') ? 'ENOSPC' : null)
  expect(() => log.restartAt(1n)).toThrow('is full')
  expect(contents(log)).toEqual(oldLog.records)
  expect(await reopen(disk.afterKill())).toEqual(oldLog)
})

test('a restart writes nothing more once its disk has failed', async () => {
  const { disk, log } = await withSegments()
  const late: string[] = []
  disk.faults = {
    refuse: ({ path }) => (path.endsWith('offset-checkpoint.tmp') ? 'EIO' : null),
    observe: ({ path }) => void (log.offline && late.push(path)),
  }
  expect(() => log.restartAt(1n)).toThrow('failed')
  expect([log.offline, late]).toEqual([true, []])
})
