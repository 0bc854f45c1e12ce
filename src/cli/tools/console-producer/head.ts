/** Checks the beginning of the input as it arrives, and holds it until it may be sent. */
import { Slabs } from '../../../base/slabs.ts'
import { FileChunks } from '../../../host/file-chunks.ts'
import { heldBytesMax } from '../../../host/look-ahead.ts'
import type { ReadAt } from '../../../host/stdio.ts'
import { type HeldGroup, holdGroup, measureLines } from '../../../record-input/groups.ts'
import { packedCutter } from '../../../record-input/packed-records.ts'
import type { CutLines, Cutter, Parts, Taken } from '../../../record-input/parts.ts'
import type { Draft } from './schema-source.ts'

/** With Node.js itself and the producer's buffers, the process then stays below 250 MB. */
const memoryBytesMax = 120 * 1024 * 1024

interface Setup {
  readonly cutter: Cutter
  readonly parts: Parts
  readonly readAt?: ReadAt | undefined
  /** Whether the records are cheaper to read again than to hold. */
  readonly isCheap?: boolean
  readonly draft?: Pick<Draft, 'needsRegistration'> | undefined
}

/**
 * Holds the records that the check has made, so that they aren't parsed twice. Records can be many
 * times larger than their input, so once the memory is needed for the rest of the head, it holds
 * that rest as it came, with a cutter that starts there. It does the same from the first chunk that
 * needs a registered schema. With `readAt`, it can check more than it holds, and read the file again.
 */
export class CheckedHead {
  readonly groups: HeldGroup[] = []
  readonly #chunks: Uint8Array[] = []
  readonly #readAt: ReadAt | undefined
  readonly #draft: Setup['draft']
  readonly #isCheap: boolean
  #file: FileChunks | null = null
  /** Whether further chunks go to `#file`. */
  #rereads = false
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
    { cutter, parts, readAt, isCheap = false, draft }: Setup,
    check: (taken: Taken) => void,
    bytesMax = memoryBytesMax,
  ) {
    this.#bytesMax = bytesMax
    this.#cutter = cutter
    this.#parts = parts
    this.#readAt = readAt
    this.#isCheap = isCheap
    this.#draft = draft
    this.#check = check
  }

  /** The input that follows `groups`. */
  get chunks(): Iterable<Uint8Array> {
    return this.#rereads ? concat(this.#chunks, this.#file!) : this.#chunks
  }

  /** Holds nothing more, because the rest can be read again. False if it can't. */
  stopHolding(): boolean {
    this.#rereads = this.#file !== null
    return this.#rereads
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
    if (this.#isCheap) this.stopHolding()
    if (!this.#rereads) this.#file?.skip(chunk)
    if (this.#rereads || this.#slabs.size + restBytes > this.#bytesMax)
      this.#fork ??= this.#cutter.clone()
    if (this.#fork !== null) this.#keep(chunk)
    this.#inputBytes += chunk.length
    this.#parse(chunk, () => this.#cutter.push(chunk))
  }

  finish(): void {
    this.#isFinished = true
    this.#parse(new Uint8Array(), () => finishCutter(this.#cutter))
  }

  /** The checked records as the parser makes them now. They stay held. */
  *replay(): Generator<Taken> {
    for (const group of this.groups) yield group.take(0, group.count)
    const cutter = this.#fork?.clone() ?? packedCutter
    for (const chunk of this.chunks)
      for (const lines of cutter.push(Buffer.from(chunk))) yield this.#parts.take(lines)
    for (const lines of this.#isFinished ? finishCutter(cutter) : []) yield this.#parts.take(lines)
  }

  #keep(chunk: Uint8Array): void {
    if (this.#rereads) this.#file!.add(chunk)
    else if (chunk.length > 0) this.#chunks.push(this.#slabs.copy(chunk))
    this.#forkBytes += chunk.length
  }

  #parse(chunk: Uint8Array, cut: () => Iterable<CutLines>): void {
    const groupCount = this.groups.length
    // Only parsing shows whether the chunk has to be kept, and parsing overwrites it.
    const mayFork = this.#draft !== undefined && this.#fork === null
    const before = mayFork ? { cutter: this.#cutter.clone(), chunk: Buffer.from(chunk) } : null
    for (const lines of cut()) this.#take(lines)
    if (before === null || !this.#draft!.needsRegistration()) return
    this.groups.length = groupCount
    this.#fork = before.cutter
    this.#keep(before.chunk)
  }

  #take(lines: CutLines): void {
    const bytes = measureLines(lines)
    const taken = this.#parts.take(lines)
    this.#check(taken)
    if (this.#fork === null) this.groups.push(holdGroup(taken, lines.numbers, bytes, this.#slabs))
  }
}

function* concat<T>(first: Iterable<T>, second: Iterable<T>): Generator<T> {
  yield* first
  yield* second
}

const finishCutter = (cutter: Cutter): CutLines[] => [cutter.finish() ?? []].flat()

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
