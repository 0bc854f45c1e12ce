import { constants } from 'node:os'
import { deferred } from '../base/deferred.ts'
import { isWindows } from './platform.ts'

const signals = ['SIGHUP', 'SIGINT', 'SIGTERM'] as const
const signalExitCode = 128

/**
 * Lets `work` clean up before a signal ends this process: the signal rejects `interrupted`, and
 * takes effect once `work` has settled. Later signals have their usual effect.
 */
export async function postponeSignals<T>(
  work: (interrupted: Promise<never>) => Promise<T>,
): Promise<T> {
  const interruption = deferred<never>()
  interruption.promise.catch(() => {})
  let received: NodeJS.Signals | undefined
  let isWorking = true
  // The listeners stay, because Node drops a pending signal when its last listener is removed.
  for (const signal of signals) {
    process.on(signal, () => {
      if (isWorking) {
        received ??= signal
        interruption.reject(new Error(`interrupted by ${signal}`))
      } else if (process.listenerCount(signal) === 1) {
        endWith(signal)
      }
    })
  }
  try {
    return await work(interruption.promise)
  } finally {
    isWorking = false
    if (received !== undefined) endWith(received)
  }
}

/** Calls `notify` if a signal arrives during `work`. The signal then has its usual effect. */
export async function noticeSignals<T>(work: () => Promise<T>, notify: () => void): Promise<T> {
  const stopListening = () => {
    for (const signal of signals) process.off(signal, take)
  }
  const take = (signal: NodeJS.Signals) => {
    stopListening()
    notify()
    if (process.listenerCount(signal) === 0) endWith(signal)
  }
  for (const signal of signals) process.prependListener(signal, take)
  try {
    return await work()
  } finally {
    stopListening()
  }
}

function endWith(signal: NodeJS.Signals): never {
  process.removeAllListeners(signal)
  // A shell only stops its script if the signal itself has ended the process.
  if (!isWindows) process.kill(process.pid, signal)
  // The first process of a container ignores signals that it doesn't handle.
  process.exit(signalExitCode + constants.signals[signal])
}
