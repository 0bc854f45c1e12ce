import fs from 'node:fs'
import { dirname } from 'node:path'
import { lockDirectory } from './directory-lock.ts'
import type { Disk, File } from './disk-interface.ts'
import { isNearLimit } from './open-files.ts'
import { isWindows } from './platform.ts'
import { adaptToWindows } from './windows/disk.ts'

export type { DirectoryEntry, Disk, File, OpenMode, Stat } from './disk-interface.ts'

/**
 * A directory could not be synced. A later sync may succeed without writing the names that this one
 * has missed, so it proves nothing.
 */
export class DirectorySyncError extends Error {
  override name = 'DirectorySyncError'
  /** That of the operating system. */
  readonly code: string | undefined
  readonly syscall = 'fsync'

  constructor(path: string, cause: NodeJS.ErrnoException) {
    super(`${cause.message}, '${path}'`, { cause })
    this.code = cause.code
  }
}

const nativeDisk: Disk = {
  open: (path, mode) => new SystemFile(fs.openSync(path, flags[mode], 0o644), path),
  stat(path) {
    const stat = fs.statSync(path, { throwIfNoEntry: false })
    if (stat === undefined) return null
    return {
      size: stat.size,
      isDirectory: stat.isDirectory(),
      modifiedMs: Math.floor(stat.mtimeMs),
      changedMs: stat.ctimeMs,
    }
  },
  isLink: (path) => fs.lstatSync(path, { throwIfNoEntry: false })?.isSymbolicLink() ?? false,
  list: (path) =>
    fs
      .readdirSync(path, { withFileTypes: true })
      .map((entry) => ({ name: entry.name, isDirectory: entry.isDirectory() })),
  names: (path) => fs.readdirSync(path),
  readFile,
  writeFile: (path, bytes) => fs.writeFileSync(path, bytes),
  replaceFile,
  replaceFileLater,
  rename: (from, to) => fs.renameSync(from, to),
  remove(path) {
    // For a missing file, `rmSync` creates an error and drops it again, which takes long.
    if (fs.lstatSync(path, { throwIfNoEntry: false }) !== undefined) {
      fs.rmSync(path, { force: true })
    }
  },
  removeTree: (path) => fs.rmSync(path, { force: true, recursive: true }),
  removeTreeLater: (path) => fs.promises.rm(path, { force: true, recursive: true }),
  makeDirectory: (path, permissions = 0o755) =>
    void fs.mkdirSync(path, { recursive: true, mode: permissions }),
  syncDirectory,
  syncDirectoryLater,
  setModified: (path, timeMs) => fs.utimesSync(path, timeMs / 1000, timeMs / 1000),
  space(path) {
    const { blocks, bavail, bsize } = fs.statfsSync(path, { bigint: true })
    return { totalBytes: blocks * bsize, usableBytes: bavail * bsize }
  },
  lock: (directory, onLost) => lockDirectory(directory, onLost === undefined ? {} : { onLost }),
}

export const systemDisk = isWindows ? adaptToWindows(nativeDisk) : nativeDisk

/** On Windows, fsync is FlushFileBuffers, which requires write access. */
const directoryFlag = isWindows ? 'r+' : 'r'

const { O_RDONLY, O_RDWR, O_CREAT } = fs.constants
const flags = { read: O_RDONLY, write: O_RDWR, create: O_RDWR | O_CREAT } as const

class SystemFile implements File {
  readonly isNearLimit: boolean
  readonly #descriptor: number
  readonly #path: string

  constructor(descriptor: number, path: string) {
    this.isNearLimit = isNearLimit(descriptor)
    this.#descriptor = descriptor
    this.#path = path
  }

  read(into: Uint8Array, position: number): number {
    return this.#runWithPath(() => {
      let done = 0
      while (done < into.length) {
        const size = fs.readSync(this.#descriptor, into, done, into.length - done, position + done)
        if (size === 0) break
        done += size
      }
      return done
    })
  }

  write(bytes: Uint8Array, position: number): void {
    this.#runWithPath(() => {
      let done = 0
      while (done < bytes.length) {
        done += fs.writeSync(this.#descriptor, bytes, done, bytes.length - done, position + done)
      }
    })
  }

  truncate(size: number): void {
    this.#runWithPath(() => fs.ftruncateSync(this.#descriptor, size))
  }

  size(): number {
    return fs.fstatSync(this.#descriptor).size
  }

  sync(): Promise<void> {
    return new Promise((resolve, reject) => {
      fs.fdatasync(this.#descriptor, (error) => {
        if (error === null) resolve()
        else reject(withPath(error, this.#path))
      })
    })
  }

  syncNow(): void {
    this.#runWithPath(() => fs.fdatasyncSync(this.#descriptor))
  }

  close(): void {
    fs.closeSync(this.#descriptor)
  }

  #runWithPath<T>(work: () => T): T {
    try {
      return work()
    } catch (error) {
      throw withPath(error as Error, this.#path)
    }
  }
}

function readFile(path: string): Uint8Array {
  try {
    return fs.readFileSync(path)
  } catch (error) {
    // For a directory, Node's message does not name the path.
    const namesPath = (error as Error).message.includes(path)
    throw namesPath ? error : withPath(error as Error, path)
  }
}

/** The error of a file descriptor does not name its file, which a person needs. */
function withPath(error: Error, path: string): Error {
  error.message += `, '${path}'`
  return error
}

function replaceFile(
  path: string,
  bytes: Uint8Array,
  permissions = permissionsOf(path) ?? 0o644,
): void {
  const temporary = `${path}.tmp`
  fs.rmSync(temporary, { force: true })
  const descriptor = fs.openSync(temporary, 'w', permissions)
  try {
    fs.writeFileSync(descriptor, bytes)
    fs.fchmodSync(descriptor, permissions)
    fs.fsyncSync(descriptor)
  } finally {
    fs.closeSync(descriptor)
  }
  fs.renameSync(temporary, path)
  syncDirectory(dirname(path))
}

/** Null: there is no such file. */
function permissionsOf(path: string): number | null {
  const mode = fs.statSync(path, { throwIfNoEntry: false })?.mode
  return mode === undefined ? null : mode & 0o777
}

/** Resolves the names at once, because the directory may be replaced in the meantime. */
async function replaceFileLater(
  path: string,
  bytes: Uint8Array,
  isWanted: () => boolean,
): Promise<void> {
  const temporary = `${path}.tmp`
  const file = new SystemFile(fs.openSync(temporary, 'w', 0o644), temporary)
  try {
    file.write(bytes, 0)
    await file.sync()
  } finally {
    file.close()
  }
  if (isWanted()) fs.renameSync(temporary, path)
}

function syncDirectory(path: string): void {
  const descriptor = fs.openSync(path, directoryFlag)
  try {
    fs.fsyncSync(descriptor)
  } catch (error) {
    throw new DirectorySyncError(path, error as Error)
  } finally {
    fs.closeSync(descriptor)
  }
}

// Without `fs.promises`, whose first use takes some milliseconds of a broker's start.
function syncDirectoryLater(path: string): Promise<void> {
  return new Promise((resolve, reject) => {
    const descriptor = fs.openSync(path, directoryFlag)
    fs.fsync(descriptor, (error) => {
      fs.closeSync(descriptor)
      if (error === null) resolve()
      else reject(new DirectorySyncError(path, error))
    })
  })
}
