/**
 * A client's view of a cluster: its brokers, the leaders of partitions, and connections to them. It
 * connects at the first request.
 */

import { describeQuorum } from '../protocol/apis/describe-quorum.ts'
import { metadata } from '../protocol/apis/metadata.ts'
import { errorName, KafkaError } from '../protocol/errors.ts'
import type { AnyApi, ResponseOf, SentRequestOf } from '../protocol/schema.ts'
import type { CallOptions, Connection } from '../wire/connection.ts'
import { AnyBroker } from './any-broker.ts'
import { Connections, type Purpose } from './connections.ts'
import { controllersOf } from './controllers.ts'
import type { Delays } from './delays.ts'
import type { Details } from './details.ts'
import { type Leader, MetadataCache, type MetadataResponse } from './metadata-cache.ts'
import { Outages } from './outages.ts'
import { done, orThrow, type Results } from './result.ts'
import { type Attempt, type Call, retryEach } from './retry.ts'
import { type ClientOptions, type ClientSettings, clientSettings } from './settings.ts'
import { within } from './within.ts'

type Use<T> = (connection: Connection, attempt: Attempt) => Promise<T>

/** A leader that was deposed in a network partition doesn't return an error, so this is short. */
const locationAgeMsMax = 10_000
/** How long to wait for a connection that would only be a better choice. */
const detourMs = 1000

export class Cluster {
  readonly settings: ClientSettings
  readonly cache = new MetadataCache()
  readonly outages: Outages
  readonly details: Details
  readonly delays: Delays
  readonly #connections: Connections
  readonly #anyBroker: AnyBroker
  readonly #watched = new Set<string>()
  #watchesAll = false
  #refreshing: Promise<void> | null = null
  /** The topics of the refresh that is running or was the last; null for all. */
  #refreshedTopics: ReadonlySet<string> | null = new Set()
  #refreshedAt = Number.NEGATIVE_INFINITY
  #isStale = true
  #isCheckingBrokers = false
  /** The running requests of `locateLeaders`, by topic. */
  readonly #locating = new Map<string, Promise<unknown>>()
  /** When the list of brokers was last updated. */
  #brokersAt = Number.NEGATIVE_INFINITY

