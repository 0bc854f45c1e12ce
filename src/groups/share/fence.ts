/** Removes members that leave or time out. */
import { sessionTimer } from '../consumer/timers.ts'
import { addToHistory, arm, disarm, type Step } from '../effects.ts'
import { type MemberIdentity, memberIdentity } from '../history-events.ts'
import { deleteShareMember, persistShareTargetEpoch } from './persist.ts'
import type { ShareGroup, ShareMember } from './state.ts'
import { raiseShareEpoch, targetSummary } from './target.ts'

export const shareIdentity = (member: ShareMember): MemberIdentity =>
  memberIdentity({ ...member, instanceId: null })

export function fenceShareMember(
  step: Step,
  group: ShareGroup,
  member: ShareMember,
  how: { kind: 'left' | 'timed-out'; reason: string },
): void {
  disarm(step, sessionTimer(member.id))
  addToHistory(step, { ...how, member: shareIdentity(member) })
  deleteShareMember(step, member.id)
  raiseShareEpoch(step, group)
  // Without a time, the assignment interval doesn't delay the next member (KAFKA-20442).
  if (group.members.size === 0) persistShareTargetEpoch(step, group.epoch, 0)
}

/** The log does not say when a member sent its last heartbeat, so all sessions start again. */
export function startSessions(step: Step, group: ShareGroup): void {
  if (group.members.size === 0) return
  addToHistory(step, { kind: 'taken-over', ...targetSummary(group) })
  const { sessionTimeoutMs } = step.world.config.share(group.id)
  for (const id of group.members.keys()) arm(step, sessionTimer(id), sessionTimeoutMs)
}
