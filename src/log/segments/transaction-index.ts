import { int16At, int64At, setInt16, setInt64 } from '../../base/bytes.ts'
import { crc32c } from '../../base/checksum.ts'
import { lastWhere } from '../../base/last-where.ts'
import { KafkaError } from '../../protocol/errors.ts'
import type { OpenFiles, PooledFile } from './open-files.ts'

//  0           2            10            18           26                 34
//  | version 0 | producerId | firstOffset | lastOffset | lastStableOffset |     int16, four int64
export const transactionEntrySize = 34

export interface AbortedTransaction {
  readonly producerId: bigint
  readonly firstOffset: bigint
  /** The offset of the abort marker. */
  readonly lastOffset: bigint
  /** The log's last stable offset just after the marker. */
  readonly lastStableOffset: bigint
}

/**
 * The `.txnindex` file: the aborted transactions whose marker is in the segment. Without any, there
 * is no file.
 */
export class TransactionIndex {
  readonly file: PooledFile
  #bytes: Uint8Array | null
  /** Starts with `#bytes`, and has room for more entries. Null until the first append. */
  #room: Uint8Array | null = null
  #wasCut = false

  constructor(files: OpenFiles, path: string, { fresh }: { fresh: boolean }) {
    this.file = files.file(path)
    this.#bytes = fresh ? nothing : null
  }

  /** Also true after the last entry was removed: a power cut must not bring it back. */
  get needsSync(): boolean {
    return this.#wasCut || this.file.size() > 0
  }

  get count(): number {
    return Math.floor(this.#load().length / transactionEntrySize)
  }

  /** False until something needs the file. */
  get isLoaded(): boolean {
    return this.#bytes !== null
  }

  get checksum(): number {
    return crc32c(this.#load())
  }

  /** The transactions that ended at or after the offset, in the order of their markers. */
  *all(fromOffset = 0n): Generator<AbortedTransaction> {
    const bytes = this.#load()
    const isEarlier = (index: number) => {
      const at = index * transactionEntrySize
      return int16At(bytes, at) === 0 && int64At(bytes, at + 18) < fromOffset
    }
    const start = (lastWhere(this.count, isEarlier) + 1) * transactionEntrySize
    for (let at = start; at + transactionEntrySize <= bytes.length; at += transactionEntrySize) {
      if (int16At(bytes, at) !== 0) {
        throw new KafkaError(
          'KAFKA_STORAGE_ERROR',
          `${this.file.path} has version ${int16At(bytes, at)}; only version 0 is supported`,
        )
      }
      yield {
        producerId: int64At(bytes, at + 2),
        firstOffset: int64At(bytes, at + 10),
        lastOffset: int64At(bytes, at + 18),
        lastStableOffset: int64At(bytes, at + 26),
      }
    }
  }

  /** Why the index cannot belong to a segment with these offsets; null if it can. */
  fault(baseOffset: bigint, endOffset: bigint): string | null {
    const bytes = this.#load()
    if (bytes.length % transactionEntrySize !== 0) return 'its size is not a multiple of 34'
    for (let at = 0; at < bytes.length; at += transactionEntrySize) {
      const lastOffset = int64At(bytes, at + 18)
      if (int16At(bytes, at) !== 0) return `it has an entry of version ${int16At(bytes, at)}`
      if (lastOffset < baseOffset || lastOffset >= endOffset) {
        return `it lists a transaction that was aborted at offset ${lastOffset}`
      }
    }
    return null
  }

  append(transaction: AbortedTransaction): void {
    const known = this.#load()
    const at = known.length
    const end = at + transactionEntrySize
    if (this.#room === null || end > this.#room.length) {
      this.#room = Buffer.alloc(2 * end)
      this.#room.set(known)
    }
    const bytes = this.#room.subarray(0, end)
    setInt16(bytes, at, 0)
    setInt64(bytes, at + 2, transaction.producerId)
    setInt64(bytes, at + 10, transaction.firstOffset)
    setInt64(bytes, at + 18, transaction.lastOffset)
    setInt64(bytes, at + 26, transaction.lastStableOffset)
    this.file.write(bytes.subarray(at), at)
    this.#bytes = bytes
  }

  /** Removes the transactions that ended at or after the offset. */
  truncateTo(offset: bigint): void {
    let kept = 0
    for (const { lastOffset } of this.all()) {
      if (lastOffset >= offset) break
      kept++
    }
    const size = kept * transactionEntrySize
    const bytes = this.#load()
    if (size === bytes.length) return
    this.#cut(size)
    this.#bytes = bytes.subarray(0, size)
  }

  /** Removes all entries. */
  reset(): void {
    this.file.close()
    this.#bytes = nothing
    this.#room = null
    if (this.file.size() > 0) this.#cut(0)
  }

  /** Creates an empty file. */
  create(): void {
    this.#cut(0)
    this.#bytes = nothing
  }

  removeIfEmpty(): void {
    if (this.count > 0) return
    this.file.remove()
    this.#wasCut = false
  }

  close(): void {
    this.file.close()
  }

  #cut(size: number): void {
    this.file.truncate(size)
    this.#wasCut = true
    // A reader of `all` may still have the entries that were cut.
    this.#room = null
  }

  #load(): Uint8Array {
    if (this.#bytes === null) {
      const bytes = Buffer.alloc(this.file.size())
      if (bytes.length > 0) this.file.read(bytes, 0)
      this.#bytes = bytes
    }
    return this.#bytes
  }
}

const nothing = new Uint8Array(0)
