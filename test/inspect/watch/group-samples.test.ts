import { expect, test } from 'vitest'
import { GroupSamples } from '../../../src/inspect/watch/group-samples.ts'
import { buildGroup, buildRow } from '../lag/samples.ts'

const newGroup = () =>
  new GroupSamples({ groupId: 'g', protocolType: 'consumer', state: 'Stable', type: 'classic' }, 1)

function measure(group: GroupSamples, second: number, committed: number, end: number, start = 0) {
  const [currentOffset, logEndOffset] = [BigInt(committed), BigInt(end)]
  const row = buildRow({ currentOffset, logEndOffset, logStartOffset: BigInt(start) })
  group.add(second * 1000, buildGroup([row]))
}

test.each([
  ['speeds up', 5, 62, 'draining'],
  ['slows down', 62, 5, 'growing'],
])('the trend, rates and remaining time agree while a consumer %s', (_, before, after, last) => {
  const group = newGroup()
  let committed = 0
  for (let second = 0; second < 60; second++) {
    committed += second < 35 ? before : after
    measure(group, second, committed, 5000 + 25 * second)
    const { lag, trend, drainedInMs } = group.view()
    if (trend === null) continue
    const [partition] = group.detail().partitions
    const gain = partition!.read! - partition!.written!
    expect(partition).toMatchObject({ trend, drainedInMs })
    if (trend === 'steady') expect(Math.abs(gain)).toBeLessThan(9)
    else expect(trend).toBe(gain > 0 ? 'draining' : 'growing')
    if (trend === 'draining') expect(drainedInMs).toBeCloseTo((Number(lag) / gain) * 1000)
    else expect(drainedInMs).toBeNull()
  }
  expect(group.view().trend).toBe(last)
})

test('a consumer that keeps up and commits at uneven times stays steady', () => {
  const group = newGroup()
  let committed = 0
  for (let second = 0; second < 60; second++) {
    if ([0, 4, 10].includes(second % 15)) committed = 100 * second - (second % 2) * 30
    measure(group, second, committed, 100 * second + 50)
    if (second >= 30) expect(group.view().trend).toBe('steady')
  }
})

test.each([
  ['continues the recorded lag', 0, [8]],
  ['leaves out a recorded lag that counts deleted records', 6, []],
])('the chart %s', (_, start, lags) => {
  const group = newGroup()
  measure(group, 10, 2, 10, start)
  const points = [{ at: 5000, lag: 8n, producedPerSecond: null, consumedPerSecond: null }]
  group.begin({ points, events: [], recorded: { committed: [], ends: new Map() } })
  expect(group.view().lags).toEqual(lags)
})
