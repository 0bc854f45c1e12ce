import { expect, test } from 'vitest'
import { acknowledge, areBatchesValid } from '../../../src/shares/partition/acknowledge.ts'
import { releaseExpired } from '../../../src/shares/partition/release.ts'
import { fetch, limits, opened, say, write } from './support.ts'

const log = { end: 100, batchSize: 10 }

test.each([
  { batches: [[0, 9, [1]]], expected: true, why: 'one type for the whole range' },
  { batches: [[0, 2, [1, 2, 3]]], expected: true, why: 'one type for each offset' },
  { batches: [[0, 2, [1, 2]]], expected: false, why: 'two types for three offsets' },
  { batches: [[0, 2, []]], expected: false, why: 'no types' },
  { batches: [[3, 2, [1]]], expected: false, why: 'it ends before it begins' },
  { batches: [[0, 2, [5]]], expected: false, why: 'an unknown type' },
  { batches: [[0, 2, [4]]], expected: false, why: 'a renewal without the flag' },
  { batches: [[0, 2, [4]]], canRenew: true, expected: true, why: 'a renewal' },
  {
    batches: [
      [0, 5, [1]],
      [5, 6, [1]],
    ],
    expected: false,
    why: 'ranges overlap',
  },
  {
    batches: [
      [7, 8, [1]],
      [5, 6, [1]],
    ],
    expected: false,
    why: 'ranges go backwards',
  },
] as {
  batches: [number, number, number[]][]
  canRenew?: boolean
  expected: boolean
  why: string
}[])('valid $expected: $why', ({ batches, canRenew = false, expected }) => {
  const given = batches.map(([first, last, acknowledgeTypes]) => ({
    firstOffset: BigInt(first),
    lastOffset: BigInt(last),
    acknowledgeTypes,
  }))
  expect(areBatchesValid(given, { canRenew })).toBe(expected)
})

test.each([
  { range: [10, 19], memberId: 'a', error: 'NONE', why: 'its own records' },
  { range: [12, 13], memberId: 'a', error: 'NONE', why: 'a part of them' },
  { range: [0, 9], memberId: 'a', error: 'NONE', why: 'records before the start are passed over' },
  { range: [5, 12], memberId: 'a', error: 'NONE', why: 'also at the beginning of a range' },
  { range: [10, 19], memberId: 'b', error: 'INVALID_RECORD_STATE', why: 'those of another member' },
  { range: [10, 25], memberId: 'a', error: 'INVALID_RECORD_STATE', why: 'some of another member' },
  { range: [25, 35], memberId: 'b', error: 'INVALID_REQUEST', why: 'more than was handed out' },
  { range: [40, 45], memberId: 'a', error: 'INVALID_REQUEST', why: 'records nobody has got yet' },
] as { range: [number, number]; memberId: string; error: string; why: string }[])(
  'member $memberId acknowledges $range: $error, $why',
  ({ range, memberId, error }) => {
    const partition = opened()
    fetch(partition, log, { recordsMax: 20, memberId: 'a' })
    fetch(partition, log, { recordsMax: 10, memberId: 'b' })
    say(partition, 'accept', [0, 9])
    write(partition)
    expect(say(partition, 'accept', range, { memberId })).toBe(error)
  },
)

test('nothing is in flight, so nothing can be acknowledged', () => {
  expect(say(opened(), 'accept', [0, 0])).toBe('INVALID_RECORD_STATE')
})

test('one bad range refuses all ranges of the request', () => {
  const partition = opened()
  fetch(partition, log, { recordsMax: 10 })
  const batches = [
    { firstOffset: 0n, lastOffset: 4n, acknowledgeTypes: [1] },
    { firstOffset: 8n, lastOffset: 12n, acknowledgeTypes: [1] },
  ]
  expect(acknowledge(partition, 'a', batches, 0)).toMatchObject({ error: 'INVALID_REQUEST' })
  expect(write(partition)).toBe('nothing')
  expect(say(partition, 'accept', [0, 9]), 'all are still acquired').toBe('NONE')
})

