/** Holds back the beginning of the input, so that it can be checked before anything is sent. */
import type { Cancel, Clock } from './clock.ts'
import type { Input } from './stdio.ts'

const heldBytesMax = 64 * 1024 * 1024
/** A stream such as `tail -f` never ends, so it's held only until it pauses, and not for long. */
const quietMs = 500
const holdMsMax = 3000
const slabBytesMax = 32 * 1024 * 1024

export type Head = {
  readonly chunks: readonly Uint8Array[]
  /** Whether this is the whole input. */
  readonly isComplete: boolean
  /** Why the input was cut off after these chunks. */
  readonly cause?: Error | undefined
}

/** An input that repeats what was held, and then continues. */
export class LookAhead implements Input {
  readonly isTerminal: boolean
  readonly sizeBytes: number
  readonly #input: Input
  readonly #clock: Clock
  readonly #chunks: Uint8Array[] = []
  #heldBytes = 0
  #ending: { cause: Error | undefined } | null = null
  #isStarted = false
  #isPaused = false
  #isRepeating = false
  /** Set once the held chunks have been delivered. */
  #isLive = false
  /** The unused memory for chunks. */
  #free = Buffer.alloc(0)
  #take: Parameters<Input['start']>[0] | null = null
  #onChange = () => {}

  constructor(input: Input, clock: Clock) {
    this.#input = input
    this.#clock = clock
    this.isTerminal = input.isTerminal
    this.sizeBytes = input.sizeBytes ?? 0
  }

  /** Reads at least one more chunk, or to the end. `isHasty` doesn't wait for any more. */
  async hold({ isHasty = false } = {}): Promise<Head> {
    const timers: { quiet?: Cancel; total?: Cancel } = {}
    // The caller examines all that is held after each call, so each one holds twice as much.
    const bytesMax = Math.max(heldBytesMax, 2 * this.#heldBytes)
    if (this.#ending === null) {
      await new Promise<void>((resolve) => {
        this.#onChange = () => {
          if (this.#ending !== null || isHasty || this.#heldBytes >= bytesMax) return resolve()
          if (this.sizeBytes > 0) return
          timers.quiet?.()
          timers.quiet = this.#clock.schedule(quietMs, resolve)
          timers.total ??= this.#clock.schedule(holdMsMax, resolve)
        }
        this.#read()
      })
    }
    this.#onChange = () => {}
    timers.quiet?.()
    timers.total?.()
    if (this.#ending === null) this.#input.pause()
    const cause = this.#ending?.cause
    return { chunks: [...this.#chunks], isComplete: this.#ending !== null && !cause, cause }
  }

  #read(): void {
    if (this.#isStarted) return this.#input.resume()
    this.#isStarted = true
    this.#input.start({
      chunk: (bytes) => {
        if (this.#isLive) return this.#take!.chunk(bytes)
        this.#chunks.push(this.#copy(bytes))
        this.#heldBytes += bytes.length
        this.#onChange()
      },
      end: (cause) => {
        this.#ending = { cause }
        if (this.#isLive) this.#take!.end(cause)
        this.#onChange()
      },
    })
  }

  /** An allocation for each chunk would set off the garbage collector again and again. */
  #copy(bytes: Uint8Array): Uint8Array {
    if (bytes.length > this.#free.length)
      this.#free = Buffer.allocUnsafeSlow(
        Math.max(bytes.length, Math.min(4 * this.#heldBytes, slabBytesMax)),
      )
    const copy = this.#free.subarray(0, bytes.length)
    this.#free = this.#free.subarray(bytes.length)
    copy.set(bytes)
    return copy
  }

  start(take: Parameters<Input['start']>[0]): void {
    this.#take = take
    this.#repeat()
  }

  /** Delivers one held chunk for each turn of the event loop, so that sockets are served too. */
  #repeat(): void {
    if (this.#isPaused || this.#isRepeating) return
    const chunk = this.#chunks.shift()
    if (chunk === undefined) {
      this.#isLive = true
      return this.#ending === null ? this.#read() : this.#take!.end(this.#ending.cause)
    }
    this.#isRepeating = true
    this.#take!.chunk(chunk)
    setImmediate(() => {
      this.#isRepeating = false
      this.#repeat()
    })
  }

  pause(): void {
    this.#isPaused = true
    if (this.#ending === null) this.#input.pause()
  }

  resume(): void {
    this.#isPaused = false
    if (!this.#isLive) this.#repeat()
    else if (this.#ending === null) this.#read()
  }
}

/** An input that has these chunks, and delivers them at once. */
export function replayChunks(chunks: readonly Uint8Array[], cause?: Error): Input {
  return {
    isTerminal: false,
    start({ chunk, end }) {
      for (const bytes of chunks) chunk(bytes)
      end(cause)
    },
    pause() {},
    resume() {},
  }
}
