/**
 * Virus scanners, indexers and other readers hold files for a moment. libuv reports the resulting
 * ERROR_ACCESS_DENIED as EPERM and ERROR_SHARING_VIOLATION as EBUSY (src/win/error.c). A directory
 * isn't empty until the last handle of a deleted file is closed.
 */
import { block } from '../clock.ts'

const transientCodes = ['EPERM', 'EBUSY', 'ENOTEMPTY']

const stepMsMax = 100

export const isTransient = (error: unknown): boolean =>
  transientCodes.includes((error as NodeJS.ErrnoException).code ?? '')

/** Blocks between attempts, because callers rely on the order of their file operations. */
export function retry<T>(attempt: () => T, { patienceMs = 5000, wait = block } = {}): T {
  for (let waitedMs = 0; ; ) {
    try {
      return attempt()
    } catch (error) {
      if (!isTransient(error) || waitedMs >= patienceMs) throw error
    }
    const stepMs = Math.min(waitedMs + 1, stepMsMax)
    wait(stepMs)
    waitedMs += stepMs
  }
}
