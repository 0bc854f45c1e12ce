/**
 * Decides when a new connection is accepted: the limits for the number of connections and for new
 * ones per second, of the broker, of each listener and of each address (KIP-402, KIP-612).
 *
 * Above a limit of the broker or of its listener, a connection waits, and so do the later ones of
 * this listener. Above a limit of its address it is closed.
 *
 * As in Kafka, connections between brokers count but do not wait for the broker's limits, because
 * the cluster depends on them. If they exceed `max.connections`, or if it is lowered, the broker
 * closes the connections of clients that have been idle longest.
 */
import { IdleMap } from '../../base/idle-map.ts'
import type { Clock } from '../../host/clock.ts'
import { Rate, type RateWindows } from '../quotas/rate.ts'

export interface LimitedConnection {
  /** On the monotonic clock. */
  readonly lastActiveAt: number
  destroy(): void
}

export interface Limit {
  readonly connections: number
  readonly perSecond: number
}

export const unlimited: Limit = {
  connections: Number.POSITIVE_INFINITY,
  perSecond: Number.POSITIVE_INFINITY,
}

export interface Limits {
  readonly broker: Limit
  readonly windows: RateWindows
  ofListener(name: string): Limit
  ofAddress(host: string): Limit
}

export interface Arrival {
  readonly listener: string
  /** Empty for a unix socket, which has no address. */
  readonly host: string
  /** From another broker. */
  readonly isProtected: boolean
}

export interface Outcome {
  /** Must add the connection. */
  readonly admit: () => void
  /** Called at once if the connection has to wait, with the limit that it waits for. */
  readonly wait: (limit: string) => void
  /** The connection is not read from, and closed after this time. */
  readonly refuse: (limit: string, closeAfterMs: number) => void
}

interface Waiting extends Arrival, Outcome {
  /** When the rates of the broker and the listener allow the connection. Null: not counted yet. */
  allowedAt: number | null
}

export interface ConnectionLimitOptions {
  readonly clock: Pick<Clock, 'monotonic' | 'schedule'>
  readonly limits: () => Limits
}

const brokerRate = 'broker'
/** Kafka looks for throttled connections to close this often, which slows a client's retries. */
const closeIntervalMs = 500

export class ConnectionLimit {
  readonly #options: ConnectionLimitOptions
  readonly #open = new Map<LimitedConnection, Arrival>()
  readonly #openByListener = new Counts()
  readonly #openByHost = new Counts()
  readonly #waiting = new Set<Waiting>()
  readonly #rates = new IdleMap(
    () => new Rate(this.#options.limits().windows),
    (rate, now) => rate.isIdle(now),
  )

  constructor(options: ConnectionLimitOptions) {
    this.#options = options
  }

  /** Decides now or later. Returns a function that cancels the wait. */
  arrive(arrival: Arrival, outcome: Outcome): () => void {
    const waiting: Waiting = { ...arrival, ...outcome, allowedAt: null }
    this.#waiting.add(waiting)
    this.#decide()
    if (this.#waiting.has(waiting)) {
      const first = [...this.#waiting].find(({ listener }) => listener === arrival.listener)!
      const isTooFast = first.allowedAt !== null && first.allowedAt > this.#now()
      outcome.wait(isTooFast ? 'max.connection.creation.rate' : 'max.connections')
    }
    return () => this.#waiting.delete(waiting)
  }

  get waitingCount(): number {
    return this.#waiting.size
  }

  add(connection: LimitedConnection, arrival: Arrival): void {
    this.#open.set(connection, arrival)
    this.#openByListener.change(arrival.listener, 1)
    this.#openByHost.change(arrival.host, 1)
    if (arrival.isProtected) this.#closeSurplus()
  }

  remove(connection: LimitedConnection): void {
    const arrival = this.#open.get(connection)
    if (arrival === undefined) return
    this.#open.delete(connection)
    this.#openByListener.change(arrival.listener, -1)
    this.#openByHost.change(arrival.host, -1)
    this.#decide()
  }

  /** Called when a limit may have changed. */
  limitChanged(): void {
    this.#closeSurplus()
    this.#decide()
  }

  #closeSurplus(): void {
    const surplus = this.#open.size - this.#options.limits().broker.connections
    if (surplus <= 0) return
    const closable = [...this.#open].filter(([, { isProtected }]) => !isProtected)
    const idleFirst = closable.sort(([a], [b]) => a.lastActiveAt - b.lastActiveAt)
    for (const [connection] of idleFirst.slice(0, surplus)) connection.destroy()
  }

  #now(): number {
    return this.#options.clock.monotonic()
  }

