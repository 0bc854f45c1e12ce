import { expect, test } from 'vitest'
import { RateWindow } from '../../src/partition/rate-window.ts'
import { isThrottledReplica } from '../../src/protocol/configs/throttled-replicas.ts'

test.each([
  { passed: [], at: 5000, rate: 0, why: 'nothing was recorded' },
  { passed: [[0, 3000]], at: 0, rate: 3000, why: 'a burst counts as spread over one second' },
  {
    passed: [[0, 3000]],
    at: 3000,
    rate: 1000,
    why: 'the rate falls with the time since the oldest sample',
  },
  {
    passed: [
      [0, 500],
      [900, 500],
      [1800, 4000],
    ],
    at: 2000,
    rate: 2500,
    why: 'all bytes since the oldest sample count',
  },
  {
    passed: [
      [0, 9000],
      [8000, 4000],
    ],
    at: 12_000,
    rate: 1000,
    why: 'samples older than the window do not count',
  },
  { passed: [[0, 9000]], at: 12_000, rate: 0, why: 'the last sample has left the window' },
])('bytes a second: $why', ({ passed, at, rate }) => {
  const window = new RateWindow({ count: 11, lengthMs: 1000 })
  for (const [time, bytes] of passed) window.record(bytes!, time!)
  expect(window.bytesPerSecond(at)).toBe(rate)
})

test.each([
  { list: [], held: false, why: 'the list is empty' },
  { list: ['*'], held: true, why: '* covers every replica' },
  { list: ['1:2', ' 3:4 '], held: true, why: 'the list has this partition and broker' },
  {
    list: ['3:2', '1:4', '33:4', '3:44'],
    held: false,
    why: 'partition and broker must both match',
  },
])('a throttled replica: $why', ({ list, held }) => {
  expect(isThrottledReplica(list, { partition: 3, brokerId: 4 })).toBe(held)
})
