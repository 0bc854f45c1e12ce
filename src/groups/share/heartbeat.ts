/** ShareGroupHeartbeat: a member joins, stays or leaves (KIP-932). */

import { memberReasons } from '../../protocol/reasons.ts'
import { sortedNames } from '../consumer/heartbeat.ts'
import { listOf, samePartitions } from '../consumer/partitions.ts'
import { joinEpoch, leaveEpoch } from '../consumer/state.ts'
import { sessionTimer } from '../consumer/timers.ts'
import { sameNames } from '../consumer/update-member.ts'
import { addToHistory, arm, reply, type Step } from '../effects.ts'
import type { GroupRequest } from '../events.ts'
import { refusedShareHeartbeat } from '../refuse.ts'
import { fenceShareMember, shareIdentity } from './fence.ts'
import { persistShareMember } from './persist.ts'
import { initializeSubscribed } from './share-state.ts'
import { newShareMember, type ShareGroup, type ShareMember } from './state.ts'
import { assignIfDue, reconcileShareMember, updateShareEpoch } from './target.ts'
import { heartbeatFault } from './validate.ts'

const heartbeatIntervalMsMin = 100

/** All checks come before the first change of the group. */
export function shareHeartbeat(step: Step, event: GroupRequest<'share-heartbeat'>): void {
  const { id, share } = step.group
  const wrong = heartbeatFault(step, event)
  if (wrong !== null) {
    return reply(step, event.requestId, refusedShareHeartbeat(wrong.error, wrong.message))
  }
  const memberId = event.memberId!
  const known = share?.members.get(memberId)
  if (event.memberEpoch === leaveEpoch) {
    fenceShareMember(step, share!, known!, { kind: 'left', reason: memberReasons.left })
    const left = { ...refusedShareHeartbeat('NONE', null), memberId, memberEpoch: leaveEpoch }
    return reply(step, event.requestId, left)
  }
  const before = known ?? newShareMember(memberId)
  const after = {
    ...before,
    ...event.client,
    rackId: event.rackId ?? before.rackId,
    topicNames: event.topicNames === null ? before.topicNames : sortedNames(event.topicNames),
  }
  const subscriptionChanged = !sameNames(before.topicNames, after.topicNames)
  if (known === undefined || subscriptionChanged || !sameClient(before, after)) {
    persistShareMember(step, after)
  }
  if (known === undefined) {
    addToHistory(step, {
      kind: 'joined',
      member: shareIdentity(after),
      reason: memberReasons.firstHeartbeat,
    })
  }
  // The record of the first member creates the group.
  const group = step.group.share!
  const isEpochRaised = updateShareEpoch(step, group, { subscriptionChanged })
  assignIfDue(step, group)
  const member = reconcileShareMember(step, group, { memberId, isEpochRaised })
  arm(step, sessionTimer(memberId), step.world.config.share(id).sessionTimeoutMs)
  const initialize = initializeSubscribed(step, group, member.topicNames)
  const isFull = event.memberEpoch === joinEpoch || event.topicNames !== null
  const needsAssignment = isFull || !samePartitions(before.assigned, member.assigned)
  reply(step, event.requestId, {
    error: 'NONE',
    message: null,
    memberId,
    memberEpoch: member.epoch,
    heartbeatIntervalMs: nextHeartbeatMs(step, group, member),
    assignment: needsAssignment ? listOf(member.assigned) : null,
    initialize,
  })
}

/**
 * A member without partitions comes back as soon as it can get some. While share state is being
 * initialized, it waits as long again as the group has waited so far.
 */
function nextHeartbeatMs({ world }: Step, group: ShareGroup, member: ShareMember): number {
  const { heartbeatIntervalMs, assignmentIntervalMs } = world.config.share(group.id)
  const { now } = world
  group.initializingSince = group.initializing.size === 0 ? null : (group.initializingSince ?? now)
  if (member.assigned.size > 0) return heartbeatIntervalMs
  const waitMs = Math.min(
    group.initializingSince === null ? Infinity : now - group.initializingSince,
    group.epoch === group.targetEpoch ? Infinity : group.targetSince + assignmentIntervalMs - now,
  )
  return Math.min(Math.max(Math.ceil(waitMs), heartbeatIntervalMsMin), heartbeatIntervalMs)
}

const sameClient = (a: ShareMember, b: ShareMember): boolean =>
  a.rackId === b.rackId && a.clientId === b.clientId && a.clientHost === b.clientHost
