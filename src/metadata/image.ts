/**
 * The state of the cluster, as plain maps. Only `applyRecord` changes an image. It replaces the
 * values in the maps instead of changing them, except a topic's list of partitions and a resource's
 * map of configurations. So a copy of an image copies only the containers, and a broker can compare
 * old and new values by identity.
 */
import type { Acl } from '../protocol/acls.ts'
import { type ResourceType, resourceTypes } from '../protocol/configs/resource-types.ts'
import type { MetadataRecord } from './records.ts'

export interface Endpoint {
  readonly name: string
  readonly host: string
  readonly port: number
  readonly securityProtocol: number
}

export interface SupportedFeature {
  readonly name: string
  readonly minSupportedVersion: number
  readonly maxSupportedVersion: number
}

export interface BrokerImage {
  readonly id: number
  /** The offset of its registration. */
  readonly epoch: bigint
  readonly incarnationId: string
  readonly endpoints: readonly Endpoint[]
  readonly features: readonly SupportedFeature[]
  readonly rack: string | null
  readonly fenced: boolean
  readonly inControlledShutdown: boolean
  readonly logDirs: readonly string[]
  /** Null: the broker has not reported them. */
  readonly cordonedLogDirs: readonly string[] | null
  /** The epoch of the previous registration, if the broker couldn't show its clean shutdown. */
  readonly uncleanEpoch?: bigint
}

export interface ControllerImage {
  readonly id: number
  readonly incarnationId: string
  readonly endpoints: readonly Endpoint[]
  readonly features: readonly SupportedFeature[]
}

export interface PartitionImage {
  /** −1: none. */
  readonly leader: number
  readonly leaderEpoch: number
  readonly partitionEpoch: number
  readonly replicas: readonly number[]
  readonly isr: readonly number[]
  /** Eligible leader replicas (KIP-966). */
  readonly elr: readonly number[]
  readonly lastKnownElr: readonly number[]
  readonly addingReplicas: readonly number[]
  readonly removingReplicas: readonly number[]
  /** One for each replica, in the same order. */
  readonly directories: readonly string[]
  /** 0: recovered. 1: recovering after an unclean election (KIP-704). */
  readonly leaderRecoveryState: number
  /**
   * While too few replicas are in sync to commit anything: those that had every committed record
   * when they were last in sync or eligible (KIP-966's balanced recovery). Absent if unknown.
   */
  readonly lastInSync?: readonly number[] | undefined
  /** Every later leader came from the in-sync or eligible replicas. */
  readonly cleanSinceEpoch: number
  /** The latest election whose winner may have lacked committed records. */
  readonly lossyElection?: { readonly leaderEpoch: number; readonly leader: number } | undefined
  /** The rollbacks that a replica may have missed. Epochs and end offsets both ascend. */
  readonly rollbacks?: readonly PartitionRollback[] | undefined
}

/** It removed the records of earlier epochs from `endOffset` on. */
export interface PartitionRollback {
  readonly leaderEpoch: number
  readonly startOffset: bigint
  readonly endOffset: bigint
  /** The replicas that took no part in it, and haven't been in sync since. */
  readonly missedBy?: readonly number[] | null
}

export interface TopicImage {
  readonly name: string
  readonly id: string
  readonly partitions: PartitionImage[]
}

export interface QuotaEntity {
  readonly entityType: string
  /** Null: the default of that type. */
  readonly entityName: string | null
}

export interface QuotaImage {
  readonly entity: readonly QuotaEntity[]
  readonly quotas: ReadonlyMap<string, number>
}

export type AclImage = Acl & { readonly id: string }

export interface MetadataImage {
  /** The offset after the last applied record, and the epoch of that record. */
  offset: bigint
  epoch: number
  readonly features: Map<string, number>
  readonly brokers: Map<number, BrokerImage>
  readonly controllers: Map<number, ControllerImage>
  readonly topicsByName: Map<string, TopicImage>
  readonly topicsById: Map<string, TopicImage>
  /** By resource type and resource name. The name of the cluster-wide broker default is empty. */
  readonly configs: Map<number, Map<string, Map<string, string>>>
  readonly clientQuotas: Map<string, QuotaImage>
  /** Access control entries, by id. */
  readonly acls: Map<string, AclImage>
  nextProducerId: bigint
  /** The owner of the last block of producer ids, which a snapshot must repeat. */
  producerIdsOwner: { readonly brokerId: number; readonly brokerEpoch: bigint } | null
  /**
   * Records of SCRAM credentials and delegation tokens, by a key that a later record replaces.
   */
  readonly kept: Map<string, MetadataRecord>
}

/** The key of a delegation token in `kept`. */
export const tokenKey = (id: string): string => `token ${id}`
/** The key of a SCRAM credential in `kept`. */
export const scramKey = (mechanism: number, user: string): string => `scram ${mechanism} ${user}`

export function emptyImage(): MetadataImage {
  return {
    offset: 0n,
    epoch: 0,
    features: new Map(),
    brokers: new Map(),
    controllers: new Map(),
    topicsByName: new Map(),
    topicsById: new Map(),
    configs: new Map(),
    clientQuotas: new Map(),
    acls: new Map(),
    nextProducerId: 0n,
    producerIdsOwner: null,
    kept: new Map(),
  }
}

/** A copy that can change independently. */
export function copyImage(image: MetadataImage): MetadataImage {
  const copy: MetadataImage = {
    ...image,
    features: new Map(image.features),
    brokers: new Map(image.brokers),
    controllers: new Map(image.controllers),
    topicsByName: new Map(),
    topicsById: new Map(),
    configs: new Map(),
    clientQuotas: new Map(image.clientQuotas),
    acls: new Map(image.acls),
    kept: new Map(image.kept),
  }
  for (const topic of image.topicsByName.values()) {
    const own = { ...topic, partitions: topic.partitions.slice() }
    copy.topicsByName.set(own.name, own)
    copy.topicsById.set(own.id, own)
  }
  for (const [type, resources] of image.configs) {
    const own = new Map<string, Map<string, string>>()
    for (const [name, values] of resources) own.set(name, new Map(values))
    copy.configs.set(type, own)
  }
  return copy
}

const none: ReadonlyMap<string, string> = new Map()

/** The configurations that were set for a resource, without defaults and synonyms. */
export function configsOf(
  image: MetadataImage,
  type: ResourceType,
  name: string,
): ReadonlyMap<string, string> {
  return image.configs.get(resourceTypes[type])?.get(name) ?? none
}

/** Whether eligible leader replicas are recorded (KIP-966). */
export function elrEnabled(image: MetadataImage): boolean {
  return (image.features.get('eligible.leader.replicas.version') ?? 0) > 0
}
