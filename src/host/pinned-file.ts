import fs from 'node:fs'
import { isWindows } from './platform.ts'
import { findErrorCode } from './system-errors.ts'

/**
 * A file or directory that is kept open, to notice when its path leads to another one. File systems
 * reuse the inode number of a deleted file at once, unless it's still open.
 */
export class PinnedFile {
  readonly path: string
  readonly #descriptor: number

  constructor(path: string, descriptor = fs.openSync(path, 'r')) {
    this.path = path
    this.#descriptor = descriptor
  }

  /** A disk that fails proves nothing, so other errors count as no change. */
  isInPlace(): boolean {
    try {
      const there = fs.statSync(this.path, { bigint: true })
      const pinned = fs.fstatSync(this.#descriptor, { bigint: true })
      return there.ino === pinned.ino && there.dev === pinned.dev
    } catch (error) {
      return !['ENOENT', 'ENOTDIR', 'ESTALE'].includes(findErrorCode(error) ?? '')
    }
  }

  close(): void {
    fs.closeSync(this.#descriptor)
  }
}

/** Null on Windows, where a file that is open can't be replaced. */
export const pinPath = (path: string): PinnedFile | null =>
  isWindows ? null : new PinnedFile(path)
