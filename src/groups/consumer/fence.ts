/** Removes members that leave or time out. */

import { addToHistory, disarm, type Step } from '../effects.ts'
import { memberIdentity } from '../history-events.ts'
import { downgradeWithout, isDowngradedWithout } from './migrate/downgrade.ts'
import { deleteMember, persistGroupEpoch, persistTargetAssignmentEpoch } from './persist.ts'
import type { ConsumerGroup, Member } from './state.ts'
import { deleteUnusedRegexes, metadataHash } from './subscriptions.ts'
import { timersOf } from './timers.ts'

/** The group epoch is raised once for all the members. */
export function fenceMembers(
  step: Step,
  group: ConsumerGroup,
  members: readonly Member[],
  how: { kind: 'left' | 'timed-out'; reason: string },
): void {
  for (const member of members) {
    for (const timer of timersOf(member.id)) disarm(step, timer)
    addToHistory(step, { ...how, member: memberIdentity(member) })
  }
  if (isDowngradedWithout(step, group, members)) return downgradeWithout(step, group, members)
  for (const { id } of members) deleteMember(step, id)
  deleteUnusedRegexes(step, group)
  persistGroupEpoch(step, group.epoch + 1, metadataHash(group, step.world.topics))
  // Without a time, the assignment interval doesn't delay the next member (KAFKA-20442).
  if (group.members.size === 0) persistTargetAssignmentEpoch(step, group.epoch, 0)
}
