/**
 * What `jackdaw why` has observed of a cluster. It's plain data, so it can be recorded and
 * replayed. `diagnose.ts` draws the conclusions.
 */

import type { BrokerTimeline } from '../../client/admin/timeline.ts'
import type { Detail } from '../../client/details.ts'
import type { LocalEvidence } from '../../client/local-evidence.ts'
import type { QuorumOutage } from '../../client/quorum-outage.ts'
import type { TopicPartition } from '../../client/topic-partition.ts'
import type { Gap as Unanswered } from '../../client/unavailable.ts'
import type { Acl } from '../../protocol/acls.ts'
import type { Expiry } from '../expiry.ts'
import type { TopicEvidence } from '../findings/evidence.ts'
import type { MemberEvent } from '../groups/churn.ts'
import type { DeadLetterTopic } from '../groups/dead-letters.ts'
import type { Reverted } from '../lag/reverted.ts'
import type { GroupDetail, GroupView } from '../types.ts'

/** The groups that the console tools make up. */
export const isConsoleGroup = (id: string): boolean =>
  /^console-(consumer-\d+|share-consumer)$/.test(id)

export interface Facts {
  /** When the groups were last looked at. After a slow lookup, other facts can be newer. */
  readonly now: number
  /** The name of a topic or a group, or null for everything. */
  readonly asked: string | null
  /** Set if that is a group which reads no topics, such as one of Kafka Connect's workers. */
  readonly otherProtocol?: string
  /** An existing name that is similar to the one that was asked for. */
  readonly similar: string | null
  /** Empty if none can be reached. Then only `listeners` is known. */
  readonly brokers: readonly BrokerFacts[]
  readonly listeners: readonly ListenerFacts[]
  /** All topics of the cluster. */
  readonly topicNames: readonly string[]
  /** The cluster has never had one. Only looked up for an unconfirmed lag, without a timeline. */
  readonly hasNoTransactions?: true
  /** Also the internal topics, since groups and transactions depend on them. */
  readonly topics: readonly TopicFacts[]
  /** The topics of the whole cluster that lack a leader or an in-sync replica. */
  readonly impaired?: readonly TopicEvidence[]
  readonly groups: readonly GroupFacts[]
  /** Groups with members that nobody has asked for, if the one that was asked for has none. */
  readonly otherGroups?: readonly GroupView[]
  /** Set if a broker didn't list its groups. */
  readonly mayLackGroups?: true
  /** Groups whose coordinator does not answer. */
  readonly silentGroups: readonly string[]
  readonly gaps?: readonly Gap[]
  /** One for each broker that responded. Null if the cluster serves none. */
  readonly timelines: readonly BrokerTimeline[] | null
  readonly quotas: readonly Quota[]
  /** Only read if a client was denied something. */
  readonly acls?: readonly Acl[]
  /** The requests that a broker has held, so that an empty answer proves nothing. */
  readonly unanswered?: readonly Detail[]
  /** Only local brokers report it. */
  readonly expiry?: Expiry
  readonly local?: LocalEvidence | null
  readonly outage?: QuorumOutage | null
}

/** Something that couldn't be read. */
export interface Gap extends Unanswered {
  readonly subject:
    | 'cluster'
    | 'clients'
    | 'groups'
    | 'name'
    | 'group'
    | 'topic'
    | 'offsets'
    | 'records'
    | 'configs'
    | 'transactions'
    | 'transactional-ids'
    | 'disks'
    /** Another held request. Its `name` says what is unknown. */
    | 'detail'
  /** The topic, partition or group. Empty if the subject has none. */
  readonly name: string
  /** The diagnosis is complete without it. */
  readonly isDetail?: boolean
}

export interface BrokerFacts {
  readonly id: number
  readonly isRunning: boolean
  /** The log directories without room for more records. */
  readonly fullDirectories: readonly string[]
}

