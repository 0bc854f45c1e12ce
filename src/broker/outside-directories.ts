/**
 * Remembers the log directories that a local broker has used outside its cluster's `data`. An
 * override ends when the broker stops, but `jackdaw reset` must still say where the records remain.
 */
import type { Disk } from '../host/disk.ts'
import { formatChecked, readChecked } from '../log/directories/checked-json.ts'
import { logDirectoriesPath } from './history-files.ts'

export const readOutsideDirectories = (disk: Disk, historyPath: string): readonly string[] =>
  readChecked<{ directories: string[] }>(disk, logDirectoriesPath(historyPath))?.directories ?? []

export function noteOutsideDirectories(
  disk: Disk,
  historyPath: string,
  used: readonly string[],
): void {
  try {
    const known = readOutsideDirectories(disk, historyPath)
    const directories = [...new Set([...known, ...used])]
    if (directories.length > known.length)
      disk.replaceFile(logDirectoriesPath(historyPath), formatChecked({ directories }))
  } catch {
    // A full disk must not keep the broker from starting.
  }
}
