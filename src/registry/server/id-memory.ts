import type { Disk } from '../../host/disk.ts'
import type { HighestIds } from '../core/state.ts'

/**
 * The highest ids that clients may know. A rollback can remove their schemas from the topic while
 * no registry runs.
 */
export interface IdMemory {
  read(): HighestIds
  write(ids: HighestIds): void
}

export const idMemory = (disk: Disk, path: string): IdMemory => ({
  read: () =>
    new Map(
      disk.stat(path) === null ? [] : JSON.parse(Buffer.from(disk.readFile(path)).toString()),
    ),
  write(ids) {
    disk.writeFile(`${path}.tmp`, Buffer.from(JSON.stringify([...ids])))
    disk.rename(`${path}.tmp`, path)
  },
})
