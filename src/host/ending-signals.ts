/** The signals that ask this process to end, and listeners that don't keep it from ending. */
import { fstatSync, readSync, statSync } from 'node:fs'
import { constants } from 'node:os'
import { isWindows } from './platform.ts'

export type EndingSignal = 'SIGHUP' | 'SIGINT' | 'SIGTERM'

const signalExitCode = 128
/** The listeners that don't end the work in an orderly way. */
const passiveListeners = new WeakSet<object>()
let ignoresHangUp = false

/** Whether `ignoreHangUpUnderNohup` has found `nohup`. */
export const isIgnoringHangUp = (): boolean => ignoresHangUp

export const listEndingSignals = (): EndingSignal[] =>
  ignoresHangUp ? ['SIGINT', 'SIGTERM'] : ['SIGHUP', 'SIGINT', 'SIGTERM']

/** The signals at which the running command ends its work in an orderly way. */
export const listHandledSignals = (): EndingSignal[] =>
  listEndingSignals().filter((signal) =>
    process.listeners(signal).some((listener) => !passiveListeners.has(listener)),
  )

/** Call it before anything listens to signals. */
export function ignoreHangUpUnderNohup(): void {
  if (ignoresHangUp || !isUnderNohup()) return
  ignoresHangUp = true
  process.on('SIGHUP', () => {})
}

/**
 * Node.js resets ignored signals at start-up, so the only trace of `nohup` is on standard input:
 * GNU's replaces a terminal there with a /dev/null that is open for writing only.
 */
function isUnderNohup(): boolean {
  if (isWindows) return false
  try {
    const input = fstatSync(0)
    // A read would take a byte from any other input, or wait for one.
    if (!input.isCharacterDevice() || input.rdev !== statSync('/dev/null').rdev) return false
    readSync(0, Buffer.alloc(1))
    return false
  } catch (error) {
    const { code, syscall } = error as NodeJS.ErrnoException
    return code === 'EBADF' && syscall === 'read'
  }
}

/**
 * Calls `notify` at the first signal, which then has its usual effect. `isFatal` says that nothing
 * handles the signal, so that the process dies next. Returns a function that stops listening.
 */
export function watchSignals(notify: (isFatal: boolean) => void): () => void {
  const signals = listEndingSignals()
  const stopListening = () => {
    for (const signal of signals) process.off(signal, take)
  }
  const take = (signal: NodeJS.Signals) => {
    stopListening()
    const isFatal = process.listenerCount(signal) === 0
    notify(isFatal)
    if (isFatal) endWith(signal)
  }
  passiveListeners.add(take)
  for (const signal of signals) process.prependListener(signal, take)
  return stopListening
}

export function endWith(signal: NodeJS.Signals): never {
  process.removeAllListeners(signal)
  // A shell only stops its script if the signal itself has ended the process.
  if (!isWindows) process.kill(process.pid, signal)
  // The first process of a container ignores signals that it doesn't handle.
  process.exit(signalExitCode + constants.signals[signal])
}
