import { sep } from 'node:path'
import { systemClock } from './clock.ts'
import type { DirectoryLock } from './directory-lock.ts'
import type { Disk, File } from './disk.ts'

/** A check costs more than most operations, so those in quick succession share one. */
const pathCheckMaxAgeMs = 1
/** A write to an open file can't spoil another directory. */
export const writeCheckMaxAgeMs = 100

export interface GuardedDisk extends Disk {
  /** Checks the locks now, for a change that doesn't go through this disk. */
  verifyLocks(): void
}

/**
 * A disk that checks its locks before it changes anything, and refuses paths in a directory that it
 * has lost. A timer isn't enough: a process that resumes handles requests before its timers.
 *
 * `onLost` is called before the operation goes on, so it may end the process.
 */
export function guardLocks(
  disk: Disk,
  onLost: (directory: string, error: Error) => void,
): GuardedDisk {
  const locks = new Set<DirectoryLock>()
  const losses = new Map<string, Error>()
  let checkedAt = 0

  function verifyLocks(): void {
    checkedAt = systemClock.monotonic()
    for (const lock of locks) lock.verify?.()
  }

  function refuseLost(path: string): void {
    for (const [directory, error] of losses) {
      if (path === directory || path.startsWith(directory + sep)) throw error
    }
  }

  function guard<Rest extends unknown[], Result>(change: (path: string, ...rest: Rest) => Result) {
    return (path: string, ...rest: Rest): Result => {
      if (systemClock.monotonic() - checkedAt > pathCheckMaxAgeMs) verifyLocks()
      refuseLost(path)
      return change(path, ...rest)
    }
  }

  function guardWrites(file: File, path: string): File {
    const write = file.write.bind(file)
    file.write = (bytes, position) => {
      if (systemClock.monotonic() - checkedAt > writeCheckMaxAgeMs) verifyLocks()
      refuseLost(path)
      write(bytes, position)
    }
    return file
  }

  const isStillWanted = guard((_path, isWanted: () => boolean) => isWanted())
  const removeTreeLater = guard(disk.removeTreeLater)
  return {
    ...disk,
    verifyLocks,
    open: guard((path, mode) => guardWrites(disk.open(path, mode), path)),
    writeFile: guard(disk.writeFile),
    replaceFile: guard(disk.replaceFile),
    replaceFileLater: async (path, bytes, isWanted) =>
      guard(disk.replaceFileLater)(path, bytes, () => isStillWanted(path, isWanted)),
    rename: guard((from, to) => {
      refuseLost(to)
      disk.rename(from, to)
    }),
    remove: guard(disk.remove),
    removeTree: guard(disk.removeTree),
    removeTreeLater: async (path) => removeTreeLater(path),
    makeDirectory: guard(disk.makeDirectory),
    setModified: guard(disk.setModified),
    lock(directory, tellOwner) {
      const lock = disk.lock(directory, (error) => {
        losses.set(directory, error)
        onLost(directory, error)
        // The owner closes its files, which must not happen in the middle of an operation.
        queueMicrotask(() => tellOwner?.(error))
      })
      locks.add(lock)
      return lock
    },
  }
}
