import type { Disk, File } from './disk.ts'
import { hasErrorCode } from './system-errors.ts'

export const isQuotaSpent = (error: unknown): boolean => hasErrorCode(error, 'EDQUOT')

/** Whether the error or its cause says that the disk is full, or the user's quota is spent. */
export const isDiskFull = (error: unknown): boolean =>
  hasErrorCode(error, 'ENOSPC') || isQuotaSpent(error)

/**
 * A disk that repeats a write once if it finds no room and `freeSpace` makes some. A failed sync is
 * never repeated, because the kernel may have dropped the data.
 */
export function retryWhenFull(disk: Disk, freeSpace: () => boolean): Disk {
  function retry<Args extends unknown[], Result>(write: (...args: Args) => Result) {
    return (...args: Args): Result => {
      try {
        return write(...args)
      } catch (error) {
        const isSync = /sync/.test((error as NodeJS.ErrnoException).syscall ?? '')
        if (!isDiskFull(error) || isSync || !freeSpace()) throw error
        return write(...args)
      }
    }
  }
  const open = retry(disk.open)
  return {
    ...disk,
    open(path, mode): File {
      const file = open(path, mode)
      file.write = retry(file.write.bind(file))
      return file
    },
    writeFile: retry(disk.writeFile),
    replaceFile: retry(disk.replaceFile),
    rename: retry(disk.rename),
    makeDirectory: retry(disk.makeDirectory),
  }
}