/** An address that a broker advertises, and what a client on this machine finds there. */
export interface ListenerFacts {
  readonly brokerId: number
  /** Null if the cluster doesn't say. */
  readonly name: string | null
  readonly address: string
  /** An address that is `elsewhere` or `unresolved` may work from another network. */
  readonly verdict: 'reachable' | 'unreachable' | 'elsewhere' | 'unresolved'
  /** Why it isn't reachable. */
  readonly reason: string
}

export interface TopicFacts {
  readonly name: string
  readonly isInternal: boolean
  readonly partitions: readonly PartitionFacts[]
  /** `min.insync.replicas` */
  readonly inSyncMin: number
  /** `max.message.bytes` */
  readonly bytesMax: number | null
  readonly isCompacted: boolean
  /** Whether `message.timestamp.type` is `LogAppendTime`. */
  readonly hasAppendTimes?: boolean
  /** `retention.ms` */
  readonly retentionMs?: number
  readonly transactions: readonly OpenTransaction[]
  /** Whether the topic has records, and all of them belong to aborted transactions. */
  readonly hasOnlyAborted: boolean
}

export interface PartitionFacts {
  readonly partition: number
  readonly leader: number | null
  readonly replicas: readonly number[]
  readonly isr: readonly number[]
  readonly start?: bigint | null
  readonly end: bigint | null
  /** The end for `read_committed`. An open transaction holds it back. */
  readonly stable: bigint | null
  /** The time of the newest record. Null if there is none, or if it is unknown. */
  readonly writtenAt: number | null
}

export interface OpenTransaction extends TopicPartition {
  readonly producerId: bigint
  /** Null for a transaction that its coordinator has forgotten. */
  readonly transactionalId: string | null
  /** The coordinator has ended the transaction, so the partition has lost its marker. */
  readonly isHanging?: boolean
  readonly firstOffset: bigint
  /** The last time that its producer wrote. */
  readonly writtenAt: number
}

/** An offset from this time on. */
export type Point = { readonly at: number; readonly offset: number }

export interface GroupFacts {
  readonly group: GroupView
  readonly detail: GroupDetail
  /** Only for a share group that has one. */
  readonly deadLetterTopic?: DeadLetterTopic
  /** How many records that topic has ever had. Null if a partition is unavailable. */
  readonly deadLetterCount?: number | null
  /** A share group's `share.auto.offset.reset`, if it can be read. */
  readonly shareOffsetReset?: string
  readonly partitions: readonly WatchedPartition[]
  /** When `why` first looked at the group. */
  readonly watchedSince: number
  /** Since when the group has had members without a break. Null if that is unknown. */
  readonly readsSince: number | null
  /** Whether it had no committed offset when its members came. False if that is unknown. */
  readonly isNew: boolean
  /** Whether only consumers that use `assign()`, or tools, have committed its offsets. */
  readonly hasNeverJoined: boolean
  /** Joins, leaves and rebalances, oldest first. Without a history, only those that `why` saw. */
  readonly events: readonly MemberEvent[]
}

/** A partition of a group, as `why` has seen it itself. */
export interface WatchedPartition extends TopicPartition {
  /** Each look that found another offset than the one before. */
  readonly commits: readonly Point[]
  readonly ends: readonly Point[]
  /**
   * The first record that a `read_committed` consumer would get, after any markers and aborted
   * records. `none`: there is no such record. Null if that wasn't looked up.
   */
  readonly nextRecord: bigint | 'none' | null
  /** The leader didn't answer that lookup. */
  readonly isUnconfirmed?: boolean | undefined
  readonly reverted?: Reverted | undefined
  /** The timestamp of the first waiting record. Only looked up without a timeline. */
  readonly oldestAt: number | null
}

export interface Quota {
  /** The option of `configs` that names it, such as `--entity-type clients --entity-name shop`. */
  readonly entity: readonly string[]
  readonly clientId: string | null
  readonly names: readonly string[]
}

export const findLog = ({ topics }: Facts, at: TopicPartition): PartitionFacts | undefined =>
  topics
    .find(({ name }) => name === at.topic)
    ?.partitions.find(({ partition }) => partition === at.partition)
