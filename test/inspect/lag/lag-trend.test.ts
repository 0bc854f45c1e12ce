import { expect, test } from 'vitest'
import { LagTrend } from '../../../src/inspect/lag/lag-trend.ts'

test.each([
  ['a rising lag with 0.2/s more consumed', 2, 10, 10.2, 'steady'],
  ['the same at a low rate', 1, 0.3, 0.45, 'steady'],
  ['a falling lag with clearly more consumed', -20, 10, 30, 'draining'],
  ['a rising lag with clearly less consumed', 20, 30, 10, 'growing'],
])('the trend of %s', (_, growthPerSecond, written, read, expected) => {
  const trend = new LagTrend()
  for (let second = 0; second <= 30; second++) {
    trend.add(second * 1000, 3000 + second * growthPerSecond)
  }
  expect(trend.pace(written, read).trend).toBe(expected)
})
