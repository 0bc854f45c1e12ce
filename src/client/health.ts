/**
 * What a client knows about one broker's address: its round trip, and whether it responds.
 *
 * A late response doesn't tell a slow request from a dead broker. So when a broker has been quiet
 * for a while, the client probes it with a trivial request on a new connection. The broker is
 * silent if the probe gets no bytes either, and responsive again with its next response. A throttle
 * time or a wait that a request has asked for doesn't count as quiet.
 */
import type { Address } from '../host/net.ts'
import type { KafkaError } from '../protocol/errors.ts'
import type { Connection } from '../wire/connection.ts'
import { RecentRoundTrip } from './recent-round-trip.ts'

export const checkIntervalMs = 500
const probeAfterMs = 1000
/** Each probe that succeeds doubles the quiet time before the next, up to this. */
const probeAfterMsMax = 16_000
/** That back-off ends after this long without a probe. */
const backoffKeptMs = 30_000
const probeTimeoutMs = 2500
const probeIntervalMs = 3000
/** How long it takes to find a broker silent, apart from round trips. */
export const silenceMs = probeAfterMs + probeTimeoutMs
/** A TLS connection takes three round trips until its first response. */
export const roundTripsAllowed = 4
/** A NAT or a firewall may have forgotten a connection that was idle for this long. */
const idleMsMax = 5000

type Watched = {
  receivedBytes: number
  answerCount: number
  /** How long it has been unused, or was before its pending requests. */
  idleMs: number
  /** How long it has been waiting without receiving anything. */
  quietMs: number
  /** The `quietMs` at which it last asked for a probe of its own. */
  probedMs: number
}

export class BrokerHealth {
  readonly address: Address
  /** How long the broker has been silent. Null while it responds. */
  silentMs: number | null = null
  /** Set while connections can't be opened. It's the first failure. */
  failure: { readonly error: KafkaError; readonly since: number } | null = null
  /** When an attempt to connect last failed. */
  failedAt = Number.NEGATIVE_INFINITY
  /** What the user was last told about this outage. */
  warning: string | null = null
  /** Whether the metadata has ever had a broker at this address. */
  wasListed = false
  /** The number of probes that are running. */
  probes = 0
  readonly recentRoundTrip = new RecentRoundTrip()
  readonly #connections = new Map<Connection, Watched>()
  #closedRoundTripMs = Number.POSITIVE_INFINITY
  #quietMs = 0
  #probeAfterMs = probeAfterMs
  #overdueMs = probeAfterMs
  #sinceProbeMs = 0
  /** Whether its last answer to a probe has overtaken another request. */
  #isHolding = false

  constructor(address: Address) {
    this.address = address
  }

  /** The shortest time that a response has taken. Null before the first one. */
  get roundTripMs(): number | null {
    let shortest = this.#closedRoundTripMs
    for (const { roundTripMs } of this.#connections.keys()) {
      shortest = Math.min(shortest, roundTripMs)
    }
    return Number.isFinite(shortest) ? shortest : null
  }

  get isTroubled(): boolean {
    return this.silentMs !== null || this.failure !== null
  }

  /** Whether the broker is taking suspiciously long, so that another would be a better choice. */
  get isQuiet(): boolean {
    return this.probes > 0 || this.#quietMs > checkIntervalMs
  }

  /** The end of a sentence about the broker. */
  describe(): string {
    if (this.#isHolding && !this.isTroubled && this.#sinceProbeMs <= backoffKeptMs)
      return "responds, but didn't answer a request in time"
    const isRefusing = this.silentMs === null && this.failure?.error.error === 'NETWORK_EXCEPTION'
    return isRefusing ? 'is unreachable' : "doesn't respond"
  }

  get connections(): Connection[] {
    return [...this.#connections.keys()]
  }

  watch(connection: Connection): void {
    this.#connections.set(connection, {
      receivedBytes: 0,
      answerCount: 0,
      idleMs: 0,
      quietMs: 0,
      probedMs: 0,
    })
    connection.onRoundTrip((sentAt, answeredAt) => this.recentRoundTrip.note(sentAt, answeredAt))
    connection.onClose(() => {
      this.#closedRoundTripMs = Math.min(this.#closedRoundTripMs, connection.roundTripMs)
      this.#connections.delete(connection)
    })
  }

