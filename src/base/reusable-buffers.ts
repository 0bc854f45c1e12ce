/**
 * Large buffers that are used again: for records that are read and sent, and for requests that
 * arrive. Thousands of fresh buffers of megabytes per second would keep the garbage collector and
 * the kernel busier than the broker.
 *
 * Invariant: a buffer belongs to the caller of `takeBuffer` alone until it is returned.
 */

/** Smaller buffers are cheap to allocate. */
const sizeMin = 4 * 1024
/** A socket only reports that it has sent a write that is larger than its own buffer. */
const responseSizeMin = 256 * 1024
const sizeMax = 16 * 1024 * 1024
/** The limit for unused buffers, over all connections. */
const unusedBytesMax = 32 * 1024 * 1024

/**
 * A buffer starts in the middle of a page. `malloc` would start it 16 bytes after the start of one.
 * An AMD Zen 3 copies four times more slowly to a place that is 1 to 31 bytes further in its page
 * than the source, and files and messages often start with a page.
 */
const skippedBytes = 2048 + 48

const unused = new Map<number, Buffer[]>()
let unusedBytes = 0
/** What `returnBuffer` accepts. */
const taken = new WeakSet<ArrayBufferLike>()

export function takeBuffer(size: number): Buffer {
  if (size < sizeMin || size > sizeMax) return Buffer.allocUnsafeSlow(size)
  const roundedSize = 2 ** Math.ceil(Math.log2(size))
  const known = unused.get(roundedSize)?.pop()
  if (known !== undefined) unusedBytes -= roundedSize
  const buffer = known ?? Buffer.allocUnsafeSlow(skippedBytes + roundedSize).subarray(skippedBytes)
  taken.add(buffer.buffer)
  return buffer.subarray(0, size)
}

/**
 * Makes the buffer available again. Nothing may read it after this. Does nothing with a buffer that
 * does not come from `takeBuffer`.
 */
export function returnBuffer(bytes: Uint8Array): void {
  if (taken.delete(bytes.buffer)) keep(Buffer.from(bytes.buffer, skippedBytes))
}

/** Half of it exceeds the default `fetch.max.bytes`, so a lone consumer isn't limited. */
const unsentBytesMax = 112 * 1024 * 1024
/** Clients that have stopped reading slow the others down to this, but never block them. */
const allowanceMin = 256 * 1024

/** The memory for the records of all responses that a broker hasn't sent yet. */
export class ResponseBudget {
  unsentBytes = 0

  /** The limit for the next response. It leaves half of the rest to those that follow. */
  get allowance(): number {
    return Math.max(allowanceMin, Math.floor((unsentBytesMax - this.unsentBytes) / 2))
  }
}

/** The buffers for one response. They count against the budget until released or discarded. */
export class ReusableBuffers {
  readonly #budget: ResponseBudget
  #taken: Buffer[] = []
  #takenBytes = 0

  constructor(budget: ResponseBudget) {
    this.#budget = budget
  }

  take(size: number): Buffer {
    this.#takenBytes += size
    this.#budget.unsentBytes += size
    if (size < responseSizeMin) return Buffer.allocUnsafeSlow(size)
    const buffer = takeBuffer(size)
    this.#taken.push(buffer)
    return buffer
  }

  /** Makes all taken buffers available again. Nothing may read them after this. */
  release(): void {
    for (const buffer of this.#taken) returnBuffer(buffer)
    this.discard()
  }

  /** Leaves all taken buffers to the garbage collector, because they may still be in use. */
  discard(): void {
    this.#budget.unsentBytes -= this.#takenBytes
    this.#takenBytes = 0
    this.#taken = []
  }
}

function keep(buffer: Buffer): void {
  if (unusedBytes + buffer.length > unusedBytesMax) return
  const sameSize = unused.get(buffer.length)
  if (sameSize === undefined) unused.set(buffer.length, [buffer])
  else sameSize.push(buffer)
  unusedBytes += buffer.length
}
