/** Chooses a broker for the requests that any can answer, and makes a client's first contact. */
import type { Address } from '../host/net.ts'
import { RouteFailed } from '../host/routes/dial.ts'
import { isErrorIn, KafkaError } from '../protocol/errors.ts'
import type { Connection } from '../wire/connection.ts'
import type { Connections } from './connections.ts'
import { firstSuccess } from './first-success.ts'
import type { MetadataCache } from './metadata-cache.ts'
import type { ClientSettings } from './settings.ts'
import { within } from './within.ts'

/** Long enough for a nearby broker to win, so that most commands open one connection. */
const staggerMs = 500

export class AnyBroker {
  hasMetadata = false
  readonly #settings: ClientSettings
  readonly #cache: MetadataCache
  readonly #connections: Connections
  #opening: Promise<Connection> | null = null
  #firstAttemptAt: number | null = null
  #hasConnected = false

  constructor(settings: ClientSettings, cache: MetadataCache, connections: Connections) {
    this.#settings = settings
    this.#cache = cache
    this.#connections = connections
  }

  /** Prefers an open connection, then the brokers in the metadata, then the bootstrap list. */
  async connect(): Promise<Connection> {
    const { host } = this.#settings
    const connections = this.#connections
    const candidates = this.#connections.listAddresses(
      shuffled(this.#cache.brokers.keys(), () => host.random.number()),
    )
    const usable = candidates.filter((address) => !connections.isAvoided(address))
    // A stalled broker completes the handshake, so only a response is evidence.
    const rank = (connection: Connection) => {
      const health = connections.findHealth(connection.address)
      const isThrottled = connection.throttledUntil > host.clock.monotonic()
      if (health.isQuiet || health.isHeld(connection) || isThrottled) return 3
      return connection.answerCount === 0 ? 2 : Number(!connection.isIdle)
    }
    const [open] = usable
      .flatMap((address) => connections.ifOpen(address, 'general') ?? [])
      .sort((a, b) => rank(a) - rank(b))
    if (open !== undefined) return open
    this.#opening ??= this.#openAny(usable).finally(() => {
      this.#opening = null
    })
    return this.#opening
  }

  async #openAny(candidates: readonly Address[]): Promise<Connection> {
    const { firstContactTimeoutMs, host } = this.#settings
    const { clock } = host
    this.#firstAttemptAt ??= clock.monotonic()
    const since = this.#firstAttemptAt
    this.#checkFirstAnswer(since)
    // Brokers that could not be reached at the last attempt come last.
    const rank = (address: Address) => Number(this.#connections.isFailing(address, 'general'))
    const attempts = candidates
      .toSorted((a, b) => rank(a) - rank(b))
      .map((address) => () => this.#connections.get(address, 'general'))
    const isFinal = (error: unknown) =>
      !(error instanceof KafkaError) || !isErrorIn(error.error, 'noResponse')
    const opening = firstSuccess(attempts, {
      clock,
      staggerMs,
      isFinal: (error) => isFinal(error) && !isForbidden(error),
      // While an allowed address may come back, the call goes on.
      choose: (errors) => errors.findLast((error) => !isForbidden(error)) ?? errors[0],
    })
    try {
      if (!this.#hasConnected && Number.isFinite(firstContactTimeoutMs)) {
        await this.#awaitFirstContact(opening, since + firstContactTimeoutMs)
      }
      const connection = await opening
      this.#hasConnected = true
      return connection
    } catch (error) {
      if (!isFinal(error)) this.#checkFirstContact(since, error)
      throw error
    }
  }

  /** A handshake that is still receiving responses may go on past the deadline. */
  async #awaitFirstContact(opening: Promise<Connection>, deadline: number): Promise<void> {
    const { host, bootstrap } = this.#settings
    const isProgressing = (address: Address) => {
      const { roundTripMs, isTroubled } = this.#connections.findHealth(address)
      return roundTripMs !== null && !isTroubled
    }
    let waitMs = deadline - host.clock.monotonic()
    while (!(await within(host.clock, Math.max(waitMs, staggerMs), opening)).ended) {
      if (!bootstrap.some(isProgressing)) throw new KafkaError('NETWORK_EXCEPTION')
      waitMs = 0
    }
  }

  /** Throws an error that is not retried if no broker has answered within the timeout. */
  #checkFirstContact(since: number, cause: unknown): void {
    const { firstContactTimeoutMs: timeoutMs, host } = this.#settings
    if (this.#hasConnected || host.clock.monotonic() - since < timeoutMs) return
    const text = `no broker could be reached within ${timeoutMs / 1000} s`
    throw new KafkaError('BROKER_NOT_AVAILABLE', text, { cause })
  }

  /**
   * A broker that asks for a login takes the connection and ends it at the first request. Throws an
   * error that is not retried if connections still end so after the timeout. One alone may have
   * ended because its broker was restarted.
   */
  #checkFirstAnswer(since: number): void {
    const { firstContactTimeoutMs: timeoutMs, host } = this.#settings
    const isRefused = !this.hasMetadata && this.#connections.refusals > 1
    if (!isRefused || host.clock.monotonic() - since < timeoutMs) return
    const text = 'no broker responded; if the cluster requires TLS or SASL, set security.protocol'
    throw new KafkaError('BROKER_NOT_AVAILABLE', text)
  }
}

const isForbidden = (error: unknown): boolean =>
  error instanceof KafkaError &&
  error.cause instanceof RouteFailed &&
  error.cause.fault === 'forbidden'

function shuffled<T>(items: Iterable<T>, chance: () => number): T[] {
  const list = [...items]
  for (let i = list.length - 1; i > 0; i--) {
    const j = Math.floor(chance() * (i + 1))
    ;[list[i], list[j]] = [list[j]!, list[i]!]
  }
  return list
}
