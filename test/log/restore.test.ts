/** A rollback restores a log from a checkpoint. */

import { expect, test } from 'vitest'
import type { PartitionLog } from '../../src/log/partition-log.ts'
import { removeRange } from '../../src/log/remove-range.ts'
import { hasSavedRecords, isAsSaved, type SavedLog, savedBatches } from '../../src/log/saved-log.ts'
import {
  append,
  appendMarker,
  contents,
  defaults,
  marker,
  readAll,
  topicId,
  type World,
  world,
} from './support.ts'

function save(log: PartitionLog): SavedLog {
  const { logStartOffset, logEndOffset } = log
  const bytes = Buffer.concat([...savedBatches(log, logEndOffset)])
  const leaderEpoch = log.epochs.epochAt(logEndOffset - 1n)
  const batches = () => bytes
  return { logStartOffset, logEndOffset, leaderEpoch, sizeBytes: bytes.length, batches }
}

const small = { ...defaults, segmentBytes: 300 }

async function started(records: number): Promise<World & { log: PartitionLog }> {
  const made = await world(undefined, { config: () => small })
  const log = made.logs.create('t', 0, topicId, small)
  for (let i = 0; i < records; i++) append(log, `k=${i}`)
  log.advanceHighWatermark(log.logEndOffset)
  return { ...made, log }
}

const changes: { what: string; keepsLog: boolean; change: (log: PartitionLog) => void }[] = [
  { what: 'appends', keepsLog: true, change: (log) => void append(log, 'k=new') },
  {
    what: 'appends in several segments',
    keepsLog: true,
    change: (log) => {
      for (let i = 0; i < 20; i++) append(log, `k=new ${i}`)
    },
  },
  { what: 'a truncation', keepsLog: false, change: (log) => log.truncateTo(3n) },
  { what: 'deleted records', keepsLog: false, change: (log) => log.advanceLogStartOffset(5n) },
  {
    what: 'different records at the same offsets',
    keepsLog: false,
    change: (log) => {
      log.truncateTo(3n)
      for (let i = 3; i < 9; i++) append(log, `k=${i}`, { leaderEpoch: 1 })
    },
  },
]

test.each(changes)('a rollback restores a log after $what', async ({ keepsLog, change }) => {
  const { logs, log } = await started(7)
  const saved = save(log)
  const before = readAll(log)
  change(log)
  expect(isAsSaved(log, saved)).toBe(false)
  const restored = logs.restore(log, saved)
  expect(restored === log).toBe(keepsLog)
  expect(Buffer.concat(readAll(restored))).toEqual(Buffer.concat(before))
  expect(isAsSaved(restored, saved)).toBe(true)
  const { logStartOffset, highWatermark, logEndOffset } = restored
  expect([logStartOffset, highWatermark, logEndOffset]).toEqual([0n, 7n, 7n])
})

test('a log that had lost its first records before the checkpoint starts at the same offset again', async () => {
  const { logs, log } = await started(9)
  log.advanceLogStartOffset(4n)
  const saved = save(log)
  log.advanceLogStartOffset(9n)
  const restored = logs.restore(log, saved)
  expect([restored.logStartOffset, restored.logEndOffset]).toEqual([4n, 9n])
})

test('all records of the checkpoint can be read, also right after a start of the broker', async () => {
  const { logs, log } = await started(0)
  append(log, 'k=0')
  const saved = save(log)
  append(log, 'k=new')
  expect(log.highWatermark).toBe(0n)
  expect(logs.restore(log, saved).highWatermark).toBe(1n)
})

test('a connected producer continues with the sequence number after the removed records', async () => {
  const { logs, log } = await started(0)
  const producer = { producerId: 5n, producerEpoch: 0 }
  append(log, { records: ['k=0'], ...producer, baseSequence: 0 })
  const saved = save(log)
  append(log, { records: ['k=1'], ...producer, baseSequence: 1 })
  const restored = logs.restore(log, saved)
  expect(append(restored, { records: ['k=2'], ...producer, baseSequence: 2 }).baseOffset).toBe(1n)
  expect(() => append(restored, { records: ['k=9'], ...producer, baseSequence: 9 })).toThrow(
    'OUT_OF_ORDER_SEQUENCE_NUMBER',
  )
})

test('a crash after a rollback keeps the log as the rollback left it', async () => {
  const { disk, logs, log } = await started(7)
  await log.flush()
  const saved = save(log)
  for (let i = 0; i < 5; i++) append(log, `k=new ${i}`)
  await log.flush()
  logs.removeFromCheckpoints(['t-0'])
  append(logs.restore(log, saved), 'k=after', { leaderEpoch: 1 })
  const again = await world(disk.afterKill(), { config: () => small })
  const reopened = again.logs.get('t', 0)!
  expect(reopened.logEndOffset).toBe(8n)
  expect(reopened.epochs.epochAt(7n)).toBe(1)
})

test('a crash after a rollback has begun brings no deleted records back', async () => {
  const { disk, logs, log, clock } = await started(7)
  log.advanceLogStartOffset(2n)
  await log.flush()
  clock.advance(60_000)
  const saved = save(log)
  append(log, 'k=new')
  logs.removeFromCheckpoints(['t-0'])
  const startAfterCrash = async () => {
    const again = await world(disk.afterKill(), { config: () => small })
    return again.logs.get('t', 0)!.logStartOffset
  }
  expect(await startAfterCrash()).toBe(2n)
  logs.restore(log, saved)
  expect(await startAfterCrash()).toBe(2n)
})

const producer = { producerId: 5n, producerEpoch: 0, transactional: true }
const remove = (log: PartitionLog, from: bigint) => removeRange(log, { from, to: 5n }, new Map())

test.each<[string, (log: PartitionLog) => void, boolean]>([
  ['nothing', () => {}, true],
  ['later appends', (log) => append(log, 'k=new'), true],
  ['the removal of only a marker', (log) => remove(log, 4n), true],
  ['the removal of a record', (log) => remove(log, 3n), false],
  ['a deletion', (log) => log.advanceLogStartOffset(2n), false],
  ['a truncation of only a marker', (log) => log.truncateTo(4n), false],
  [
    'another leader’s records of the same size',
    (log) => {
      log.truncateTo(4n)
      appendMarker(log, marker('ABORT', producer), 1)
    },
    false,
  ],
])('a log knows whether it has its saved records after %s', async (_why, change, expected) => {
  const { logs, log: original } = await started(3)
  append(original, { ...producer, baseSequence: 0, records: ['k=3'] })
  appendMarker(original, marker('COMMIT', producer))
  // This replica hasn't learned yet that the first record was deleted.
  const log = logs.create('u', 0, topicId, defaults)
  log.appendAsFollower(Buffer.concat(readAll(original)))
  for (const replica of [original, log]) replica.advanceHighWatermark(5n)
  original.advanceLogStartOffset(1n)
  change(log)
  expect(hasSavedRecords(log, save(original))).toBe(expected)
})

test('removing a range keeps the later records of its segment', async () => {
  const { log } = await started(3)
  removeRange(log, { from: 1n, to: 2n }, new Map())
  expect(contents(log)).toEqual(['0 k=0', '2 k=2'])
})
