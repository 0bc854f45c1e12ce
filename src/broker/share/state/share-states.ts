/**
 * The state of share partitions: the coordinator on this broker, and the persister, through which
 * the broker reaches all coordinators. Few clusters have share groups, so the code of both loads
 * when it is first needed.
 */
import type { Net } from '../../../host/net.ts'
import type { Random } from '../../../host/random.ts'
import type { ShareStateKey } from '../../../shares/state/records.ts'
import type { ShareStateEvent } from '../../../shares/state/step.ts'
import {
  type BrokerConnectionsOptions,
  brokerConnections,
  type NodeConnections,
} from '../../network/node-connections.ts'
import type { NetworkPersister } from './network-persister.ts'
import type { SharePersister } from './persister.ts'
import type { PartitionResult } from './result.ts'
import type { ShareCoordinator, ShareCoordinatorOptions } from './share-coordinator.ts'

export interface ShareStatesOptions extends ShareCoordinatorOptions {
  readonly brokerId: number
  readonly net: Net
  readonly random: Random
  readonly endpointOf: BrokerConnectionsOptions['endpointOf']
  readonly security: BrokerConnectionsOptions['security']
  /** Creates `__share_group_state` unless it exists. */
  readonly ensureTopic: () => Promise<void>
}

export class ShareStates {
  /** To other brokers. They open with the first request. */
  readonly connections: NodeConnections
  readonly #options: ShareStatesOptions
  #coordinator: Promise<ShareCoordinator> | null = null
  #openedCoordinator: ShareCoordinator | null = null
  #persister: Promise<NetworkPersister> | null = null

  readonly persister: SharePersister = {
    initialize: async (...call) => (await this.#openPersister()).initialize(...call),
    read: async (...call) => (await this.#openPersister()).read(...call),
    write: async (...call) => (await this.#openPersister()).write(...call),
    delete: async (...call) => (await this.#openPersister()).delete(...call),
    summary: async (key) => (await this.#openPersister()).summary(key),
  }

  constructor(options: ShareStatesOptions) {
    this.#options = options
    const { settings, net, clock } = options
    this.connections = brokerConnections({
      ...options,
      host: { net, clock },
      purpose: 'share-state',
      requestTimeoutMs: settings.get('request.timeout.ms'),
    })
  }

  /** A request to the coordinator on this broker. */
  async request(key: ShareStateKey, event: ShareStateEvent): Promise<PartitionResult> {
    return (await this.#openCoordinator()).request(key, event)
  }

  /** Called when this broker becomes the leader of a partition of `__share_group_state`. */
  load(partition: number, leaderEpoch: number): void {
    void this.#openCoordinator().then((coordinator) => coordinator.load(partition, leaderEpoch))
  }

  unload(partition: number): void {
    void this.#coordinator?.then((coordinator) => coordinator.unload(partition))
  }

  async listPositions(limit: number): ReturnType<ShareCoordinator['listPositions']> {
    return this.#openedCoordinator?.listPositions(limit) ?? []
  }

  topicsDeleted(): void {
    void this.#coordinator?.then((coordinator) => coordinator.topicsDeleted())
  }

  async close(): Promise<void> {
    const persister = await this.#persister
    persister?.close()
    this.connections.close()
    const coordinator = await this.#coordinator
    await coordinator?.close()
  }

  #openCoordinator(): Promise<ShareCoordinator> {
    this.#coordinator ??= import('./share-coordinator.ts').then(({ ShareCoordinator }) => {
      this.#openedCoordinator = new ShareCoordinator(this.#options)
      return this.#openedCoordinator
    })
    return this.#coordinator
  }

  #openPersister(): Promise<NetworkPersister> {
    this.#persister ??= import('./network-persister.ts').then(({ NetworkPersister }) => {
      const { connections } = this
      const requestTimeoutMs = this.#options.settings.get('request.timeout.ms')
      const askLocal = (key: ShareStateKey, event: ShareStateEvent) => this.request(key, event)
      return new NetworkPersister({ ...this.#options, connections, requestTimeoutMs, askLocal })
    })
    return this.#persister
  }
}
