/**
 * Logs connections that are refused, or closed because of a fault. Clients repeat their attempts,
 * so ten thousand connections would otherwise fill the log.
 *
 * In each minute the first lines of a kind and a level are complete. One more line tells how many
 * others there were, and from which addresses.
 */
import type { Cancel, Clock } from '../../host/clock.ts'
import type { Logger } from '../logger.ts'

/** How each line of the kind begins. */
type Kind =
  | 'a connection is waiting'
  | 'connection refused'
  | 'connection closed'
  | 'connection closed: SSL handshake failed'

type Level = 'info' | 'warn' | 'error'

interface Entry {
  /** Empty for a unix socket, and if the address is unknown. */
  readonly client?: string
  /** Absent before the first request. */
  readonly clientId?: string
  readonly reason: string
  readonly error?: unknown
}

interface Minute {
  readonly kind: Kind
  readonly cancel: Cancel
  /** How many lines were written in full. */
  complete: number
  /** How many were not. */
  others: number
  lastReason: string
  /** The number of connections that `others` has from each address. */
  readonly clients: Map<string, number>
}

const intervalMs = 60_000
const completeMax = 10
/** More addresses are not counted one by one. */
const addressesMax = 1000
const namedMax = 3

export class ConnectionLog {
  readonly #clock: Pick<Clock, 'schedule'>
  readonly #logger: Logger
  readonly #listener: string
  /** By level and kind, so that many refused clients do not hide a fault of the broker. */
  readonly #minutes = new Map<`${Level} ${Kind}`, Minute>()

  constructor(
    { clock, logger }: { readonly clock: Pick<Clock, 'schedule'>; readonly logger: Logger },
    listener: string,
  ) {
    this.#clock = clock
    this.#logger = logger
    this.#listener = listener
  }

  add(level: Level, kind: Kind, { reason, ...fields }: Entry): void {
    const minute = this.#minutes.get(`${level} ${kind}`) ?? this.#begin(level, kind)
    if (minute.complete < completeMax) {
      minute.complete++
      this.#logger[level]({ listener: this.#listener, ...fields }, `${kind}: ${reason}`)
      return
    }
    minute.others++
    minute.lastReason = reason
    const { clients } = minute
    const { client = '' } = fields
    if (client === '' || (!clients.has(client) && clients.size >= addressesMax)) return
    clients.set(client, (clients.get(client) ?? 0) + 1)
  }

  /** Writes what is only counted so far. */
  close(): void {
    for (const key of [...this.#minutes.keys()]) this.#end(key)
  }

  #begin(level: Level, kind: Kind): Minute {
    const key = `${level} ${kind}` as const
    const cancel = this.#clock.schedule(intervalMs, () => this.#end(key))
    const minute = { kind, cancel, complete: 0, others: 0, lastReason: '', clients: new Map() }
    this.#minutes.set(key, minute)
    return minute
  }

  #end(key: `${Level} ${Kind}`): void {
    const { kind, cancel, others, lastReason, clients } = this.#minutes.get(key)!
    cancel()
    this.#minutes.delete(key)
    if (others === 0) return
    const origin = clients.size === 0 ? '' : ` from ${namesOf(clients)}`
    this.#logger.warn(
      { listener: this.#listener, connections: others },
      `${kind}: ${others} more within a minute${origin}; the last one: ${lastReason}`,
    )
  }
}

/** For example `10.0.0.7 (9000), 10.0.0.8 (12) and 4 other addresses`. */
function namesOf(clients: ReadonlyMap<string, number>): string {
  const most = [...clients].sort(([, a], [, b]) => b - a).slice(0, namedMax)
  const named = most.map(([client, count]) => `${client} (${count})`).join(', ')
  const others = clients.size - most.length
  return others === 0 ? named : `${named} and ${others} other addresses`
}
