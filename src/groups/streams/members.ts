/** The timers of members, and the removal of those that leave or time out. */
import { revokeTimer, sessionTimer } from '../consumer/timers.ts'
import { addToHistory, arm, disarm, type Step } from '../effects.ts'
import { type MemberIdentity, memberIdentity } from '../history-events.ts'
import { deleteMember, raiseGroupEpoch } from './persist.ts'
import type { Member, StreamsGroup } from './state.ts'
import { initialDelayTimer, targetSummary } from './target.ts'

export const identityOf = (member: Member): MemberIdentity =>
  memberIdentity({ ...member, instanceId: null })

export function removeMember(
  step: Step,
  group: StreamsGroup,
  member: Member,
  how: { kind: 'left' | 'timed-out'; reason: string },
): void {
  disarm(step, sessionTimer(member.id))
  disarm(step, revokeTimer(member.id))
  addToHistory(step, { ...how, member: identityOf(member) })
  deleteMember(step, member.id)
  group.membersBehind.delete(member.id)
  raiseGroupEpoch(step, group)
  if (member.endpoint !== null) group.endpointEpoch++
  if (group.members.size > 0) return
  disarm(step, initialDelayTimer)
  group.awaitsMembers = false
  group.shutdownBy = null
}

/** Other members wait for the tasks that a member must give up. */
export function armRevocation(step: Step, { id, state, rebalanceTimeoutMs }: Member): void {
  if (state === 'UnrevokedTasks') arm(step, revokeTimer(id), rebalanceTimeoutMs)
  else disarm(step, revokeTimer(id))
}

/** The log does not say when a member sent its last heartbeat, so all timers start again. */
export function startSessions(step: Step, group: StreamsGroup): void {
  if (group.members.size === 0) return
  addToHistory(step, { kind: 'taken-over', ...targetSummary(group, step.world.topics) })
  const { sessionTimeoutMs } = step.world.config.streams(group.id)
  for (const member of group.members.values()) {
    arm(step, sessionTimer(member.id), sessionTimeoutMs)
    armRevocation(step, member)
  }
}
