import { expect, test } from 'vitest'
import { acquire } from '../../../src/shares/partition/acquire.ts'
import { releaseExpired, releaseMember } from '../../../src/shares/partition/release.ts'
import { startAt } from '../../../src/shares/partition/share-partition.ts'
import { fetch, limits, opened, say, write } from './support.ts'

test.each([
  { request: {}, expected: '0-499×1', why: 'as many as the member wants' },
  { request: { recordsMax: 15 }, expected: '0-19×1', why: 'the last batch is taken whole' },
  { request: { recordsMax: 20 }, expected: '0-19×1', why: 'a batch that ends there is the last' },
  { request: { recordsMax: 15, isExact: true }, expected: '0-14×1', why: 'or exactly the count' },
  {
    request: { recordsMax: 40, batchSize: 15 },
    expected: '0-19×1 20-39×1',
    why: 'ranges end with a batch, and have at least the wanted size',
  },
  {
    request: { recordsMax: 40, batchSize: 15, isExact: true },
    expected: '0-39×1',
    why: 'an exact count comes in one range',
  },
  {
    request: { limits: { ...limits, recordLocksMax: 105 } },
    expected: '0-109×1',
    why: 'one batch may exceed the limit of records in flight',
  },
])('a member gets $expected: $why', ({ request, expected }) => {
  expect(fetch(opened(), { end: 1000, batchSize: 10 }, request)).toBe(expected)
})

test('two members never get the same record, and released ones go first', () => {
  const partition = opened()
  const log = { end: 100, batchSize: 10 }
  expect(fetch(partition, log, { recordsMax: 30 })).toBe('0-29×1')
  expect(fetch(partition, log, { recordsMax: 30, memberId: 'b' })).toBe('30-59×1')
  expect(say(partition, 'release', [5, 8])).toBe('NONE')
  expect(fetch(partition, log, { recordsMax: 1 }), 'not before it is written').toBe('60-69×1')
  write(partition)
  expect(fetch(partition, log, { recordsMax: 20, memberId: 'b' })).toBe('5-8×2 70-89×1')
})

test('the limit of records in flight also counts records that are done behind a slow one', () => {
  const partition = opened()
  const log = { end: 100, batchSize: 1 }
  const few = { ...limits, recordLocksMax: 10 }
  expect(fetch(partition, log, { limits: few })).toBe('0-9×1')
  say(partition, 'accept', [1, 9])
  write(partition)
  expect(fetch(partition, log, { limits: few })).toBe('nothing')
  expect(partition.ranges).toHaveLength(2)
  say(partition, 'release', [0, 0])
  write(partition)
  expect(fetch(partition, log, { limits: few }), 'what is in flight can be taken again').toBe(
    '0-0×2',
  )
  say(partition, 'accept', [0, 0])
  write(partition)
  expect(fetch(partition, log, { limits: few })).toBe('10-19×1')
})

test.each([
  { deliveryCountMax: 5, sizes: [100, 100, 100, 50, 1] },
  { deliveryCountMax: 10, sizes: [100, 100, 100, 100, 100, 50, 25, 12, 6, 1] },
  { deliveryCountMax: 3, sizes: [100, 100, 1] },
  { deliveryCountMax: 2, sizes: [100, 100] },
])(
  'records come in smaller portions when their deliveries reach $deliveryCountMax',
  ({ deliveryCountMax, sizes }) => {
    const partition = opened()
    const strict = { ...limits, deliveryCountMax }
    const log = { end: 200, batchSize: 100 }
    const seen = sizes.map(() => {
      const last = /^0-(\d+)×\d+$/.exec(fetch(partition, log, { limits: strict, recordsMax: 100 }))
      say(partition, 'release', [0, Number(last?.[1])])
      write(partition, { limits: strict })
      return Number(last?.[1]) + 1
    })
    expect(seen).toEqual(sizes)
    expect(partition.start, 'the first record is given up').toBe(deliveryCountMax === 2 ? 100 : 1)
  },
)

