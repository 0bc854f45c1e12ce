/**
 * The connections of a client, one for each address and purpose. A connection opens when it is
 * first needed, and again after it broke, with back-off.
 */
import { pause } from '../host/clock.ts'
import type { Address } from '../host/net.ts'
import { KafkaError } from '../protocol/errors.ts'
import { addressText } from '../wire/address.ts'
import { Connection } from '../wire/connection.ts'
import { backoffMs, jitter } from './backoff.ts'
import type { ClientSettings } from './settings.ts'

/**
 * A broker answers the requests of one connection in order. So a Fetch that waits for records would
 * delay a heartbeat. Fetches and requests to the coordinator have connections of their own, and so
 * have the fetches of a search, which never wait.
 */
export type Purpose = 'general' | 'fetch' | 'search' | 'coordinator'

type Slot = {
  address: Address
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
  readonly #settings: ClientSettings
  readonly #slots = new Map<string, Slot>()
  #refusals = 0
  #isClosed = false

  constructor(settings: ClientSettings) {
    this.#settings = settings
  }

  /** The open connection, or a new one after the back-off. */
  get(address: Address, purpose: Purpose): Promise<Connection> {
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
    for (const { connection } of this.#slots.values()) connection?.close()
  }

  #slot(address: Address, purpose: Purpose): Slot {
    const key = `${purpose} ${addressText(address)}`
    let slot = this.#slots.get(key)
    if (slot === undefined) {
      slot = {
        address,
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
    const { host, clientId, requestTimeoutMs, isReadOnly, authenticate } = this.#settings
    const { clock, net } = host
    this.#ensureOpen()
    const waitMs = slot.retryAt - clock.monotonic()
    if (waitMs > 0) await pause(clock, waitMs)
    this.#ensureOpen()
    try {
      const connection = await Connection.open({
        net,
        clock,
        address: slot.address,
        clientId,
        requestTimeoutMs,
        isReadOnly,
        readOnlyProfile: this.#settings.readOnlyProfile,
        connectTimeoutMs: this.#setupTimeoutMs(slot),
        ...(authenticate === undefined ? {} : { authenticate, chance: host.random.number() }),
      })
      if (this.#isClosed) connection.close()
      this.#ensureOpen()
      slot.failures = slot.setupFailures = 0
      slot.connection = connection
      connection.onClose(() => {
        this.#refusals = connection.isRefused ? this.#refusals + 1 : 0
        this.#lost(slot)
      })
      return connection
    } catch (error) {
      slot.setupFailures++
      this.#lost(slot)
      if (slot.failures === 1 && !this.#isClosed) {
        this.#settings.warn(
          `Connection to ${addressText(slot.address)} could not be established. Node may not be available.`,
          error,
          slot.address,
        )
      }
      throw error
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
