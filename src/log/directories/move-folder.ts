/**
 * Renames a partition's directory even if the file system can't. An overlay file system without
 * `redirect_dir` answers EXDEV for a directory of a lower layer, as in a seeded container image.
 *
 * Such a directory is moved file by file. The move is recorded first, and a start finishes it
 * before it opens a log, so the broker never uses half a directory. Moves are synchronous, so one
 * record for each log directory is enough.
 */

import { dirname } from 'node:path'
import type { Disk } from '../../host/disk.ts'
import { formatChecked, readChecked } from './checked-json.ts'
import { moveFile } from './names.ts'

/** Both are names in the same log directory, which may be moved itself before the next start. */
export interface FolderMove {
  readonly from: string
  readonly to: string
  /** Moving a file copies it out of the lower layer, so unwanted files are removed in place. */
  readonly isDiscarded?: boolean
}

export function moveFolder(disk: Disk, directory: string, move: FolderMove): void {
  try {
    disk.rename(`${directory}/${move.from}`, `${directory}/${move.to}`)
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EXDEV') throw error
    disk.replaceFile(`${directory}/${moveFile}`, formatChecked(move))
    moveFiles(disk, directory, move)
  }
}

export function finishInterruptedMove(disk: Disk, directory: string): void {
  const move = readChecked<FolderMove>(disk, `${directory}/${moveFile}`)
  if (move !== null) moveFiles(disk, directory, move)
}

/** Each step can be repeated. */
function moveFiles(disk: Disk, directory: string, move: FolderMove): void {
  const [from, to] = [`${directory}/${move.from}`, `${directory}/${move.to}`]
  if (!move.isDiscarded && disk.stat(from) !== null) moveEntries(disk, from, to)
  disk.removeTree(from)
  disk.syncDirectory(directory)
  // The name may be reused next, so a power failure must not bring the record back.
  disk.remove(`${directory}/${moveFile}`)
  disk.syncDirectory(directory)
}

function moveEntries(disk: Disk, from: string, to: string): void {
  disk.makeDirectory(to)
  disk.syncDirectory(dirname(to))
  for (const { name, isDirectory } of disk.list(from)) {
    if (isDirectory) moveEntries(disk, `${from}/${name}`, `${to}/${name}`)
    else disk.rename(`${from}/${name}`, `${to}/${name}`)
  }
  disk.syncDirectory(to)
}
