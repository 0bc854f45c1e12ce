/**
 * The `.snapshot` files of a partition. Each has the state of the producers just before the offset
 * in its name.
 */
import { ascending } from '../../base/bigint.ts'
import { lastWhere } from '../../base/last-where.ts'
import type { Disk } from '../../host/disk.ts'
import { KafkaError } from '../../protocol/errors.ts'
import { decodeProducerSnapshot, encodeProducerSnapshot } from '../../protocol/records/files.ts'
import { deletedSuffix, offsetName, snapshotSuffix } from '../directories/names.ts'
import type { ProducerState } from './producer-state.ts'

export class ProducerSnapshots {
  readonly #disk: Disk
  readonly #directory: string
  /** In ascending order. */
  #offsets: bigint[]
  #unsynced = new Set<bigint>()
  /** Files that are out of date, but not removed yet. */
  readonly #outdated = new Set<bigint>()

  constructor(disk: Disk, directory: string, offsets: readonly bigint[]) {
    this.#disk = disk
    this.#directory = directory
    this.#offsets = [...offsets].sort(ascending)
  }

  get offsets(): readonly bigint[] {
    return this.#offsets
  }

  path(offset: bigint): string {
    return `${this.#directory}/${offsetName(offset)}${snapshotSuffix}`
  }

  /**
   * Writes a snapshot at the state's end offset, unless there is one at or after it. Returns
   * whether it did.
   */
  take(state: ProducerState): boolean {
    const { endOffset } = state
    if (endOffset <= (this.#offsets.at(-1) ?? 0n)) return false
    const bytes = encodeProducerSnapshot(state.snapshot())
    const path = this.path(endOffset)
    const isThere = this.#outdated.delete(endOffset) && bytes.equals(this.#disk.readFile(path))
    if (!isThere) this.#disk.writeFile(path, bytes)
    this.#offsets.push(endOffset)
    this.#unsynced.add(endOffset)
    return true
  }

  async sync(): Promise<void> {
    for (const offset of this.#takeUnsynced()) {
      // It may have been removed during an earlier sync of this loop.
      if (!this.#offsets.includes(offset)) continue
      const file = this.#disk.open(this.path(offset), 'write')
      try {
        await file.sync()
      } finally {
        file.close()
      }
    }
  }

  syncNow(): void {
    for (const offset of this.#takeUnsynced()) {
      const file = this.#disk.open(this.path(offset), 'write')
      try {
        file.syncNow()
      } finally {
        file.close()
      }
    }
  }

  #takeUnsynced(): bigint[] {
    const taken = [...this.#unsynced].filter((offset) => this.#offsets.includes(offset))
    this.#unsynced.clear()
    return taken
  }

  /** Loads the newest readable snapshot at or below the offset. Unreadable ones are removed. */
  restore(state: ProducerState, upTo: bigint): { found: boolean; unreadable: string[] } {
    const unreadable: string[] = []
    for (let index = this.#offsets.length - 1; index >= 0; index--) {
      const offset = this.#offsets[index]!
      if (offset > upTo) continue
      const path = this.path(offset)
      try {
        state.restore(decodeProducerSnapshot(this.#disk.readFile(path)), offset)
        return { found: true, unreadable }
      } catch (error) {
        if (!(error instanceof KafkaError)) throw error
        unreadable.push(`${path}: ${error.message}`)
        this.remove(offset)
      }
    }
    state.clear()
    return { found: false, unreadable }
  }

  remove(offset: bigint): void {
    this.#disk.remove(this.path(offset))
    this.#forget(offset)
  }

  /** Returns whether there was a snapshot at the offset. */
  #forget(offset: bigint): boolean {
    const index = lastWhere(this.#offsets.length, (each) => this.#offsets[each]! <= offset)
    if (this.#offsets[index] !== offset) return false
    this.#offsets.splice(index, 1)
    return true
  }

  /**
   * Marks the snapshots above the offset as out of date. `take` may write them again;
   * `removeOutdated` removes the others.
   *
   * Removing them at once would be slower: a file system takes long to create a file that was just
   * removed.
   */
  markOutdatedAbove(offset: bigint): void {
    for (const each of this.#offsets) if (each > offset) this.#outdated.add(each)
    this.#offsets = this.#offsets.filter((each) => each <= offset)
  }

  removeOutdated(): void {
    for (const offset of this.#outdated) this.#disk.remove(this.path(offset))
    this.#outdated.clear()
  }

  removeWhere(holds: (offset: bigint) => boolean): void {
    for (const offset of this.#offsets.filter(holds)) this.remove(offset)
  }

  /** Renames the snapshot to `.deleted`. Returns the new path, or null if there is no snapshot. */
  markDeleted(offset: bigint): string | null {
    if (!this.#forget(offset)) return null
    const path = this.path(offset)
    this.#disk.rename(path, path + deletedSuffix)
    return path + deletedSuffix
  }

  /**
   * Removes the snapshots at offsets where no segment starts, except the newest one if it is after
   * the last segment's start.
   */
  removeStrays(segmentBases: ReadonlySet<bigint>): void {
    let newest = -1n
    for (const base of segmentBases) if (base > newest) newest = base
    const last = this.#offsets.findLast((offset) => !segmentBases.has(offset))
    const kept = last !== undefined && last >= newest ? last : undefined
    this.removeWhere((offset) => !segmentBases.has(offset) && offset !== kept)
  }
}
