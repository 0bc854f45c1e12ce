/**
 * A group of a Kafka Streams application (KIP-1071). Its epochs work as those of a consumer group,
 * but its members get tasks in place of partitions. The states of the group:
 *
 *   Empty         no members
 *   NotReady      the topics of the topology are missing or do not fit it
 *   Assigning     group epoch > target epoch
 *   Reconciling   a member has not reached the target assignment
 *   Stable        all members have
 *
 * A member moves between its states as in a consumer group, too.
 */
import type { ConfiguredTopology } from './set-up.ts'
import { noTasks, type OwnedTasks, type Role, roles, type Tasks } from './tasks.ts'
import type { Topology } from './topology.ts'

/** Numbered as in the record. */
export const memberStates = {
  Stable: 1,
  UnrevokedTasks: 2,
  UnreleasedTasks: 3,
  Unknown: 127,
} as const
export type MemberState = keyof typeof memberStates

export interface KeyValue {
  readonly key: string
  readonly value: string
}

/** Where an application answers queries for its state (`application.server`). */
export interface Endpoint {
  readonly host: string
  readonly port: number
}

/** The sum of the offsets in a task's changelogs. */
export interface TaskOffset {
  readonly subtopologyId: string
  readonly partition: number
  readonly offset: bigint
}

/** How far the state on a member's disk has got, and how far it could. */
export interface ReportedOffsets {
  readonly taskOffsets: readonly TaskOffset[]
  readonly taskEndOffsets: readonly TaskOffset[]
}

export const noOffsets: ReportedOffsets = { taskOffsets: [], taskEndOffsets: [] }

export interface Member {
  readonly id: string
  /** Null unless the member is static (KIP-345). */
  readonly instanceId: string | null
  readonly rackId: string | null
  readonly clientId: string
  readonly clientHost: string
  readonly rebalanceTimeoutMs: number
  readonly topologyEpoch: number
  /** Members with the same process id are threads of one process. */
  readonly processId: string
  readonly endpoint: Endpoint | null
  readonly tags: readonly KeyValue[]
  readonly epoch: number
  readonly previousEpoch: number
  readonly state: MemberState
  readonly assigned: OwnedTasks
  /** Tasks that the member must give up. It owns them until it no longer reports them. */
  readonly revoking: OwnedTasks
}

export interface StreamsGroup {
  readonly id: string
  epoch: number
  metadataHash: bigint
  /** The epoch of the topology that could be set up. −1: it could not. */
  validatedTopologyEpoch: number
  /** The standby replicas of the last assignment, as text. */
  assignmentConfigs: readonly KeyValue[]
  targetEpoch: number
  /** When the target assignment was computed. */
  targetSince: number
  topology: Topology | null
  readonly members: Map<string, Member>
  readonly targets: Map<string, Tasks>

  // The fields below are not in the log.
  /** Task → the members that have it in any role, or must still give it up. */
  readonly holders: Map<string, Set<string>>
  /** Instance ID → member ID. */
  readonly staticMembers: Map<string, string>
  /** By member ID. */
  readonly offsets: Map<string, ReportedOffsets>
  /** Computed again by the first heartbeat after a load. */
  configured: ConfiguredTopology | null
  /** The `version` of the topics when `configured` was last checked. */
  seenTopicsVersion: number
  /** Whether a group that was empty still waits for more members. */
  awaitsMembers: boolean
  /** The member that asked the whole application to end. */
  shutdownBy: string | null
  /** Rises with each change of the tasks of a member that has an endpoint. */
  endpointEpoch: number
  /** Members that reported other tasks than they have been assigned, and weren't told yet. */
  readonly membersBehind: Set<string>
}

const firstEpoch = 1
/** A static member that has left temporarily. It keeps its tasks until its session times out. */
export const staticLeaveEpoch = -2
export const joinEpoch = 0
export const notValidated = -1

