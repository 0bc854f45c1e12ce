/** The timeouts of members of a consumer group. Each of them removes the member. */

import { memberReasons } from '../../protocol/reasons.ts'
import { arm, type Step } from '../effects.ts'
import { fenceMembers } from './fence.ts'
import type { ConsumerGroup } from './state.ts'
import { sessionTimer } from './timers.ts'
import { armRevocation } from './update-member.ts'

const reasons: Readonly<Record<string, string>> = {
  session: `${memberReasons.noHeartbeat} within its session timeout`,
  revoke: 'it did not revoke its partitions within its rebalance timeout',
  join: 'it did not rejoin within its rebalance timeout',
  sync: 'it did not ask for its assignment in time',
}

export function consumerTimedOut(
  step: Step,
  group: ConsumerGroup,
  { kind, memberId }: { kind: string; memberId: string },
): void {
  const member = group.members.get(memberId)
  const reason = reasons[kind]
  if (member === undefined || reason === undefined) return
  fenceMembers(step, group, [member], { kind: 'timed-out', reason })
}

/**
 * Called when a coordinator has loaded the group. The log does not say when a member sent its last
 * heartbeat, so all timers start again.
 */
export function armAll(step: Step, group: ConsumerGroup): void {
  const { sessionTimeoutMs } = step.world.config.consumer(group.id)
  for (const member of group.members.values()) {
    arm(step, sessionTimer(member.id), member.classic?.sessionTimeoutMs ?? sessionTimeoutMs)
    if (member.classic === null) armRevocation(step, member)
  }
}
