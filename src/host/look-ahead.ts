/** Holds back the beginning of the input, so that it can be checked before anything is sent. */
import type { Cancel, Clock } from './clock.ts'
import type { Input } from './stdio.ts'

const heldBytesMax = 64 * 1024 * 1024
/** A stream such as `tail -f` never ends, so it's held only until it pauses, and not for long. */
const quietMs = 500
const holdMsMax = 3000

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
        if (this.#take !== null) return this.#take.chunk(bytes)
        this.#chunks.push(Buffer.from(bytes))
        this.#heldBytes += bytes.length
        this.#onChange()
      },
      end: (cause) => {
        this.#ending = { cause }
        this.#take?.end(cause)
        this.#onChange()
      },
    })
  }

  start(take: Parameters<Input['start']>[0]): void {
    this.#take = take
    for (const chunk of this.#chunks.splice(0)) take.chunk(chunk)
    if (this.#ending !== null) take.end(this.#ending.cause)
    else if (!this.#isPaused) this.#read()
  }

  pause(): void {
    this.#isPaused = true
    if (this.#ending === null) this.#input.pause()
  }

  resume(): void {
    this.#isPaused = false
    if (this.#ending === null) this.#read()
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
