/** What `jackdaw why` knows of a cluster at one moment. `causes.ts` draws the conclusions. */
import type { Refusal } from '../../client/admin/history.ts'
import type { TopicPartition } from '../../client/topic-partition.ts'
import type { MemberEvent } from '../groups/churn.ts'
import type { GroupDetail, GroupView } from '../types.ts'

export interface Facts {
  readonly now: number
  /** The name of a topic or a group, or null for everything. */
  readonly asked: string | null
  /** An existing name that is similar to the one that was asked for. */
  readonly similar: string | null
  readonly brokers: readonly BrokerFacts[]
  /** Also the internal topics, since groups and transactions depend on them. */
  readonly topics: readonly TopicFacts[]
  readonly groups: readonly GroupFacts[]
  /** Groups with members that nobody has asked for, if the one that was asked for has none. */
  readonly otherGroups?: readonly GroupView[]
  /** Groups whose coordinator does not answer. */
  readonly silentGroups: readonly string[]
  /** Only Jackdaw's brokers remember them. */
  readonly refusals: readonly Refusal[]
  readonly quotas: readonly Quota[]
}

export interface BrokerFacts {
  readonly id: number
  readonly isRunning: boolean
  /** The log directories without room for more records. */
  readonly fullDirectories: readonly string[]
}

export interface TopicFacts {
  readonly name: string
  readonly isInternal: boolean
  readonly partitions: readonly PartitionFacts[]
  /** `min.insync.replicas` */
  readonly inSyncMin: number
  /** `max.message.bytes` */
  readonly bytesMax: number | null
  readonly transactions: readonly OpenTransaction[]
}

export interface PartitionFacts {
  readonly partition: number
  readonly leader: number | null
  readonly replicas: readonly number[]
  readonly isr: readonly number[]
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
  readonly firstOffset: bigint
  /** The last time that its producer wrote. */
  readonly writtenAt: number
}

export interface GroupFacts {
  readonly group: GroupView
  readonly detail: GroupDetail
  /** Since when the committed offset of a partition is the same, by `keyOf`. */
  readonly standsSince: ReadonlyMap<string, number>
  /** Since when the group has had members without a break. Null if that is unknown. */
  readonly readsSince: number | null
  /** Whether it had no committed offset when its members came. False if that is unknown. */
  readonly isNew: boolean
  /** Members that joined and left, the oldest event first. Empty without a history. */
  readonly events: readonly MemberEvent[]
}

export interface Quota {
  /** The option of `configs` that names it, such as `--entity-type clients --entity-name shop`. */
  readonly entity: readonly string[]
  readonly clientId: string | null
  readonly names: readonly string[]
}
