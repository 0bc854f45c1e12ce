/** Timers for the library, which shares its process with tests that may fake the global ones. */
import { Socket } from 'node:net'
import nodeTimers from 'node:timers'
import { type Cancel, type Timers, timers } from './timers.ts'

/** Makes this process's waits and timeouts ignore fake timers. The wall clock stays as it is. */
export function keepRealTime(): void {
  Object.assign(timers, createRealTimers())
}

function createRealTimers(): Timers {
  const { setTimeout, clearTimeout, setImmediate } = nodeTimers
  const runOnTimer: Timers['runAfter'] = (delayMs, run, keepAlive) => {
    const timer = setTimeout(run, delayMs)
    if (!keepAlive) timer.unref()
    return () => clearTimeout(timer)
  }
  const runAfter = isFake(setTimeout, 'setTimeout') ? runOnSocket : runOnTimer
  return {
    // Fake timers replace `process.hrtime` and `performance.now`, but not this.
    monotonic: () => process.uptime() * 1000,
    runAfter,
    runEvery(intervalMs, run) {
      const tick = () => {
        cancel = runAfter(intervalMs, tick, false)
        run()
      }
      let cancel = runAfter(intervalMs, tick, false)
      return () => cancel()
    },
    runAfterIo: (run) =>
      void (isFake(setImmediate, 'setImmediate') ? runAfter(0, run, true) : setImmediate(run)),
  }
}

/**
 * Sinon and `node:test` also replace the functions of `node:timers`, and may have done so before the
 * library is loaded. Sinon's have a `clock`, and those of `node:test` have other names.
 */
const isFake = (timer: { readonly name: string }, name: string): boolean =>
  timer.name !== name || 'clock' in timer

/** A socket's idle timeout uses Node's internal timers, which no test can replace. */
function runOnSocket(delayMs: number, run: () => void, keepAlive: boolean): Cancel {
  // That timeout never keeps the process alive, but an open port does.
  const channel = keepAlive ? new MessageChannel() : null
  channel?.port1.ref()
  const fire = () => {
    cancel()
    run()
  }
  // A timeout of 0 would turn it off.
  const socket = new Socket().setTimeout(Math.max(delayMs, 1), fire)
  // Turning it off would call a fake `clearTimeout`, if `node:net` was loaded after the fakes.
  const cancel = () => {
    socket.off('timeout', fire)
    channel?.port1.close()
  }
  return cancel
}
