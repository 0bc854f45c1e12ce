/** ConsumerGroupHeartbeat: a member joins, stays or leaves (KIP-848). */

import { memberReasons } from '../../protocol/reasons.ts'
import { addToHistory, arm, disarm, reply, type Step } from '../effects.ts'
import type { ConsumerHeartbeatOutcome, GroupRequest } from '../events.ts'
import { memberIdentity } from '../history-events.ts'
import { refusedHeartbeat } from '../refuse.ts'
import { fenceMembers } from './fence.ts'
import { upgrade, upgradeFault } from './migrate/upgrade.ts'
import { isSubset, listOf } from './partitions.ts'
import { persistCurrentAssignment } from './persist.ts'
import { replaceMember } from './replace.ts'
import {
  type ConsumerGroup,
  joinEpoch,
  leaveEpoch,
  type Member,
  newMember,
  staticLeaveEpoch,
  staticMember,
} from './state.ts'
import { awaitsRegex } from './subscriptions.ts'
import { revokeTimer, sessionTimer } from './timers.ts'
import { updateMember } from './update-member.ts'
import {
  epochFault,
  type Fault,
  fault,
  fullFault,
  instanceFault,
  requestFault,
  unknownMember,
  unreleasedFault,
} from './validate.ts'

type Heartbeat = GroupRequest<'consumer-heartbeat'>

/** How soon a member comes back for the topics of its regular expression. */
const regexWaitMs = 100

/** All checks come before the first change of the group. */
export function consumerHeartbeat(step: Step, event: Heartbeat): void {
  const { group, world } = step
  const bad = requestFault(group.id, event, world.config)
  if (bad !== null) return refuse(step, event, bad)
  if (event.memberEpoch === leaveEpoch || event.memberEpoch === staticLeaveEpoch) {
    return leave(step, event)
  }
  const wrong = groupFault(step, event) ?? memberFault(step, event)
  if (wrong !== null) {
    addFencingToHistory(step, event, wrong)
    return refuse(step, event, wrong)
  }
  if (group.classic !== null) upgrade(step, group.classic)
  const before = memberOf(step, event)
  const isNew = before.epoch === joinEpoch && before.clientId === ''
  const after = withRequestFields(before, event)
  if (isNew)
    addToHistory(step, {
      kind: 'joined',
      member: memberIdentity(after),
      reason: memberReasons.firstHeartbeat,
    })
  const member = updateMember(step, { before, after, reported: event.reported })
  const { sessionTimeoutMs, heartbeatIntervalMs } = world.config.consumer(group.id)
  arm(step, sessionTimer(member.id), sessionTimeoutMs)
  reply(step, event.requestId, {
    error: 'NONE',
    message: null,
    memberId: member.id,
    memberEpoch: member.epoch,
    heartbeatIntervalMs: awaitsRegex(group.consumer!, member)
      ? Math.min(heartbeatIntervalMs, regexWaitMs)
      : heartbeatIntervalMs,
    assignment: needsAssignment(event, before, member) ? listOf(member.assigned) : null,
  })
}

/** Only a joining member can create a consumer group or upgrade a classic group. */
function groupFault(step: Step, { memberEpoch }: Heartbeat): Fault | null {
  const { id, consumer, classic } = step.group
  if (consumer !== null) return null
  if (classic === null) {
    if (memberEpoch === joinEpoch) return null
    return fault('GROUP_ID_NOT_FOUND', `Consumer group ${id} not found.`)
  }
  if (memberEpoch !== joinEpoch) {
    return fault('GROUP_ID_NOT_FOUND', `Group ${id} is not a consumer group.`)
  }
  return classic.state === 'Empty' ? null : upgradeFault(step, classic)
}

function memberFault({ group, world }: Step, event: Heartbeat): Fault | null {
  const { consumer } = group
  if (consumer === null) return null
  const full = fullFault(consumer, event, world.config.groupConsumerMaxSize)
  if (full !== null) return full
  const { memberId, memberEpoch, instanceId } = event
  if (memberEpoch === joinEpoch) {
    const known = instanceId === null ? undefined : staticMember(consumer, instanceId)
    // As in the classic protocol, a classic member can be replaced before it has left.
    return known === undefined || known.classic !== null ? null : unreleasedFault(memberId, known)
  }
  if (instanceId !== null) {
    const wrong = instanceFault(consumer, { memberId, instanceId })
    if (wrong !== null) return wrong
  }
  const member = consumer.members.get(memberId)
  return member === undefined ? unknownMember(memberId, group.id) : epochFault(member, event)
}

