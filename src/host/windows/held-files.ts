/**
 * Files that Windows deletes when their process exits, however it exits. Node.js passes these flags
 * to libuv, but doesn't export them (include/uv/win.h, and fs__open in src/win/fs.c).
 */
import fs from 'node:fs'

/** UV_FS_O_TEMPORARY, which sets FILE_FLAG_DELETE_ON_CLOSE. */
const deleteOnClose = 0x40
/** UV_FS_O_EXLOCK, which shares the file with nobody. Other opens fail with EBUSY; `stat` works. */
const exclusive = 0x1000_0000

const { O_RDWR, O_CREAT, O_EXCL } = fs.constants

export const readableWhileHeld = O_RDWR | O_CREAT | O_EXCL | deleteOnClose
export const lockedWhileHeld = O_RDWR | O_CREAT | exclusive | deleteOnClose

/** A file that outlived its process in a power cut exists, but isn't locked. */
export function isLocked(path: string): boolean {
  try {
    fs.closeSync(fs.openSync(path, 'r'))
    return false
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EBUSY'
  }
}
