/** Checks the beginning of the input as it arrives, and holds it until it may be sent. */
import { Slabs } from '../../../base/slabs.ts'
import { FileChunks } from '../../../host/file-chunks.ts'
import { heldBytesMax } from '../../../host/look-ahead.ts'
import type { ReadAt } from '../../../host/stdio.ts'
import { type HeldGroup, holdGroup, measureLines } from '../../../record-input/groups.ts'
import { packedCutter } from '../../../record-input/packed-records.ts'
import type { CutLines, Cutter, Parts, Taken } from '../../../record-input/parts.ts'

/** A slow write would hold a larger head in memory for hours. */
export const pacedHeadBytes = 1024 * 1024

/** With Node.js itself and the producer's buffers, the process then stays below 250 MB. */
const memoryBytesMax = 120 * 1024 * 1024

/**
 * Holds the records that the check has made, so that they aren't parsed twice. Records can be many
 * times larger than their input, so once the memory is needed for the rest of the head, it holds
 * that rest as it came, with a cutter that starts there. With `readAt`, it holds nothing, and reads
 * the file again.
 */
export class CheckedHead {
  readonly groups: HeldGroup[] = []
  readonly #chunks: Uint8Array[] = []
  readonly #readAt: ReadAt | undefined
  #file: FileChunks | null = null
  readonly #cutter: Cutter
  readonly #parts: Parts
  readonly #check: (taken: Taken) => void
  readonly #bytesMax: number
  readonly #slabs = new Slabs()
  #inputBytes = 0
  /** The cutter for `chunks`, once there are any. */
  #fork: Cutter | null = null
  #forkBytes = 0
  #isFinished = false

  constructor(
    { cutter, parts, readAt }: { cutter: Cutter; parts: Parts; readAt?: ReadAt | undefined },
    check: (taken: Taken) => void,
    bytesMax = memoryBytesMax,
  ) {
    this.#bytesMax = bytesMax
    this.#cutter = cutter
    this.#parts = parts
    this.#readAt = readAt
    this.#check = check
  }

  /** The input that follows `groups`. */
  get chunks(): Iterable<Uint8Array> {
    return this.#file ?? this.#chunks
  }

  /** Whether this is the whole input. */
  get isFinished(): boolean {
    return this.#isFinished
  }

  /** The cutter for the input that follows `groups`. */
  createCutter(): Cutter {
    if (this.#isFinished) return this.#fork ?? packedCutter
    return this.#fork === null ? this.#cutter : relay(this.#fork, this.#forkBytes, this.#cutter)
  }

  /** Throws the first fault. It may overwrite the chunk. */
  push(chunk: Uint8Array): void {
    const restBytes = Math.max(heldBytesMax - this.#inputBytes, 0)
    if (this.#inputBytes === 0 && this.#readAt) this.#file = FileChunks.open(this.#readAt, chunk)
    if (this.#file !== null || this.#slabs.size + restBytes > this.#bytesMax)
      this.#fork ??= this.#cutter.clone()
    if (this.#file !== null) this.#file.add(chunk)
    else if (this.#fork !== null) this.#chunks.push(this.#slabs.copy(chunk))
    if (this.#fork !== null) this.#forkBytes += chunk.length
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

/** Gives this many bytes to `first`, and the others to `rest`, which has seen those already. */
function relay(first: Cutter, bytes: number, rest: Cutter): Cutter {
  let left = bytes
  const current = () => (left > 0 ? first : rest)
  return {
    *push(chunk) {
      const size = Math.min(left, chunk.length)
      left -= size
      if (size > 0) yield* first.push(chunk.subarray(0, size))
      if (size < chunk.length) yield* rest.push(chunk.subarray(size))
    },
    finish: () => current().finish(),
    countOpenLines: () => current().countOpenLines?.() ?? 0,
    ensureFits: (recordBytesMax) => current().ensureFits(recordBytesMax),
    clone: () => relay(first.clone(), left, rest.clone()),
  }
}
