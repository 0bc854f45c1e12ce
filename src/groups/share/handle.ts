/** Handles the events of share groups, and the requests for them. */
import { sessionTimer } from '../consumer/timers.ts'
import type { Step } from '../effects.ts'
import type { GroupEvent, GroupRequest, RequestEvent, RequestId } from '../events.ts'
import { isVacant } from '../group.ts'
import { refuseProtocol } from '../refuse-protocol.ts'
import { describeShare } from './describe.ts'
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

export function handleShare(step: Step, event: GroupEvent): void {
  if ('requestId' in event) return handleRequest(step, event)
  const share = step.group.share!
  switch (event.kind) {
    case 'timeout':
      return removeMember(step, share, {
        memberId: event.timer.slice(sessionTimer('').length),
        reason: 'no heartbeat within its session timeout',
      })
    case 'disconnected':
      return removeMember(step, share, {
        memberId: event.memberId,
        reason: 'its program has ended',
      })
    case 'loaded':
      dropDeletedTopics(step, share)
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
