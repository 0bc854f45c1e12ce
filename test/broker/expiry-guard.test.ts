import { expect, test } from 'vitest'
import { ExpiryGuard } from '../../src/broker/expiry/expiry-guard.ts'
import { SimClock } from '../sim/clock.ts'

const minuteMs = 60_000
const weekMs = 7 * 24 * 60 * minuteMs

/** The same disk, for several starts of a broker. */
function newMachine({
  path = 'last-run' as string | null,
  keepBefore = undefined as string | undefined,
} = {}) {
  let file: Uint8Array = new Uint8Array()
  const disk = {
    readFile: () => file,
    writeFile: (_: string, bytes: Uint8Array) => {
      file = bytes
    },
  }
  const logger = { debug() {}, info() {}, warn() {}, error() {} }
  return (now: number, isRestart = true) => {
    const clock = new SimClock(now)
    const guard = new ExpiryGuard({ clock, disk, logger, path, keepBefore: () => keepBefore })
    guard.start({ isRestart })
    return { clock, guard }
  }
}

test.each([
  { stoppedMs: 2 * weekMs, retentionMs: 1000, isKept: true, why: 'a long stop keeps everything' },
  { stoppedMs: 1000, retentionMs: weekMs, isKept: true, why: 'a restart keeps long-lived data' },
  {
    stoppedMs: 1000,
    retentionMs: 1000,
    isKept: false,
    why: 'a restart leaves short retention alone',
  },
  {
    stoppedMs: -minuteMs * 60,
    retentionMs: 1000,
    isKept: false,
    why: 'a clock that goes back is no break',
  },
])('$why, for 15 minutes at most', ({ stoppedMs, retentionMs, isKept }) => {
  const start = newMachine()
  expect(start(weekMs, false).guard.keeps(0, retentionMs), 'in a new cluster').toBe(false)
  const { clock, guard } = start(weekMs + stoppedMs)
  clock.advance(14 * minuteMs)
  expect(guard.keeps(0, retentionMs)).toBe(isKept)
  expect(guard.keeps(clock.now() - 2000, retentionMs), 'written since').toBe(false)
  clock.advance(minuteMs)
  expect(guard.keeps(0, retentionMs)).toBe(false)
})

test('a restart during the grace period does not shorten it', () => {
  const start = newMachine()
  start(weekMs, false)
  const { clock } = start(3 * weekMs)
  clock.advance(2 * minuteMs)
  expect(start(clock.now()).guard.keeps(0, 1000)).toBe(true)
})

test('a broker outside a local cluster grants no grace period', () => {
  const start = newMachine({ path: null })
  start(weekMs, false)
  expect(start(3 * weekMs).guard.keeps(0, weekMs)).toBe(false)
})

test.each([
  ['1970-01-01T00:00:05Z', [true, false]],
  ['yesterday', [true, true]],
])('jackdaw.keep.before=%s keeps older data for good', (keepBefore, expected) => {
  const { guard } = newMachine({ keepBefore })(weekMs, false)
  expect([guard.keeps(5000, 1), guard.keeps(5001, 1)]).toEqual(expected)
})
