/**
 * A client's view of a cluster: its brokers, the leaders of partitions, and connections to them. It
 * connects at the first request.
 */
import type { Address } from '../host/net.ts'
import { metadata } from '../protocol/apis/metadata.ts'
import { type ErrorName, errorName, KafkaError } from '../protocol/errors.ts'
import type { AnyApi, ResponseOf, SentRequestOf } from '../protocol/schema.ts'
import { addressText } from '../wire/address.ts'
import type { CallOptions, Connection } from '../wire/connection.ts'
import { Connections, type Purpose } from './connections.ts'
import { controllersOf } from './controllers.ts'
import { type Leader, MetadataCache, type MetadataResponse } from './metadata-cache.ts'
import { type Attempt, retrying } from './retry.ts'
import { type ClientOptions, type ClientSettings, clientSettings } from './settings.ts'
import { within } from './within.ts'

/** `callName` stands in the message of a timeout, as in Kafka's admin client. */
export type Call = { callName: string; timeoutMs?: number | undefined }

/** A broker that takes the connection and does not answer gives the second one. */
const unreachable: readonly ErrorName[] = ['NETWORK_EXCEPTION', 'REQUEST_TIMED_OUT']

export const silenceText = (address: Address): string =>
  `${addressText(address)} accepts connections but does not respond; is the broker paused?`

export class Cluster {
  readonly settings: ClientSettings
  readonly cache = new MetadataCache()
  readonly #connections: Connections
  readonly #watched = new Set<string>()
  #watchesAll = false
  #refreshing: Promise<void> | null = null
  /** The topics of the refresh that is running or was the last; null for all. */
  #refreshedTopics: ReadonlySet<string> | null = new Set()
  #refreshedAt = Number.NEGATIVE_INFINITY
  #isStale = true
  /** The time of the first attempt to connect. */
  #firstAttemptAt: number | null = null
  #hasConnected = false
  #hasMetadata = false

  constructor(options: ClientOptions) {
    this.settings = clientSettings(options)
    this.#connections = new Connections(this.settings)
  }

  /** Any broker: one with an open connection, else one from the metadata or the bootstrap list. */
  async any(): Promise<Connection> {
    const { bootstrap, host } = this.settings
    const brokerIds = shuffled(this.cache.brokers.keys(), () => host.random.number())
    const candidates = [...brokerIds.map((id) => this.cache.addressOf(id)!), ...bootstrap]
    for (const address of candidates) {
      const open = this.#connections.ifOpen(address, 'general')
      if (open !== null) return open
    }
    // Brokers that could not be reached at the last attempt come last.
    const isFailing = (address: Address) => this.#connections.isFailing(address, 'general')
    const working = candidates.filter((address) => !isFailing(address))
    const failing = candidates.filter(isFailing)
    let lastError: unknown
    this.#firstAttemptAt ??= host.clock.monotonic()
    this.#checkFirstAnswer(this.#firstAttemptAt)
    for (const address of [...working, ...failing]) {
      try {
        return await this.#connect(address, candidates.length)
      } catch (error) {
        if (!(error instanceof KafkaError) || !unreachable.includes(error.error)) throw error
        lastError = error
      }
    }
    this.#checkFirstContact(this.#firstAttemptAt, lastError)
    throw lastError
  }

