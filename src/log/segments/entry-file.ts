/**
 * A file of entries with a fixed size, for the offset and time indexes.
 *
 * The index of the active segment is also in memory. Of a sealed one only the part that is being
 * read is, so indexes of old segments need no memory.
 */
import type { Disk } from '../../host/disk.ts'
import type { OpenFiles, PooledFile } from './open-files.ts'

const windowBytes = 4096
const capacityFirst = 1024

/** Entries are read and written in `bytes`, at the position that `seek` or `extend` returns. */
export class EntryFile {
  readonly file: PooledFile
  readonly entrySize: number
  bytes: Buffer = nothing
  readonly #disk: Disk
  #count: number
  #torn = false
  #changed = false
  #growing: boolean
  #saved: number
  #windowStart = 0
  #windowEnd = 0

  /** `fresh`: start empty and ignore an existing file. */
  constructor(files: OpenFiles, path: string, { entrySize, fresh }: Opening) {
    this.file = files.file(path)
    this.#disk = files.disk
    this.entrySize = entrySize
    this.#growing = fresh
    this.#count = fresh ? 0 : -1
    this.#saved = fresh ? -1 : 0
  }

  get count(): number {
    if (this.#count < 0) this.#readSize()
    return this.#count
  }

  /**
   * Whether the file ends with an incomplete entry. Always false while the index grows, because its
   * memory counts then and not its file.
   */
  get torn(): boolean {
    if (this.#count < 0) this.#readSize()
    return !this.#growing && this.#torn
  }

  /** The position of an entry in `bytes`, until the next call. */
  seek(index: number): number {
    if (this.#growing) return index * this.entrySize
    if (index < this.#windowStart || index >= this.#windowEnd) this.#readWindow(index)
    return (index - this.#windowStart) * this.entrySize
  }

  /**
   * Adds an entry at the end and returns its position in `bytes`. The caller must fill it at once.
   */
  extend(): number {
    this.grow()
    const at = this.#count * this.entrySize
    if (at + this.entrySize > this.bytes.length) {
      const larger = Buffer.alloc(Math.max(capacityFirst * this.entrySize, 2 * this.bytes.length))
      this.bytes.copy(larger, 0, 0, at)
      this.bytes = larger
    }
    this.#count++
    return at
  }

  /** Reads all entries into memory, so that more can be added. */
  grow(): void {
    if (this.#growing) return
    const { count } = this
    const bytes = Buffer.alloc(Math.max(count, 1) * this.entrySize)
    if (count > 0) this.file.read(bytes, 0)
    this.bytes = bytes
    this.#growing = true
    this.#saved = count
  }

  /** Removes the entries from `count` on. */
  truncate(count: number): void {
    if (count >= this.count) return
    this.grow()
    this.#count = count
    this.#saved = -1
  }

  /** Removes all entries and ignores the file's content. */
  reset(): void {
    this.#growing = true
    this.#count = 0
    this.#saved = -1
  }

  /** Whether the content of the file has changed since it was opened. */
  get changed(): boolean {
    return this.#changed
  }

  /** Whether a flush has to include the file. It also creates a missing one. */
  get needsSync(): boolean {
    return this.#changed || this.#disk.stat(this.file.path) === null
  }

  /** Writes new entries to the file, without a sync. */
  save(): void {
    if (!this.#growing || this.#saved === this.#count) return
    if (this.#saved < 0) {
      this.#changed ||= this.file.size() > 0
      this.file.truncate(0)
    }
    const from = Math.max(this.#saved, 0) * this.entrySize
    const to = this.#count * this.entrySize
    if (to > from) {
      this.#changed = true
      this.file.write(this.bytes.subarray(from, to), from)
    }
    this.#saved = this.#count
    this.#torn = false
  }

  /**
   * Replaces the file atomically and flushes it, for an index that was rebuilt. No later flush
   * includes it.
   */
  replace(): void {
    this.grow()
    this.file.close()
    this.#disk.replaceFile(this.file.path, this.bytes.subarray(0, this.#count * this.entrySize))
    this.#saved = this.#count
    this.#torn = false
  }

  /** Writes everything and frees the memory. */
  seal(): void {
    this.save()
    this.#growing = false
    this.bytes = nothing
    this.#windowStart = this.#windowEnd = 0
  }

  close(): void {
    this.file.close()
  }

  #readSize(): void {
    const size = this.file.size()
    this.#count = Math.floor(size / this.entrySize)
    this.#torn = size % this.entrySize !== 0
  }

  #readWindow(index: number): void {
    const perWindow = Math.floor(windowBytes / this.entrySize)
    const start = index - (index % perWindow)
    const end = Math.min(start + perWindow, this.count)
    const bytes = Buffer.allocUnsafe((end - start) * this.entrySize)
    this.file.read(bytes, start * this.entrySize)
    this.bytes = bytes
    this.#windowStart = start
    this.#windowEnd = end
  }
}

export interface Opening {
  readonly entrySize: number
  readonly fresh: boolean
}

const nothing = Buffer.alloc(0)
