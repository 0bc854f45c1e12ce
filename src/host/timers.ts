/**
 * The timers behind `systemClock`, and behind the other waits of code that the library runs. They
 * are the global ones, unless the library has replaced them (real-timers.ts).
 */

/** Cancels a timer. Does nothing if the timer has fired or was cancelled before. */
export type Cancel = () => void

export interface Timers {
  /** Milliseconds on a clock that never goes back. */
  monotonic(): number
  runAfter(delayMs: number, run: () => void, keepAlive: boolean): Cancel
  /** It doesn't keep the process alive. */
  runEvery(intervalMs: number, run: () => void): Cancel
  /** Runs once the event loop has handled the pending I/O. */
  runAfterIo(run: () => void): void
}

export const timers: Timers = {
  // `performance` would take a millisecond to load.
  monotonic() {
    const [seconds, nanoseconds] = process.hrtime()
    return seconds * 1000 + nanoseconds / 1e6
  },
  runAfter(delayMs, run, keepAlive) {
    const timer = setTimeout(run, delayMs)
    if (!keepAlive) timer.unref()
    return () => clearTimeout(timer)
  },
  runEvery(intervalMs, run) {
    const timer = setInterval(run, intervalMs).unref()
    return () => clearInterval(timer)
  },
  runAfterIo: (run) => void setImmediate(run),
}
