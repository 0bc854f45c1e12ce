import { vi } from 'vitest'

/** A time limit that only ends a test that would hang. */
export const hangTimeoutMs = 90_000

/** Repeats `check` until it doesn't throw. */
export const until = <T>(check: () => T | Promise<T>): Promise<T> =>
  vi.waitFor(check, { timeout: hangTimeoutMs, interval: 5 })
