/** StreamsGroupHeartbeat: a member joins, stays or leaves (KIP-1071). */

import { memberReasons } from '../../protocol/reasons.ts'
import { hashOfTopics } from '../consumer/subscriptions.ts'
import { sessionTimer } from '../consumer/timers.ts'
import type { Fault } from '../consumer/validate.ts'
import { addToHistory, arm, persist, reply, type Step } from '../effects.ts'
import type { GroupRequest } from '../events.ts'
import { memberIdentity } from '../history-events.ts'
import {
  armRevocation,
  leaveTemporarily,
  removeMember,
  replaceStaticMember,
  succeed,
} from './members.ts'
import { partitionsByEndpoint } from './partitions.ts'
import {
  type Conditions,
  listedTasks,
  memberContent,
  persistCurrentTasks,
  raiseGroupEpoch,
} from './persist.ts'
import { reconcile } from './reconcile.ts'
import { type ConfiguredTopology, setUp } from './set-up.ts'
import {
  findStaticMember,
  isHeldByOther,
  joinEpoch,
  type Member,
  newMember,
  noOffsets,
  notValidated,
  type StreamsGroup,
  staticLeaveEpoch,
} from './state.ts'
import { missingTags, type Status, shutdownBy, staleTopology } from './status.ts'
import { assignIfDue, awaitMembers } from './target.ts'
import { noTasks, sameTasks, type Tasks } from './tasks.ts'
import { requiredTopics, type Topology } from './topology.ts'
import {
  groupFault,
  invalidTopology,
  memberFault,
  reportedTasks,
  requestFault,
  sizeFault,
  taskCountFault,
  tasksFault,
  updateFault,
} from './validate.ts'

type Heartbeat = GroupRequest<'streams-heartbeat'>

/** All checks come before the first change of the group. */
export function streamsHeartbeat(step: Step, event: Heartbeat): void {
  const wrong =
    requestFault(step.group.id, event) ?? groupFault(step, event) ?? memberFault(step, event)
  if (wrong !== null) return refuse(step, event, wrong)
  if (event.memberEpoch < joinEpoch) return leave(step, step.group.streams!, event)
  const change = planChange(step, event)
  if ('error' in change) return refuse(step, event, change)
  const group = applyChange(step, change)
  noteOffsets(group, event)
  const delay = assignIfDue(step, group)
  const reported = reportedTasks(event)
  const { before } = change
  const member = reconcileMember(step, group, before.id, reported)
  const hasOtherTasks = !sameTasks(before.assigned, member.assigned)
  const hasOtherEndpoint = !isSame(before.endpoint, member.endpoint)
  if (hasOtherEndpoint || (hasOtherTasks && member.endpoint !== null)) group.endpointEpoch++
  if (event.shutdownApplication) group.shutdownBy ??= member.id
  const { config, topics } = step.world
  const { sessionTimeoutMs, heartbeatIntervalMs } = config.streams(group.id)
  arm(step, sessionTimer(member.id), sessionTimeoutMs)
  const isJoining = event.memberEpoch === joinEpoch
  const isBehind = trackLostTasks(group, member, reported)
  const knowsEndpoints = event.endpointEpoch === group.endpointEpoch
  reply(step, event.requestId, {
    error: 'NONE',
    message: null,
    accepted: {
      memberEpoch: member.epoch,
      heartbeatIntervalMs,
      statuses: [...statusesOf(group, member, delay), ...checkTags(step, member, event)],
      tasks: isJoining || hasOtherTasks || isBehind ? listedTasks(member.assigned) : null,
      endpointEpoch: group.endpointEpoch,
      endpoints: knowsEndpoints ? null : partitionsByEndpoint(group, topics),
      missingTopics: change.configured.missingTopics,
    },
  })
}

/**
 * Whether to resend the member's tasks. It reports them after a lost response, which may have had
 * new ones. While a new target is due, resending waits, because the tasks are about to change.
 */
function trackLostTasks(group: StreamsGroup, member: Member, reported: Tasks | null): boolean {
  const { membersBehind } = group
  if (reported !== null && sameTasks(reported, member.assigned)) membersBehind.delete(member.id)
  else if (reported !== null) membersBehind.add(member.id)
  return group.epoch === group.targetEpoch && membersBehind.delete(member.id)
}

interface SetUp {
  readonly configured: ConfiguredTopology
  readonly metadataHash: bigint
}

interface Change extends SetUp {
  /** The static member whose place this one takes. */
  readonly former: Member | null
  readonly before: Member
  /** The member with the fields of its request. Null: the group has it like this. */
  readonly after: Member | null
  readonly topology: Topology
}

