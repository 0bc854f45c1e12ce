/** The timers of members, and what happens when they leave, time out or are replaced. */

import { memberReasons } from '../../protocol/reasons.ts'
import { revokeTimer, sessionTimer } from '../consumer/timers.ts'
import { addToHistory, arm, disarm, persist, type Step } from '../effects.ts'
import { memberIdentity } from '../history-events.ts'
import {
  deleteMember,
  listedTasks,
  memberContent,
  persistCurrentTasks,
  raiseGroupEpoch,
} from './persist.ts'
import { joinEpoch, type Member, type StreamsGroup, staticLeaveEpoch } from './state.ts'
import { initialDelayTimer, targetSummary } from './target.ts'
import { forEachRole, noTasks } from './tasks.ts'

export function removeMember(
  step: Step,
  group: StreamsGroup,
  member: Member,
  how: { kind: 'left' | 'timed-out'; reason: string },
): void {
  disarm(step, sessionTimer(member.id))
  disarm(step, revokeTimer(member.id))
  addToHistory(step, { ...how, member: memberIdentity(member) })
  deleteMember(step, member.id)
  group.membersBehind.delete(member.id)
  raiseGroupEpoch(step, group)
  if (member.endpoint !== null) group.endpointEpoch++
  if (group.members.size > 0) return
  // Without a time, the assignment interval doesn't delay the next member (KAFKA-20442).
  const target = { assignmentEpoch: group.epoch, assignmentTimestamp: 0n }
  persist(step, 'streamsTargetEpoch', { groupId: group.id }, target)
  disarm(step, initialDelayTimer)
  group.awaitsMembers = false
  group.shutdownBy = null
}

/** The static member keeps its tasks, and the group epoch stays. */
export function leaveTemporarily(step: Step, member: Member): void {
  disarm(step, revokeTimer(member.id))
  // Its successor starts at epoch 0, and must be able to commit for these tasks.
  const assigned = forEachRole(
    (role) =>
      new Map(
        [...member.assigned[role]].map(([id, epochs]) => [
          id,
          new Map([...epochs.keys()].map((partition) => [partition, joinEpoch])),
        ]),
      ),
  )
  const left = { epoch: staticLeaveEpoch, previousEpoch: member.epoch, state: 'Stable' } as const
  persistCurrentTasks(step, { ...member, ...left, assigned, revoking: noTasks })
  const reason = memberReasons.leftTemporarily
  addToHistory(step, { kind: 'left', member: memberIdentity(member), reason })
}

/** The member that a static member becomes when it rejoins with a new member ID. */
export const succeed = (former: Member, id: string): Member => ({
  ...former,
  id,
  epoch: joinEpoch,
  previousEpoch: joinEpoch,
})

/** Moves the tasks and the target of a static member to its new member ID. */
export function replaceStaticMember(
  step: Step,
  group: StreamsGroup,
  former: Member,
  successor: Member,
): void {
  const target = group.targets.get(former.id) ?? noTasks
  const key = { groupId: group.id, memberId: successor.id }
  disarm(step, sessionTimer(former.id))
  deleteMember(step, former.id)
  persist(step, 'streamsMember', key, memberContent(successor))
  persist(step, 'streamsTarget', key, listedTasks(target))
  persistCurrentTasks(step, successor)
  const reason = 'a static member returned'
  addToHistory(step, { kind: 'joined', member: memberIdentity(successor), reason })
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
