import { expect, test } from 'vitest'
import { Flow } from '../../../src/inspect/watch/series.ts'

test('the rate of a group is known after its usual commit interval', () => {
  const committed = new Flow(15_000)
  for (let at = 0; at <= 4000; at += 1000) committed.add(at, 0)
  expect(committed.perSecondInJumps).toBeNull()
  for (let at = 5000; at <= 10_000; at += 1000) committed.add(at, at % 5000 === 0 ? 500 : 0)
  expect(committed.perSecondInJumps).toBe(100)
})