  /**
   * Call this every `checkIntervalMs`. Counting calls instead of time leaves out the periods in
   * which this process couldn't listen, because it was suspended or blocked on its output.
   * Returns whether to start a probe. An overdue connection in `urgent` gets one even during the
   * back-off, or while others make progress.
   */
  check(roundTripMs: number, urgent: readonly Connection[] = []): boolean {
    const { isWaiting, hasProgress, hasAnswer } = this.#readConnections()
    if (hasAnswer) this.silentMs = null
    this.#sinceProbeMs += checkIntervalMs
    if (this.#sinceProbeMs > backoffKeptMs) this.#probeAfterMs = this.#overdueMs = probeAfterMs
    if (this.silentMs !== null) {
      this.silentMs += checkIntervalMs
      // A broker that is back may never respond to an earlier probe.
      return this.probes === 0 || this.silentMs % probeIntervalMs === 0
    }
    this.#quietMs = isWaiting && !hasProgress ? this.#quietMs + checkIntervalMs : 0
    for (const connection of this.probes === 0 ? urgent : []) {
      const watched = this.#connections.get(connection)!
      if (!this.isOverdue(connection) || watched.quietMs < 2 * watched.probedMs) continue
      watched.probedMs = watched.quietMs
      this.#quietMs = 0
      return true
    }
    const limitMs = Math.max(
      this.probes > 0 ? probeTimeoutMs : this.#probeAfterMs,
      roundTripsAllowed * roundTripMs,
    )
    if (this.#quietMs < limitMs) return false
    this.#quietMs = 0
    if (this.probes > 0) this.silentMs = 0
    return this.probes === 0
  }

  /** Whether the connection has waited for longer than the distance explains, without any bytes. */
  isHeld(connection: Connection, limitMs = probeAfterMs): boolean {
    const watched = this.#connections.get(connection)
    if (watched?.receivedBytes !== connection.receivedBytes || !connection.isWaiting) return false
    return watched.quietMs >= Math.max(limitMs, roundTripsAllowed * (this.roundTripMs ?? 0))
  }

  /** The same with a limit that grows while the broker is merely slow. */
  isOverdue(connection: Connection): boolean {
    return this.isHeld(connection, this.#overdueMs)
  }

  /** An overdue request was only slow. A busy broker mustn't get new connections for each one. */
  noteLateAnswer(): void {
    this.#overdueMs = Math.min(probeAfterMsMax, 2 * this.#overdueMs)
  }

  /** The broker has answered a probe. If it wasn't silent, the probe was a false alarm. */
  noteProbeAnswer(): void {
    const doubledMs = Math.min(probeAfterMsMax, 2 * this.#probeAfterMs)
    this.#probeAfterMs = this.silentMs === null ? doubledMs : probeAfterMs
    this.#sinceProbeMs = 0
    this.silentMs = null
    this.#isHolding = this.connections.some(({ isWaiting, inFlight }) => isWaiting && inFlight > 0)
  }

  /** The connections that are waiting after an idle period, although a new one gets a response. */
  findForgotten(): Connection[] {
    return [...this.#connections]
      .filter(([, { idleMs, quietMs }]) => idleMs >= idleMsMax && quietMs > checkIntervalMs)
      .map(([connection]) => connection)
  }

  #readConnections() {
    const found = { isWaiting: false, hasProgress: false, hasAnswer: false }
    for (const [{ isWaiting, receivedBytes, answerCount }, watched] of this.#connections) {
      found.isWaiting ||= isWaiting
      found.hasAnswer ||= answerCount > watched.answerCount
      if (receivedBytes > watched.receivedBytes) {
        found.hasProgress = true
        Object.assign(watched, { receivedBytes, answerCount, idleMs: 0, quietMs: 0, probedMs: 0 })
      } else watched[isWaiting ? 'quietMs' : 'idleMs'] += checkIntervalMs
    }
    return found
  }
}
