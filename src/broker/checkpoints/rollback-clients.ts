/**
 * The rollbacks and reverts whose clients are connected to this node. A request can reach the
 * controller long after it was sent, from a broker that was cut off. The controller's own
 * connection to the client shows whether anybody still wants it.
 */
import { type Clock, pause } from '../../host/clock.ts'

/** A client that was heard from this recently needs no second look, which takes some milliseconds. */
const recentMs = 50
/** A socket's end is read in one turn of the event loop, and may only be reported two turns later. */
const closingTurns = 3

export class RollbackClients {
  readonly #clock: Clock
  /** When each client's last request was handled, by the ID of its rollback. */
  readonly #waiting = new Map<string, number>()

  constructor(clock: Clock) {
    this.#clock = clock
  }

  add(rollbackId: string, disconnected: AbortSignal): void {
    if (disconnected.aborted) return
    if (!this.#waiting.has(rollbackId)) {
      disconnected.addEventListener('abort', () => this.#waiting.delete(rollbackId))
    }
    this.#waiting.set(rollbackId, this.#clock.monotonic())
  }

  async isWaiting(rollbackId: string): Promise<boolean> {
    const heardAt = this.#waiting.get(rollbackId)
    if (heardAt === undefined) return false
    // A process that was suspended reads the request and the client's disconnect in any order.
    if (this.#clock.monotonic() - heardAt > recentMs) {
      for (let turn = 0; turn < closingTurns; turn++) await pause(this.#clock, 1)
    }
    return this.#waiting.has(rollbackId)
  }
}
