/**
 * The connections of a client, one for each address and purpose. A connection opens when it is
 * first needed, and again after it broke, with back-off. A client that skips outages
 * also watches the health of each address, and stops waiting for a silent one if it has others.
 */
import { type Cancel, pause } from '../host/clock.ts'
import type { Address } from '../host/net.ts'
import { metadata } from '../protocol/apis/metadata.ts'
import { KafkaError } from '../protocol/errors.ts'
import { addressText } from '../wire/address.ts'
import { Connection } from '../wire/connection.ts'
import { backoffMs, jitter } from './backoff.ts'
import { controllersOf } from './controllers.ts'
import { Delays, type Hold } from './delays.ts'
import { Details, isBehindDetail, isBehindRead } from './details.ts'
import { BrokerHealth, checkIntervalMs, roundTripsAllowed, silenceMs } from './health.ts'
import type { MetadataCache } from './metadata-cache.ts'
import type { ClientSettings } from './settings.ts'
import { Unavailable } from './unavailable.ts'

/**
 * A broker answers the requests of one connection in order. So a Fetch that waits for records would
 * delay a heartbeat. Fetches and requests to the coordinator have connections of their own, and
 * so do the details that can take long: the state of the quorum, the sizes of logs and reassignments.
 * A live view looks up records on a connection of its own, because a quota stops a whole connection.
 * It adds connections for metadata, leaders and log ends if a broker is slow.
 */
export type Purpose =
  | 'general'
  | 'metadata'
  | 'leader'
  | 'ends'
  | 'fetch'
  | 'records'
  | 'coordinator'
  | 'quorum'
  | 'sizes'
  | 'reassignments'

/** While `Details.isHurried`, a detail is overdue after this long. */
const hurriedMs = 200

type Slot = {
  address: Address
  purpose: Purpose
  connection: Connection | null
  connecting: Promise<Connection> | null
  /** Failed attempts and broken connections since the last connection opened. */
  failures: number
  /** Failed attempts alone. */
  setupFailures: number
  /** The back-off ends at this time of the monotonic clock. */
  retryAt: number
}

export class Connections {
  /** How often a broker has become silent. */
  silences = 0
  /** Whether the requests behind any held read move to a new connection, as those behind a detail do. */
  keepsRequestsApart = false
  /** Called after each check of the brokers, with whether one is slow or out. */
  onCheck: (isWaiting: boolean) => void = () => {}
  readonly details: Details
  readonly delays: Delays
  readonly #settings: ClientSettings
  readonly #slots = new Map<string, Slot>()
  readonly #cache: MetadataCache
  readonly #health = new Map<string, BrokerHealth>()
  /** The connections of probes, which stay open to notice a recovery. */
  readonly #probes = new WeakSet<Connection>()
  readonly #hurried = new Set<Connection>()
  readonly #onSilence: () => void
  #cancelCheck: Cancel | null = null
  #refusals = 0
  #isClosed = false

  /** `onSilence` is called repeatedly while requests are waiting for a silent broker. */
  constructor(settings: ClientSettings, cache: MetadataCache, onSilence: () => void) {
    this.#onSilence = onSilence
    this.#settings = settings
    this.#cache = cache
    this.details = new Details(settings)
    this.delays = new Delays(settings.host.clock)
  }

  findHealth(address: Address): BrokerHealth {
    const key = addressText(address)
    const health = this.#health.get(key) ?? new BrokerHealth(address)
    this.#health.set(key, health)
    return health
  }

