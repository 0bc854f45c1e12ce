/** Writes a file into a directory that belongs to the user, and loses none of the user's files. */
import { basename, dirname, join } from 'node:path'
import type { Disk } from './disk-interface.ts'
import { findKind } from './files.ts'
import type { Random } from './random.ts'

interface Replacement {
  readonly permissions: number
  /** Renames the existing file to `NAME.bak` or `NAME.bak.N` instead of overwriting it. */
  readonly keepsExisting: boolean
  /** Reports that rename at once, because a later step may fail. */
  readonly warn: (sentence: string) => void
}

/** The caller syncs the directory. */
export function replaceWithBackup(
  { disk, random }: { readonly disk: Disk; readonly random: Random },
  path: string,
  text: string,
  { permissions, keepsExisting, warn }: Replacement,
): void {
  // `replaceFile` on the path itself would delete a user's NAME.tmp.
  const staged = join(dirname(path), `.jackdaw-${Buffer.from(random.bytes(8)).toString('hex')}`)
  try {
    disk.replaceFile(staged, Buffer.from(text), permissions)
    if (keepsExisting) {
      const backup = chooseBackupPath(path)
      disk.rename(path, backup)
      warn(`renamed the existing ${path} to ${basename(backup)}`)
    }
    disk.rename(staged, path)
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
