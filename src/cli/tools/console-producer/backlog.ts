/** The input that has been read, and that the producer hasn't got yet. */
import type { Cancel } from '../../../host/clock.ts'
import type { Group } from '../../../record-input/groups.ts'

/** How much of a stream may wait during an outage. It's the default of Kafka's `buffer.memory`. */
const backlogBytesMax = 32 * 1024 * 1024
/** Small chunks are joined up to this size, because an object for each line would outweigh it. */
const joinedBytesMax = 4096

/**
 * Usually has a chunk or two. During an outage it takes what a stream brings, unparsed. A larger
 * buffer in the producer wouldn't do: records expire there, and it would be full on a slow link too.
 */
export class Backlog {
  /** The records that the checks have parsed already, in reverse order. They precede the chunks. */
  readonly #held: Group[]
  readonly #chunks: Uint8Array[] = []
  #bytes: number
  #hasEnded = false
  /** Set while the backlog is growing. */
  #onFull: (() => void) | null = null

  /** Empties `held` as it goes, so that each group is freed once it has been sent. */
  constructor(held: Group[] = []) {
    this.#held = held.reverse()
    this.#bytes = held.reduce((sum, { bytes }) => sum + bytes, 0)
  }

  get isEmpty(): boolean {
    return this.#held.length + this.#chunks.length === 0
  }

  /** Whether to keep reading although the producer has no room. */
  get isGrowing(): boolean {
    return this.#onFull !== null
  }

  /** Grows until it has `backlogBytesMax` or the input has ended, and then calls back. */
  grow(onFull: () => void): Cancel {
    this.#onFull = onFull
    this.#checkFull()
    return () => {
      this.#onFull = null
    }
  }

  add(chunk: Uint8Array): void {
    const last = this.isGrowing ? this.#chunks.at(-1) : undefined
    if (last === undefined || last.length + chunk.length > joinedBytesMax) this.#chunks.push(chunk)
    else this.#chunks[this.#chunks.length - 1] = join(last, chunk)
    this.#bytes += chunk.length
    this.#checkFull()
  }

  end(): void {
    this.#hasEnded = true
    this.#checkFull()
  }

  /** Removes the next group or chunk. Null if there is none. */
  take(): Group | Uint8Array | null {
    const next = this.#held.pop() ?? this.#chunks.shift()
    if (next === undefined) return null
    this.#bytes -= next instanceof Uint8Array ? next.length : next.bytes
    return next
  }

  #checkFull(): void {
    const onFull = this.#onFull
    if (onFull === null || (!this.#hasEnded && this.#bytes < backlogBytesMax)) return
    this.#onFull = null
    onFull()
  }
}

/** `Buffer.concat` would use Node's pool, in which the discarded copies stay allocated. */
function join(first: Uint8Array, second: Uint8Array): Uint8Array {
  const joined = Buffer.allocUnsafeSlow(first.length + second.length)
  joined.set(first)
  joined.set(second, first.length)
  return joined
}
