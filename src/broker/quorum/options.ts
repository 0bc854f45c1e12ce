import type { Clock } from '../../host/clock.ts'
import type { Random } from '../../host/random.ts'
import type { FileNameRules } from '../../metadata/controller-state.ts'
import type { MetadataImage } from '../../metadata/image.ts'
import type { BrokerConfigs } from '../../protocol/configs/effective.ts'
import type { Requester } from '../../protocol/principal.ts'
import type { AnyApi, RequestOf, ResponseOf } from '../../protocol/schema.ts'
import type { Logger } from '../logger.ts'
import type { MetadataRecovery } from '../recovery/metadata-recovery.ts'
import type { Registration } from './broker-lifecycle.ts'
import type { MetadataLog } from './metadata-log.ts'
import type { Peers } from './peers.ts'
import type { QuorumFiles } from './quorum-files.ts'

/** `image` is the state that `submit` acts on, which includes uncommitted changes. */
export type Authorize = <A extends AnyApi>(
  client: Requester,
  command: { readonly api: A; readonly request: RequestOf<A>; readonly image: MetadataImage },
  submit: (request: RequestOf<A>) => Promise<ResponseOf<A>>,
) => Promise<ResponseOf<A>>

export interface QuorumOptions {
  readonly clock: Clock
  readonly random: Random
  readonly logger: Logger
  readonly log: MetadataLog
  /** The folder of the metadata log, with quorum-state and snapshots. */
  readonly files: QuorumFiles
  /** The log directory that has this folder, with bootstrap.checkpoint. */
  readonly rootFiles: QuorumFiles
  readonly nodeId: number
  readonly clusterId: string
  readonly settings: () => BrokerConfigs
  /** The id of the log directory. Static voters do not need it. */
  readonly directoryId?: string
  /** The ids of the static voters. Empty: only this node. They count until the log names voters. */
  readonly voterIds: readonly number[]
  /**
   * The voters for a new log directory. `standalone`: this node forms a quorum. `join`: there is a
   * quorum already, and `bootstrapIds` lead to it.
   */
  readonly fresh?: 'static' | 'standalone' | 'join'
  /** Nodes that know the leader. */
  readonly bootstrapIds?: readonly number[]
  /** The first of `controller.listener.names`, which the quorum uses. */
  readonly listenerName?: string
  /** Whether `process.roles` includes the controller, which may become a voter. */
  readonly isController?: boolean
  /**
   * Whether the whole cluster runs on this machine. Then it replaces voters without an operator.
   */
  readonly isLocal?: boolean
  /** The nodes of the local cluster while it migrates to other nodes. Otherwise empty. */
  readonly migratingIds?: () => readonly number[]
  readonly fileNames?: FileNameRules
  /** Whether `process.roles` includes the broker. Otherwise the node has no replicas. */
  readonly isBroker?: boolean
  readonly registration: Registration
  readonly recovery?: Pick<
    MetadataRecovery,
    'check' | 'complete' | 'noteLostCommits' | 'mayHaveLost' | 'isFormerVoter' | 'noteVoter'
  >
  /** Called when this node learns of a new leader, or loses one. */
  readonly onLeaderChange?: () => void
  /** Called at the first commit after a voter was added or removed. */
  readonly onVotersChange?: () => void
  readonly peers?: Peers
  /** Whether another node is suspended. Absent: the machine does not tell. */
  readonly isPaused?: ((nodeId: number) => boolean) | undefined
  /** Authorizes a request of a client, and submits what the client may do. */
  readonly authorize?: Authorize | undefined
  /** Whether the client of a rollback or a revert is still connected to this node. */
  readonly isRollbackWanted?: ((rollbackId: string) => Promise<boolean>) | undefined
  /** Called when the node must stop, because it cannot store metadata any more. */
  readonly onFailure: (cause: Error) => void
}
