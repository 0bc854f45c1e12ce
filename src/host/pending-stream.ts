import { Duplex } from 'node:stream'

/**
 * Stands in for a connection that is still being opened, and then passes its bytes on. An HTTP agent
 * may deliver a connection through a callback, but the mocks that a test can load beside the library
 * (nock 14, msw 2) only use what `createConnection` returns.
 */
export class PendingStream extends Duplex {
  #target: Duplex | null = null
  readonly #waiting: ((target: Duplex) => void)[] = []

  constructor(opening: Promise<Duplex>) {
    super({
      allowHalfOpen: false,
      read: () => void this.#target?.resume(),
      write: (chunk, _, done) => {
        // A request with a body ends with an empty write, which Deno's TLS socket never confirms.
        if (chunk.length === 0) return done()
        // The target's `error` event reports a failed write.
        this.whenOpen((target) => target.write(chunk, () => done()))
      },
      final: (done) => this.whenOpen((target) => target.end(() => done())),
      destroy: (error, done) => {
        this.#target?.destroy()
        done(error)
      },
    })
    opening.then(
      (target) => this.#attach(target),
      (error) => this.destroy(error),
    )
  }

  /** Never calls `run` if the connection fails to open, or this stream is destroyed first. */
  whenOpen(run: (target: Duplex) => void): void {
    if (this.#target === null) this.#waiting.push(run)
    else run(this.#target)
  }

  #attach(target: Duplex): void {
    target.on('error', (error) => this.destroy(error))
    if (this.destroyed) return void target.destroy()
    this.#target = target
    for (const run of this.#waiting.splice(0)) run(target)
    target.on('data', (chunk) => this.push(chunk) || target.pause())
    target.once('end', () => this.push(null))
    target.once('close', () => target.readableEnded || this.destroy())
  }

  // An agent and the mocks call these methods of a socket. The target never keeps the process alive.
  ref(): void {}
  unref(): void {}
  setKeepAlive(): void {}
  setTimeout(): void {}
  address(): object {
    return {}
  }
}
