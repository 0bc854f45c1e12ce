/**
 * For tests with real sockets or files, whose result must not change if a busy machine pauses the
 * process. A test without real I/O uses a SimClock instead.
 */
import { Socket } from 'node:net'
import { onTestFinished, vi } from 'vitest'
import { type Clock, systemClock } from '../../src/host/clock.ts'
import { hangTimeoutMs } from './until.ts'

/** Its timers run, but no time passes between two readings of `monotonic`. */
export const frozenClock: Clock = { ...systemClock, monotonic: () => 0 }

/** A shorter timer is a back-off or a poll, which the test has to wait for. */
const timeoutMsMin = 1000

const extend = (delayMs = 0): number =>
  delayMs < timeoutMsMin ? delayMs : Math.max(delayMs, hangTimeoutMs)

/** During the current test, a timeout of a second or more only expires if something hangs. */
export function extendTimeouts(): void {
  const setTimer = globalThis.setTimeout
  const setSocketTimeout = Socket.prototype.setTimeout
  const timers = vi
    .spyOn(globalThis, 'setTimeout')
    .mockImplementation((run, delayMs, ...args) => setTimer(run, extend(delayMs), ...args))
  const sockets = vi.spyOn(Socket.prototype, 'setTimeout')
  sockets.mockImplementation(function (this: Socket, timeoutMs, onTimeout) {
    return setSocketTimeout.call(this, extend(timeoutMs), onTimeout)
  })
  onTestFinished(() => {
    timers.mockRestore()
    sockets.mockRestore()
  })
}
