/**
 * What a user can do about an error of the operating system in a log directory; null if there is no
 * advice.
 */
export function adviceOn(code: string | undefined): string | null {
  return code === undefined ? null : (advice.get(code) ?? null)
}

const permissions = 'give this user read and write permission, or set log.dirs to another directory'

const advice = new Map([
  ['EACCES', permissions],
  ['EPERM', permissions],
  [
    'EROFS',
    'the file system is read-only; remount it read-write, or set log.dirs to another directory',
  ],
  ['EISDIR', 'expected a file but found a directory; move it'],
  [
    'ENOTDIR',
    'expected a directory but found a file; move it, or set log.dirs to another directory',
  ],
  ['EIO', 'I/O error; check the kernel log (dmesg)'],
  ['EMFILE', 'raise the limit on open files (ulimit -n)'],
  ['ENFILE', 'the system-wide limit on open files has been reached'],
])
