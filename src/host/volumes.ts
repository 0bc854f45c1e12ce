/** What a container has mounted, and where its user may write. */
import fs from 'node:fs'
import { dirname } from 'node:path'

/** Empty on a system without /proc. See proc_pid_mountinfo(5). */
export function listMountPoints(): string[] {
  try {
    const lines = fs.readFileSync('/proc/self/mountinfo', 'utf8').split('\n')
    return lines.flatMap((line) => line.split(' ')[4] ?? [])
  } catch {
    return []
  }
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
