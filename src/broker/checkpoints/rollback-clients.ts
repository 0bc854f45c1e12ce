/**
 * The rollbacks and reverts whose clients are connected to this node. A request can reach the
 * controller long after it was sent, from a broker that was cut off. The controller's own
 * connection to the client shows whether anybody still wants it.
 */
import { type Clock, pause } from '../../host/clock.ts'

export class RollbackClients {
  readonly #clock: Clock
  readonly #waiting = new Set<string>()

  constructor(clock: Clock) {
    this.#clock = clock
  }

  add(rollbackId: string, disconnected: AbortSignal): void {
    if (disconnected.aborted || this.#waiting.has(rollbackId)) return
    this.#waiting.add(rollbackId)
    disconnected.addEventListener('abort', () => this.#waiting.delete(rollbackId))
  }

  async isWaiting(rollbackId: string): Promise<boolean> {
    // A process that was suspended reads the request and the client's disconnect in any order.
    await pause(this.#clock, 0)
    return this.#waiting.has(rollbackId)
  }
}