export function newStreamsGroup(id: string): StreamsGroup {
  return {
    id,
    epoch: firstEpoch,
    metadataHash: 0n,
    validatedTopologyEpoch: notValidated,
    assignmentConfigs: [],
    targetEpoch: firstEpoch,
    targetSince: 0,
    topology: null,
    members: new Map(),
    targets: new Map(),
    holders: new Map(),
    staticMembers: new Map(),
    offsets: new Map(),
    configured: null,
    seenTopicsVersion: -1,
    awaitsMembers: false,
    shutdownBy: null,
    endpointEpoch: 0,
    membersBehind: new Set(),
  }
}

export function newMember(id: string): Member {
  return {
    id,
    instanceId: null,
    rackId: null,
    clientId: '',
    clientHost: '',
    rebalanceTimeoutMs: -1,
    topologyEpoch: -1,
    processId: '',
    endpoint: null,
    tags: [],
    epoch: joinEpoch,
    previousEpoch: joinEpoch,
    state: 'Stable',
    assigned: noTasks,
    revoking: noTasks,
  }
}

export type GroupState = 'Empty' | 'NotReady' | 'Assigning' | 'Reconciling' | 'Stable'

export function stateOf(group: StreamsGroup): GroupState {
  if (group.members.size === 0) return 'Empty'
  if (group.topology?.epoch !== group.validatedTopologyEpoch) return 'NotReady'
  if (group.epoch > group.targetEpoch) return 'Assigning'
  for (const { state, epoch } of group.members.values()) {
    if (state !== 'Stable' || epoch !== group.targetEpoch) return 'Reconciling'
  }
  return 'Stable'
}

const taskKey = (subtopologyId: string, partition: number): string =>
  `${partition} ${subtopologyId}`

function* taskKeysOf(member: Member | null | undefined): Iterable<string> {
  for (const tasks of member ? [member.assigned, member.revoking] : []) {
    for (const [subtopologyId, epochs] of roles.flatMap((role) => [...tasks[role]])) {
      for (const partition of epochs.keys()) yield taskKey(subtopologyId, partition)
    }
  }
}

export const findStaticMember = (
  group: StreamsGroup | null,
  instanceId: string | null,
): Member | undefined =>
  instanceId === null ? undefined : group?.members.get(group.staticMembers.get(instanceId) ?? '')

/** Adds, changes or, with null, removes a member. */
export function replaceMember(group: StreamsGroup, id: string, member: Member | null): void {
  const { members, holders, staticMembers, offsets } = group
  const former = members.get(id)?.instanceId ?? null
  if (former !== null && staticMembers.get(former) === id) staticMembers.delete(former)
  if (member?.instanceId != null) staticMembers.set(member.instanceId, id)
  if (member === null) offsets.delete(id)
  for (const key of taskKeysOf(members.get(id))) {
    holders.get(key)?.delete(id)
    if (holders.get(key)?.size === 0) holders.delete(key)
  }
  for (const key of taskKeysOf(member)) holders.set(key, (holders.get(key) ?? new Set()).add(id))
  if (member === null) members.delete(id)
  else members.set(id, member)
}

/**
 * Whether another member has a task that `member` is to get in this role. A task is active at one
 * member of the group, and a process has at most one copy of it in any role.
 */
export function isHeldByOther(
  group: StreamsGroup,
  member: Member,
  role: Role,
  subtopologyId: string,
  partition: number,
): boolean {
  for (const id of group.holders.get(taskKey(subtopologyId, partition)) ?? []) {
    if (id === member.id) continue
    const other = group.members.get(id)!
    const isSameProcess = other.processId === member.processId
    if (!isSameProcess && role !== 'active') continue
    const excluding = isSameProcess ? roles : activeAlone
    const has = (tasks: OwnedTasks) =>
      excluding.some((each) => tasks[each].get(subtopologyId)?.has(partition))
    if (has(other.assigned) || has(other.revoking)) return true
  }
  return false
}

const activeAlone: readonly Role[] = ['active']
