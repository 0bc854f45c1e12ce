import { expect, test } from 'vitest'
import { Pace, parseRate } from '../../../src/cli/time/pace.ts'
import { SimClock } from '../../sim/clock.ts'

/** The time of each record, if every wait takes `lateMs` longer than it should. */
function listTimes(rate: number, count: number, lateMs: (index: number) => number = () => 0) {
  const clock = new SimClock()
  const pace = new Pace(clock, rate)
  const times: number[] = []
  while (times.length < count) {
    if (pace.waitMs > 0) clock.advance(pace.waitMs + lateMs(times.length))
    times.push(...Array(pace.admit(count - times.length)).fill(clock.monotonic()))
  }
  return times
}

test.each([
  [5, [0, 200, 400, 600]],
  [0.5, [0, 2000, 4000, 6000]],
  [3, [0, 334, 667, 1000]],
  [2000, [0, 1, 1, 2]],
])('at a rate of %d, records pass at %j', (rate, times) => {
  expect(listTimes(rate, 4)).toEqual(times)
})

test.each([10, 1000, 50_000])('late timers do not lower a rate of %d', (rate) => {
  const times = listTimes(rate, 2 * rate + 1, () => 3)
  expect(times.at(-1)).toBeGreaterThanOrEqual(2000)
  expect(times.at(-1)).toBeLessThanOrEqual(2004)
})

test('a stall is not made up for', () => {
  const times = listTimes(10, 5, (index) => (index === 2 ? 5000 : 0))
  expect(times).toEqual([0, 100, 5200, 5300, 5400])
})

test.each([
  '10',
  '0.5',
  '.5',
  '1000000',
  '0.016666666666666666',
  '.01666666666666666666',
  '1.15e-05',
])('%s is a rate', (text) => {
  expect(parseRate(text)).toBe(Number(text))
})

test.each(['0', '0.0', '-1', '', 'fast', '5/s', '1e3', 'Infinity', '0x10'])(
  '"%s" is refused as a rate',
  (text) => {
    expect(() => parseRate(text)).toThrow('--rate must be a positive number')
  },
)
