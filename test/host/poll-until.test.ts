import { expect, test } from 'vitest'
import { pollUntil } from '../../src/host/clock.ts'
import { play, SimClock } from '../client/support/time.ts'

test.each([
  { succeedsAt: 1, timeoutMs: 0, result: true, checks: 1, why: 'checks even without any time' },
  { succeedsAt: 3, timeoutMs: 1000, result: true, checks: 3, why: 'stops at the first success' },
  { succeedsAt: 9, timeoutMs: 250, result: false, checks: 4, why: 'gives up after the deadline' },
  { succeedsAt: 4, timeoutMs: 250, result: true, checks: 4, why: 'accepts a late last check' },
])('pollUntil $why', async ({ succeedsAt, timeoutMs, result, checks }) => {
  const clock = new SimClock()
  let count = 0
  const polled = pollUntil(clock, () => ++count === succeedsAt, { timeoutMs, intervalMs: 100 })
  expect([await play(clock, polled), count]).toEqual([result, checks])
})
