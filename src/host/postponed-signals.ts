import { deferred } from '../base/deferred.ts'
import { endWith, listEndingSignals, watchSignals } from './ending-signals.ts'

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
  for (const signal of listEndingSignals()) {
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
  const stopListening = watchSignals(notify)
  try {
    return await work()
  } finally {
    stopListening()
  }
}
