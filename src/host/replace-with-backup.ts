/** Writes a file into a directory that belongs to the user, and loses none of the user's files. */
import { dirname, join } from 'node:path'
import type { Disk } from './disk-interface.ts'
import { findKind } from './files.ts'
import type { Random } from './random.ts'

/**
 * With `keepsExisting`, renames what has that path to `NAME.bak` or `NAME.bak.N`, and returns its
 * new path. The caller syncs the directory.
 */
export function replaceWithBackup(
  { disk, random }: { readonly disk: Disk; readonly random: Random },
  path: string,
  text: string,
  { permissions, keepsExisting }: { readonly permissions: number; readonly keepsExisting: boolean },
): string | null {
  // `replaceFile` on the path itself would delete a user's NAME.tmp.
  const staged = join(dirname(path), `.jackdaw-${Buffer.from(random.bytes(8)).toString('hex')}`)
  try {
    disk.replaceFile(staged, Buffer.from(text), permissions)
    const backup = keepsExisting ? chooseBackupPath(path) : null
    if (backup !== null) disk.rename(path, backup)
    disk.rename(staged, path)
    return backup
  } finally {
    for (const rest of [staged, `${staged}.tmp`]) disk.remove(rest)
  }
}

function chooseBackupPath(path: string): string {
  for (let count = 0; ; count++) {
    const backup = count === 0 ? `${path}.bak` : `${path}.bak.${count}`
    if (findKind(backup) === null) return backup
  }
}