  /** Until the first connection opens, each address gets its share of `firstContactTimeoutMs`. */
  async #connect(address: Address, addressCount: number): Promise<Connection> {
    const { firstContactTimeoutMs: timeoutMs, host, warn } = this.settings
    const connecting = this.#connections.get(address, 'general')
    if (!this.#hasConnected && Number.isFinite(timeoutMs)) {
      const { ended } = await within(host.clock, timeoutMs / addressCount, connecting)
      if (!ended) {
        const text = silenceText(address)
        warn(text)
        throw new KafkaError('NETWORK_EXCEPTION', text)
      }
    }
    const connection = await connecting
    this.#hasConnected = true
    return connection
  }

  /** Throws an error that is not retried if no broker has answered within the timeout. */
  #checkFirstContact(since: number, cause: unknown): void {
    const { firstContactTimeoutMs: timeoutMs, host } = this.settings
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
    const { firstContactTimeoutMs: timeoutMs, host } = this.settings
    const isRefused = !this.#hasMetadata && this.#connections.refusals > 1
    if (!isRefused || host.clock.monotonic() - since < timeoutMs) return
    const text = 'no broker responded; if the cluster requires TLS or SASL, set security.protocol'
    throw new KafkaError('BROKER_NOT_AVAILABLE', text)
  }

  /** Throws NETWORK_EXCEPTION also if the metadata does not name this broker. */
  broker(id: number, purpose: Purpose = 'general'): Promise<Connection> {
    const address = this.cache.addressOf(id)
    if (address !== null) return this.#connections.get(address, purpose)
    this.#isStale = true
    return Promise.reject(new KafkaError('NETWORK_EXCEPTION', `broker ${id} is not known`))
  }

  /** Whether the client is waiting for a connection to some broker. */
  get isConnecting(): boolean {
    return this.#connections.isConnecting
  }

  /** The connection to this broker if it is open. */
  openConnection(id: number, purpose: Purpose = 'general'): Connection | null {
    const address = this.cache.addressOf(id)
    return address === null ? null : this.#connections.ifOpen(address, purpose)
  }

  /**
   * The broker that the metadata names as controller. With KRaft it names any broker, which
   * forwards requests to the controller.
   */
  async controller(): Promise<Connection> {
    await this.ensureFresh()
    const { controllerId } = this.cache
    return controllerId < 0 ? this.any() : this.broker(controllerId)
  }

  leaderOf(topic: string, partition: number): Leader | null {
    return this.cache.leaderOf(topic, partition)
  }

  /** Requests metadata of these topics, or of all (null), and updates the cache. */
  async metadata(
    topics: readonly string[] | null,
    { create = false, on }: { create?: boolean; on?: Connection } = {},
  ): Promise<MetadataResponse> {
    const connection = on ?? (await this.any())
    if (this.settings.viaControllers) return this.#controllerMetadata(connection)
    const response = await connection.call(metadata, {
      topics: topics === null ? null : topics.map((name) => ({ name })),
      allowAutoTopicCreation: create,
    })
    this.#hasMetadata = true
    if (response.errorCode !== 0) throw new KafkaError(errorName(response.errorCode))
    ensureBrokers(response)
    this.settings.onBrokers?.(response.brokers)
    this.cache.update(response, { complete: topics === null })
    return response
  }

  /** Controllers have no metadata of topics, but they name each other. */
  async #controllerMetadata(connection: Connection): Promise<MetadataResponse> {
    const response = await controllersOf(connection)
    this.#hasMetadata = true
    ensureBrokers(response)
    this.cache.update(response, { complete: false })
    return response
  }

  /** Adds topics to those that `refresh` requests. */
  watch(topics: Iterable<string>): void {
    for (const topic of topics) {
      if (this.#watched.has(topic)) continue
      this.#watched.add(topic)
      this.#isStale = true
    }
  }

  /** Lets `refresh` request all topics, for a subscription by pattern. */
  watchAll(): void {
    if (!this.#watchesAll) this.#isStale = true
    this.#watchesAll = true
  }

  unwatch(topics: Iterable<string>): void {
    for (const topic of topics) this.#watched.delete(topic)
  }

  /** Requests the brokers and the watched topics. Simultaneous calls share one request. */
  refresh({ create = false } = {}): Promise<void> {
    if (this.#refreshing !== null) {
      const covers =
        this.#refreshedTopics === null ||
        [...this.#watched].every((topic) => this.#refreshedTopics!.has(topic))
      return covers ? this.#refreshing : this.#refreshing.then(() => this.refresh({ create }))
    }
    this.#isStale = false
    const { clock } = this.settings.host
    this.#refreshedTopics = this.#watchesAll ? null : new Set(this.#watched)
    this.#refreshing = this.metadata(
      this.#refreshedTopics === null ? null : [...this.#refreshedTopics],
      {
        create,
      },
    )
      .then(
        () => {
          this.#refreshedAt = clock.monotonic()
        },
        (error) => {
          this.#isStale = true
          throw error
        },
      )
      .finally(() => {
        this.#refreshing = null
      })
    return this.#refreshing
  }

  /** Call this when a response shows that the metadata is out of date. */
  markStale(): void {
    this.#isStale = true
  }

  /** Whether the metadata is older than `metadata.max.age.ms` or was marked as stale. */
  get isStale(): boolean {
    const age = this.settings.host.clock.monotonic() - this.#refreshedAt
    return this.#isStale || age > this.settings.metadataMaxAgeMs
  }

  async ensureFresh(options: { create?: boolean } = {}): Promise<void> {
    if (this.isStale) await this.refresh(options)
  }

  /** Retries until the timeout. Errors that may come from old metadata mark it as stale. */
  retrying<T>(
    { callName, timeoutMs = this.settings.defaultApiTimeoutMs }: Call,
    attempt: (attempt: Attempt) => Promise<T>,
  ): Promise<T> {
    return retrying(this.settings, { callName, timeoutMs }, attempt, (error) => {
      if (error.fate === 'refresh' || error.error === 'NOT_CONTROLLER') this.#isStale = true
    })
  }

  /** Finds a connection and uses it, with retries. */
  withConnection<T>(
    call: Call,
    find: () => Promise<Connection>,
    use: (connection: Connection, attempt: Attempt) => Promise<T>,
  ): Promise<T> {
    return this.retrying(call, async (attempt) => {
      const connection = await find()
      attempt.begin()
      return use(connection, attempt)
    })
  }

  /** Sends one request, with retries. Does not look at the error codes of the response. */
  request<A extends AnyApi>(
    call: Call,
    find: () => Promise<Connection>,
    api: A,
    request: SentRequestOf<A>,
    options: CallOptions = {},
  ): Promise<ResponseOf<A>> {
    return this.withConnection(call, find, (connection, { leftMs }) => {
      const timeoutMs = Math.min(this.settings.requestTimeoutMs, leftMs)
      return connection.call(api, request, { timeoutMs, ...options })
    })
  }

  close(): void {
    this.#connections.close()
  }
}

/** A broker that has just started may have no metadata yet, not even its own. */
function ensureBrokers({ brokers }: MetadataResponse): void {
  if (brokers.length > 0) return
  throw new KafkaError('LEADER_NOT_AVAILABLE', 'The broker has no metadata yet')
}

function shuffled<T>(items: Iterable<T>, chance: () => number): T[] {
  const list = [...items]
  for (let i = list.length - 1; i > 0; i--) {
    const j = Math.floor(chance() * (i + 1))
    ;[list[i], list[j]] = [list[j]!, list[i]!]
  }
  return list
}
