/** Heartbeat, and the session timeout of members. */

import type { ErrorName } from '../../protocol/errors.ts'
import { memberReasons } from '../../protocol/reasons.ts'
import { heartbeatAsClassic } from '../consumer/migrate/classic-members.ts'
import { addToHistory, arm, reply, type Step } from '../effects.ts'
import type { GroupRequest, HeartbeatEvent } from '../events.ts'
import { memberIdentity } from '../history-events.ts'
import { completeIfAllJoined, rebalance, rejectAndRemove, sessionTimer } from './rebalance.ts'
import type { ClassicGroup } from './state.ts'
import { memberError } from './validate.ts'

export function heartbeat(step: Step, event: GroupRequest<'heartbeat'>): void {
  if (step.group.id === '') return reply(step, event.requestId, { error: 'INVALID_GROUP_ID' })
  const { classic: group, consumer } = step.group
  if (consumer !== null) return heartbeatAsClassic(step, consumer, event)
  const error = group === null ? 'UNKNOWN_MEMBER_ID' : heartbeatError(group, event)
  if (group === null || error !== null) return reply(step, event.requestId, { error: error! })
  keepSession(step, group, event.memberId)
  const isRebalancing = group.state === 'PreparingRebalance'
  reply(step, event.requestId, { error: isRebalancing ? 'REBALANCE_IN_PROGRESS' : 'NONE' })
}

function heartbeatError(group: ClassicGroup, event: HeartbeatEvent): ErrorName | null {
  const error = memberError(group, event)
  if (error !== null) return error
  if (event.generation !== group.generation) return 'ILLEGAL_GENERATION'
  return group.state === 'Empty' ? 'UNKNOWN_MEMBER_ID' : null
}

/** Restarts the session timer. Every request of a member does this, not only Heartbeat. */
export function keepSession(step: Step, group: ClassicGroup, memberId: string): void {
  const member = group.members.get(memberId)
  if (member !== undefined) arm(step, sessionTimer(memberId), member.sessionTimeoutMs)
}

export function sessionTimedOut(
  step: Step,
  group: ClassicGroup,
  memberId: string,
  reason = `${memberReasons.noHeartbeat} for ${group.members.get(memberId)?.sessionTimeoutMs} ms`,
): void {
  if (group.pendingMembers.delete(memberId)) return completeIfAllJoined(step, group)
  const member = group.members.get(memberId)
  if (member === undefined) return
  // A member whose JoinGroup or SyncGroup waits cannot send heartbeats and stays. New members are
  // the exception: their clients may be gone, and would pile up in a rebalance that never ends.
  const waits = member.joinRequestId !== null || member.syncRequestId !== null
  if (waits && !member.isNew) return
  rejectAndRemove(step, group, member, 'UNKNOWN_MEMBER_ID')
  addToHistory(step, { kind: 'timed-out', member: memberIdentity(member), reason })
  rebalance(step, group, `${memberId} timed out`)
}
