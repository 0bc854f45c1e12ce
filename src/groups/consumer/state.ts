/**
 * A group of the consumer protocol (KIP-848). It has three kinds of epochs, and none ever
 * decreases:
 *
 *   group epoch       increases when members or their topics change
 *     target epoch      set to the group epoch when a new target assignment is computed
 *       member epochs     each set to the target epoch when the member has revoked its partitions
 *
 * The states of the group:
 *
 *   Empty         no members
 *   Assigning     group epoch > target epoch
 *   Reconciling   a member has not reached the target assignment
 *   Stable        all members have
 *
 * The states of a member:
 *
 *                    it must revoke partitions
 *          Stable ───────────────────────────────► UnrevokedPartitions
 *           ▲  ▲                                      │            │
 *           │  └── it has revoked them and gets ──────┘            │ … but another member still
 *           │      all of its target                               │ owns some of its target
 *           └────────── they are released ──── UnreleasedPartitions ◄
 *
 * A member owns a partition from its assignment until the member no longer reports the partition.
 * Only then can another member get it.
 */
import type { PartitionSet } from './assign/assignor.ts'

/** Numbered as in the record. */
export const memberStates = {
  Stable: 0,
  UnrevokedPartitions: 1,
  UnreleasedPartitions: 2,
  Unknown: 127,
} as const
export type MemberState = keyof typeof memberStates

/**
 * Topic id → partition → the epoch at which the partition was assigned. A commit with an older
 * epoch is stale (KIP-1251).
 */
export type OwnedPartitions = ReadonlyMap<string, ReadonlyMap<number, number>>

/**
 * Set for members that use the classic protocol in a consumer group (KIP-848, "Online Migration").
 */
export interface ClassicSupport {
  readonly sessionTimeoutMs: number
  readonly supportedProtocols: readonly { readonly name: string; readonly metadata: Uint8Array }[]
}

export interface Member {
  readonly id: string
  readonly instanceId: string | null
  readonly rackId: string | null
  readonly clientId: string
  readonly clientHost: string
  /** Sorted. */
  readonly topicNames: readonly string[]
  /** Empty: the member subscribes to no regular expression. */
  readonly regex: string
  readonly rebalanceTimeoutMs: number
  readonly serverAssignor: string | null
  readonly classic: ClassicSupport | null
  readonly epoch: number
  readonly previousEpoch: number
  readonly state: MemberState
  readonly assigned: OwnedPartitions
  /** Partitions that the member must revoke. It owns them until it no longer reports them. */
  readonly revoking: OwnedPartitions
}

export interface ResolvedRegex {
  readonly topics: readonly string[]
  readonly version: bigint
  readonly timestamp: bigint
}

export interface ConsumerGroup {
  readonly id: string
  epoch: number
  metadataHash: bigint
  targetEpoch: number
  /** When the target assignment was computed. */
  targetSince: number
  readonly members: Map<string, Member>
  /** Instance id → member id. */
  readonly staticMembers: Map<string, string>
  readonly targets: Map<string, PartitionSet>
  /** Topic id → partition → the member that owns it, assigned or being revoked. */
  readonly holders: Map<string, Map<number, string>>
  readonly regexes: Map<string, ResolvedRegex>
  /** The `version` of the topics when `metadataHash` was last computed. Not in the log. */
  seenTopicsVersion: number
  /** Their `namesVersion` when the regular expressions were last resolved. */
  seenNamesVersion: number
}

/** A new group has an empty target in epoch 1. The first member raises the epoch to 2. */
const firstEpoch = 1
/** The epoch of a static member that has left temporarily. */
export const staticLeaveEpoch = -2
export const leaveEpoch = -1
export const joinEpoch = 0

export function newConsumerGroup(id: string): ConsumerGroup {
  return {
    id,
    epoch: firstEpoch,
    metadataHash: 0n,
    targetEpoch: firstEpoch,
    targetSince: 0,
    members: new Map(),
    staticMembers: new Map(),
    targets: new Map(),
    holders: new Map(),
    regexes: new Map(),
    seenTopicsVersion: -1,
    seenNamesVersion: -1,
  }
}

export function newMember(id: string): Member {
  return {
    id,
    instanceId: null,
    rackId: null,
    clientId: '',
    clientHost: '',
    topicNames: [],
    regex: '',
    rebalanceTimeoutMs: -1,
    serverAssignor: null,
    classic: null,
    epoch: joinEpoch,
    previousEpoch: joinEpoch,
    state: 'Stable',
    assigned: new Map(),
    revoking: new Map(),
  }
}

export type GroupState = 'Empty' | 'Assigning' | 'Reconciling' | 'Stable'

export function stateOf(group: ConsumerGroup): GroupState {
  if (group.members.size === 0) return 'Empty'
  if (group.epoch > group.targetEpoch) return 'Assigning'
  for (const member of group.members.values()) {
    if (!isReconciled(group, member)) return 'Reconciling'
  }
  return 'Stable'
}

export const isReconciled = (group: ConsumerGroup, member: Member): boolean =>
  member.state === 'Stable' && member.epoch === group.targetEpoch

export const staticMember = (group: ConsumerGroup, instanceId: string): Member | undefined =>
  group.members.get(group.staticMembers.get(instanceId) ?? '')

export const isHeld = (group: ConsumerGroup, topicId: string, partition: number): boolean =>
  group.holders.get(topicId)?.has(partition) ?? false
