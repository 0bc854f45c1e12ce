/**
 * Limits the unfinished TLS handshakes of a listener. Silent clients must not fill the memory, and
 * a burst of new clients must not delay the connected ones:
 *
 *   silent ──first message is complete──▶ queued ──there is room──▶ begun
 *
 * Only a begun handshake has a TLS object, which needs about 60 kB.
 */

/** With more silent clients than this, the oldest are disconnected after `patienceMs`. */
const silentMax = 1000
/** The others wait in the queue. After `patienceMs`, the oldest one is ended to make room. */
const begunMax = 250
const patienceMs = 1000
const timeoutMs = 30_000
const checkMs = 1000
/**
 * The number of handshakes that may begin in one iteration of the event loop. Each takes a
 * millisecond, in which connected clients have to wait.
 */
const begunInTurnMax = 10

export interface Handshake {
  begin(): void
  fail(reason: string): void
}

export class Handshakes {
  /** The start of each handshake. The oldest comes first. */
  readonly #silent = new Map<Handshake, number>()
  readonly #queued = new Set<Handshake>()
  readonly #begun = new Map<Handshake, number>()
  #timer: NodeJS.Timeout | null = null
  #isTurnScheduled = false
  /** The number that began in this iteration of the event loop. */
  #begunInTurn = 0

  /** The client has this long from now to send its first message. */
  expect(handshake: Handshake): void {
    const now = performance.now()
    endOldest(this.#silent, {
      kept: silentMax - 1,
      since: now - patienceMs,
      reason: `it was the oldest of ${silentMax} clients that had sent nothing`,
    })
    this.#silent.set(handshake, now)
    this.#timer ??= setInterval(() => this.#check(), checkMs).unref()
  }

  /** The client's first message is complete. */
  enqueue(handshake: Handshake): void {
    this.#silent.delete(handshake)
    this.#queued.add(handshake)
    this.#beginNext()
  }

  /** The handshake has ended, or the connection waits for a limit. */
  remove(handshake: Handshake): void {
    this.#silent.delete(handshake)
    this.#queued.delete(handshake)
    if (this.#begun.delete(handshake) && this.#queued.size > 0) this.#scheduleTurn()
  }

  #beginNext(): void {
    for (const next of this.#queued) {
      const now = performance.now()
      if (this.#begunInTurn >= begunInTurnMax || !this.#hasRoom(now)) return
      this.#queued.delete(next)
      this.#begun.set(next, now)
      this.#begunInTurn++
      next.begin()
      this.#scheduleTurn()
    }
  }

  #hasRoom(now: number): boolean {
    endOldest(this.#begun, {
      kept: begunMax - 1,
      since: now - patienceMs,
      reason: `it was the oldest of ${begunMax} unfinished handshakes`,
    })
    return this.#begun.size < begunMax
  }

  #scheduleTurn(): void {
    if (this.#isTurnScheduled) return
    this.#isTurnScheduled = true
    setImmediate(() => {
      this.#isTurnScheduled = false
      this.#begunInTurn = 0
      this.#beginNext()
    })
  }

  #check(): void {
    const since = performance.now() - timeoutMs
    const reason = `it did not finish within ${timeoutMs / 1000} s`
    for (const stage of [this.#silent, this.#begun]) endOldest(stage, { kept: 0, since, reason })
    this.#beginNext()
    if (this.#silent.size + this.#queued.size + this.#begun.size > 0) return
    clearInterval(this.#timer!)
    this.#timer = null
  }
}

interface Surplus {
  readonly kept: number
  readonly since: number
  readonly reason: string
}

/** Ends the oldest handshakes until `kept` are left, but none that began after `since`. */
function endOldest(handshakes: Map<Handshake, number>, { kept, since, reason }: Surplus): void {
  for (const [handshake, startedAt] of handshakes) {
    if (handshakes.size <= kept || startedAt > since) return
    handshakes.delete(handshake)
    handshake.fail(reason)
  }
}