function addFencingToHistory(
  step: Step,
  { memberId, memberEpoch }: Heartbeat,
  { error }: Fault,
): void {
  const member = step.group.consumer?.members.get(memberId)
  if (error !== 'FENCED_MEMBER_EPOCH' || member === undefined) return
  const reason = `it sent epoch ${memberEpoch}, but its epoch is ${member.epoch}`
  addToHistory(step, { kind: 'fenced', member: memberIdentity(member), reason })
}

/**
 * Returns the member of this request. A static member that rejoins with a new id takes over the
 * partitions of its former id.
 */
function memberOf(step: Step, { memberId, instanceId, uuid }: Heartbeat): Member {
  const group = step.group.consumer
  const id = memberId === '' ? uuid : memberId
  const former = group === null || instanceId === null ? undefined : staticMember(group, instanceId)
  if (group !== null && former !== undefined && former.id !== id) {
    return replaceMember(step, group, former, id)
  }
  return group?.members.get(id) ?? newMember(id)
}

/** Fields that the heartbeat leaves out stay unchanged. */
function withRequestFields(before: Member, event: Heartbeat): Member {
  return {
    ...before,
    ...event.client,
    instanceId: event.instanceId ?? before.instanceId,
    rackId: event.rackId ?? before.rackId,
    rebalanceTimeoutMs:
      event.rebalanceTimeoutMs === -1 ? before.rebalanceTimeoutMs : event.rebalanceTimeoutMs,
    serverAssignor: event.serverAssignor ?? before.serverAssignor,
    topicNames: event.topicNames === null ? before.topicNames : sortedNames(event.topicNames),
    regex: event.regex ?? before.regex,
    classic: null,
  }
}

export const sortedNames = (names: readonly string[]): string[] => [...new Set(names)].sort()

/** A full request gets the full assignment. Other requests get it only if it has changed. */
function needsAssignment(event: Heartbeat, before: Member, member: Member): boolean {
  const { memberEpoch, rebalanceTimeoutMs, topicNames, regex, reported } = event
  const isFull =
    rebalanceTimeoutMs !== -1 && (topicNames !== null || regex !== null) && reported !== null
  if (memberEpoch === joinEpoch || isFull) return true
  return !(isSubset(before.assigned, member.assigned) && isSubset(member.assigned, before.assigned))
}

function leave(step: Step, event: Heartbeat): void {
  const { consumer, classic } = step.group
  if (consumer === null) {
    const message =
      classic === null
        ? `Consumer group ${step.group.id} not found.`
        : `Group ${step.group.id} is not a consumer group.`
    return refuse(step, event, fault('GROUP_ID_NOT_FOUND', message))
  }
  const wrong = leaveFault(consumer, event)
  if (wrong !== null) return refuse(step, event, wrong)
  const member = consumer.members.get(event.memberId)!
  if (event.memberEpoch === staticLeaveEpoch) leaveTemporarily(step, member)
  else fenceMembers(step, consumer, [member], { kind: 'left', reason: memberReasons.left })
  reply(step, event.requestId, leaveOutcome(event))
}

function leaveFault(group: ConsumerGroup, { memberId, instanceId }: Heartbeat): Fault | null {
  const wrong = instanceId === null ? null : instanceFault(group, { memberId, instanceId })
  if (wrong !== null) return wrong
  return group.members.has(memberId) ? null : unknownMember(memberId, group.id)
}

/** The member keeps its partitions until it rejoins or its session times out. */
function leaveTemporarily(step: Step, member: Member): void {
  disarm(step, revokeTimer(member.id))
  persistCurrentAssignment(step, {
    ...member,
    state: 'Stable',
    epoch: staticLeaveEpoch,
    previousEpoch: member.epoch,
    revoking: new Map(),
  })
  addToHistory(step, {
    kind: 'left',
    member: memberIdentity(member),
    reason: memberReasons.leftTemporarily,
  })
}

const leaveOutcome = ({ memberId, memberEpoch }: Heartbeat): ConsumerHeartbeatOutcome => ({
  error: 'NONE',
  message: null,
  memberId,
  memberEpoch,
  heartbeatIntervalMs: 0,
  assignment: null,
})

function refuse(step: Step, { requestId }: Heartbeat, { error, message }: Fault): void {
  reply(step, requestId, refusedHeartbeat(error, message))
}
