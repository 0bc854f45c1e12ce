import { type Cancel, timers } from './timers.ts'

export type { Cancel }

/** The only access to time. test/sim has a simulated clock. */
export interface Clock {
  /** Milliseconds since the epoch, as an integer. */
  now(): number
  /** Milliseconds on a clock that never goes back. Only differences have a meaning. */
  monotonic(): number
  /** Runs once, after `delayMs` at the earliest, unless `mayRunEarly` is set. */
  schedule(delayMs: number, run: () => void, options?: TimerOptions): Cancel
}

export interface TimerOptions {
  /** Whether the pending timer keeps the process alive. */
  readonly keepAlive?: boolean
  /**
   * For periodic work: the timer may run up to `beatMs` early, so that it shares a wake-up with
   * others. It never runs later because of this, and doesn't keep the process alive.
   */
  readonly mayRunEarly?: boolean
}

/** The interval of a local cluster's heartbeats and fetches, which therefore stays as it is. */
export const beatMs = 500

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
  {
    timeoutMs,
    intervalMs,
  }: { readonly timeoutMs: number; readonly intervalMs: number | ((waitedMs: number) => number) },
): Promise<boolean> {
  const began = clock.monotonic()
  while (!(await check())) {
    const now = clock.monotonic()
    if (now >= began + timeoutMs) return false
    await pause(clock, typeof intervalMs === 'number' ? intervalMs : intervalMs(now - began))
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
  monotonic: () => timers.monotonic(),
  schedule(delayMs, run, { keepAlive = false, mayRunEarly = false } = {}) {
    const cancel = mayRunEarly ? scheduleOnBeat(delayMs, run) : null
    return cancel ?? timers.runAfter(Math.min(Math.max(delayMs, 0), delayMsMax), run, keepAlive)
  },
}

/**
 * The timers that wait for each beat. Processes share the monotonic clock, so the brokers of one
 * machine have the same beats, and most of their messages arrive while they're awake anyway.
 */
const beats = new Map<number, { readonly runs: Set<() => void>; readonly cancel: Cancel }>()
let lastBeat = 0

/** Null if there is no beat within the delay. */
function scheduleOnBeat(delayMs: number, run: () => void): Cancel | null {
  // Node's timers may fire a fraction of a millisecond early.
  const now = Math.max(systemClock.monotonic(), lastBeat)
  const at = Math.floor((now + delayMs) / beatMs) * beatMs
  if (at <= now) return null
  let beat = beats.get(at)
  if (beat === undefined) {
    const runs = new Set<() => void>()
    const cancel = systemClock.schedule(Math.ceil(at - systemClock.monotonic()), () => {
      beats.delete(at)
      lastBeat = Math.max(lastBeat, at)
      for (const due of runs) due()
    })
    beat = { runs, cancel }
    beats.set(at, beat)
  }
  const { runs, cancel } = beat
  // The same function may be scheduled twice.
  const own = () => run()
  runs.add(own)
  return () => {
    runs.delete(own)
    if (runs.size > 0 || beats.get(at) !== beat) return
    cancel()
    beats.delete(at)
  }
}

/** Waits without returning to the event loop. */
export function block(ms: number): void {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms)
}