test('each record of a range can have its own type', () => {
  const partition = opened()
  fetch(partition, log, { recordsMax: 10 })
  const acknowledgeTypes = [1, 1, 2, 2, 3, 0, 1, 1, 1, 2]
  acknowledge(partition, 'a', [{ firstOffset: 0n, lastOffset: 9n, acknowledgeTypes }], 0)
  expect(write(partition)).toBe(
    'start 0, done 7, 0-1 acknowledged×1, 2-3 available×1, 4-5 archived×1, 6-8 acknowledged×1, 9-9 available×1',
  )
  expect(partition.start).toBe(2)
  expect(fetch(partition, log, { recordsMax: 3 })).toBe('2-3×2 9-9×2')
})

test('the written start offset is the one before the write', () => {
  const partition = opened()
  fetch(partition, log, { recordsMax: 10 })
  say(partition, 'accept', [0, 2])
  expect(write(partition)).toBe('start 0, done 3, 0-2 acknowledged×1')
  say(partition, 'accept', [3, 3])
  expect(write(partition)).toBe('start 3, done 1, 3-3 acknowledged×1')
  say(partition, 'accept', [4, 9])
  write(partition)
  expect(partition).toMatchObject({ start: 10, end: 10, ranges: [] })
})

test('after a failed write the records are acquired again, or available if the lock has ended', () => {
  const partition = opened()
  fetch(partition, log, { recordsMax: 10, now: 0 })
  fetch(partition, log, { recordsMax: 10, now: 1000 })
  say(partition, 'accept', [0, 19])
  expect(say(partition, 'accept', [0, 0]), 'not while it is being written').toBe(
    'INVALID_RECORD_STATE',
  )
  write(partition, { hasFailed: true, now: limits.lockDurationMs })
  expect(say(partition, 'accept', [0, 9])).toBe('INVALID_RECORD_STATE')
  expect(say(partition, 'accept', [10, 19])).toBe('NONE')
  expect(fetch(partition, log, { recordsMax: 10 })).toBe('0-9×2')
})

test('changes during a write share the next one', () => {
  const partition = opened()
  fetch(partition, log, { recordsMax: 30 })
  const numbers = [0, 10, 20].map((first) => {
    const batch = { firstOffset: BigInt(first), lastOffset: BigInt(first), acknowledgeTypes: [1] }
    return acknowledge(partition, 'a', [batch], 0)
  })
  expect(new Set(numbers).size).toBe(1)
  expect(write(partition)).toBe(
    'start 0, done 3, 0-0 acknowledged×1, 10-10 acknowledged×1, 20-20 acknowledged×1',
  )
})

test('a renewal keeps the records, and there is nothing to write', () => {
  const partition = opened()
  fetch(partition, log, { recordsMax: 10 })
  expect(say(partition, 'renew', [2, 5], { renewedUntil: 50_000 })).toBe('NONE')
  expect(write(partition)).toBe('nothing')
  releaseExpired(partition, limits, 30_000)
  expect(fetch(partition, log, { recordsMax: 4, isExact: true, now: 30_000 })).toBe('0-1×2 6-7×2')
  expect(say(partition, 'accept', [2, 5])).toBe('NONE')
})

test('a new leader continues with what was written', () => {
  const partition = opened(10, [
    [10, 12, 2, 1],
    [15, 16, 4, 1],
    [17, 19, 0, 3],
  ])
  expect(partition.start + 10, 'done records at the start are left behind').toBe(13)
  expect(fetch(partition, log), 'records between the batches were never written').toBe('13-14×1')
  expect(fetch(partition, log)).toBe('17-17×4')
})

test('an acknowledgement far below the start changes nothing', () => {
  const partition = opened(2 ** 62)
  const acknowledgeTypes = Array.from({ length: 2048 }, (_, offset) => 1 + (offset % 2))
  const batch = { firstOffset: 0n, lastOffset: 2047n, acknowledgeTypes }
  expect(acknowledge(partition, 'a', [batch], 0)).toBeNull()
})

test('a failed write of a given-up record is repeated, so that the start can pass it', () => {
  const once = { ...limits, deliveryCountMax: 1 }
  const partition = opened()
  fetch(partition, log, { recordsMax: 10, limits: once })
  releaseExpired(partition, once, once.lockDurationMs)
  const failed = write(partition, { hasFailed: true, limits: once })
  expect(failed).toContain('0-9 archived')
  expect(write(partition, { limits: once })).toBe(failed)
  expect(partition.start).toBe(10)
})
