import { type Clock, systemClock } from '../host/clock.ts'
import { type Address, type Net, systemNet } from '../host/net.ts'
import { type Random, systemRandom } from '../host/random.ts'
import type { ConnectionOptions } from '../wire/connection.ts'

/** A client's access to the machine. Tests replace it. */
export type ClientHost = { net: Net; clock: Clock; random: Random }

export const systemHost: ClientHost = { net: systemNet, clock: systemClock, random: systemRandom }

/** The settings that all clients share. Names and defaults are those of Kafka's configurations. */
export type ClientSettings = {
  bootstrap: readonly Address[]
  clientId: string
  /** The bootstrap addresses are those of controllers (KIP-919). */
  viaControllers: boolean
  /** The client can only send requests that change nothing. */
  isReadOnly: boolean
  /** The name of the cluster profile, if it's read-only. That also makes the client read-only. */
  readOnlyProfile?: string | undefined
  /** Called with the brokers of each Metadata response. */
  onBrokers?: (brokers: readonly { readonly host: string; readonly port: number }[]) => void
  host: ClientHost
  requestTimeoutMs: number
  defaultApiTimeoutMs: number
  /** The most retries of a call of the admin client. */
  retries: number
  retryBackoffMs: number
  retryBackoffMaxMs: number
  reconnectBackoffMs: number
  reconnectBackoffMaxMs: number
  socketConnectionSetupTimeoutMs: number
  /** The timeout for a connection doubles up to this with every failed attempt (KIP-601). */
  socketConnectionSetupTimeoutMaxMs: number
  metadataMaxAgeMs: number
  /** How long to try the first connection. By default as long as each call lasts. */
  firstContactTimeoutMs: number
  /** How long to look for missing topics and partitions. By default as long as each call lasts. */
  missingTimeoutMs: number
  /**
   * How long a broker may be out, or a partition leaderless, before a call does without it. By
   * default as long as each call lasts, and then the client doesn't probe brokers either.
   */
  patienceMs: number
  /**
   * How long a broker that is out is waited for if another could take over. Kafka notices a dead
   * broker after 9 s with KRaft and after 18 s with ZooKeeper.
   */
  failoverMs: number
  /** Whether a timeout has the message of Kafka's admin client instead of a sentence. */
  hasJavaTimeouts: boolean
  /** Called with problems that the client retries, such as a broker that cannot be reached. */
  warn: (message: string, cause?: unknown, address?: Address) => void
  authenticate?: ConnectionOptions['authenticate']
}

export type ClientOptions = Pick<ClientSettings, 'bootstrap'> & Partial<ClientSettings>

export function clientSettings(options: ClientOptions): ClientSettings {
  return {
    clientId: 'jackdaw',
    viaControllers: false,
    host: systemHost,
    requestTimeoutMs: 30_000,
    defaultApiTimeoutMs: 60_000,
    retries: 2 ** 31 - 1,
    retryBackoffMs: 100,
    retryBackoffMaxMs: 1000,
    reconnectBackoffMs: 50,
    reconnectBackoffMaxMs: 1000,
    socketConnectionSetupTimeoutMs: 10_000,
    socketConnectionSetupTimeoutMaxMs: 30_000,
    metadataMaxAgeMs: 300_000,
    firstContactTimeoutMs: Number.POSITIVE_INFINITY,
    missingTimeoutMs: Number.POSITIVE_INFINITY,
    patienceMs: Number.POSITIVE_INFINITY,
    failoverMs: 20_000,
    hasJavaTimeouts: false,
    warn: () => {},
    ...options,
    isReadOnly: options.isReadOnly === true || options.readOnlyProfile !== undefined,
  }
}
