/** Handles the events of share groups, and the requests for them. */

import { memberReasons } from '../../protocol/reasons.ts'
import { named } from '../consumer/describe.ts'
import { sessionTimer } from '../consumer/timers.ts'
import type { Step } from '../effects.ts'
import { reply } from '../effects.ts'
import type { GroupEvent, GroupRequest, RequestEvent, RequestId } from '../events.ts'
import { isVacant } from '../group.ts'
import { notDescribed } from '../refuse.ts'
import { refuseProtocol } from '../refuse-protocol.ts'
import type { Topics } from '../world.ts'
import type { DescribeShareOutcome } from './events.ts'
import { fenceShareMember, startSessions } from './fence.ts'
import { shareHeartbeat } from './heartbeat.ts'
import {
  alterShareOffsets,
  deleteShareGroup,
  deleteShareOffsets,
  shareOffsets,
  shareStateDeleted,
} from './offsets.ts'
import { restoreShareGroup } from './restore.ts'
import { dropDeletedTopics, initialized } from './share-state.ts'
import type { ShareGroup } from './state.ts'
import { type ShareMember, shareStateOf } from './state.ts'
import { assignorName } from './target.ts'

export function handleShare(step: Step, event: GroupEvent): void {
  if ('requestId' in event) return handleRequest(step, event)
  const share = step.group.share!
  switch (event.kind) {
    case 'timeout':
      return removeMember(step, share, {
        memberId: event.timer.slice(sessionTimer('').length),
        reason: `${memberReasons.noHeartbeat} within its session timeout`,
      })
    case 'disconnected':
      return removeMember(step, share, {
        memberId: event.memberId,
        reason: memberReasons.processExited,
      })
    case 'loaded':
      return startSessions(step, share)
    case 'topics-deleted':
      return dropDeletedTopics(step, share)
    case 'clean-up':
    case 'transaction-ended':
    // The broker sends `share-restore` for a rollback, because it must call share coordinators.
    case 'rolled-back':
      return
  }
}

/** A group never changes from or to a share group. */
function handleRequest(step: Step, event: RequestEvent & { readonly requestId: RequestId }): void {
  if (step.group.share === null && !isVacant(step.group)) return refuseProtocol(step, event)
  switch (event.kind) {
    case 'share-heartbeat':
      return shareHeartbeat(step, event as GroupRequest<'share-heartbeat'>)
    case 'share-describe':
      return describeShare(step, event.requestId as RequestId<'share-describe'>)
    case 'share-initialized':
      return initialized(step, event as GroupRequest<'share-initialized'>)
    case 'share-offsets':
      return shareOffsets(step, event.requestId as RequestId<'share-offsets'>)
    case 'share-alter-offsets':
      return alterShareOffsets(step, event as GroupRequest<'share-alter-offsets'>)
    case 'share-delete-offsets':
      return deleteShareOffsets(step, event as GroupRequest<'share-delete-offsets'>)
    case 'share-state-deleted':
      return shareStateDeleted(step, event as GroupRequest<'share-state-deleted'>)
    case 'share-restore':
      return restoreShareGroup(step, event as GroupRequest<'share-restore'>)
    case 'delete-group':
      return deleteShareGroup(step, event as GroupRequest<'delete-group'>)
    default:
      return refuseProtocol(step, event)
  }
}

function removeMember(
  step: Step,
  group: ShareGroup,
  { memberId, reason }: { memberId: string; reason: string },
): void {
  const member = group.members.get(memberId)
  if (member !== undefined) fenceShareMember(step, group, member, { kind: 'timed-out', reason })
}

function describeShare(step: Step, requestId: RequestId<'share-describe'>): void {
  const { id, share } = step.group
  if (id === '') return reply(step, requestId, notDescribed('INVALID_GROUP_ID', null))
  if (share === null) {
    return reply(step, requestId, notDescribed('GROUP_ID_NOT_FOUND', `Group ${id} not found.`))
  }
  const { topics } = step.world
  reply(step, requestId, {
    error: 'NONE',
    message: null,
    state: shareStateOf(share),
    epoch: share.epoch,
    targetEpoch: share.targetEpoch,
    assignor: assignorName,
    members: [...share.members.values()].map((member) => described(member, topics)),
  })
}

function described(member: ShareMember, topics: Topics): DescribeShareOutcome['members'][number] {
  return {
    memberId: member.id,
    rackId: member.rackId,
    memberEpoch: member.epoch,
    clientId: member.clientId,
    clientHost: member.clientHost,
    topicNames: member.topicNames,
    assigned: named(member.assigned, topics),
  }
}
