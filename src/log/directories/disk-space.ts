/**
 * Keeps a log directory's disk from filling up completely. Getting out of a full disk takes writes:
 * deleting a topic is a record in the metadata log. So records are refused while there's still
 * room, and a reserve file holds some space back from other programs.
 */

import { orNull } from '../../base/or-null.ts'
import type { Disk } from '../../host/disk.ts'
import { isQuotaSpent } from '../../host/full-disk.ts'
import type { Random } from '../../host/random.ts'
import { reserveFile } from './names.ts'

/** `copies` are a follower's records. `state` is the coordinators' records and new partitions. */
export type SpaceUse = 'records' | 'copies' | 'state'

const mebibyte = 1024 * 1024
/** What each use leaves free. Followers on the leader's disk can copy what it has accepted. */
const floorBytes = { records: 8 * mebibyte, copies: 4 * mebibyte, state: mebibyte }
const reserveBytes = 2 * mebibyte
/** All of these sizes shrink in proportion on a smaller disk. */
const fullScaleBytes = 64 * mebibyte
/** The disk is measured again after at most this much, because others write to it too. */
const creditBytesMax = 16 * mebibyte
/** So many brokers can spend their credit at once without going below the floor. */
const creditShares = 16

type Space = { readonly totalBytes: bigint; readonly usableBytes: bigint }

const findScale = ({ totalBytes }: Space): number =>
  Math.min(1, Math.max(0, Number(totalBytes)) / fullScaleBytes)

/** Negative if the disk is too full for this use. A disk that reports no size is never full. */
export function findSpareBytes(space: Space, use: SpaceUse): number {
  if (space.totalBytes <= 0n) return Number.POSITIVE_INFINITY
  return Number(space.usableBytes) - floorBytes[use] * findScale(space)
}

export function measureDisk(disk: Disk, path: string): Space {
  return orNull(() => disk.space(path)) ?? { totalBytes: -1n, usableBytes: -1n }
}

type SpaceHost = { readonly disk: Disk; readonly random: Random }
type Trash = { removeNow(): void }

export class DiskSpace {
  /** Whether to create the reserve file, with the next write that leaves room for it. */
  keepsReserve = false
  /** Set while the user's quota has no room for the reserve. Free space doesn't show a quota. */
  quotaError: unknown = null
  readonly #host: SpaceHost
  readonly #path: string
  readonly #trash: Trash
  #creditBytes = 0
  #hasReserve = false

  constructor(host: SpaceHost, path: string, trash: Trash) {
    this.#host = host
    this.#path = path
    this.#trash = trash
  }

  /** Whether the disk is so full that a large batch would be refused. */
  get isLow(): boolean {
    return findSpareBytes(this.#measure(), 'records') < mebibyte
  }

  /** Whether there's room for this write. If not, the trash is emptied for the next attempt. */
  admits(bytes: number, use: SpaceUse): boolean {
    this.#creditBytes -= bytes
    if (this.#creditBytes >= 0) return true
    const space = this.#measure()
    const spareBytes = findSpareBytes(space, 'records') - bytes
    this.#creditBytes = Math.min(creditBytesMax, Math.max(0, spareBytes / creditShares))
    if (spareBytes >= 0) {
      const size = Math.floor(reserveBytes * findScale(space))
      const isDue = this.keepsReserve && !this.#hasReserve && spareBytes > 2 * size
      if (isDue && (this.quotaError === null || use !== 'state')) this.#reserve(size)
      if (this.quotaError === null) return true
      this.#creditBytes = 0
      return use === 'state'
    }
    this.#trash.removeNow()
    if (findSpareBytes(space, use) >= bytes) return true
    return use === 'state' && this.free() && findSpareBytes(this.#measure(), use) >= bytes
  }

  /** Call this when a write has found the disk full. Returns true if there's more room now. */
  free(): boolean {
    const { disk } = this.#host
    const path = `${this.#path}/${reserveFile}`
    this.#creditBytes = 0
    this.#hasReserve = false
    this.#trash.removeNow()
    try {
      if (disk.stat(path) === null) return false
      disk.remove(path)
      return true
    } catch {
      // The write that failed is reported.
      return false
    }
  }

  #measure(): Space {
    return measureDisk(this.#host.disk, this.#path)
  }

  #reserve(size: number): void {
    const { disk, random } = this.#host
    const path = `${this.#path}/${reserveFile}`
    this.quotaError = null
    try {
      // Zeros would take no room on a file system that compresses.
      if (disk.stat(path)?.size !== size) disk.writeFile(path, random.bytes(size))
      this.#hasReserve = true
    } catch (error) {
      // The write that follows reports a disk that fails.
      if (!isQuotaSpent(error)) return
      this.quotaError = error
      // What was written of the reserve is the room that is left for metadata.
      this.free()
    }
  }
}
