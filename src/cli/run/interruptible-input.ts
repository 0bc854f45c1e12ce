/** Owns standard input and signals from the first byte, so that no record is lost in silence. */
import { deferred } from '../../base/deferred.ts'
import { within } from '../../client/within.ts'
import { type Cancel, type Clock, pause } from '../../host/clock.ts'
import type { Input, ReadAt } from '../../host/stdio.ts'
import type { Cutter } from '../../record-input/parts.ts'
import type { Signal } from './machine.ts'

/** How long the writer of a pipe gets to finish. `docker stop` waits ten seconds. */
const drainMs = 5000
const drainBytesMax = 64 * 1024 * 1024
/** How long a pipe that isn't drained gets to show that input is waiting in it. */
const peekMs = 20
/** How long drained input waits for a cluster that hasn't responded yet. */
const setupMsMax = 10_000

/** Enough for the fields before the value of a first record. */
const startBytesMax = 64 * 1024

/** The error with which the input ends after a signal. */
export class Interrupted extends Error {
  /** Whether some of the input can't be sent: a rest that was never read, or half a record. */
  readonly hasRest: boolean
  /** The complete lines of that half. */
  readonly openLineCount: number

  constructor({ hasRest, openLineCount = 0 }: { hasRest: boolean; openLineCount?: number }) {
    super('Stopped before the end of the input')
    this.hasRest = hasRest
    this.openLineCount = openLineCount
  }

  /** Returns a copy whose `hasRest` also counts an unfinished record in the cutter. */
  after(cutter: Cutter): Interrupted {
    const openLineCount = this.openLineCount + (cutter.countOpenLines?.() ?? 0)
    // `finish` would take these lines for broken JSON.
    if (openLineCount > 0) return new Interrupted({ hasRest: true, openLineCount })
    try {
      return new Interrupted({ hasRest: this.hasRest || cutter.finish() !== null })
    } catch {
      return new Interrupted({ hasRest: true })
    }
  }
}

interface OnSignal {
  readonly drainsPipe: boolean
  /** Whether a pipe that isn't drained only has a rest if input is waiting in it. */
  readonly peeksAtPipe?: boolean
}

type Take = Parameters<Input['start']>[0]

/**
 * After a signal, a pipe is drained whatever the producer is waiting for. Its writer may already
 * count everything in the pipe as delivered, as `consume --group` does.
 */
export class InterruptibleInput implements Input {
  readonly isTerminal: boolean
  signal: Signal | null = null
  /** A copy of the first bytes of a pipe. */
  pipeStart = Buffer.alloc(0)
  readonly #input: Input
  readonly #clock: Clock
  readonly #drains: boolean
  readonly #peeks: boolean
  readonly #signalled = deferred<void>()
  readonly #ended = deferred<void>()
  /** What was drained before `start`. */
  readonly #early: Uint8Array[] = []
  #take: Take | null = null
  #ending: { cause: Error | undefined } | null = null
  #isReading = false
  #hasBytes = false
  #endsWithLine = true
  #drainedBytes = 0
  #setupDeadline: number | undefined
  #cancelDrain: Cancel = () => {}

  constructor(input: Input, clock: Clock, { drainsPipe, peeksAtPipe = false }: OnSignal) {
    this.#input = input
    this.#clock = clock
    this.#drains = drainsPipe && input.drain !== undefined
    this.#peeks = peeksAtPipe && input.drain !== undefined
    this.isTerminal = input.isTerminal
  }

  get sizeBytes(): number {
    return this.#input.sizeBytes ?? 0
  }

  get isFile(): boolean {
    return this.#input.sizeBytes !== undefined
  }

  bookmark(): ReadAt | null {
    return this.#input.bookmark?.() ?? null
  }

  /** Whether a signal has asked to send no more, even of what has been read. */
  get isAbandoned(): boolean {
    return this.signal !== null && !this.#drains
  }

  get signalled(): Promise<void> {
    return this.#signalled.promise
  }

  interrupt(signal: Signal): void {
    this.signal = signal
    this.#signalled.resolve()
    if (this.#ending !== null) return
    if (!this.#drains && !this.#peeks) return this.#cut()
    this.#read()
    this.#input.drain!()
    if (!this.#drains) return void this.#endIfQuiet()
    this.#cancelDrain = this.#clock.schedule(drainMs, () => this.#cut(), { keepAlive: true })
  }

  /** Waits for work that precedes the first record. Null if a signal has made that pointless. */
  async awaitSetup<T>(work: Promise<T>): Promise<T | null> {
    await Promise.race([work, this.signalled.then(() => this.#ended.promise)])
    if (this.signal === null) return work
    if (this.isAbandoned || (this.#ending !== null && !this.#hasBytes)) return null
    this.#setupDeadline ??= this.#clock.monotonic() + setupMsMax
    const outcome = await within(this.#clock, this.#setupDeadline - this.#clock.monotonic(), work)
    return outcome.ended ? outcome.value : null
  }

  start(take: Take): void {
    this.#take = take
    for (const chunk of this.#early.splice(0)) take.chunk(chunk)
    if (this.#ending !== null) take.end(this.#ending.cause)
    else this.#read()
  }

  pause(): void {
    if (this.signal === null) this.#input.pause()
  }

  resume(): void {
    if (this.signal === null) this.#input.resume()
  }

  #read(): void {
    if (this.#isReading) return
    this.#isReading = true
    this.#input.start({
      chunk: (bytes) => this.#takeChunk(bytes),
      end: (cause) => void this.#takeEnd(cause),
    })
  }

  #takeChunk(bytes: Uint8Array): void {
    if (this.#ending !== null) return
    const wantedBytes = this.isFile || this.isTerminal ? 0 : startBytesMax - this.pipeStart.length
    if (wantedBytes > 0)
      this.pipeStart = Buffer.concat([this.pipeStart, bytes.subarray(0, wantedBytes)])
    if (this.isAbandoned) return this.#cut()
    this.#hasBytes = true
    this.#endsWithLine = bytes.at(-1) === 10
    if (this.#take === null) this.#early.push(bytes)
    else this.#take.chunk(bytes)
    if (this.signal === null) return
    this.#drainedBytes += bytes.length
    if (this.#drainedBytes > drainBytesMax) this.#cut()
  }

  async #takeEnd(cause: Error | undefined): Promise<void> {
    // Ctrl-C may have killed the writer within a line. Node handles signals last, and two timers in
    // a row leave room for one that is already pending.
    if (this.#input.drain !== undefined && !this.#endsWithLine) {
      await pause(this.#clock, 1)
      await pause(this.#clock, 1)
    }
    this.#end(cause ?? (this.signal === null ? undefined : new Interrupted({ hasRest: false })))
  }

  /** The second timer lets a busy process read the pipe first. */
  async #endIfQuiet(): Promise<void> {
    await pause(this.#clock, peekMs)
    await pause(this.#clock, peekMs)
    if (this.#ending === null) this.#cut({ hasRest: false })
  }

  #cut({ hasRest } = { hasRest: !this.isTerminal }): void {
    if (this.#isReading) this.#input.pause()
    this.#end(new Interrupted({ hasRest }))
  }

  #end(cause: Error | undefined): void {
    if (this.#ending !== null) return
    this.#cancelDrain()
    this.#ending = { cause }
    this.#ended.resolve()
    this.#take?.end(cause)
  }
}
