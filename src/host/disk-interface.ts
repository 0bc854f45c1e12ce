import type { DirectoryLock } from './directory-lock.ts'

export interface Stat {
  readonly size: number
  readonly isDirectory: boolean
  readonly modifiedMs: number
  /**
   * When the content, the permissions or, for a directory, the names in it changed last. Programs
   * cannot set this time.
   */
  readonly changedMs: number
}

export interface DirectoryEntry {
  readonly name: string
  readonly isDirectory: boolean
}

/**
 * `read` only reads, `write` also writes, and `create` also creates a missing file. None of them
 * truncates.
 */
export type OpenMode = 'read' | 'write' | 'create'

/** An open file. Positions are absolute, so that several readers can share it. */
export interface File {
  /** When the file was opened, the process could open only a few more. */
  readonly isNearLimit?: boolean
  /** Fills `into` up to the end of the file. Returns the number of bytes. */
  read(into: Uint8Array, position: number): number
  /** Writes everything, or throws after it has written a part. */
  write(bytes: Uint8Array, position: number): void
  truncate(size: number): void
  size(): number
  /** Resolves when all earlier writes are on the medium (fdatasync). */
  sync(): Promise<void>
  syncNow(): void
  close(): void
}

/**
 * The only access to the file system. Reads and writes are synchronous, because they end in the
 * page cache. Only a sync waits for the medium. Errors are Node's own, with a `code`.
 */
export interface Disk {
  open(path: string, mode: OpenMode): File
  /** Null if the path does not exist. */
  stat(path: string): Stat | null
  /** Whether the path is a symbolic link, which `stat` follows. */
  isLink(path: string): boolean
  list(path: string): DirectoryEntry[]
  /** Only the names, which takes a third less time than `list`. */
  names(path: string): string[]
  readFile(path: string): Uint8Array
  /** Replaces the content. After a crash any part of it may be missing. */
  writeFile(path: string, bytes: Uint8Array): void
  /**
   * Replaces the file atomically, and returns when it is on the medium: `<path>.tmp` is written,
   * synced and renamed, and the directory is synced. By default it keeps the permissions of the
   * file: the user may have hidden it from others.
   */
  replaceFile(path: string, bytes: Uint8Array, permissions?: number): void
  /** `replaceFile` in the background. The caller syncs the directory. */
  replaceFileLater(path: string, bytes: Uint8Array, isWanted: () => boolean): Promise<void>
  rename(from: string, to: string): void
  /** Does nothing if the file does not exist. */
  remove(path: string): void
  removeTree(path: string): void
  /** `removeTree` in the background: the kernel needs a while to free a large file. */
  removeTreeLater(path: string): Promise<void>
  /** Also creates its parents. Does nothing if the directory exists. */
  makeDirectory(path: string, permissions?: number): void
  /**
   * After this, created, renamed and removed names survive a crash. Throws DirectorySyncError if
   * the medium fails.
   */
  syncDirectory(path: string): void
  syncDirectoryLater(path: string): Promise<void>
  setModified(path: string, timeMs: number): void
  /** Absent if the system reserves no file names. */
  readonly isReservedName?: ((name: string) => boolean) | undefined
  space(path: string): { totalBytes: bigint; usableBytes: bigint }
  /**
   * Locks the directory until `release` or the end of the process. Throws DirectoryLocked with the
   * holder's process id. `onLost` is called if the directory is deleted, moved or replaced, or if
   * another process takes it over because this one was suspended for too long.
   */
  lock(directory: string, onLost?: (error: Error) => void): DirectoryLock
}