/** Finds what the heartbeat would change, and changes nothing. */
function planChange(step: Step, event: Heartbeat): Change | Fault {
  const { id: groupId, streams } = step.group
  const { memberId } = event
  const known = streams?.topology ?? null
  const topology = known ?? event.topology
  // The record of the topology is skipped if it is damaged.
  if (topology === null) return { error: 'FENCED_MEMBER_EPOCH', message: noTopology }
  const owner = findStaticMember(streams, event.instanceId)
  const former = owner !== undefined && owner.id !== memberId ? owner : null
  const stored = former === null ? streams?.members.get(memberId) : succeed(former, memberId)
  const before = stored ?? newMember(memberId)
  const after = withRequestFields(before, event)
  const value = memberContent(after)
  const isChanged = stored === undefined || !isSame(memberContent(before), value)
  const memberRecord = { kind: 'streamsMember', key: { groupId, memberId }, value } as const
  const topologyRecord = { kind: 'streamsTopology', key: { groupId }, value: topology } as const
  const wrong =
    updateFault(known, event.topology) ??
    (isChanged ? sizeFault(step, 'member', memberRecord) : null) ??
    (known === null ? sizeFault(step, 'topology', topologyRecord) : null)
  if (wrong !== null) return wrong
  const current = currentSetUp(step, topology)
  if ('error' in current) return current
  const change = { ...current, former, before, after: isChanged ? after : null, topology }
  return tasksFault(current.configured, before, event) ?? change
}

const noTopology = 'The group has no topology. The member must abandon all its tasks and rejoin.'

/** Fields that the heartbeat leaves out stay unchanged. */
function withRequestFields(before: Member, event: Heartbeat): Member {
  const { rebalanceTimeoutMs } = event
  return {
    ...before,
    ...event.client,
    instanceId: event.instanceId ?? before.instanceId,
    rackId: event.rackId ?? before.rackId,
    rebalanceTimeoutMs: rebalanceTimeoutMs === -1 ? before.rebalanceTimeoutMs : rebalanceTimeoutMs,
    topologyEpoch: event.topology?.epoch ?? before.topologyEpoch,
    processId: event.processId ?? before.processId,
    endpoint: event.endpoint ?? (event.memberEpoch === joinEpoch ? null : before.endpoint),
    tags: event.tags ?? before.tags,
  }
}

/** For small values of records, whose fields have a fixed order. */
const isSame = (a: unknown, b: unknown): boolean => JSON.stringify(a) === JSON.stringify(b)

/** Sets up the topology again if one of its topics has changed. */
function currentSetUp({ group: { streams }, world }: Step, topology: Topology): SetUp | Fault {
  const { topics } = world
  const last = streams?.configured && {
    configured: streams.configured,
    metadataHash: streams.metadataHash,
  }
  if (last && streams.seenTopicsVersion === topics.version) return last
  const metadataHash = hashOfTopics(requiredTopics(topology), topics)
  if (last && last.metadataHash === metadataHash) return last
  const configured = setUp(topology, topics)
  if ('invalid' in configured) return invalidTopology(configured.invalid)
  return taskCountFault(configured) ?? { configured, metadataHash }
}

/** Writes the member and the topology, and raises the group epoch if a new assignment is needed. */
function applyChange(step: Step, change: Change): StreamsGroup {
  const { former, before, after, topology, configured, metadataHash } = change
  const { id: groupId, classic, streams } = step.group
  const wasEmpty = (streams?.members.size ?? 0) === 0
  // The streams group replaces an empty classic group and keeps its offsets.
  if (classic !== null) persist(step, 'classicGroup', { group: groupId }, null)
  if (!streams?.topology) persist(step, 'streamsTopology', { groupId }, topology)
  const group = step.group.streams!
  if (former !== null) replaceStaticMember(step, group, former, before)
  const isNew = !group.members.has(before.id)
  if (after !== null) {
    const joined = {
      kind: 'joined',
      member: memberIdentity(after),
      reason: memberReasons.firstHeartbeat,
    } as const
    if (isNew) addToHistory(step, joined)
    persist(step, 'streamsMember', { groupId, memberId: after.id }, memberContent(after))
  }
  group.configured = configured
  group.seenTopicsVersion = step.world.topics.version
  const { standbyReplicas, rackAwareTags } = step.world.config.streams(groupId)
  const conditions = {
    metadataHash,
    validatedTopologyEpoch: configured.obstacle === null ? topology.epoch : notValidated,
    assignmentConfigs: [
      { key: 'num.standby.replicas', value: String(standbyReplicas) },
      ...(rackAwareTags.length > 0
        ? [{ key: 'rack.aware.assignment.tags', value: rackAwareTags.join(',') }]
        : []),
    ],
  }
  const needsAssignment = after !== null && (isNew || affectsAssignment(before, after))
  if (needsAssignment || !sameConditions(group, conditions))
    raiseGroupEpoch(step, group, conditions)
  if (wasEmpty) awaitMembers(step, group)
  return group
}

