/**
 * LeaveGroup. Members send it for themselves. An administrator can remove static members by their
 * instance id (KIP-345).
 */

import type { ErrorName } from '../../protocol/errors.ts'
import { memberReasons } from '../../protocol/reasons.ts'
import { leaveAsClassic } from '../consumer/migrate/classic-members.ts'
import { addToHistory, disarm, reply, type Step } from '../effects.ts'
import type { GroupRequest, LeaveOutcome, LeavingMember } from '../events.ts'
import { memberIdentity } from '../history-events.ts'
import { completeIfAllJoined, rebalance, rejectAndRemove, sessionTimer } from './rebalance.ts'
import type { ClassicGroup } from './state.ts'
import { memberError } from './validate.ts'

export function leave(step: Step, event: GroupRequest<'leave'>): void {
  if (step.group.id === '') {
    return reply(step, event.requestId, { error: 'INVALID_GROUP_ID', members: [] })
  }
  const { classic: group, consumer } = step.group
  if (consumer !== null) return leaveAsClassic(step, consumer, event)
  if (group === null) return reply(step, event.requestId, unknown(event.members))
  const known = group.members.size
  const members = event.members.map((leaving) => ({
    memberId: leaving.memberId,
    instanceId: leaving.instanceId,
    error: leaveOne(step, group, leaving),
  }))
  if (group.members.size < known) {
    const gone = members.filter(({ error }) => error === 'NONE').map(named)
    rebalance(step, group, `${gone.join(', ')} left`)
  } else {
    // The rebalance may have waited only for a pending member that has now left.
    completeIfAllJoined(step, group)
  }
  reply(step, event.requestId, { error: 'NONE', members })
}

const unknown = (members: readonly LeavingMember[]): LeaveOutcome => ({
  error: 'NONE',
  members: members.map(({ memberId, instanceId }) => ({
    memberId,
    instanceId,
    error: 'UNKNOWN_MEMBER_ID',
  })),
})

function leaveOne(step: Step, group: ClassicGroup, leaving: LeavingMember): ErrorName {
  const { instanceId } = leaving
  if (group.pendingMembers.delete(leaving.memberId)) {
    disarm(step, sessionTimer(leaving.memberId))
    return 'NONE'
  }
  const byInstance = leaving.memberId === '' && instanceId !== null
  const memberId = byInstance ? (group.staticMembers.get(instanceId) ?? '') : leaving.memberId
  const error = byInstance && memberId === '' ? 'UNKNOWN_MEMBER_ID' : null
  const fault = error ?? memberError(group, { memberId, instanceId })
  if (fault !== null) return fault
  const member = group.members.get(memberId)!
  rejectAndRemove(step, group, member, 'UNKNOWN_MEMBER_ID')
  addToHistory(step, {
    kind: 'left',
    member: memberIdentity(member),
    reason: leaving.reason ?? memberReasons.notProvided,
  })
  return 'NONE'
}

const named = ({ memberId, instanceId }: { memberId: string; instanceId: string | null }) =>
  memberId === '' ? instanceId : memberId
