import { expect, test } from 'vitest'
import { findExpired, findRemainders } from '../../../src/operations/copy/remainder.ts'

const range = (start: number, end: number) => ({ start: BigInt(start), end: BigInt(end) })
const complete = {
  selected: range(0, 100),
  newlyLost: [],
  stableEnd: 100n,
  logStart: 0n,
  present: [range(0, 100)],
  expired: [],
}

// biome-ignore format: one row per line
test.each([
  ['a complete copy', {}, ''],
  ['records that the source deleted after they were copied', { logStart: 60n }, ''],
  ['records outside the slice', { selected: range(90, 100), present: [range(90, 100)] }, ''],
  ['an open transaction', { stableEnd: 10n, present: [range(0, 10)] }, 'open transaction 10-100'],
  ['a deletion during the run', { logStart: 60n, present: [range(60, 100)] }, 'deleted in source 0-60'],
  ['a deletion between two runs', { selected: range(60, 100), logStart: 60n, newlyLost: [range(40, 60)], present: [range(0, 50), range(60, 100)] }, 'deleted in source 50-60'],
  ['a rejected record', { present: [range(0, 40)] }, 'not copied 40-100'],
  ['retention in the target', { logStart: 10n, expired: [range(0, 30)] }, 'deleted in target 10-30'],
  ['retention on both sides', { logStart: 30n, expired: [range(0, 30)] }, ''],
  ['several causes', { stableEnd: 80n, logStart: 20n, present: [] }, 'deleted in source 0-20, not copied 20-80, open transaction 80-100'],
])('the remainder of %s', (_, changes, expected) => {
  const found = findRemainders({ ...complete, ...changes }).flatMap(({ cause, ranges }) =>
    ranges.map(({ start, end }) => `${cause} ${start}-${end}`),
  )
  expect(found.join(', ')).toBe(expected)
})

test("the target's log start is translated into offsets of the source", () => {
  const runs = [0, 10, 20].map((at) => ({
    source: BigInt(100 + 2 * at),
    target: BigInt(at),
    count: 10,
  }))
  expect(findExpired(runs, 13n)).toEqual([range(100, 110), range(120, 123)])
})
