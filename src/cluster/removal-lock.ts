/** Locks a home for its removal. The lock is a file, so a full disk must first give up the reserves. */
import { releaseReserve } from '../broker/recovery/free-space.ts'
import { findKind } from '../host/files.ts'
import { ClusterError } from './brokers.ts'
import type { LocalCluster } from './local-cluster.ts'
import { findLogDirectories } from './own-files.ts'
import { withHome } from './start.ts'
import { describeFullDisk, isFullDisk } from './start-failure.ts'

/** `remove` must be safe to repeat. */
export async function withRemovalLock<T>(
  { host, home }: LocalCluster,
  remove: () => Promise<T>,
): Promise<T> {
  try {
    return await withHome(host, home, remove)
  } catch (error) {
    if (!isFullDisk(error)) throw error
  }
  for (const directory of findLogDirectories(host.disk, home)) {
    // A link may lead to another cluster's reserve.
    if (findKind(directory) === 'directory') releaseReserve(host.disk, directory)
  }
  return withHome(host, home, remove).catch((error) => {
    if (!isFullDisk(error)) throw error
    throw new ClusterError(
      `${describeFullDisk(error, home.root)}\nFree some space on it, and run the command again.`,
      { cause: error },
    )
  })
}
