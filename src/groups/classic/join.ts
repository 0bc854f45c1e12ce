/** JoinGroup: checks the request, gives new members an id and starts a rebalance. */

import { memberReasons } from '../../protocol/reasons.ts'
import { joinAsClassic } from '../consumer/migrate/classic-members.ts'
import { deleteConsumerGroup } from '../consumer/persist.ts'
import { addToHistory, arm, reply, type Step } from '../effects.ts'
import type { GroupRequest } from '../events.ts'
import { memberIdentity } from '../history-events.ts'
import { refusedJoin } from '../refuse.ts'
import { deleteStreamsGroup } from '../streams/delete.ts'
import { newMemberJoinTimeoutMs } from '../world.ts'
import { joinExisting } from './join-existing.ts'
import { persistGroup } from './persist.ts'
import { copyProtocols, supportsProtocols } from './protocols.ts'
import { rebalance, sessionTimer } from './rebalance.ts'
import {
  addMember,
  awaitingJoinCount,
  type ClassicGroup,
  type Member,
  newClassicGroup,
  removeMember,
} from './state.ts'
import { rejoinStatic } from './static-member.ts'

// From this version on, a new member first gets its id and joins with it in a second request. So a
// lost response leaves no member behind (KIP-394).
const memberIdRequiredVersion = 4

export function join(step: Step, event: GroupRequest<'join'>): void {
  const { config } = step.world
  const { memberId, sessionTimeoutMs } = event
  if (step.group.id === '') return refuse(step, event, 'INVALID_GROUP_ID')
  if (
    sessionTimeoutMs < config.groupMinSessionTimeoutMs ||
    sessionTimeoutMs > config.groupMaxSessionTimeoutMs
  ) {
    return refuse(step, event, 'INVALID_SESSION_TIMEOUT')
  }
  const { consumer } = step.group
  if (consumer !== null && consumer.members.size > 0) return joinAsClassic(step, consumer, event)
  const group = groupToJoin(step, memberId)
  if (group === null) return refuse(step, event, 'UNKNOWN_MEMBER_ID')
  if (!hasRoom(group, memberId, config.groupMaxSize)) {
    const member = group.members.get(memberId)
    group.pendingMembers.delete(memberId)
    if (member !== undefined) removeSurplusMember(step, group, member)
    return reply(step, event.requestId, refusedJoin('GROUP_MAX_SIZE_REACHED', ''))
  }
  if (!supportsProtocols(group, event.protocolType, event.protocols)) {
    return refuse(step, event, 'INCONSISTENT_GROUP_PROTOCOL')
  }
  if (memberId === '') return joinNew(step, group, event)
  if (group.pendingMembers.has(memberId)) return addAndRebalance(step, group, memberId, event)
  joinExisting(step, group, event)
}

/**
 * Creates the group for the first member. Null: the group does not exist, and the request already
 * has a member id.
 */
function groupToJoin(step: Step, memberId: string): ClassicGroup | null {
  const { group } = step
  if (group.classic === null && memberId === '') {
    // An empty consumer or streams group is replaced by a classic group.
    if (group.consumer !== null) deleteConsumerGroup(step, group.consumer)
    if (group.streams !== null) deleteStreamsGroup(step)
    const created = newClassicGroup(group.id)
    created.stateSince = step.world.now
    persistGroup(step, created, new Map())
  }
  return group.classic
}

/**
 * During a rebalance, only members that have rejoined count. If `group.max.size` was lowered, the
 * last members to rejoin are refused.
 */
function hasRoom(group: ClassicGroup, memberId: string, sizeMax: number): boolean {
  switch (group.state) {
    case 'Empty':
      return true
    case 'PreparingRebalance': {
      const awaits = (group.members.get(memberId)?.joinRequestId ?? null) !== null
      return awaits || awaitingJoinCount(group) < sizeMax
    }
    case 'CompletingRebalance':
    case 'Stable':
      return group.members.has(memberId) || group.members.size < sizeMax
  }
}

function removeSurplusMember(step: Step, group: ClassicGroup, member: Member): void {
  removeMember(group, member.id)
  const reason = `the group is full: group.max.size is ${step.world.config.groupMaxSize}`
  addToHistory(step, { kind: 'left', member: memberIdentity(member), reason })
}

function joinNew(step: Step, group: ClassicGroup, event: GroupRequest<'join'>): void {
  const { instanceId } = event
  const memberId = `${instanceId ?? event.client.clientId}-${event.uuid}`
  if (instanceId !== null) {
    const known = group.staticMembers.get(instanceId)
    if (known !== undefined) return rejoinStatic(step, group, known, memberId, event)
  } else if (event.apiVersion >= memberIdRequiredVersion) {
    group.pendingMembers.add(memberId)
    arm(step, sessionTimer(memberId), event.sessionTimeoutMs)
    return reply(step, event.requestId, refusedJoin('MEMBER_ID_REQUIRED', memberId))
  }
  addAndRebalance(step, group, memberId, event)
}

function addAndRebalance(
  step: Step,
  group: ClassicGroup,
  memberId: string,
  event: GroupRequest<'join'>,
): void {
  if (group.state === 'PreparingRebalance' && group.previousState === 'Empty') {
    group.newMemberAdded = true
  }
  if (group.members.size === 0) group.protocolType = event.protocolType
  const member = newMember(memberId, event)
  addMember(group, member)
  arm(step, sessionTimer(memberId), newMemberJoinTimeoutMs)
  const reason = event.reason ?? memberReasons.notProvided
  addToHistory(step, { kind: 'joined', member: memberIdentity(member), reason })
  rebalance(step, group, `${memberId} joined`)
}

function newMember(id: string, event: GroupRequest<'join'>): Member {
  return {
    id,
    instanceId: event.instanceId,
    ...event.client,
    rebalanceTimeoutMs: event.rebalanceTimeoutMs,
    sessionTimeoutMs: event.sessionTimeoutMs,
    protocols: copyProtocols(event.protocols),
    assignment: new Uint8Array(0),
    joinRequestId: event.requestId,
    syncRequestId: null,
    isNew: true,
  }
}

function refuse(
  step: Step,
  { requestId, memberId }: GroupRequest<'join'>,
  error:
    | 'INVALID_GROUP_ID'
    | 'INVALID_SESSION_TIMEOUT'
    | 'UNKNOWN_MEMBER_ID'
    | 'INCONSISTENT_GROUP_PROTOCOL',
): void {
  reply(
    step,
    requestId,
    refusedJoin(error, error === 'INCONSISTENT_GROUP_PROTOCOL' ? '' : memberId),
  )
}
