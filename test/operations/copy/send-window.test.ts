import { expect, test } from 'vitest'
import { transactionTimeoutMs } from '../../../src/operations/copy/journal.ts'
import { SendWindow, windowBytesMax } from '../../../src/operations/copy/send-window.ts'

/** Sends a full window at a time, against a quota that allows a burst of ten seconds. */
function simulate(bytesPerSecond: number): { longestMs: number; size: number } {
  const window = new SendWindow()
  let [now, sent, longestMs] = [0, 0, 0]
  for (let round = 0; round < 200; round++) {
    const size = window.sizeAt(now)
    sent += size
    window.noteDelivered(size, now)
    const waitMs = Math.max(1, (1000 * sent) / bytesPerSecond - 10_000 - now)
    longestMs = Math.max(longestMs, waitMs)
    now += waitMs
  }
  return { longestMs, size: window.sizeAt(now) }
}

test.each([1000, 10_000, 80_000, 1_000_000])(
  'at %i bytes per second, the target takes a window well before the transaction times out',
  (rate) => {
    expect(simulate(rate).longestMs).toBeLessThan(transactionTimeoutMs / 3)
  },
)

test('without a quota, the window opens fully', () => {
  expect(simulate(Number.POSITIVE_INFINITY).size).toBe(windowBytesMax)
})