  /**
   * Whether requests to this address fail instead of waiting. The last working address never does:
   * if nothing responds, the network or this machine may just be slow.
   */
  isAvoided(address: Address): boolean {
    const { silentMs, wasListed } = this.findHealth(address)
    if (silentMs === null) return false
    const isFenced = wasListed && this.#findId(address) === undefined
    return (isFenced || silenceMs + silentMs >= this.#settings.outageMs) && this.hasWorkingAddress
  }

  get hasWorkingAddress(): boolean {
    return this.listAddresses().some((address) => !this.findHealth(address).isTroubled)
  }

  /** The addresses of these brokers, and then those of the bootstrap list. */
  listAddresses(brokerIds = [...this.#cache.brokers.keys()]): Address[] {
    const all = [...brokerIds.map((id) => this.#cache.addressOf(id)!), ...this.#settings.bootstrap]
    return [...new Map(all.map((address) => [addressText(address), address])).values()]
  }

  /** Such as `broker 2 (kafka-2:9092) doesn't respond`. */
  explain(address: Address, options?: ErrorOptions): Unavailable {
    const id = this.#findId(address)
    const message = `${this.#formatName(address)} ${this.findHealth(address).describe()}`
    return new Unavailable('unreachable', id === undefined ? [] : [id], message, options)
  }

  #formatName(address: Address): string {
    const [id, text] = [this.#findId(address), addressText(address)]
    return id === undefined ? text : `broker ${id}${'path' in address ? '' : ` (${text})`}`
  }

  #findId(address: Address): number | undefined {
    const text = addressText(address)
    return [...this.#cache.brokers.keys()].find(
      (id) => addressText(this.#cache.addressOf(id)!) === text,
    )
  }

  /** The open connection, or a new one after the back-off. */
  get(address: Address, purpose: Purpose): Promise<Connection> {
    if (this.isAvoided(address)) return this.#awaitRecovery(address, purpose)
    const slot = this.#slot(address, purpose)
    if (slot.connection !== null) return Promise.resolve(slot.connection)
    slot.connecting ??= this.#connect(slot).finally(() => {
      slot.connecting = null
    })
    return slot.connecting
  }

  ifOpen(address: Address, purpose: Purpose): Connection | null {
    return this.#slot(address, purpose).connection
  }

  /** Whether the last connection broke or could not be opened. */
  isFailing(address: Address, purpose: Purpose): boolean {
    return this.#slot(address, purpose).failures > 0
  }

  /** Whether a connection is being opened, or has failed so recently that a retry may follow. */
  get isConnecting(): boolean {
    const { host, retryBackoffMaxMs } = this.#settings
    const recently = host.clock.monotonic() - retryBackoffMaxMs * (1 + jitter)
    if ([...this.#health.values()].some(({ silentMs }) => silentMs !== null)) return true
    return [...this.#slots.values()].some(
      ({ connecting, failures, retryAt }) =>
        connecting !== null || (failures > 0 && retryAt > recently),
    )
  }

  /** How many connections in a row were ended by a broker at their first request. */
  get refusals(): number {
    return this.#refusals
  }

  close(): void {
    this.#isClosed = true
    this.#cancelCheck?.()
    for (const { connections } of this.#health.values()) {
      for (const connection of connections) connection.close()
    }
  }

  /** The pause keeps the callers that try again from spinning. */
  async #awaitRecovery(address: Address, purpose: Purpose): Promise<Connection> {
    await pause(this.#settings.host.clock, this.#settings.retryBackoffMs)
    if (this.isAvoided(address)) {
      throw new KafkaError('NETWORK_EXCEPTION', this.explain(address).message)
    }
    return this.get(address, purpose)
  }

  #slot(address: Address, purpose: Purpose): Slot {
    const key = `${purpose} ${addressText(address)}`
    let slot = this.#slots.get(key)
    if (slot === undefined) {
      slot = {
        address,
        purpose,
        connection: null,
        connecting: null,
        failures: 0,
        setupFailures: 0,
        retryAt: 0,
      }
      this.#slots.set(key, slot)
    }
    return slot
  }

  async #connect(slot: Slot): Promise<Connection> {
    const { clock } = this.#settings.host
    const health = this.findHealth(slot.address)
    this.#ensureOpen()
    const waitMs = slot.retryAt - clock.monotonic()
    if (waitMs > 0) await pause(clock, waitMs)
    this.#ensureOpen()
    try {
      const connection = await this.#open(health, this.#setupTimeoutMs(slot))
      slot.failures = slot.setupFailures = 0
      slot.connection = connection
      connection.onClose(() => {
        if (slot.connection !== connection) return
        this.#refusals = connection.isRefused ? this.#refusals + 1 : 0
        this.#lost(slot)
        if (connection.hasTimedOut) this.#discardIdle()
      })
      return connection
    } catch (error) {
      slot.setupFailures++
      this.#lost(slot)
      // Only the first failure of an outage is news, whichever connection it hits.
      const isNews = health.silentMs === null && health.failure?.error === error
      if (isNews && !this.#isClosed) {
        this.#settings.warn(
          `Connection to ${addressText(slot.address)} could not be established. Node may not be available.`,
          error,
          slot.address,
        )
      }
      throw error
    }
  }

  async #open(
    health: BrokerHealth,
    connectTimeoutMs: number,
    onCreate?: (connection: Connection) => void,
  ): Promise<Connection> {
    const { host, clientId, requestTimeoutMs, isReadOnly, authenticate } = this.#settings
    const { clock, net } = host
    this.#scheduleCheck()
    try {
      const connection = await Connection.open({
        net,
        clock,
        address: health.address,
        name: this.#settings.imitatesKafka ? undefined : this.#formatName(health.address),
        clientId,
        requestTimeoutMs,
        isReadOnly,
        readOnlyProfile: this.#settings.readOnlyProfile,
        connectTimeoutMs,
        screen: (api, request, on) => {
          const refusal = this.details.refuse(health, api, request)
          if (refusal === undefined) this.#hurry(on)
          return refusal
        },
        onCreate(created) {
          health.watch(created)
          onCreate?.(created)
        },
        ...(authenticate === undefined ? {} : { authenticate, chance: host.random.number() }),
      })
      this.#ensureOpen()
      health.failure = null
      return connection
    } catch (error) {
      // A probe that another has overtaken says nothing about the broker.
      if (error instanceof KafkaError && health.silentMs === null && onCreate === undefined) {
        health.failedAt = clock.monotonic()
        health.failure ??= { error, since: health.failedAt }
      }
      throw error
    }
  }

