import type { Disk } from '../../host/disk.ts'
import { reserveFile } from '../../log/directories/disk-space.ts'
import { parseFolder } from '../../log/directories/names.ts'

/** Removes the deleted partitions and the reserve from the log directory of a stopped broker. */
export function freeSpace(disk: Disk, directory: string): void {
  if (!disk.stat(directory)?.isDirectory) return
  for (const name of disk.names(directory)) {
    if (name === reserveFile || parseFolder(name)?.state === 'delete') {
      disk.removeTree(`${directory}/${name}`)
    }
  }
}
