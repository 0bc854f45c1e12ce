import { expect, test } from 'vitest'
import type { OffsetHistory } from '../../../../src/client/admin/history.ts'
import { keyOf } from '../../../../src/client/topic-partition.ts'
import {
  barsOf,
  discountResets,
  markUncommitted,
  pastLag,
} from '../../../../src/inspect/lag/past-lag.ts'

const trail = (partition: number, ...points: [at: number, offset: number][]): OffsetHistory => ({
  topic: 't',
  partition,
  points: points.map(([at, offset]) => ({ at, offset: BigInt(offset) })),
})
const byKey = (...trails: OffsetHistory[]) => new Map(trails.map((each) => [keyOf(each), each]))

test('between two recorded points, past lag uses the earlier offset', () => {
  const points = pastLag([trail(0, [0, 0], [2000, 50])], byKey(trail(0, [0, 100], [1000, 150])), {
    from: 0,
    to: 3000,
    steps: 3,
  })
  expect(points).toEqual([
    { at: 0, lag: 100n, producedPerSecond: null, consumedPerSecond: null },
    { at: 1000, lag: 150n, producedPerSecond: 50, consumedPerSecond: 0 },
    { at: 2000, lag: 100n, producedPerSecond: 0, consumedPerSecond: 50 },
    { at: 3000, lag: 100n, producedPerSecond: 0, consumedPerSecond: 0 },
  ])
})

test('a partition that appears adds lag but no rate', () => {
  const points = pastLag(
    [trail(0, [0, 0]), trail(1, [1000, 0])],
    byKey(trail(0, [0, 10]), trail(1, [0, 1_000_000])),
    { from: 0, to: 2000, steps: 2 },
  )
  expect(points.map(({ lag, producedPerSecond }) => [lag, producedPerSecond])).toEqual([
    [10n, null],
    [1_000_010n, null],
    [1_000_010n, 0],
  ])
})

test('past lag is a lower bound until each partition with records has a commit', () => {
  const committed = [trail(0, [0, 0]), trail(1, [1000, 0]), trail(2, [2000, 0])]
  const ends = byKey(trail(0, [0, 10]), trail(1, [0, 10]), trail(2, [0, 0]))
  const points = pastLag(committed, ends, { from: 0, to: 1000, steps: 1 })
  const listBounds = (isUncommitted: boolean) =>
    markUncommitted(points, { committed, ends }, isUncommitted).map((at) => at.isLagLowerBound)
  expect(listBounds(false)).toEqual([true, undefined])
  expect(listBounds(true)).toEqual([true, true])
})

test('a partition without an end offset makes the lag a lower bound, without rates', () => {
  const span = { from: 0, to: 1000, steps: 1 }
  const points = pastLag([trail(0, [0, 0]), trail(1, [0, 7])], byKey(trail(0, [0, 10])), span)
  expect(points[1]).toMatchObject({ lag: 10n, isLagLowerBound: true, producedPerSecond: null })
  expect(pastLag([trail(0, [500, 0])], byKey(), { from: 0, to: 1, steps: 1 })[0]!.lag).toBeNull()
})

test('a reset gives a rate of 0, and a commit beyond the end a lag of 0', () => {
  const points = pastLag([trail(0, [0, 20], [1000, 5])], byKey(trail(0, [0, 10])), {
    from: 0,
    to: 1000,
    steps: 1,
  })
  expect(points.map(({ lag, consumedPerSecond }) => [lag, consumedPerSecond])).toEqual([
    [0n, null],
    [5n, 0],
  ])
})

test.each([
  ['an empty group is reset', [0, 0, 800, 0], true, [0, 0, 0, 0]],
  ['a consumer uses assign()', [0, 5, 5, 5], true, [0, 5, 5, 5]],
  ['a member commits once', [0, 0, 800, 0], false, [0, 0, 800, 0]],
])('the past read rate if %s', (_, rates, isEmpty, shown) => {
  const points = rates.map((consumedPerSecond, at) => ({
    at,
    lag: 1n,
    producedPerSecond: 0,
    consumedPerSecond,
  }))
  expect(discountResets(points, [], isEmpty).map((point) => point.consumedPerSecond)).toEqual(shown)
})

test('lag is drawn as bars that are relative to the largest one', () => {
  const bars = (...lags: (bigint | null)[]) =>
    barsOf(lags.map((lag) => ({ at: 0, lag, producedPerSecond: null, consumedPerSecond: null })))
  expect(bars(null, 0n, 7n, 14n)).toBe(' ▁▅█')
  expect(bars(0n, 0n)).toBe('▁▁')
  expect(bars(10n ** 18n, 1n)).toBe('█▁')
})
