import { OutputBuffer } from '../../../base/output-buffer.ts'
import type { Output } from '../../../host/stdio.ts'
import { flushRecords } from '../../../protocol/batch/engine/printer.ts'

/** The size of one write. The next records are formatted while it is in progress. */
export const pieceBytes = 256 * 1024

/** Writes formatted records to standard output, with one write in progress at a time. */
export class RecordWriter {
  readonly buffer = new OutputBuffer()
  /** The size of all writes that have begun. */
  passedBytes = 0
  readonly #output: Output
  /** The memory of the last write. The buffer takes it when that write has ended. */
  #spare: Buffer = Buffer.allocUnsafe(pieceBytes)
  #underWay: Promise<void> | null = null
  #failure: unknown = null

  constructor(output: Output) {
    this.#output = output
  }

  get isFull(): boolean {
    return this.buffer.length >= pieceBytes
  }

  /**
   * Waits for the previous write, then starts to write the buffer. Throws the error of the previous
   * write.
   */
  async pass(): Promise<void> {
    flushRecords()
    await this.waitForWrite()
    if (this.buffer.length === 0) return
    const { bytes } = this.buffer
    const piece = this.buffer.take(this.#spare)
    this.#spare = bytes
    this.passedBytes += piece.length
    this.#underWay = this.#output.writeLater(piece).catch((error) => {
      this.#failure = error
    })
  }

  /** Waits for the write in progress. */
  async waitForWrite(): Promise<void> {
    await this.#underWay
    this.#underWay = null
    if (this.#failure !== null) throw this.#failure
  }
}
