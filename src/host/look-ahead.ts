/** Holds back the beginning of the input, so that it can be checked before anything is sent. */
import { Slabs } from '../base/slabs.ts'
import type { Cancel, Clock } from './clock.ts'
import type { Input } from './stdio.ts'

export const heldBytesMax = 64 * 1024 * 1024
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
  /** A file is read without a time limit. */
  readonly isFile: boolean
  readonly #input: Input
  readonly #clock: Clock
  readonly #slabs = new Slabs()
  #chunks: Uint8Array[] = []
  /** These precede `#chunks`. */
  #putBack: Iterator<Uint8Array, undefined> | null = null
  #readBytes = 0
  /** How much longer a stream may be held. Only the waits for it count, and not our own work. */
  #leftMs = holdMsMax
  #ending: { cause: Error | undefined } | null = null
  #isStarted = false
  #isPaused = false
  #isRepeating = false
  /** Set once the held chunks have been delivered. */
  #isLive = false
  #take: Parameters<Input['start']>[0] | null = null
  /** Set while `#wait` runs. It gets no bytes at the end of the input. */
  #onChange: ((bytes?: Uint8Array) => void) | null = null

  constructor(input: Input, clock: Clock, isFile = false) {
    this.#input = input
    this.#clock = clock
    this.isFile = isFile
    this.isTerminal = input.isTerminal
    this.sizeBytes = input.sizeBytes ?? 0
  }

  /** Reads at least one more chunk, and then up to this total, unless the input pauses or ends. */
  async hold(bytesMax: number): Promise<Head> {
    if (this.#leftMs <= 0) this.#leftMs = holdMsMax
    await this.#wait(bytesMax, (bytes) => this.#keep(bytes), { needsChunk: true })
    return { ...this.#state, chunks: [...this.#chunks] }
  }

  get hasBytes(): boolean {
    return this.#readBytes > 0
  }

  /**
   * Hands over what is held, and what follows it up to this total, unless the input pauses or ends.
   * `take` may overwrite the chunks and throw. They aren't repeated unless they are put back.
   */
  async handOver(
    bytesMax: number,
    take: (bytes: Uint8Array) => void,
  ): Promise<Omit<Head, 'chunks'>> {
    for (const bytes of this.#chunks.splice(0)) take(bytes)
    if (this.#leftMs > 0 && this.#readBytes < bytesMax)
      await this.#wait(bytesMax, take, { needsChunk: false })
    // A chunk whose read had begun may have arrived after the pause.
    for (const bytes of this.#chunks.splice(0)) take(bytes)
    return this.#state
  }

  /** Call it once. If the iteration throws, the input is cut off there. */
  putBack(chunks: Iterable<Uint8Array>): void {
    this.#putBack = chunks[Symbol.iterator]()
  }

  get #state(): Omit<Head, 'chunks'> {
    const cause = this.#ending?.cause
    return { isComplete: this.#ending !== null && !cause, cause }
  }

  #wait(
    bytesMax: number,
    take: (bytes: Uint8Array) => void,
    { needsChunk }: { needsChunk: boolean },
  ): Promise<void> {
    if (this.#ending !== null) return Promise.resolve()
    return new Promise((resolve, reject) => {
      let cancel: Cancel | undefined
      let sinceMs: number | undefined
      const stop = (settle: () => void) => {
        cancel?.()
        this.#onChange = null
        if (this.#ending === null) this.#input.pause()
        settle()
      }
      const startTimer = () => {
        if (this.isFile) return
        cancel?.()
        sinceMs = this.#clock.monotonic()
        cancel = this.#clock.schedule(Math.min(quietMs, this.#leftMs), () => {
          this.#leftMs = 0
          stop(resolve)
        })
      }
      this.#onChange = (bytes) => {
        if (sinceMs !== undefined) this.#leftMs -= this.#clock.monotonic() - sinceMs
        try {
          if (bytes !== undefined) take(bytes)
        } catch (error) {
          return stop(() => reject(error))
        }
        if (bytes === undefined || this.#readBytes >= bytesMax || this.#leftMs <= 0) stop(resolve)
        else startTimer()
      }
      if (!needsChunk) startTimer()
      this.#read()
    })
  }

  #keep(bytes: Uint8Array): void {
    this.#chunks.push(this.#slabs.copy(bytes))
  }

  #read(): void {
    if (this.#isStarted) return this.#input.resume()
    this.#isStarted = true
    this.#input.start({
      chunk: (bytes) => {
        if (this.#ending !== null) return
        if (this.#isLive) return this.#take!.chunk(bytes)
        this.#readBytes += bytes.length
        if (this.#onChange === null) this.#keep(bytes)
        else this.#onChange(bytes)
      },
      end: (cause) => {
        if (this.#ending !== null) return
        this.#ending = { cause }
        if (this.#isLive) this.#take!.end(cause)
        this.#onChange?.()
      },
    })
  }

  start(take: Parameters<Input['start']>[0]): void {
    this.#take = take
    this.#repeat()
  }

  /** Delivers one held chunk for each turn of the event loop, so that sockets are served too. */
  #repeat(): void {
    if (this.#isPaused || this.#isRepeating) return
    const chunk = this.#takeHeld()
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

  #takeHeld(): Uint8Array | undefined {
    try {
      return this.#putBack?.next().value ?? this.#chunks.shift()
    } catch (cause) {
      this.#chunks = []
      this.#ending = { cause: cause as Error }
      return undefined
    }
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