test('later portions are sized by the first delivery, not by what is left', () => {
  const partition = opened()
  const sizes = Array.from({ length: 56 }, () => {
    const got = fetch(partition, { end: 100, batchSize: 100 }, { recordsMax: 100 })
    const [first, last] = got.split(/[-×]/).map(Number) as [number, number]
    say(partition, 'release', [first, last])
    write(partition)
    return last + 1 - first
  })
  expect(sizes).toEqual([100, 100, 100, 50, ...Array(50).fill(1), 50, 1])
})

test('a suspicious record comes without any other', () => {
  const partition = opened(0, [
    [0, 3, 0, 1],
    [4, 5, 0, 4],
  ])
  const log = { end: 100, batchSize: 10 }
  expect(fetch(partition, log)).toBe('0-3×2')
  expect(fetch(partition, log)).toBe('4-4×5')
  expect(fetch(partition, log)).toBe('5-5×5')
  expect(fetch(partition, log, { recordsMax: 10 })).toBe('6-19×1')
})

test('a record that was delivered as often as a lower limit allows is given up', () => {
  const partition = opened(0, [[0, 3, 0, 4]])
  expect(
    fetch(partition, { end: 20, batchSize: 10 }, { limits: { ...limits, deliveryCountMax: 3 } }),
  ).toBe('4-19×1')
})

test('a lock that ends makes records available, at the limit it archives them', () => {
  const partition = opened(0, [[0, 0, 0, 4]])
  const log = { end: 10, batchSize: 5 }
  fetch(partition, log, { memberId: 'a' })
  fetch(partition, log, { memberId: 'b' })
  expect(releaseExpired(partition, limits, 29_999)).toEqual([])
  expect(releaseExpired(partition, limits, 30_000)).toEqual([
    { firstOffset: 0n, lastOffset: 0n, deliveryCount: 5, memberId: 'a' },
  ])
  expect(fetch(partition, log, { memberId: 'a', now: 30_000 })).toBe('1-9×2')
  expect(write(partition), 'as the last delivery has left them').toBe(
    'start 0, done 1, 0-0 archived×5, 1-9 available×1',
  )
})

test('a member whose session has ended loses all its records, and nobody else does', () => {
  const partition = opened()
  const log = { end: 30, batchSize: 10 }
  fetch(partition, log, { recordsMax: 10, memberId: 'a' })
  fetch(partition, log, { recordsMax: 10, memberId: 'b' })
  releaseMember(partition, 'a', limits, 5)
  expect(fetch(partition, log, { memberId: 'c' })).toBe('0-9×2 20-29×1')
})

const read = { memberId: 'a', recordsMax: 500, batchSize: 500, isExact: false }

test('records that compaction has removed are archived', () => {
  const partition = opened(0, [[0, 9, 0, 1]])
  const { acquired } = acquire(
    partition,
    read,
    { firstOffset: 5n, lastOffsets: [7n, 20n], undeliverable: [] },
    limits,
    0,
  )
  expect(acquired).toEqual([
    { firstOffset: 5n, lastOffset: 9n, deliveryCount: 2 },
    { firstOffset: 10n, lastOffset: 20n, deliveryCount: 1 },
  ])
  expect(partition.start).toBe(5)
})

test('read_committed leaves out aborted batches, and the start moves past them', () => {
  const partition = opened()
  const undeliverable = [{ firstOffset: 0n, lastOffset: 3n }]
  const { acquired } = acquire(
    partition,
    read,
    { firstOffset: 0n, lastOffsets: [3n, 9n], undeliverable },
    limits,
    0,
  )
  expect(acquired).toEqual([{ firstOffset: 4n, lastOffset: 9n, deliveryCount: 1 }])
  expect(partition.start).toBe(4)
})

test('the start follows the log when retention deletes records', () => {
  const partition = opened()
  const log = { end: 100, batchSize: 10 }
  fetch(partition, log, { recordsMax: 50 })
  startAt(partition, 25n)
  expect(say(partition, 'accept', [0, 49]), 'deleted records are passed over').toBe('NONE')
  expect(write(partition)).toBe('start 25, done 25, 25-49 acknowledged×1')
  startAt(partition, 70n)
  expect(fetch(partition, log)).toBe('70-99×1')
})
