/**
 * Reads the batches of a segment file one after the other, in chunks. It stops at the end, or at
 * the first bytes that are not a batch. `fault` then has the reason.
 */
import { int32At } from '../../base/bytes.ts'
import { headerSize, magicOf, sizePrefix } from '../../protocol/batch/layout.ts'
import type { PooledFile } from './open-files.ts'

const chunkBytesMax = 1 << 20
/** The length of a magic 0 message without key and value. */
export const batchLengthMin = 14

/** The place of a batch in a segment file. */
export interface BatchPosition {
  readonly position: number
  readonly size: number
}

export interface ScanOptions {
  readonly start: number
  readonly end: number
  /** `bytes` contains each whole batch, not only its header. */
  readonly whole: boolean
  readonly chunkBytes?: number
  /**
   * Also accepts batches with an unknown magic or a wrong size, for tools that inspect damaged
   * files.
   */
  readonly lenient?: boolean
}

export class BatchScan implements BatchPosition {
  /** The current batch starts at `at` in `bytes`, and at `position` in the file. */
  bytes: Buffer = nothing
  at = 0
  position = 0
  size = 0
  fault: string | null = null
  /** The fault is that the file ends within a batch. */
  isIncomplete = false
  readonly #file: PooledFile
  readonly #end: number
  readonly #whole: boolean
  readonly #chunkBytes: number
  readonly #lenient: boolean
  #next: number
  /** The part of the file that is in `bytes`. */
  #chunkStart = 0
  #chunkEnd = 0

  constructor(file: PooledFile, options: ScanOptions) {
    this.#file = file
    this.#next = options.start
    this.#end = options.end
    this.#whole = options.whole
    this.#chunkBytes = options.chunkBytes ?? chunkBytesMax
    this.#lenient = options.lenient ?? false
  }

  /** The end of the batches read so far: where the next one starts, or the fault. */
  get end(): number {
    return this.#next
  }

  next(): boolean {
    const start = this.#next
    const left = this.#end - start
    if (left === 0 || this.fault !== null) return false
    if (left < headerSizeMin) return this.#stopEarly(`a partial batch header of ${left} bytes`)
    this.#bring(start, Math.min(headerSize, left))
    const at = start - this.#chunkStart
    const batchLength = int32At(this.bytes, at + 8)
    if (batchLength < batchLengthMin) return this.#stop(`a batch of ${batchLength} bytes`)
    const magic = magicOf(this.bytes, at)
    const size = sizePrefix + batchLength
    if (!this.#lenient) {
      if (magic < 0 || magic > 2) return this.#stop(`a batch with the unknown magic byte ${magic}`)
      if (magic === 2 && size < headerSize) return this.#stop(`a batch of ${size} bytes`)
    }
    if (size > left) return this.#stopEarly(`a truncated batch (${left} of ${size} bytes)`)
    this.position = start
    this.size = size
    this.#next = start + size
    if (this.#whole) this.load()
    else this.at = at
    return true
  }

  /** Makes the current batch the next one. */
  rewind(): this {
    this.#next = this.position
    return this
  }

  /** Reads the rest of the current batch, if `whole` was not set. */
  load(): void {
    this.#bring(this.position, this.size)
    this.at = this.position - this.#chunkStart
  }

  #stopEarly(fault: string): false {
    this.isIncomplete = true
    return this.#stop(fault)
  }

  #stop(fault: string): false {
    this.fault = fault
    return false
  }

  #bring(start: number, size: number): void {
    if (start >= this.#chunkStart && start + size <= this.#chunkEnd) return
    const wanted = Math.max(size, Math.min(this.#chunkBytes, this.#end - start))
    if (this.bytes.length < wanted) this.bytes = Buffer.allocUnsafeSlow(wanted)
    const into = this.bytes.length === wanted ? this.bytes : this.bytes.subarray(0, wanted)
    const read = this.#file.read(into, start)
    this.#chunkStart = start
    this.#chunkEnd = start + read
    // The file has become shorter. Old bytes of the buffer must not look like its content.
    if (read < size) this.bytes.fill(0, read, size)
  }
}

const headerSizeMin = 17
const nothing = Buffer.alloc(0)