  constructor(options: ClientOptions) {
    this.settings = clientSettings(options)
    this.#connections = new Connections(this.settings, this.cache, () => void this.#checkBrokers())
    this.details = this.#connections.details
    this.delays = this.#connections.delays
    this.#anyBroker = new AnyBroker(this.settings, this.cache, this.#connections)
    this.outages = new Outages(this.settings, this.cache, this.#connections)
  }

  /** Any broker: one with an open connection, else one from the metadata or the bootstrap list. */
  any(): Promise<Connection> {
    return this.outages.hasSuspects ? this.#avoidSuspects() : this.#anyBroker.connect()
  }

  /** A broker that is cut off keeps naming itself as the coordinator that another has replaced. */
  async #avoidSuspects(): Promise<Connection> {
    const { outages, cache, settings } = this
    // A request for a coordinator only names that one broker.
    if (cache.brokers.size <= 1) await this.metadata([], { on: await this.#anyBroker.connect() })
    const id = [...cache.brokers.keys()].find(
      (other) => outages.isResponsive(other) && !outages.isSuspect(other),
    )
    if (id === undefined) return this.#anyBroker.connect()
    const opened = await within(
      settings.host.clock,
      detourMs,
      this.broker(id).catch(() => null),
    )
    return (opened.ended && opened.value) || this.#anyBroker.connect()
  }

  /** Throws NETWORK_EXCEPTION also if the metadata does not name this broker. */
  broker(id: number, purpose: Purpose = 'general'): Promise<Connection> {
    const absence = this.outages.findAbsence(id)
    if (absence !== null) return Promise.reject(absence)
    const address = this.cache.addressOf(id)
    if (address !== null) return this.#connections.get(address, purpose)
    this.#isStale = true
    return Promise.reject(new KafkaError('NETWORK_EXCEPTION', `broker ${id} is not known`))
  }

  /** For a live view, whose requests must not all wait behind one that is slow or held. */
  keepRequestsApart(): void {
    this.#connections.keepsRequestsApart = true
  }

  /** Requests share the general connection, except for a live view's fetches, until one is held. */
  choosePurpose(own: Purpose): Purpose {
    const isApart = own === 'records' || this.delays.hasSeenHold
    return this.#connections.keepsRequestsApart && isApart ? own : 'general'
  }

  /**
   * Like `broker`, for a request that no other broker can answer at the moment. Throws Unavailable
   * once the broker has been out for too long. Call it right after looking the broker up.
   */
  async requireBroker(
    id: number,
    { mayFailOver = false, purpose = 'general' }: { mayFailOver?: boolean; purpose?: Purpose } = {},
  ): Promise<Connection> {
    // If the outage only begins now, the caller first has to check for a successor.
    const wasOut = this.outages.isOut(id, mayFailOver)
    try {
      return await this.broker(id, this.choosePurpose(purpose))
    } catch (cause) {
      const isRetriable = cause instanceof KafkaError && this.outages.shouldRetry(cause)
      if (isRetriable && wasOut && this.outages.isOut(id, mayFailOver))
        throw this.outages.explain(id)
      throw cause
    }
  }

  /** Asks another broker whether a silent one has been fenced, which ends the wait for it. */
  async #checkBrokers(): Promise<void> {
    const id = [...this.cache.brokers.keys()].find((other) => this.outages.isResponsive(other))
    if (id === undefined || this.#isCheckingBrokers) return
    this.#isCheckingBrokers = true
    try {
      await this.metadata([], { on: await this.broker(id) })
    } catch (error) {
      if (!(error instanceof KafkaError)) throw error
    } finally {
      this.#isCheckingBrokers = false
    }
  }

  /** The shortest time that a response of this broker has taken, or 0 before the first one. */
  roundTripMs(id: number): number {
    const address = this.cache.addressOf(id)
    return address === null ? 0 : (this.#connections.findHealth(address).roundTripMs ?? 0)
  }

  /** That of the most distant address that has responded. */
  get longestRoundTripMs(): number {
    const all = this.#connections.listAddresses().map((at) => this.#connections.findHealth(at))
    return Math.max(0, ...all.map(({ roundTripMs }) => roundTripMs ?? 0))
  }

  /** The same for the latest responses of the brokers that are working. */
  get recentRoundTripMs(): number {
    const all = this.#connections.listAddresses().map((at) => this.#connections.findHealth(at))
    const working = all.filter(({ isTroubled }) => !isTroubled)
    return Math.max(this.longestRoundTripMs, ...working.map((at) => at.recentRoundTrip.ms))
  }

  /** Whether a leader or coordinator that was found at this time needs no new lookup. */
  isRecent(foundAt: number): boolean {
    return this.#now() - foundAt < Math.min(locationAgeMsMax, this.settings.metadataMaxAgeMs)
  }

  #now(): number {
    return this.settings.host.clock.monotonic()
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
   * A broker that takes requests for the controller. With KRaft every broker forwards them, and
   * the metadata names a random one. Only those brokers offer DescribeQuorum.
   */
  async controller(): Promise<Connection> {
    const connection = await this.any()
    const forwards = !this.settings.viaControllers && connection.version(describeQuorum) !== null
    // A write can't be abandoned, so it only goes to a broker that has responded to something.
    if (forwards && connection.answerCount > 0) return connection
    await this.ensureFresh()
    if (forwards) return this.any()
    const { controllerId } = this.cache
    return controllerId < 0 ? this.any() : this.broker(controllerId)
  }

  /** Like `controller`, on a connection where a request that hangs holds up no other. */
  async controllerFor(purpose: Purpose): Promise<Connection> {
    return this.#connections.get((await this.controller()).address, purpose)
  }

  leaderOf(topic: string, partition: number): Leader | null {
    return this.cache.leaderOf(topic, partition)
  }

  /**
   * Requests metadata of these topics, or of all (null), and updates the cache. It retries unless
   * the connection is given.
   */
  async metadata(
    topics: readonly string[] | null,
    { create = false, on: connection }: { create?: boolean; on?: Connection } = {},
  ): Promise<MetadataResponse> {
    if (connection === undefined) {
      return this.atAny({ callName: 'metadata' }, (on) => this.metadata(topics, { create, on }))
    }
    if (this.settings.viaControllers) return this.#controllerMetadata(connection)
    const response = await connection.call(metadata, {
      topics: topics === null ? null : topics.map((name) => ({ name })),
      allowAutoTopicCreation: create,
    })
    this.#anyBroker.hasMetadata = true
    if (response.errorCode !== 0) throw new KafkaError(errorName(response.errorCode))
    ensureBrokers(response)
    this.settings.onBrokers?.(response.brokers)
    this.#brokersAt = this.#now()
    this.cache.update(response, { complete: topics === null, now: this.#now() })
    return response
  }

  /**
   * Requests the metadata of those topics that aren't cached, without retries. Simultaneous calls
   * share their requests. Without topics, it makes sure of the list of brokers.
   */
  async locateLeaders(topics: Iterable<string>, attempt?: Attempt): Promise<void> {
    const names = new Set(topics)
    const isCached = (name: string) => {
      const topic = this.cache.topics.get(name)
      return topic?.error === 'NONE' && this.isRecent(topic.updatedAt ?? Number.NEGATIVE_INFINITY)
    }
    const missing = [...names].filter((name) => !isCached(name))
    if (missing.length === 0 && this.isRecent(this.#brokersAt)) return
    const on = await this.any()
    attempt?.begin()
    const unrequested = missing.filter((name) => !isCached(name) && !this.#locating.has(name))
    if (unrequested.length > 0 || missing.length === 0) {
      const request = this.metadata(unrequested, { on }).finally(() => {
        for (const name of unrequested) this.#locating.delete(name)
      })
      if (missing.length === 0) return void (await request)
      for (const name of unrequested) this.#locating.set(name, request)
    }
    await Promise.all(new Set(missing.map((name) => this.#locating.get(name))))
  }

  /** Controllers have no metadata of topics, but they name each other. */
  async #controllerMetadata(connection: Connection): Promise<MetadataResponse> {
    const response = await controllersOf(connection)
    this.#anyBroker.hasMetadata = true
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
    this.outages.noteRefresh()
    const { clock } = this.settings.host
    this.#refreshedTopics = this.#watchesAll ? null : new Set(this.#watched)
    const topics = this.#refreshedTopics === null ? null : [...this.#refreshedTopics]
    this.#refreshing = this.any()
      .then((on) => this.metadata(topics, { create, on }))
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

  /** The ids of the brokers, in order. */
  async listBrokers(): Promise<number[]> {
    await this.retrying({ callName: 'metadata' }, () => this.ensureFresh())
    return [...this.cache.brokers.keys()].sort((a, b) => a - b)
  }

  /** `locateLeaders` with retries. */
  knowLeaders(topics: readonly string[]): Promise<void> {
    return this.retrying({ callName: 'metadata' }, () => this.locateLeaders(topics))
  }

  /** Repeats the attempt until it succeeds, fails for good, or the time is over. */
  async retrying<T>(call: Call, run: (attempt: Attempt) => Promise<T>): Promise<T> {
    const send = async (_: unknown, attempt: Attempt) => new Map([[null, done(await run(attempt))]])
    return orThrow((await this.requestEach(call, [null], send)).get(null)!)
  }

  /** The same for a request with a result for each item. */
  requestEach<K, V>(
    call: Call,
    items: Iterable<K>,
    send: (items: readonly K[], attempt: Attempt) => Promise<Results<K, V>>,
  ): Promise<Results<K, V>> {
    return retryEach(this, call, items, { send })
  }

  /** Errors that may come from old metadata mark it as stale. */
  noteError(error: KafkaError): void {
    if (error.fate !== 'refresh' && error.error !== 'NOT_CONTROLLER') return
    this.#isStale = true
    this.#brokersAt = Number.NEGATIVE_INFINITY
  }

  /** Finds a connection and uses it, with retries. */
  withConnection<T>(call: Call, find: () => Promise<Connection>, use: Use<T>): Promise<T> {
    return this.retrying(call, async (attempt) => {
      const connection = await find()
      attempt.begin()
      return use(connection, attempt)
    })
  }

  atAny<T>(call: Call, use: Use<T>): Promise<T> {
    return this.withConnection(call, () => this.any(), use)
  }

  atController<T>(call: Call, use: Use<T>): Promise<T> {
    return this.withConnection(call, () => this.controller(), use)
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

  /**
   * Fails the requests that still await a response. A broker answers in order, so one that a call
   * has given up would hold up all later ones. Don't call this while a write is under way.
   */
  dropPendingRequests(): void {
    for (const address of this.#connections.listAddresses()) {
      const connection = this.#connections.ifOpen(address, 'general')
      if (connection?.isIdle === false) connection.close()
    }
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