/** A static member that restarts with another address or client ID keeps its tasks. */
const affectsAssignment = (before: Member, after: Member): boolean =>
  after.instanceId === null ||
  (['topologyEpoch', 'rackId', 'tags', 'processId'] as const).some(
    (field) => !isSame(before[field], after[field]),
  )

/** The offsets are only a hint for the assignor, so they aren't written to the log. */
function noteOffsets(
  { offsets }: StreamsGroup,
  { memberId, taskOffsets, taskEndOffsets }: Heartbeat,
): void {
  if (taskOffsets === null && taskEndOffsets === null) return
  const known = offsets.get(memberId) ?? noOffsets
  offsets.set(memberId, {
    taskOffsets: taskOffsets ?? known.taskOffsets,
    taskEndOffsets: taskEndOffsets ?? known.taskEndOffsets,
  })
}

/** Clients of version 0 fail on a status that they don't know. */
function checkTags({ group, world }: Step, { tags }: Member, { apiVersion }: Heartbeat): Status[] {
  const { rackAwareTags } = world.config.streams(group.id)
  const missing = rackAwareTags.filter((required) => !tags.some(({ key }) => key === required))
  return apiVersion > 0 && missing.length > 0 ? [missingTags(missing)] : []
}

const sameConditions = (a: Conditions, b: Conditions): boolean =>
  a.metadataHash === b.metadataHash &&
  a.validatedTopologyEpoch === b.validatedTopologyEpoch &&
  isSame(a.assignmentConfigs, b.assignmentConfigs)

function reconcileMember(
  step: Step,
  group: StreamsGroup,
  id: string,
  reported: Tasks | null,
): Member {
  const member = group.members.get(id)!
  const next = reconcile(member, {
    target: group.targets.get(id) ?? noTasks,
    targetEpoch: group.targetEpoch,
    reported,
    isHeld: (...task) => isHeldByOther(group, member, ...task),
  })
  if (next === member || stillWaits(member, next)) return member
  persistCurrentTasks(step, next)
  armRevocation(step, next)
  return group.members.get(id)!
}

const stillWaits = (before: Member, after: Member): boolean =>
  before.state === 'UnreleasedTasks' &&
  after.state === before.state &&
  after.epoch === before.epoch &&
  sameTasks(before.assigned, after.assigned)

/** In Kafka's order. */
function statusesOf(group: StreamsGroup, member: Member, delay: Status | null): Status[] {
  const { epoch } = group.topology!
  return [
    member.topologyEpoch < epoch ? staleTopology(member.topologyEpoch, epoch) : null,
    delay,
    group.configured!.obstacle,
    group.shutdownBy === null ? null : shutdownBy(group.shutdownBy),
  ].filter((each) => each !== null)
}

function leave(step: Step, group: StreamsGroup, event: Heartbeat): void {
  const member = group.members.get(event.memberId)!
  if (event.shutdownApplication) group.shutdownBy ??= member.id
  const reason = event.shutdownApplication ? 'it shut down the application' : memberReasons.left
  const { memberEpoch } = event
  if (memberEpoch === staticLeaveEpoch) leaveTemporarily(step, member)
  else removeMember(step, group, member, { kind: 'left', reason })
  const nothing = { statuses: [], tasks: null, endpoints: null, missingTopics: [] }
  const accepted = { memberEpoch, heartbeatIntervalMs: 0, endpointEpoch: 0, ...nothing }
  reply(step, event.requestId, { error: 'NONE', message: null, accepted })
}

function refuse(step: Step, event: Heartbeat, { error, message }: Fault): void {
  const member = step.group.streams?.members.get(event.memberId)
  if (error === 'FENCED_MEMBER_EPOCH' && member !== undefined) {
    const reason = `it sent epoch ${event.memberEpoch}, but its epoch is ${member.epoch}`
    addToHistory(step, { kind: 'fenced', member: memberIdentity(member), reason })
  }
  reply(step, event.requestId, { error, message, accepted: null })
}
