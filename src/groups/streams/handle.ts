/** Handles the events of streams groups, and the requests for them. */

import { memberReasons } from '../../protocol/reasons.ts'
import { reply, type Step } from '../effects.ts'
import type { GroupEvent, GroupRequest, RequestId } from '../events.ts'
import { isVacant } from '../group.ts'
import { acceptCommit } from '../offsets/commit.ts'
import { refuse } from '../refuse.ts'
import { refuseProtocol } from '../refuse-protocol.ts'
import { handleUsual, splitOnce } from '../step.ts'
import { describeStreams } from './describe.ts'
import { streamsHeartbeat } from './heartbeat.ts'
import { removeMember, startSessions } from './members.ts'
import { streamsCommitError, streamsFetchError } from './offsets.ts'
import type { StreamsGroup } from './state.ts'
import { initialDelayEnded, initialDelayTimer } from './target.ts'

export function handleStreams(step: Step, event: GroupEvent): void {
  const { group } = step
  switch (event.kind) {
    case 'streams-heartbeat':
      return streamsHeartbeat(step, event as GroupRequest<'streams-heartbeat'>)
    case 'streams-describe':
      if (group.streams === null && !isVacant(group)) return refuseProtocol(step, event)
      return describeStreams(step, event.requestId as RequestId<'streams-describe'>)
    default:
      return handleInGroup(step, group.streams!, event)
  }
}

/** Offsets are kept as in a consumer group. */
function handleInGroup(step: Step, group: StreamsGroup, event: GroupEvent): void {
  switch (event.kind) {
    case 'commit': {
      const error = streamsCommitError(group, event, step.world.topics)
      if (error !== null) return reply(step, event.requestId, refuse(event, error))
      return acceptCommit(step, event as GroupRequest<'commit'>)
    }
    case 'fetch-offsets': {
      const error = streamsFetchError(group, event)
      if (error !== null) return reply(step, event.requestId, refuse(event, error))
      return handleUsual(step, event)
    }
    case 'join':
      // An application can go back to the classic protocol once all its members have left.
      return group.members.size === 0 ? handleUsual(step, event) : refuseProtocol(step, event)
    case 'delete-offsets':
    case 'delete-group':
    case 'clean-up':
    case 'transaction-ended':
    case 'topics-deleted':
    case 'rolled-back':
      return handleUsual(step, event)
    case 'timeout':
      return timedOut(step, group, event.timer)
    case 'disconnected':
      // A static member is expected to come back within its session timeout.
      if (group.members.get(event.memberId)?.instanceId !== null) return
      return removeSilent(step, group, event.memberId, memberReasons.processExited)
    case 'loaded':
      return startSessions(step, group)
    default:
      return refuseProtocol(step, event)
  }
}

function timedOut(step: Step, group: StreamsGroup, timer: string): void {
  if (timer === initialDelayTimer) return initialDelayEnded(step, group)
  const [kind, memberId = ''] = splitOnce(timer)
  const reason =
    kind === 'revoke'
      ? 'it did not give up its tasks within its rebalance timeout'
      : `${memberReasons.noHeartbeat} within its session timeout`
  removeSilent(step, group, memberId, reason)
}

function removeSilent(step: Step, group: StreamsGroup, memberId: string, reason: string): void {
  const member = group.members.get(memberId)
  if (member !== undefined) removeMember(step, group, member, { kind: 'timed-out', reason })
}
