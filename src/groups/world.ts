/** The input of a step besides the event: the time, the configuration and the cluster's topics. */
export interface World extends TopicViewer {
  readonly now: number
  readonly config: CoordinatorConfig
  readonly topics: Topics
}

/** The sender of a request that may subscribe to topics by a regular expression. */
export interface TopicViewer {
  /** Whether the sender may see a topic. Absent: it may see all. */
  readonly mayDescribe?: ((topic: string) => boolean) | undefined
}

/** Named after Kafka's broker configurations. */
export interface CoordinatorConfig {
  readonly groupMinSessionTimeoutMs: number
  readonly groupMaxSessionTimeoutMs: number
  readonly groupMaxSize: number
  readonly groupInitialRebalanceDelayMs: number
  readonly offsetMetadataMaxBytes: number
  /** `max.message.bytes` of the coordinator's topic, which refuses larger records. */
  readonly recordMaxBytes: number
  readonly offsetsRetentionMs: number
  /** Whether an offset stays although its retention, which began at this time, is over. */
  readonly keeps?: ((since: number, retentionMs: number) => boolean) | undefined
  readonly groupConsumerMaxSize: number
  /** Names of server-side assignors. The first one is the default. */
  readonly groupConsumerAssignors: readonly string[]
  readonly groupConsumerMigrationPolicy: 'disabled' | 'upgrade' | 'downgrade' | 'bidirectional'
  readonly groupShareMaxSize: number
  readonly groupShareInitializeRetryIntervalMs: number
  readonly groupStreamsMaxSize: number
  /** Group configurations override the broker's, within the broker's limits. */
  consumer(groupId: string): ConsumerConfig
  share(groupId: string): ConsumerConfig
  streams(groupId: string): StreamsConfig
}

export interface ConsumerConfig {
  readonly sessionTimeoutMs: number
  readonly heartbeatIntervalMs: number
  readonly assignmentIntervalMs: number
}

export interface StreamsConfig extends ConsumerConfig {
  readonly standbyReplicas: number
  /** The keys of the client tags that every member should have. */
  readonly rackAwareTags: readonly string[]
  readonly initialRebalanceDelayMs: number
}

export interface Topic {
  readonly id: string
  readonly name: string
  readonly partitionCount: number
  /** Changes with the number of partitions and with the racks of the replicas (KIP-1101). */
  readonly hash: bigint
}

export interface Topics {
  byName(name: string): Topic | undefined
  byId(id: string): Topic | undefined
  names(): Iterable<string>
  /** Increases with every change of a topic, and of the ACLs that decide who may see it. */
  readonly version: number
  /** Increases only with what a regular expression depends on: the names of topics, and ACLs. */
  readonly namesVersion: number
  /** The last applied offset of the metadata log. The regex record has it as its version. */
  readonly offset: bigint
}

/**
 * The session timeout of a new member while its first JoinGroup waits. It cannot send heartbeats
 * before it knows its member id.
 */
export const newMemberJoinTimeoutMs = 5 * 60 * 1000

/**
 * Whether an interval that began at `since` is still running. A start in the future means that the
 * clock was set back, or that another coordinator's was ahead, so it must not delay anything.
 */
export const isWithin = ({ now }: World, since: number, intervalMs: number): boolean =>
  since <= now && now - since < intervalMs
