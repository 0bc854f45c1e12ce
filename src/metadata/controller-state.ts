/**
 * What a rule of the controller works on: the image, the time, and the records of this step. Rules
 * import this file, and `controller.ts` imports the rules.
 */
import type { IdleMap } from '../base/idle-map.ts'
import { BrokerConfigs, type Properties } from '../protocol/configs/effective.ts'
import { resourceTypes } from '../protocol/configs/resource-types.ts'
import type { Requester } from '../protocol/principal.ts'
import type { AclIndex } from './acl-index.ts'
import { applyRecord } from './apply.ts'
import type { ReplicaLog } from './best-replica.ts'
import type { CollidingNames } from './colliding-names.ts'
import type { MetadataDelta } from './delta.ts'
import {
  type BrokerImage,
  configsOf,
  elrEnabled,
  type MetadataImage,
  type PartitionImage,
} from './image.ts'
import type { MetadataRecord, RecordKind, RecordOf } from './records.ts'
import type { TokenBucket } from './token-bucket.ts'

/** Random numbers are an argument, as the time is, so that a test can repeat them. */
export interface Chance {
  number(): number
  bytes(size: number): Uint8Array
}

/**
 * What the controller knows of a running broker. It is not recorded: a new controller assumes that
 * every broker that is not fenced is alive.
 */
export interface Session {
  lastContactAt: number
  /** The last record that the broker has applied. */
  metadataOffset: bigint
  /**
   * A broker in controlled shutdown may stop when all brokers have applied the records up to this
   * offset.
   */
  shutdownOffset: bigint | null
  /**
   * The logs in the last heartbeat, by `formatLogKey`. Null if the broker never reports them. A new
   * registration starts a new session, so none are from an earlier broker epoch.
   */
  logs: ReadonlyMap<string, ReplicaLog> | null
}

export interface ControllerSettings {
  readonly nodeId: number
  readonly clusterId: string
  /** The properties file, for the defaults of topics. */
  readonly fixed: Properties
  /** The level of kraft.version, which the quorum keeps. 0 if it is unknown. */
  readonly kraftVersion?: () => number
  /**
   * If there are any, each partition needs a replica on one of these brokers. They are the old
   * brokers of a migration that may still be rolled back without the new ones.
   */
  readonly anchorIds?: () => readonly number[]
  /** Whether a broker may be Apache Kafka's, judging by its registration alone. */
  readonly isForeign?: (broker: BrokerImage) => boolean
  /** The limits of this machine's file system, which all brokers of a local cluster share. */
  readonly fileNames?: FileNameRules | undefined
}

export interface FileNameRules {
  ignoresCase(): boolean
  isReserved(name: string): boolean
}

export interface Controller {
  readonly settings: ControllerSettings
  readonly image: MetadataImage
  readonly sessions: Map<number, Session>
  /**
   * The brokers that may be about to serve, with the time of the last sign of that. A new
   * controller counts every broker, because the whole cluster may be restarting.
   */
  readonly starting: Map<number, number>
  /** The offset of the next record. The caller keeps it current. */
  nextOffset: bigint
  /** The names of the image's topics. */
  readonly colliding: CollidingNames
  /** Derived from the image. Null after a change of a broker's configuration. */
  configs: BrokerConfigs | null
  /** The image's access control entries. Null until a request needs them. */
  acls: AclIndex | null
  /**
   * What clients may create and delete, by the key of their quota. It is not recorded: a new
   * controller begins with full buckets.
   */
  readonly mutations: IdleMap<TokenBucket>
  /**
   * How long these partitions have had no leader during a reassignment. Each change of a partition
   * creates another image.
   */
  readonly leaderlessMs: WeakMap<PartitionImage, number>
  /** See `PartitionRules`. A change that doesn't pass a list on to the next image ends it. */
  readonly stillInSync: WeakMap<PartitionImage, readonly number[]>
  /** When leadership was last moved back to the preferred replicas. */
  balancedAt: number
  /** When partitions without a leader were last checked for an unclean election. */
  leaderlessCheckedAt: number
  sweptAt: number
  /** When expired delegation tokens were last removed. */
  tokensCheckedAt: number
}

export interface Step {
  readonly controller: Controller
  readonly image: MetadataImage
  /** On the monotonic clock, in milliseconds. */
  readonly now: number
  /** Milliseconds since the epoch. */
  readonly wallTime: number
  readonly chance: Chance
  /** The client that has sent the command. Null for the cluster's own nodes and for timers. */
  readonly client: Requester | null
  readonly records: MetadataRecord[]
  /**
   * What the records have changed. The controller does not read it, but `applyRecord` would create
   * one for each record.
   */
  readonly delta: MetadataDelta
}

export const newSession = (now: number): Session => ({
  lastContactAt: now,
  metadataOffset: -1n,
  shutdownOffset: null,
  logs: new Map(),
})

export const formatLogKey = (topicId: string, partitionId: number): string =>
  `${topicId} ${partitionId}`

/**
 * Applies the record to the image and adds it to the records to write. Nothing else changes the
 * image.
 */
export function addRecord(step: Step, made: RecordOf<RecordKind>): void {
  const { controller, image, records, delta } = step
  updateDerived(step, made as MetadataRecord)
  applyRecord(image, made as MetadataRecord, delta)
  records.push(made as MetadataRecord)
  controller.nextOffset++
}

/** Updates what the controller derives from the image. Runs before the record is applied. */
function updateDerived({ controller, image }: Step, made: MetadataRecord): void {
  switch (made.kind) {
    case 'topic':
      return controller.colliding.add(made.value.name)
    case 'removeTopic':
      return controller.colliding.remove(image.topicsById.get(made.value.topicId)!.name)
    case 'config':
      if (made.value.resourceType === resourceTypes.broker) controller.configs = null
      return
    case 'accessControlEntry':
      return controller.acls?.add(made.value.id, made.value)
    case 'removeAccessControlEntry':
      return controller.acls?.remove(made.value.id)
  }
}

/**
 * The configuration of brokers as far as the controller knows it: its own file and the cluster's
 * dynamic defaults.
 */
export function brokerConfigs({ controller, image }: Step): BrokerConfigs {
  controller.configs ??= new BrokerConfigs({
    fixed: controller.settings.fixed,
    clusterDefault: configsOf(image, 'broker', ''),
    broker: configsOf(image, 'broker', String(controller.settings.nodeId)),
  })
  return controller.configs
}

/**
 * With eligible leader replicas, only the values of the topic and of the cluster count (KIP-966).
 */
export function minInSyncReplicas(step: Step, topic: string): number {
  const { image } = step
  const overrides = configsOf(image, 'topic', topic)
  const text =
    overrides.get('min.insync.replicas') ??
    configsOf(image, 'broker', '').get('min.insync.replicas')
  if (text !== undefined) return Number(text)
  return elrEnabled(image) ? 1 : brokerConfigs(step).get('min.insync.replicas')
}

/** The offset of the next record that this step adds. */
export function nextRecordOffset({ controller }: Step): bigint {
  return controller.nextOffset
}
