import { expect, test } from 'vitest'
import { keyOf } from '../../src/client/topic-partition.ts'
import { mergeExpiry } from '../../src/inspect/expiry.ts'

const at = { topic: 'orders', partition: 0 }

function report(ranges: readonly number[][]) {
  const dueRecords = ranges.map(([from, to]) => ({ ...at, from: from!, to: to! }))
  const deletedRecords = dueRecords.map((range) => ({ ...range, at: 1, config: 'retention.ms' }))
  return {
    throttleTimeMs: 0,
    errorCode: 0,
    now: 2,
    graceLeftMs: 1,
    dueRecords,
    dueGroups: [],
    deletedRecords,
    expiredOffsets: [],
    keepBefore: '',
    keptRecords: [],
  }
}

test.each([
  {
    brokers: [
      [[0, 10]],
      [
        [0, 4],
        [4, 10],
      ],
    ],
    reverted: [],
    counts: [10],
    why: 'replicas count once',
  },
  {
    brokers: [
      [
        [0, 4],
        [6, 10],
      ],
    ],
    reverted: [],
    counts: [8],
    why: 'other deletions do not count',
  },
  {
    brokers: [[[0, 10]]],
    reverted: [{ from: 3n, to: 8n }],
    counts: [5],
    why: 'reverted records have not expired',
  },
  {
    brokers: [[[3, 8]]],
    reverted: [{ from: 3n, to: 8n }],
    counts: [],
    why: 'a gap alone is not reported',
  },
])('$why', ({ brokers, reverted, counts }) => {
  const { due, records } = mergeExpiry(brokers.map(report), new Map([[keyOf(at), reverted]]))
  expect(records.map(({ count }) => count)).toEqual(counts)
  expect(due?.topics).toEqual(counts.length > 0 ? ['orders'] : undefined)
})
