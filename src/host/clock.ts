/** Cancels a timer. Does nothing if the timer has fired or was cancelled before. */
export type Cancel = () => void

/** The only access to time. test/sim has a simulated clock. */
export interface Clock {
  /** Milliseconds since the epoch, as an integer. */
  now(): number
  /** Milliseconds on a clock that never goes back. Only differences have a meaning. */
  monotonic(): number
  /**
   * Runs once, after `delayMs` at the earliest. A pending timer does not keep the process alive,
   * unless `keepAlive` is set.
   */
  schedule(delayMs: number, run: () => void, options?: { keepAlive?: boolean }): Cancel
}

/** Resolves after `delayMs`. The process stays alive until then. */
export function pause(clock: Clock, delayMs: number): Promise<void> {
  return new Promise((resolve) => {
    clock.schedule(delayMs, resolve, { keepAlive: true })
  })
}

/**
 * Calls `check` until it returns true. Resolves with false if the time runs out first. `check` is
 * called at least once.
 */
export async function pollUntil(
  clock: Clock,
  check: () => boolean | Promise<boolean>,
  { timeoutMs, intervalMs }: { readonly timeoutMs: number; readonly intervalMs: number },
): Promise<boolean> {
  const deadline = clock.monotonic() + timeoutMs
  while (!(await check())) {
    if (clock.monotonic() >= deadline) return false
    await pause(clock, intervalMs)
  }
  return true
}

/**
 * Takes all steps. Lets the event loop continue after each `sliceMs`, so that the broker answers
 * requests meanwhile.
 */
export async function takeInSlices(
  steps: Iterable<unknown>,
  { clock, sliceMs }: { readonly clock: Clock; readonly sliceMs: number },
): Promise<void> {
  let sliceEnds = clock.monotonic() + sliceMs
  for (const _ of steps) {
    if (clock.monotonic() < sliceEnds) continue
    await pause(clock, 0)
    sliceEnds = clock.monotonic() + sliceMs
  }
}

// Node fires a timer with a longer delay at once.
const delayMsMax = 2 ** 31 - 1

export const systemClock: Clock = {
  now: () => Date.now(),
  // `performance` would take a millisecond to load.
  monotonic() {
    const [seconds, nanoseconds] = process.hrtime()
    return seconds * 1000 + nanoseconds / 1e6
  },
  schedule(delayMs, run, { keepAlive = false } = {}) {
    const timer = setTimeout(run, Math.min(Math.max(delayMs, 0), delayMsMax))
    if (!keepAlive) timer.unref()
    return () => clearTimeout(timer)
  },
}
