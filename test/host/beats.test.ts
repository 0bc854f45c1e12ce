import { afterEach, expect, test, vi } from 'vitest'

afterEach(() => vi.useRealTimers())

test('periodic timers share wake-ups, keep their rate, and are never late', async () => {
  // Other test files share the loaded module, which remembers the last beat of the real clock.
  vi.resetModules()
  const { beatMs, systemClock } = await import('../../src/host/clock.ts')
  vi.useFakeTimers()
  const wakeUps = new Set<number>()
  const gaps: number[] = []
  const cancels = new Map<number, () => void>()
  const repeat = (id: number) => {
    const since = systemClock.monotonic()
    const run = () => {
      wakeUps.add(systemClock.monotonic())
      gaps.push(systemClock.monotonic() - since)
      repeat(id)
    }
    cancels.set(id, systemClock.schedule(beatMs, run, { mayRunEarly: true }))
  }
  for (const id of [1, 2, 3]) {
    repeat(id)
    vi.advanceTimersByTime(70)
  }
  vi.advanceTimersByTime(10 * beatMs)
  expect([wakeUps.size, gaps.length, Math.max(...gaps)]).toEqual([10, 30, beatMs])
  for (const cancel of cancels.values()) cancel()
  expect(vi.getTimerCount()).toBe(0)
})
