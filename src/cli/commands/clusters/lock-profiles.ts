import { dirname, join } from 'node:path'
import { refused } from '../../../compat/tool-error.ts'
import { pause } from '../../../host/clock.ts'
import { type DirectoryLock, DirectoryLocked } from '../../../host/directory-lock.ts'
import { systemDisk } from '../../../host/disk.ts'
import { UnixSocketsDenied } from '../../../host/unix-sockets.ts'
import { clustersFile } from '../../connect/settings/named-clusters.ts'
import type { Machine } from '../../run/machine.ts'

const timeoutMs = 30_000
const retryMs = 10
const ownerOnly = 0o700

/** Runs a change of the profiles, which reads and replaces their file, while no other one does. */
export async function withLockedProfiles<T>(machine: Machine, change: () => T): Promise<T> {
  const lock = await lockProfiles(machine)
  try {
    return change()
  } finally {
    lock?.release()
  }
}

/** Null in a sandbox that permits no lock. The profiles must still be editable there. */
async function lockProfiles({ env, clock }: Machine): Promise<DirectoryLock | null> {
  // On some systems the file's own folder is also a cluster's home, which is locked for long.
  const folder = join(dirname(clustersFile(env)), 'clusters.lock')
  systemDisk.makeDirectory(folder, ownerOnly)
  const deadline = clock.monotonic() + timeoutMs
  for (;;) {
    try {
      return systemDisk.lock(folder)
    } catch (error) {
      if (error instanceof UnixSocketsDenied) return null
      if (!(error instanceof DirectoryLocked)) throw error
      if (clock.monotonic() > deadline) throw refused(error.message)
    }
    await pause(clock, retryMs)
  }
}
