import { expect, test } from 'vitest'
import { unlessStuck } from '../../src/cli/run/unless-stuck.ts'
import { pause } from '../../src/host/clock.ts'
import { play } from '../client/support/time.ts'
import { SimClock } from '../sim/clock.ts'

test.each<[string, boolean, (ms: number) => boolean, boolean]>([
  ['is stuck without a signal', false, () => true, true],
  ['is slow after a signal', true, () => false, true],
  ['reconnects again and again after a signal', true, (ms) => ms % 2000 < 1500, true],
  ['is stuck after a signal', true, () => true, false],
  ['gets stuck long after a signal', true, (ms) => ms > 4000, false],
])('work that %s', async (_, hasSignal, isStuckAt, ended) => {
  const clock = new SimClock()
  const stop = new AbortController()
  const isStuck = () => isStuckAt(clock.monotonic())
  const outcome = unlessStuck(pause(clock, 8000), { stop: stop.signal, clock, isStuck })
  if (hasSignal) stop.abort()
  expect(await play(clock, outcome)).toMatchObject({ ended })
})
