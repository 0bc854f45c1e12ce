/**
 * The state of a cluster as a console shows it. The terminal and the page draw these views, and
 * `wire.ts` converts them to JSON. Offsets, numbers of records and sizes are 64-bit integers, so
 * they are bigints. Null means "unknown".
 */

import type { QuorumOutage } from '../client/quorum-outage.ts'
import type { FindingView } from './findings/finding.ts'
import type { Churn } from './groups/churn.ts'
import type { Deliveries } from './groups/deliveries.ts'

export interface ClusterView {
  /** The time of the newest measurement in this view. */
  readonly at: number
  /** Whether no broker answers any more. Everything in this view is then as old as `at`. */
  readonly isSilent: boolean
  readonly clusterId: string
  /** The name for people: that in `jackdaw clusters`, an address, or "local". */
  readonly name: string
  /** The leader of the metadata quorum. */
  readonly controllerId: number | null
  /** Whether the brokers don't say who that is, for example for lack of permission. */
  readonly isControllerUnknown?: boolean
  /** Set until the quorum has been checked, so that the lack of problems proves nothing. */
  readonly isChecking?: boolean
  readonly outage?: QuorumOutage | null
  /**
   * Whether this is a local cluster of Jackdaw, whose brokers can be killed, paused and started.
   */
  readonly isLocal: boolean
  readonly brokers: readonly BrokerView[]
  /** Sorted by name. */
  readonly topics: readonly TopicView[]
  /** Sorted by id. */
  readonly groups: readonly GroupView[]
  /** Whether groups may be missing, because their coordinator didn't list them. */
  readonly hasUnlistedGroups?: boolean
  /** Whether a broker that may still answer hasn't listed its groups yet. */
  readonly isLoadingGroups?: boolean
  /** Whether the brokers may leave out topics and groups that the user may not describe. */
  readonly mayHide?: boolean
  /** The worst comes first. Every verdict is made from these, with `judge`. */
  readonly findings: readonly FindingView[]
  /** The sentences of the findings that make the cluster unhealthy. */
  readonly problems: readonly string[]
  /** The changes since the console was opened. The newest comes first. */
  readonly events: readonly ClusterEvent[]
  /** The time between two values of `rates` and `lags`. */
  readonly stepMs: number
}

export interface ClusterEvent {
  readonly at: number
  readonly kind: 'broker' | 'controller' | 'leaders' | 'in-sync' | 'topic'
  readonly text: string
}

export type BrokerState = 'running' | 'paused' | 'stopped' | 'unreachable'

export interface BrokerView {
  readonly id: number
  readonly host: string
  readonly port: number
  readonly rack: string | null
  readonly state: BrokerState
  readonly isController: boolean
  /** The number of partitions that the broker leads, without internal topics. */
  readonly leads: number
  /** The number of replicas on the broker, including the leaders. */
  readonly replicas: number
  /** The number of its replicas that are not in sync. */
  readonly behind: number
  /** Set while the metadata can't change, so that more replicas may be behind. */
  readonly isUnconfirmed?: boolean
  readonly bytes: bigint | null
  /** Whether the console can kill, pause and start the broker. */
  readonly canSignal: boolean
}

export interface TopicView {
  readonly name: string
  /** Zero from a broker without topic IDs. */
  readonly topicId: string
  readonly isInternal: boolean
  readonly partitions: number
  /** Null if the cluster doesn't report replicas, as on Azure Event Hubs. */
  readonly replicationFactor: number | null
  /** The number of offsets between the start and the end of all partitions. */
  readonly records: bigint | null
  /** The size of all replicas on disk. */
  readonly bytes: bigint | null
  readonly recordsPerSecond: number | null
  /** Set if some partition couldn't be measured, so that the true rate may be higher. */
  readonly isRateLowerBound?: boolean
  /** Records per second in the last minutes, oldest first. Null where nothing was measured. */
  readonly rates: readonly (number | null)[]
  /** The number of partitions with a replica that is not in sync. */
  readonly underReplicated: number
  /** The number of partitions that reject writes with `acks=all`. */
  readonly belowMinIsr?: number
  /** The number of partitions without a leader. */
  readonly offline: number
  /** The number of partitions whose leader doesn't respond. */
  readonly unreachable?: number
  /** The number of partitions whose leader hasn't answered, but isn't known to be down. */
  readonly unconfirmed?: number
  /** The groups that have committed offsets in the topic. */
  readonly groups: readonly string[]
}

export interface PartitionView {
  readonly partition: number
  readonly leader: number | null
  readonly leaderEpoch: number
  readonly replicas: readonly number[]
  readonly isr: readonly number[]
  /** Absent unless a reassignment is adding replicas. */
  readonly reassignment?: { readonly adding: readonly number[] }
  /** Set while the metadata can't change, so that `isr` may be outdated. */
  readonly isUnconfirmed?: boolean
  readonly start: bigint | null
  readonly end: bigint | null
  /** The size of the largest replica. */
  readonly bytes: bigint | null
  readonly recordsPerSecond: number | null
  /** The number of records that each follower lacks. Replicas that do not answer are left out. */
  readonly lagOfReplicas: readonly { readonly broker: number; readonly lag: bigint }[]
}

