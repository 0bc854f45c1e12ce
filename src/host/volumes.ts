/** What a container has mounted, and where its user may write. */
import fs from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { orNull } from '../base/or-null.ts'

export interface Mount {
  readonly mountPoint: string
  /** The directory that is mounted, as a path in its own file system. */
  readonly root: string
}

/** Oldest first, and empty on a system without /proc. See proc_pid_mountinfo(5). */
export function listMounts(): Mount[] {
  return orNull(() => parseMounts(fs.readFileSync('/proc/self/mountinfo', 'utf8'))) ?? []
}

export const parseMounts = (mountInfo: string): Mount[] =>
  mountInfo.split('\n').flatMap((line) => {
    const [root, mountPoint] = line.split(' ').slice(3, 5).map(unescapeOctal)
    return root === undefined || mountPoint === undefined ? [] : { mountPoint, root }
  })

const unescapeOctal = (field: string): string =>
  field.replace(/\\([0-7]{3})/g, (_, digits) => String.fromCharCode(Number.parseInt(digits, 8)))

/** Follows the symbolic links in an absolute path, as far as it exists. */
export function resolveLinks(path: string): string {
  const real = orNull(() => fs.realpathSync(path))
  if (real !== null || dirname(path) === path) return real ?? path
  return join(resolveLinks(dirname(path)), basename(path))
}

/** Whether this user can write to an absolute path, or create it. The check changes nothing. */
export function canWrite(path: string): boolean {
  try {
    fs.accessSync(path, fs.constants.W_OK)
    return true
  } catch (error) {
    const isMissing = (error as NodeJS.ErrnoException).code === 'ENOENT'
    return isMissing && dirname(path) !== path && canWrite(dirname(path))
  }
}