  #scheduleCheck(): void {
    const { host, skipsOutages } = this.#settings
    if (this.#cancelCheck !== null || this.#isClosed || !skipsOutages) return
    this.#cancelCheck = host.clock.schedule(checkIntervalMs, () => {
      this.#cancelCheck = null
      this.#check()
      this.#scheduleCheck()
    })
  }

  #check(): void {
    const all = [...this.#health.values()]
    // A broker that has never responded is probably as far away as the others.
    const farthestMs = Math.max(0, ...all.map(({ roundTripMs }) => roundTripMs ?? 0))
    const movable = this.#listMovable()
    for (const health of all) {
      const { address } = health
      health.wasListed ||= this.#findId(address) !== undefined
      const urgent = health.connections.filter((connection) => movable.has(connection))
      if (health.check(health.roundTripMs ?? farthestMs, urgent)) void this.#probe(health)
      if (health.silentMs === 0) this.silences++
      this.#warnIfOut(health)
      if (this.isAvoided(address)) this.#abandonReads(health)
      else if (health.silentMs !== null && health.wasListed) this.#onSilence()
    }
    this.delays.noteHolds(all.flatMap((health) => this.#listHolds(health)))
    this.details.check()
    for (const connection of movable.keys()) this.#hurry(connection)
    this.onCheck(all.some(({ isQuiet, isTroubled }) => isQuiet || isTroubled))
  }

  #listHolds(health: BrokerHealth): Hold[] {
    const now = this.#settings.host.clock.monotonic()
    return health.connections
      .filter((connection) => !this.#probes.has(connection))
      .filter((connection) => health.isHeld(connection) || connection.throttledUntil > now)
      .map(({ firstAwaited, throttledUntil }) => ({
        brokerName: this.#formatName(health.address),
        api: firstAwaited?.api.name,
        isThrottled: throttledUntil > now,
      }))
  }

  /** A consumer's fetches are no detail, and have nothing behind them. */
  #listMovable(): Map<Connection, Slot> {
    const isMovable = this.keepsRequestsApart ? isBehindRead : isBehindDetail
    return new Map(
      [...this.#slots.values()].flatMap((slot) => {
        const { connection, purpose } = slot
        return connection && purpose !== 'fetch' && isMovable(connection)
          ? [[connection, slot]]
          : []
      }),
    )
  }

  /** Probes without waiting for the next checks, each of which would add to the command's time. */
  #hurry(connection: Connection): void {
    if (!this.details.isHurried || this.#hurried.has(connection)) return
    this.#hurried.add(connection)
    const health = this.findHealth(connection.address)
    const { receivedBytes } = connection
    const isStuck = (other: Connection) =>
      other === connection && other.isWaiting && other.receivedBytes === receivedBytes
    const waitMs = hurriedMs + roundTripsAllowed * (health.roundTripMs ?? 0)
    this.#settings.host.clock.schedule(waitMs, () => {
      this.#hurried.delete(connection)
      if (!this.#listMovable().has(connection) || !isBehindDetail(connection) || health.isTroubled)
        return
      if (!isStuck(connection)) this.#hurry(connection)
      else if (health.probes === 0) void this.#probe(health, isStuck)
    })
  }

  #setAsideHeld(health: BrokerHealth, isStuck?: (connection: Connection) => boolean): void {
    const brokerName = this.#formatName(health.address)
    for (const [connection, slot] of this.#listMovable()) {
      if (!health.isOverdue(connection) && !isStuck?.(connection)) continue
      slot.connection = null
      const findSuccessor = () => this.get(slot.address, slot.purpose)
      void this.details.setAside({ connection, health, brokerName }, findSuccessor)
    }
  }

  /** A bootstrap address that refuses connections has had its warning, and may never be needed. */
  #warnIfOut(health: BrokerHealth): void {
    const { address, silentMs, failure, failedAt } = health
    if (!health.isTroubled) health.warning = null
    const isRefusing = failure !== null && failedAt - failure.since >= silenceMs
    if (silentMs === null && !(isRefusing && this.#findId(address) !== undefined)) return
    const outage = this.explain(address)
    if (health.warning !== outage.message) this.#settings.warn(outage.message, outage, address)
    health.warning = outage.message
  }

  async #probe(health: BrokerHealth, isStuck?: (connection: Connection) => boolean): Promise<void> {
    const timeoutMs = this.#settings.socketConnectionSetupTimeoutMs
    let probe: Connection | undefined
    health.probes++
    try {
      probe = await this.#open(health, timeoutMs, (created) => this.#probes.add(created))
      if (this.#settings.viaControllers) await controllersOf(probe)
      else await probe.call(metadata, { topics: [], allowAutoTopicCreation: false })
      health.noteProbeAnswer()
      for (const other of health.connections) if (this.#probes.has(other)) other.close()
      this.#setAsideHeld(health, isStuck)
      const forgotten = health.findForgotten().filter(({ hasPendingWrite }) => !hasPendingWrite)
      for (const connection of forgotten) connection.close()
      if (forgotten.length > 0) this.#discardIdle()
    } catch (error) {
      if (!(error instanceof KafkaError)) throw error
    } finally {
      health.probes--
      probe?.close()
    }
  }

  /** A pending write keeps its own timeout, because its outcome would be unknown. */
  #abandonReads({ address, connections }: BrokerHealth): void {
    const { message } = this.explain(address)
    for (const connection of connections) {
      if (!connection.hasPendingWrite && !this.#probes.has(connection)) connection.close(message)
    }
  }

  /** If a NAT has dropped one connection without a reset, it has dropped the other idle ones. */
  #discardIdle(): void {
    for (const slot of this.#slots.values()) {
      const { connection } = slot
      if (connection === null || !connection.isIdle) continue
      slot.connection = null
      connection.close()
    }
  }

  #setupTimeoutMs({ setupFailures }: Slot): number {
    const { socketConnectionSetupTimeoutMs: firstMs, socketConnectionSetupTimeoutMaxMs: maxMs } =
      this.#settings
    return Math.max(firstMs, Math.min(maxMs, firstMs * 2 ** setupFailures))
  }

  #lost(slot: Slot): void {
    const { host, reconnectBackoffMs, reconnectBackoffMaxMs } = this.#settings
    slot.connection = null
    slot.retryAt =
      host.clock.monotonic() +
      backoffMs(slot.failures, {
        firstMs: reconnectBackoffMs,
        maxMs: reconnectBackoffMaxMs,
        chance: host.random.number(),
      })
    slot.failures++
  }

  #ensureOpen(): void {
    if (this.#isClosed) throw new KafkaError('NETWORK_EXCEPTION', 'the client is closed')
  }
}