/** A topic in focus. */
export interface TopicDetail {
  readonly name: string
  /** Sorted by number. */
  readonly partitions: readonly PartitionView[]
}

/** See docs/concepts/lag.md. */
export type Trend = 'drained' | 'draining' | 'steady' | 'growing'

export interface GroupView {
  readonly id: string
  /** `classic`, `consumer`, `share` or `streams`. Empty if the broker does not report it. */
  readonly type: string
  /** The state in Kafka's words, such as `Stable` or `Empty`. */
  readonly state: string
  readonly members: number
  /** The topics with committed offsets or assigned partitions. */
  readonly topics: readonly string[]
  readonly lag: bigint | null
  /** The age of the oldest record that the group has not read. 0 without lag. */
  readonly timeLagMs: number | null
  /** Set if some partition's figure is unknown, so that the true one may be higher. */
  readonly isLagLowerBound?: boolean
  readonly isTimeLagLowerBound?: boolean
  /** Set if a partition counts from the start of its log, so that the true figure may be lower. */
  readonly isLagUpperBound?: boolean
  readonly isTimeLagUpperBound?: boolean
  /** Set while the group's offsets and members are unknown. */
  readonly isUnmeasured?: true | undefined
  /** Set if the group may have offsets in topics that the user may not describe. */
  readonly mayHide?: true | undefined
  /** Set if records were deleted before the group read them, so that it isn't caught up. */
  readonly hasDeleted?: boolean
  /** Set if an open transaction holds back some of the lag. */
  readonly isHeld?: boolean
  /** A sentence about each gap in the figures, and about skipped records that they don't count. */
  readonly notes?: readonly string[]
  readonly trend: Trend | null
  /** Null unless every part of the lag is being worked off. */
  readonly drainedInMs: number | null
  /** The lag in the last minutes, oldest first. Null where nothing was measured. */
  readonly lags: readonly (number | null)[]
}

/** What one measurement says about a group. `members` is null if it wasn't described. */
export type GroupSummary = Omit<GroupView, 'members' | 'trend' | 'drainedInMs' | 'lags'> & {
  readonly members: number | null
}

/** A group in focus. */
export interface GroupDetail {
  readonly id: string
  /** Empty if the group has no assignor yet. */
  readonly assignor: string
  readonly coordinator: number | null
  /** Set if `members` are those of an earlier measurement. */
  readonly isOld?: boolean
  /** Null if its members stay, or if nothing is known of them. */
  readonly churn: Churn | null
  readonly members: readonly MemberView[]
  /** Sorted by lag. The largest comes first. */
  readonly partitions: readonly GroupPartitionView[]
  /** Only a share group has them. */
  readonly deliveries?: Deliveries
}

export interface MemberView {
  readonly id: string
  readonly instanceId: string | null
  readonly clientId: string
  readonly host: string
  readonly assigned: readonly { readonly topic: string; readonly partition: number }[]
}

export interface GroupPartitionView {
  readonly topic: string
  readonly partition: number
  /** For a share group, its position as `groups/positions.ts` defines it. */
  readonly committed: bigint | null
  readonly start: bigint | null
  readonly end: bigint | null
  readonly lag: bigint | null
  readonly timeLagMs: number | null
  /** Set if the true lag and time lag may be lower. */
  readonly isUpperBound?: boolean
  /** Records per second. */
  readonly written: number | null
  readonly read: number | null
  readonly trend: Trend | null
  readonly drainedInMs: number | null
  /** The member that holds the partition. */
  readonly memberId: string | null
  readonly clientId: string | null
  /** Tells that member from others with its client ID. Absent without a member. */
  readonly memberName?: string
  /** Only in a share group, where several members may read a partition. */
  readonly shared?: {
    readonly memberCount: number
    /** Null if the brokers do not tell. */
    readonly acquiredCount: number | null
    readonly givenUpCount: number | null
  }
}

/** The topics and groups on the screen. `Watch` measures them often, and all others seldom. */
export interface Focus {
  /** Counts all of them as on the screen. */
  readonly isEverything?: boolean
  readonly topics?: readonly string[]
  readonly groups?: readonly string[]
  /** The topic whose partitions are shown. */
  readonly topic?: string | null
  /** The group whose members and partitions are shown. */
  readonly group?: string | null
}

export interface LocalBroker {
  readonly id: number
  readonly state: BrokerState
  /** `host:port` */
  readonly address: string | null
}

/** Controls the processes of a local cluster. Only `cli` can reach them. */
export interface LocalBrokers {
  states(): readonly LocalBroker[]
  /** Kills the broker, as a crash would. `stop` ends it in an orderly way. */
  kill(id: number): Promise<void>
  stop(id: number): Promise<void>
  pause(id: number): Promise<void>
  resume(id: number): Promise<void>
  start(id: number): Promise<void>
  /** Starts the stopped brokers together, and resumes the paused ones. */
  startAll(): Promise<void>
}
