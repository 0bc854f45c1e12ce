/**
 * Notices when the program of a group member on this machine has ended without leaving, for example
 * by `kill -9`. The system closes its connections at once, but the member would keep its partitions
 * until its session times out.
 */
import type { Clock } from '../../host/clock.ts'

export interface MemberConnectionsOptions {
  readonly clock: Clock
  /**
   * Identifies this broker's uninterrupted time as the group's coordinator. Undefined if it isn't
   * the coordinator.
   */
  readonly findTenure: (groupId: string) => number | undefined
  readonly onGone: (groupId: string, memberId: string) => void
}

/** The connection of a request, as `Call` has it. */
export interface MemberOrigin {
  readonly clientHost: string
  readonly disconnected: AbortSignal
}

interface Known {
  connection: AbortSignal
  tenure: number | undefined
  heardAt: number
  /** The time between the last two requests, which is the client's heartbeat interval. */
  intervalMs: number
}

/** Most clients send a heartbeat every 3 seconds. */
const reconnectMsMin = 6000

export class MemberConnections {
  readonly #options: MemberConnectionsOptions
  readonly #members = new Map<string, Known>()

  constructor(options: MemberConnectionsOptions) {
    this.#options = options
  }

  /** Called after each successful JoinGroup or heartbeat of a member. */
  heard(groupId: string, memberId: string, { clientHost, disconnected }: MemberOrigin): void {
    if (!isLoopback(clientHost)) return
    const now = this.#options.clock.monotonic()
    const key = keyOf(groupId, memberId)
    const known = this.#members.get(key)
    const tenure = this.#options.findTenure(groupId)
    const intervalMs = known === undefined || known.tenure !== tenure ? 0 : now - known.heardAt
    this.#members.set(key, { connection: disconnected, tenure, heardAt: now, intervalMs })
    if (known?.connection === disconnected) return
    const closed = () =>
      this.#closed(key, disconnected, (last) => {
        // A live client also closes its connection when its group moves to another coordinator.
        if (last.tenure === this.#options.findTenure(groupId))
          this.#options.onGone(groupId, memberId)
      })
    if (disconnected.aborted) closed()
    else disconnected.addEventListener('abort', closed, { once: true })
  }

  /** Whether the connection of the member's last heartbeat or JoinGroup is known to be closed. */
  isDisconnected(groupId: string, memberId: string): boolean {
    return this.#members.get(keyOf(groupId, memberId))?.connection.aborted === true
  }

  /** A client that is alive connects again, at the latest for its next heartbeat. */
  #closed(key: string, connection: AbortSignal, gone: (last: Known) => void): void {
    const isLast = () => this.#members.get(key)?.connection === connection
    if (!isLast()) return
    const delayMs = Math.max(reconnectMsMin, 2 * this.#members.get(key)!.intervalMs)
    this.#options.clock.schedule(delayMs, () => {
      if (!isLast()) return
      const last = this.#members.get(key)!
      this.#members.delete(key)
      gone(last)
    })
  }
}

const keyOf = (groupId: string, memberId: string): string => `${memberId} ${groupId}`

const isLoopback = (host: string): boolean => host.startsWith('127.') || host === '::1'
