import { expect, test } from 'vitest'
import { removeRange } from '../../src/log/remove-range.ts'
import { hasSavedRecords, savedBatches } from '../../src/log/saved-log.ts'
import { SimDisk } from '../sim/disk.ts'
import { append, defaults, topicId, world } from './support.ts'

test.each([
  { removed: 'only an empty batch', from: 1n, expected: true },
  { removed: 'a record', from: 0n, expected: false },
])('a log that lost $removed has its saved records: $expected', async ({ from, expected }) => {
  const { logs } = await world(new SimDisk())
  const log = logs.create('t', 0, topicId, defaults)
  append(log, 'seed=1')
  append(log, 'reverted=1')
  removeRange(log, { from: 1n, to: 2n }, new Map())
  const bytes = Buffer.concat([...savedBatches(log, 2n)])
  const saved = {
    logStartOffset: 0n,
    logEndOffset: 2n,
    sizeBytes: bytes.length,
    leaderEpoch: log.epochs.epochAt(1n),
    batches: () => bytes,
  }
  append(log, 'later=1')
  // Like the cleaner, this drops an empty batch that is no longer the last one.
  removeRange(log, { from, to: 3n }, new Map())
  expect(hasSavedRecords(log, saved)).toBe(expected)
  await logs.close({ brokerEpoch: 1n })
})