  #decide(): void {
    if (this.#waiting.size === 0) return
    const limits = this.#options.limits()
    const now = this.#now()
    const blocked = new Set<string>()
    for (const waiting of this.#waiting) {
      if (blocked.has(waiting.listener)) continue
      if (this.#mayEnter(waiting, limits, now)) {
        this.#waiting.delete(waiting)
        this.#enter(waiting, limits, now)
      } else blocked.add(waiting.listener)
    }
  }

  #mayEnter(waiting: Waiting, limits: Limits, now: number): boolean {
    const { listener, isProtected } = waiting
    const own = limits.ofListener(listener)
    if (waiting.allowedAt === null) {
      const throttleMs = Math.max(
        isProtected ? 0 : this.#recordNew(brokerRate, limits.broker, now),
        this.#recordNew(`listener ${listener}`, own, now),
      )
      waiting.allowedAt = now + throttleMs
      if (throttleMs > 0) this.#options.clock.schedule(throttleMs, () => this.#allow(waiting))
    }
    if (waiting.allowedAt > now) return false
    if (this.#openByListener.of(listener) >= own.connections) return false
    return isProtected || this.#open.size < limits.broker.connections
  }

  /** Node's timers may fire a fraction of a millisecond early, and there is no other timer. */
  #allow(waiting: Waiting): void {
    waiting.allowedAt = this.#now()
    this.#decide()
  }

  #enter(waiting: Waiting, limits: Limits, now: number): void {
    const { listener, host, isProtected } = waiting
    const limit = host === '' ? unlimited : limits.ofAddress(host)
    const throttleMs = this.#recordNew(`address ${host}`, limit, now)
    if (throttleMs > 0) {
      // A connection that is not accepted does not count for any rate.
      this.#takeBack(`address ${host}`, limit, now)
      this.#takeBack(`listener ${listener}`, limits.ofListener(listener), now)
      if (!isProtected) this.#takeBack(brokerRate, limits.broker, now)
      const closeAfterMs = Math.ceil(throttleMs / closeIntervalMs) * closeIntervalMs
      return waiting.refuse('connection_creation_rate', closeAfterMs)
    }
    if (this.#openByHost.of(host) >= limit.connections) {
      return waiting.refuse('max.connections.per.ip', 0)
    }
    waiting.admit()
  }

  /** Returns the time until the rate is within its limit, at most that of one sample. */
  #recordNew(name: string, { perSecond }: Limit, now: number): number {
    if (perSecond === Number.POSITIVE_INFINITY) return 0
    const rate = this.#rates.get(name, now)
    rate.record(1, now)
    return Math.min(rate.throttleMs(perSecond, now), this.#options.limits().windows.sampleMs)
  }

  #takeBack(name: string, { perSecond }: Limit, now: number): void {
    if (perSecond !== Number.POSITIVE_INFINITY) this.#rates.get(name, now).record(-1, now)
  }
}

class Counts {
  readonly #counts = new Map<string, number>()

  of(name: string): number {
    return this.#counts.get(name) ?? 0
  }

  change(name: string, by: number): void {
    const count = this.of(name) + by
    if (count === 0) this.#counts.delete(name)
    else this.#counts.set(name, count)
  }
}
