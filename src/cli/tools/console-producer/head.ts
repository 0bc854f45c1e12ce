/** Checks the beginning of the input as it arrives, and holds it until it may be sent. */
import { Slabs } from '../../../base/slabs.ts'
import { heldBytesMax } from '../../../host/look-ahead.ts'
import { type HeldGroup, holdGroup, measureLines } from '../../../record-input/groups.ts'
import { packedCutter } from '../../../record-input/packed-records.ts'
import type { CutLines, Cutter, Parts, Taken } from '../../../record-input/parts.ts'

/** With Node.js itself and the producer's buffers, the process then stays below 250 MB. */
const memoryBytesMax = 120 * 1024 * 1024

/**
 * Holds the records that the check has made, so that they aren't parsed twice. Records can be many
 * times larger than their input, so once the memory is needed for the rest of the head, it holds
 * that rest as it came, with a cutter that starts there.
 */
export class CheckedHead {
  readonly groups: HeldGroup[] = []
  readonly chunks: Uint8Array[] = []
  readonly #cutter: Cutter
  readonly #parts: Parts
  readonly #check: (taken: Taken) => void
  readonly #bytesMax: number
  readonly #slabs = new Slabs()
  #inputBytes = 0
  /** The cutter for `chunks`, once there are any. */
  #fork: Cutter | null = null
  #isFinished = false

  constructor(
    { cutter, parts }: { cutter: Cutter; parts: Parts },
    check: (taken: Taken) => void,
    bytesMax = memoryBytesMax,
  ) {
    this.#bytesMax = bytesMax
    this.#cutter = cutter
    this.#parts = parts
    this.#check = check
  }

  /** The cutter for the input that follows `groups`. */
  get cutter(): Cutter {
    return this.#fork ?? (this.#isFinished ? packedCutter : this.#cutter)
  }

  /** Throws the first fault. It may overwrite the chunk. */
  push(chunk: Uint8Array): void {
    const restBytes = Math.max(heldBytesMax - this.#inputBytes, 0)
    if (this.#slabs.size + restBytes > this.#bytesMax) this.#fork ??= this.#cutter.clone()
    if (this.#fork !== null) this.chunks.push(this.#slabs.copy(chunk))
    this.#inputBytes += chunk.length
    for (const lines of this.#cutter.push(chunk)) this.#take(lines)
  }

  finish(): void {
    this.#isFinished = true
    const last = this.#cutter.finish()
    if (last !== null) this.#take(last)
  }

  #take(lines: CutLines): void {
    const bytes = measureLines(lines)
    const taken = this.#parts.take(lines)
    this.#check(taken)
    if (this.#fork === null) this.groups.push(holdGroup(taken, lines.numbers, bytes, this.#slabs))
  }
}
