import type { Disk } from '../../host/disk.ts'
import { parseFolder, reserveFile } from '../../log/directories/names.ts'
import { isForeignDirectory } from '../../log/directories/partition-proof.ts'

/** Removes the deleted partitions and the reserve from the log directory of a stopped broker. */
export function freeSpace(disk: Disk, directory: string): void {
  if (!disk.stat(directory)?.isDirectory) return
  for (const name of disk.names(directory)) {
    const path = `${directory}/${name}`
    if (name === reserveFile) disk.remove(path)
    if (parseFolder(name)?.state !== 'delete' || !disk.stat(path)?.isDirectory) continue
    if (!isForeignDirectory(disk, path)) disk.removeTree(path)
  }
}

/** Safe while the broker runs, because it doesn't keep the file open. */
export const releaseReserve = (disk: Disk, directory: string): void =>
  disk.remove(`${directory}/${reserveFile}`)
