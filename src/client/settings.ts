import { type Clock, systemClock } from '../host/clock.ts'
import { type Address, type Net, systemNet } from '../host/net.ts'
import { type Random, systemRandom } from '../host/random.ts'
import type { ConnectionOptions } from '../wire/connection.ts'
import type { LocalEvidence } from './local-evidence.ts'
import { type Caller, choosePolicy, type Policy } from './policy.ts'
import type { Partitioning } from './producer/key-partition.ts'
import type { QuorumOutage } from './quorum-outage.ts'

/** A client's access to the machine. Tests replace it. */
export type ClientHost = { net: Net; clock: Clock; random: Random }

export const systemHost: ClientHost = { net: systemNet, clock: systemClock, random: systemRandom }

/** The settings that all clients share. Names and defaults are those of Kafka's configurations. */
type GivenSettings = {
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
  /** For `findKeyPartition`, and for every producer that uses this client. */
  partitioning: Partitioning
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
  caller: Caller
  /** The longest timeout that the user has set, or 0. No outage ends a call sooner. */
  userTimeoutMs: number
  /** Called with problems that the client retries, such as a broker that cannot be reached. */
  warn: (message: string, cause?: unknown, address?: Address) => void
  /** Looks at the processes of a local cluster. Null unless they prove that it has no majority. */
  findLostMajority?: (() => Promise<QuorumOutage | null>) | undefined
  /** Null unless the addresses lead to the local cluster. */
  findLocalCluster?: (() => Promise<{ readonly hasAuthorizer: boolean } | null>) | undefined
  /** Also null unless they do. */
  readLocalEvidence?: (() => Promise<LocalEvidence | null>) | undefined
  authenticate?: ConnectionOptions['authenticate']
}

export type ClientSettings = GivenSettings & Policy
export type ClientOptions = Pick<GivenSettings, 'bootstrap'> & Partial<GivenSettings>

export function clientSettings(options: ClientOptions): ClientSettings {
  const { caller = 'service', userTimeoutMs = 0 } = options
  return {
    clientId: 'jackdaw',
    viaControllers: false,
    host: systemHost,
    partitioning: {},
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
    caller,
    userTimeoutMs,
    warn: () => {},
    ...options,
    ...choosePolicy(caller, userTimeoutMs),
    isReadOnly: options.isReadOnly === true || options.readOnlyProfile !== undefined,
  }
}
