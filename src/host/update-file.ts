import { UserError } from '../base/user-error.ts'
import { pause, systemClock } from './clock.ts'
import { type DirectoryLock, DirectoryLocked } from './directory-lock.ts'
import type { Disk } from './disk.ts'
import { UnixSocketsDenied } from './unix-sockets.ts'

const timeoutMs = 30_000
const retryMs = 10
const ownerOnlyFolder = 0o700

/** Each file has its own lock, because its directory may be a home, which is locked for long. */
export const updateLockPath = (path: string): string => path.replace(/(\.json)?$/, '.lock')

/**
 * Replaces a file that several processes change. `change` runs under the file's lock, and must read
 * the file itself before it returns the new text.
 */
export async function updateFile(
  disk: Disk,
  path: string,
  change: () => string,
  permissions?: number,
): Promise<void> {
  const lock = await takeLock(disk, updateLockPath(path))
  try {
    disk.replaceFile(path, Buffer.from(change()), permissions)
  } finally {
    lock?.release()
  }
}

/** Null in a sandbox that permits no lock. The file must still be editable there. */
async function takeLock(disk: Disk, folder: string): Promise<DirectoryLock | null> {
  disk.makeDirectory(folder, ownerOnlyFolder)
  const deadline = systemClock.monotonic() + timeoutMs
  for (;;) {
    try {
      return disk.lock(folder)
    } catch (error) {
      if (error instanceof UnixSocketsDenied) return null
      if (!(error instanceof DirectoryLocked)) throw error
      if (systemClock.monotonic() > deadline) throw new UserError(error.message)
    }
    await pause(systemClock, retryMs)
  }
}
