import type { ResponseBudget } from '../base/reusable-buffers.ts'
import type { Clock } from '../host/clock.ts'
import type { Random } from '../host/random.ts'
import type { LogManager } from '../log/log-manager.ts'
import type { MetadataImage } from '../metadata/image.ts'
import type { BrokerConfigs } from '../protocol/configs/effective.ts'
import type { Requester } from '../protocol/principal.ts'
import type { ClusterAuthorizer } from './authorization/cluster-authorizer.ts'
import type { Checkpoints } from './checkpoints/checkpoints.ts'
import type { Rollback } from './checkpoints/rollback.ts'
import type { RollbackClients } from './checkpoints/rollback-clients.ts'
import type { Settings } from './configs/settings.ts'
import type { DeletionFile } from './expiry/deletion-file.ts'
import type { ExpiryGuard } from './expiry/expiry-guard.ts'
import type { Faults } from './faults/faults.ts'
import type { FaultyNet } from './faults/faulty-net.ts'
import type { EarlyFetches } from './fetching/early-fetches.ts'
import type { FetchSessions } from './fetching/fetch-sessions.ts'
import type { GroupCoordinator } from './groups/group-coordinator.ts'
import type { LineFileOptions } from './groups/line-file.ts'
import type { Logger } from './logger.ts'
import type { Loggers } from './loggers.ts'
import type { AliveBroker, Endpoint } from './metadata/endpoints.ts'
import type { NewTopic } from './metadata/internal-topics.ts'
import type { IsForeign } from './network/foreign-brokers.ts'
import type { Founding } from './quorum/founding.ts'
import type { MetadataQuorum } from './quorum/metadata-quorum.ts'
import type { ClientQuotas } from './quotas/client-quotas.ts'
import type { HandOver } from './replication/hand-over.ts'
import type { LeaderCatchUp } from './replication/leader-catch-up.ts'
import type { Replicas } from './replication/replicas.ts'
import type { Replication } from './replication/replication.ts'
import type { ShareLeader } from './share/partitions/share-leader.ts'
import type { ShareStates } from './share/state/share-states.ts'
import type { ClientTimeline } from './timeline/timeline.ts'
import type { ProducerIds } from './transactions/producer-ids.ts'
import type { TransactionCoordinator } from './transactions/transaction-coordinator.ts'

/** The parts of the broker that request handlers use. */
export interface Broker {
  readonly id: number
  readonly clusterId: string
  readonly clock: Clock
  readonly random: Random
  /** For listeners and connections. */
  readonly logger: Logger
  readonly loggers: Loggers
  readonly settings: Settings
  /** The committed metadata. */
  readonly image: MetadataImage
  readonly quorum: MetadataQuorum
  /** Present while this node decides whether to found a quorum. It has no `quorum` then. */
  readonly founding: Pick<Founding, 'hold'> | null
  readonly logs: LogManager
  readonly replicas: Replicas
  readonly leaderCatchUp: LeaderCatchUp
  readonly handOver: Pick<HandOver, 'successorReady' | 'isCommitted'>
  readonly groups: GroupCoordinator
  readonly transactions: TransactionCoordinator
  readonly producerIds: ProducerIds
  readonly shareStates: ShareStates
  /** Null until somebody asks this broker for the records of a share group. */
  shareLeader: ShareLeader | null
  /** Where the records that share groups give up are noted. Null: only in memory. */
  readonly givenUpFile: LineFileOptions | null
  readonly fetchSessions: FetchSessions
  readonly responseBudget: ResponseBudget
  /** The config `jackdaw.backlog.pacing`. */
  readonly pacesBacklogs: boolean
  /** Null without `jackdaw.early.fetch`. */
  readonly earlyFetches: EarlyFetches | null
  readonly faults: Faults
  readonly timeline: ClientTimeline
  readonly expiry: ExpiryGuard
  /** Null outside a local cluster. */
  readonly deletions: DeletionFile | null
  /** Null: every client has full access. */
  readonly authorizer: ClusterAuthorizer | null
  readonly quotas: ClientQuotas
  readonly network: Pick<FaultyNet, 'add' | 'remove' | 'ids' | 'isActive'>
  readonly checkpoints: Checkpoints
  readonly rollback: Rollback
  readonly rollbackClients: RollbackClients
  readonly replication: Pick<Replication, 'leaderThrottle' | 'directoryMoves'>
  /** A broker's endpoint for this listener; null if it is fenced or has no such listener. */
  endpointOf(brokerId: number, listener: string): Endpoint | null
  /** The brokers that are not fenced, by id, with their endpoints for this listener. */
  aliveBrokers(listener: string): AliveBroker[]
  /** Also those whose registration is foreign. */
  fencedBrokers(listener: string): AliveBroker[]
  /** Whether the registration is that of the cluster from which this one was copied. */
  readonly isForeign: IsForeign
  /** Creates the topic of a coordinator unless it exists. */
  ensureInternalTopic(name: string): Promise<void>
  /** Why its listeners could not use these configurations. Null: they can. */
  listenersFault(configs: BrokerConfigs): Promise<string | null>
  /** Creates ordinary topics for `auto.create.topics.enable`. */
  autoCreateTopics(names: readonly string[], client: Requester): Promise<void>
  /**
   * Creates a topic for the client in the background. After a failure it returns the reason for
   * `backOffMs`, and does not try again in that time.
   */
  startTopicCreation(topic: NewTopic, client: Requester, backOffMs: number): string | null
}
