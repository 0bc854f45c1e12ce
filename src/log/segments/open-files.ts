/**
 * Keeps the number of open files limited, however many segments there are. When there are too many,
 * the least recently used file is closed. A file that is being synced stays open.
 */
import type { Disk, File, OpenMode } from '../../host/disk.ts'

export class OpenFiles {
  readonly disk: Disk
  readonly #openMax: number
  readonly #open = new Set<PooledFile>()
  #clock = 0

  constructor(disk: Disk, openMax = 512) {
    this.disk = disk
    this.#openMax = openMax
  }

  get openCount(): number {
    return this.#open.size
  }

  file(path: string): PooledFile {
    return new PooledFile(this, path)
  }

  /** This method and the next three are only for `PooledFile`. */
  tick(): number {
    return ++this.#clock
  }

  opened(file: PooledFile, { isNearLimit = false }: Pick<File, 'isNearLimit'>): void {
    this.#open.add(file)
    // Clients have taken the other files of the process. The next files to open get the descriptors
    // of those that are closed here, so they do not show whether the limit is still near.
    this.trim(file, isNearLimit ? this.#open.size / 2 : this.#openMax)
  }

  /**
   * Closes files above the limit. There may be some after a sync, because files stay open during
   * it.
   */
  trim(except: PooledFile | null = null, openMax = this.#openMax): void {
    while (this.#open.size > openMax && this.#closeOldest(except)) {}
  }

  closed(file: PooledFile): void {
    this.#open.delete(file)
  }

  /** Returns false if no file can be closed. */
  #closeOldest(except: PooledFile | null): boolean {
    let oldest: PooledFile | null = null
    for (const each of this.#open) {
      if (each === except || each.pinned) continue
      if (oldest === null || each.usedAt < oldest.usedAt) oldest = each
    }
    oldest?.close()
    return oldest !== null
  }
}

export class PooledFile {
  path: string
  usedAt = 0
  readonly #pool: OpenFiles
  #file: File | null = null
  #writable = false
  #syncs = 0
  #closeWhenSynced = false

  constructor(pool: OpenFiles, path: string) {
    this.#pool = pool
    this.path = path
  }

  get pinned(): boolean {
    return this.#syncs > 0
  }

  read(into: Uint8Array, position: number): number {
    return this.#use('read').read(into, position)
  }

  /** Throws if the file is read-only. */
  openToWrite(): void {
    this.#use('write')
  }

  /** Creates the file if it is missing. */
  write(bytes: Uint8Array, position: number): void {
    this.#use('create').write(bytes, position)
  }

  truncate(size: number): void {
    this.#use('create').truncate(size)
  }

  /** 0 if the file does not exist. */
  size(): number {
    if (this.#file !== null) return this.#file.size()
    const stat = this.#pool.disk.stat(this.path)
    if (stat?.isDirectory) {
      const message = `EISDIR: expected a file but found a directory, '${this.path}'`
      throw Object.assign(new Error(message), { code: 'EISDIR' })
    }
    return stat?.size ?? 0
  }

  async sync(): Promise<void> {
    const file = this.#use('create')
    this.#syncs++
    try {
      await file.sync()
    } finally {
      this.#syncs--
      if (this.#syncs === 0) {
        if (this.#closeWhenSynced) this.close()
        this.#pool.trim()
      }
    }
  }

  syncNow(): void {
    this.#use('create').syncNow()
  }

  rename(path: string): void {
    this.#pool.disk.rename(this.path, path)
    this.path = path
  }

  /** Does nothing if the file does not have the suffix `from`: it was renamed before. */
  changeSuffix(from: string, to: string): void {
    if (this.path.endsWith(from)) this.rename(this.path.slice(0, -from.length || undefined) + to)
  }

  remove(): void {
    this.close()
    this.#pool.disk.remove(this.path)
  }

  close(): void {
    if (this.#file === null) return
    if (this.#syncs > 0) {
      this.#closeWhenSynced = true
      return
    }
    const file = this.#file
    this.#file = null
    this.#closeWhenSynced = false
    this.#pool.closed(this)
    file.close()
  }

  #use(mode: OpenMode): File {
    this.usedAt = this.#pool.tick()
    if (this.#file !== null && (mode === 'read' || this.#writable)) return this.#file
    this.close()
    this.#file = this.#pool.disk.open(this.path, mode)
    this.#writable = mode !== 'read'
    this.#pool.opened(this, this.#file)
    return this.#file
  }
}
