import { expect, test } from 'vitest'
import { endArchiving, listArchiving } from '../../../src/shares/partition/archive.ts'
import { releaseExpired } from '../../../src/shares/partition/release.ts'
import { startAt } from '../../../src/shares/partition/share-partition.ts'
import { beginWrite } from '../../../src/shares/partition/write.ts'
import { fetch, opened, limits as usual, write } from './support.ts'

const limits = { ...usual, deliveryCountMax: 2, hasDeadLetters: true }
const log = { end: 4, batchSize: 1 }

test('exhausted records hold the start back until their dead letters are written', () => {
  const partition = opened(0, [[0, 3, 0, 1]])
  while (fetch(partition, log, { limits }) !== 'nothing');
  releaseExpired(partition, limits, Number.POSITIVE_INFINITY)
  expect(listArchiving(partition, limits), 'their state is not stored yet').toEqual([])
  write(partition, { limits, hasFailed: true })
  expect(listArchiving(partition, limits)).toEqual([])
  write(partition, { limits })
  const waiting = listArchiving(partition, limits)
  expect([waiting[0]!.firstOffset, waiting.at(-1)!.lastOffset, partition.start]).toEqual([
    0n,
    3n,
    0,
  ])
  endArchiving(partition, waiting)
  write(partition, { limits })
  expect(partition.start).toBe(4)
})

test('a new leader infers the reason from the delivery count, and delivers none of them', () => {
  const partition = opened(0, [
    [0, 1, 3, 1],
    [2, 3, 3, 2],
  ])
  expect(listArchiving(partition, limits).map(({ isRejected }) => isRejected)).toEqual([
    true,
    undefined,
  ])
  expect(fetch(partition, log, { limits })).toBe('nothing')
})

test('records that the log deletes meanwhile are skipped, and later ones are left alone', () => {
  const partition = opened(0, [
    [0, 1, 3, 1],
    [2, 2, 3, 1],
    [3, 3, 3, 1],
  ])
  const waiting = listArchiving(partition, limits).slice(0, 2)
  startAt(partition, 2n)
  endArchiving(partition, waiting)
  expect(beginWrite(partition, limits)).toMatchObject({
    deliveryCompleteCount: 1,
    batches: [{ firstOffset: 2n, lastOffset: 2n, deliveryState: 4 }],
  })
})
