/**
 * Gives a disk with Windows' file rules the behavior that the log expects.
 *
 * libuv opens files with FILE_SHARE_DELETE and renames with MoveFileExW (fs__open and fs__rename in
 * src/win/fs.c). So an open file can be renamed, but it can't be replaced, and its directory can't
 * be renamed. That is what crashes Apache Kafka (KAFKA-1194). Before libuv 1.49, and on FAT, a
 * deleted file also keeps its name until it's closed. This disk closes its own files before such
 * operations, reopens them on demand, and waits for other programs to close theirs.
 */

import { dirname } from 'node:path'
import { assert } from '../../base/assert.ts'
import { block } from '../clock.ts'
import type { Disk, File, OpenMode } from '../disk-interface.ts'
import { isTransient, retry } from './retry.ts'

/** "Naming Files, Paths, and Namespaces": these are devices, also with an extension. */
const deviceName = /^(con|prn|aux|nul|com\d|lpt\d)(\.|$)/i

/** Node.js can create such files through `\\?\` paths, but most programs can't delete them. */
export const isReservedName = (name: string): boolean => deviceName.test(name) || /[. ]$/.test(name)

/** What FlushFileBuffers reports for a directory on FAT or a network share. */
const unsupportedSyncCodes = ['EPERM', 'EINVAL', 'EISDIR', 'ENOTSUP']

type Retry = <T>(attempt: () => T) => T

export function adaptToWindows(disk: Disk, wait: (ms: number) => void = block): Disk {
  const files = new Set<ReopeningFile>()
  const patiently: Retry = (attempt) => retry(attempt, { wait })

  function findFiles(path: string): ReopeningFile[] {
    const key = toKey(path)
    const prefix = `${key}/`
    return [...files].filter((file) => file.key === key || file.key.startsWith(prefix))
  }

  function open(path: string, mode: OpenMode): File {
    const file = new ReopeningFile(path, mode, {
      open: (path, mode) => patiently(() => disk.open(path, mode)),
      onClose: () => files.delete(file),
    })
    files.add(file)
    return file
  }

  /** Runs an operation that deletes or replaces everything at the path. */
  function discard(path: string, operation: () => void): void {
    const discarded = findFiles(path)
    for (const file of discarded) file.release()
    patiently(operation)
    for (const file of discarded) file.markDeleted()
  }

  function rename(from: string, to: string): void {
    const moved = findFiles(from)
    const key = toKey(from)
    for (const file of moved) if (file.key !== key) file.release()
    discard(to, () => disk.rename(from, to))
    for (const file of moved) file.moveTo(to + file.path.slice(from.length))
  }

  const remove = (path: string) => discard(path, () => disk.remove(path))
  const removeTree = (path: string) => discard(path, () => disk.removeTree(path))

  function createTemporary(path: string): File {
    remove(`${path}.tmp`)
    return open(`${path}.tmp`, 'create')
  }

  function ignoreUnsupported(error: unknown): void {
    if (!unsupportedSyncCodes.includes((error as NodeJS.ErrnoException).code ?? '')) throw error
  }

  function syncDirectory(path: string): void {
    try {
      disk.syncDirectory(path)
    } catch (error) {
      ignoreUnsupported(error)
    }
  }

  return {
    open,
    rename,
    remove,
    removeTree,
    syncDirectory,
    isReservedName,
    stat: (path) => patiently(() => disk.stat(path)),
    isLink: (path) => patiently(() => disk.isLink(path)),
    list: (path) => disk.list(path),
    names: (path) => disk.names(path),
    readFile: (path) => patiently(() => disk.readFile(path)),
    writeFile: (path, bytes) => patiently(() => disk.writeFile(path, bytes)),
    // Only the rename is retried: a scanner would open each new temporary file again.
    replaceFile(path, bytes) {
      const file = createTemporary(path)
      try {
        file.write(bytes, 0)
        file.syncNow()
      } finally {
        file.close()
      }
      rename(`${path}.tmp`, path)
      syncDirectory(dirname(path))
    },
    async replaceFileLater(path, bytes, isWanted) {
      const file = createTemporary(path)
      try {
        file.write(bytes, 0)
        await file.sync()
      } finally {
        file.close()
      }
      if (isWanted()) rename(`${path}.tmp`, path)
    },
    async removeTreeLater(path) {
      if (findFiles(path).length > 0) return removeTree(path)
      await disk.removeTreeLater(path).catch((error) => {
        if (!isTransient(error)) throw error
        removeTree(path)
      })
    },
    makeDirectory: (path, permissions) => patiently(() => disk.makeDirectory(path, permissions)),
    syncDirectoryLater: (path) => disk.syncDirectoryLater(path).catch(ignoreUnsupported),
    setModified: (path, timeMs) => patiently(() => disk.setModified(path, timeMs)),
    space: (path) => disk.space(path),
    lock: (directory, onLost) => disk.lock(directory, onLost),
  }
}

const toKey = (path: string): string => path.replaceAll('\\', '/').toLowerCase()

interface FileOwner {
  open(path: string, mode: OpenMode): File
  onClose(): void
}

/** What a background sync reports if its descriptor was closed, or reused, before it began. */
const closedCodes = ['EBADF', 'EPERM']

/** A file whose handle can be taken away between two calls. */
class ReopeningFile implements File {
  path: string
  key: string
  readonly #mode: OpenMode
  readonly #owner: FileOwner
  #handle: File | null
  #syncs = 0
  #isDeleted = false

  constructor(path: string, mode: OpenMode, owner: FileOwner) {
    this.path = path
    this.key = toKey(path)
    this.#mode = mode === 'create' ? 'write' : mode
    this.#owner = owner
    this.#handle = owner.open(path, mode)
  }

  read(into: Uint8Array, position: number): number {
    return this.#use().read(into, position)
  }

  write(bytes: Uint8Array, position: number): void {
    this.#use().write(bytes, position)
  }

  truncate(size: number): void {
    this.#use().truncate(size)
  }

  size(): number {
    return this.#use().size()
  }

  async sync(): Promise<void> {
    if (this.#isDeleted) return
    const handle = this.#use()
    this.#syncs++
    try {
      await handle.sync()
    } catch (error) {
      const { code = '' } = error as NodeJS.ErrnoException
      if (this.#handle === handle || !closedCodes.includes(code)) throw error
    } finally {
      this.#syncs--
    }
  }

  syncNow(): void {
    if (!this.#isDeleted) this.#use().syncNow()
  }

  close(): void {
    this.#owner.onClose()
    this.#closeHandle()
  }

  /** Closes the handle. A background sync may not have begun yet, so its work is done here. */
  release(): void {
    if (this.#syncs > 0) this.#handle?.syncNow()
    this.#closeHandle()
  }

  moveTo(path: string): void {
    this.path = path
    this.key = toKey(path)
  }

  markDeleted(): void {
    this.#isDeleted = true
    this.#owner.onClose()
  }

  #closeHandle(): void {
    const handle = this.#handle
    this.#handle = null
    handle?.close()
  }

  #use(): File {
    assert(!this.#isDeleted, 'a deleted file is neither read nor written')
    this.#handle ??= this.#owner.open(this.path, this.#mode)
    return this.#handle
  }
}
