import { crc32 } from '../base/checksum.ts'
import { byteOrderMark } from '../base/text.ts'
import { UserError } from '../base/user-error.ts'
import { alternatingBuffers, type ReadAt } from './stdio.ts'

const markBytesMax = 4

/**
 * Consecutive chunks of a file, which are read again instead of being held. Their checksums ensure
 * that they come back as they were, or not at all.
 */
export class FileChunks implements Iterable<Uint8Array> {
  readonly #readAt: ReadAt
  readonly #chunks: { readonly size: number; readonly checksum: number }[] = []
  #start: number
  #sizeMax = 0

  /** Null unless the file starts with this chunk, apart from a byte-order mark. */
  static open(readAt: ReadAt, first: Uint8Array): FileChunks | null {
    const found = Buffer.allocUnsafeSlow(first.length + markBytesMax)
    try {
      const read = found.subarray(0, readAt(found, 0))
      const start = [0, byteOrderMark(read)?.size ?? 0].find((at) =>
        read.subarray(at, at + first.length).equals(first),
      )
      return start === undefined ? null : new FileChunks(readAt, start)
    } catch {
      // Some file systems in user space can only be read in order.
      return null
    }
  }

  private constructor(readAt: ReadAt, start: number) {
    this.#readAt = readAt
    this.#start = start
  }

  /** Leaves out a chunk that precedes all added ones. */
  skip(chunk: Uint8Array): void {
    this.#start += chunk.length
  }

  add(chunk: Uint8Array): void {
    this.#sizeMax = Math.max(this.#sizeMax, chunk.length)
    this.#chunks.push({ size: chunk.length, checksum: crc32(chunk) })
  }

  /** A chunk stays valid until two more have been read. Throws at the first that has changed. */
  *[Symbol.iterator](): Generator<Uint8Array> {
    const room = alternatingBuffers(this.#sizeMax)
    let offset = this.#start
    for (const { size, checksum } of this.#chunks) {
      const chunk = room().subarray(0, size)
      if (this.#readAt(chunk, offset) < size || crc32(chunk) !== checksum)
        throw new UserError('The input file was changed or truncated while it was being read')
      offset += size
      yield chunk
    }
  }
}
