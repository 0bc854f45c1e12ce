/** The connections to the other nodes of the quorum. */
import type { Clock } from '../../host/clock.ts'
import type { Disk } from '../../host/disk.ts'
import type { Net } from '../../host/net.ts'
import { apiVersions } from '../../protocol/apis/api-versions.ts'
import { beginQuorumEpoch } from '../../protocol/apis/begin-quorum-epoch.ts'
import { brokerHeartbeat } from '../../protocol/apis/broker-heartbeat.ts'
import { brokerRegistration } from '../../protocol/apis/broker-registration.ts'
import { controllerRegistration } from '../../protocol/apis/controller-registration.ts'
import { endQuorumEpoch } from '../../protocol/apis/end-quorum-epoch.ts'
import { fetch } from '../../protocol/apis/fetch.ts'
import { fetchSnapshot } from '../../protocol/apis/fetch-snapshot.ts'
import { vote } from '../../protocol/apis/vote.ts'
import type { Properties } from '../../protocol/configs/effective.ts'
import { KafkaError } from '../../protocol/errors.ts'
import type { AnyApi, RequestOf, ResponseOf } from '../../protocol/schema.ts'
import { voterAddress } from '../configs/quorum-configs.ts'
import type { Settings } from '../configs/settings.ts'
import {
  connectTimeoutMs,
  NodeConnections,
  type NodeConnectionsOptions,
} from '../network/node-connections.ts'
import type { NodeAddress } from './node-addresses.ts'

export interface Peers {
  /** Rejects with a KafkaError if there is no response in time. */
  call<A extends AnyApi>(
    to: number,
    api: A,
    request: RequestOf<A>,
    options: { timeoutMs: number },
  ): Promise<ResponseOf<A>>
  /** Whether the node could be reached if the quorum knew it by this address. */
  isReachable?(nodeId: number, address: NodeAddress): Promise<boolean>
  /** Keeps a connection to the node open, so that the end of its process is noticed at once. */
  watch?(nodeId: number): void
  /** Fails the pending requests to this node. */
  drop?(nodeId: number): void
  /** Fails only the pending requests that were meant for the active controller. */
  dropForwarded?(nodeId: number): void
}

export const versionsRequest = {
  clientSoftwareName: 'jackdaw',
  clientSoftwareVersion: '1',
  clusterId: null,
  nodeId: -1,
}

/** For a quorum of one node. */
export const noPeers: Peers = {
  call: (to) => Promise.reject(new Error(`there is no node ${to}`)),
}

export interface QuorumPeersOptions {
  readonly host: { readonly net: Net; readonly clock: Clock; readonly disk: Pick<Disk, 'stat'> }
  readonly brokerId: number
  readonly settings: Settings
  readonly properties: Properties
  /** Where a node listens, as far as the quorum knows. */
  readonly addressOf: (id: number) => { host: string; port: number } | null
  /** Called when the process of a node has ended. */
  readonly onGone: (id: number) => void
  readonly security?: NodeConnectionsOptions['security']
}

/**
 * A node answers the requests of one connection in their order. So requests that must not wait for
 * others have a connection of their own: a fetch of the metadata log waits for new records, and a
 * change waits until a majority has fetched it.
 */
export class QuorumPeers implements Peers {
  readonly #raft: NodeConnections
  readonly #registration: NodeConnections
  readonly #changes: NodeConnections
  /** For ApiVersions, whose response shows that the node is alive. */
  readonly #probes: NodeConnections
  readonly #connectionsAt: (address: NodeAddress) => NodeConnections

  constructor(options: QuorumPeersOptions) {
    const { host, brokerId, settings, properties, addressOf, onGone, security } = options
    const common = {
      net: host.net,
      security,
      clock: host.clock,
      clientId: `node-${brokerId}`,
      connectTimeoutMs,
      requestTimeoutMs: settings.get('controller.quorum.request.timeout.ms'),
      addressOf: (id: number) =>
        voterAddress(properties, settings, { id, known: addressOf(id), disk: host.disk }),
    }
    this.#raft = new NodeConnections({ ...common, onGone })
    this.#registration = new NodeConnections(common)
    this.#changes = new NodeConnections(common)
    this.#probes = new NodeConnections({ ...common, onGone })
    this.#connectionsAt = (known) =>
      new NodeConnections({
        ...common,
        addressOf: (id) => voterAddress(properties, settings, { id, known, disk: host.disk }),
      })
  }

  call<A extends AnyApi>(
    to: number,
    api: A,
    request: RequestOf<A>,
    options: { timeoutMs: number },
  ): Promise<ResponseOf<A>> {
    return this.#connectionsFor(api).call(to, api, request, options)
  }

  async isReachable(nodeId: number, address: NodeAddress): Promise<boolean> {
    const connections = this.#connectionsAt(address)
    try {
      await connections.call(nodeId, apiVersions, versionsRequest, { timeoutMs: connectTimeoutMs })
      return true
    } catch (error) {
      if (error instanceof KafkaError) return false
      throw error
    } finally {
      connections.close()
    }
  }

  watch(nodeId: number): void {
    this.#raft.watch(nodeId)
  }

  drop(nodeId: number): void {
    for (const each of this.#all) each.drop(nodeId)
  }

  dropForwarded(nodeId: number): void {
    this.#registration.drop(nodeId)
    this.#changes.drop(nodeId)
  }

  close(): void {
    for (const each of this.#all) each.close()
  }

  get #all(): readonly NodeConnections[] {
    return [this.#raft, this.#registration, this.#changes, this.#probes]
  }

  #connectionsFor({ key }: AnyApi): NodeConnections {
    if (raftApis.has(key)) return this.#raft
    if (key === apiVersions.key) return this.#probes
    return registrationApis.has(key) ? this.#registration : this.#changes
  }
}

const raftApis: ReadonlySet<number> = new Set(
  [vote, beginQuorumEpoch, endQuorumEpoch, fetch, fetchSnapshot].map(({ key }) => key),
)
const registrationApis: ReadonlySet<number> = new Set(
  [controllerRegistration, brokerRegistration, brokerHeartbeat].map(({ key }) => key),
)
