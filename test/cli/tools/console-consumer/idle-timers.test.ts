import { expect, test } from 'vitest'
import {
  advanceTimers,
  startedTimers,
} from '../../../../src/cli/tools/console-consumer/idle-timers.ts'

// Each character is an empty poll of 200 ms: c while cut off.
// biome-ignore format: one row per line
test.each([
  ['a read without a timeout waits', -1, '.'.repeat(50), 'waiting'],
  ['the timeout is not reached', 1000, '....', 'waiting'],
  ['the timeout is reached', 1000, '.....', 'timeout'],
  ['a timeout of 0 ends at the first poll', 0, '.', 'timeout'],
  ['the leaders stay out for longer than a call may take', -1, 'cccc', 'cut off'],
  ['a leader that comes back starts again', -1, 'ccc.ccc', 'waiting'],
  ['a timeout replaces the limit for an outage', 5000, 'c'.repeat(20), 'waiting'],
])('%s', (_, timeoutMs, polls, expected) => {
  let timers: ReturnType<typeof advanceTimers> = startedTimers
  for (const poll of polls) {
    if (typeof timers === 'string') throw new Error(`ended too early: ${timers}`)
    timers = advanceTimers(timers, {
      timeoutMs,
      apiTimeoutMs: 600,
      isCutOff: poll === 'c',
    })
  }
  expect(typeof timers === 'string' ? timers : 'waiting').toBe(expected)
})
