import { vi } from 'vitest'

/** Repeats `check` until it doesn't throw. The time limit only ends a test that would hang. */
export const until = <T>(check: () => T | Promise<T>): Promise<T> =>
  vi.waitFor(check, { timeout: 90_000, interval: 5 })
