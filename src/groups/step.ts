/**
 * The core of the group coordinator. `step` applies one event to one group and returns the effects:
 * records, replies and timers. The broker sends a reply only when the records before it are
 * written.
 */
import { unreachable } from '../base/assert.ts'
import { memberReasons } from '../protocol/reasons.ts'
import { applyTransactionEnd } from './apply.ts'
import { assignmentSummary } from './classic/assignment-summary.ts'
import { heartbeat, keepSession, sessionTimedOut } from './classic/heartbeat.ts'
import { join } from './classic/join.ts'
import { leave } from './classic/leave.ts'
import { joinTimedOut, joinTimer, prepareRebalance, syncTimer } from './classic/rebalance.ts'
import { sync, syncTimedOut } from './classic/sync.ts'
import { describeConsumer } from './consumer/describe.ts'
import { fenceMembers } from './consumer/fence.ts'
import { consumerHeartbeat } from './consumer/heartbeat.ts'
import { addTakeOverToHistory } from './consumer/target.ts'
import { armAll, consumerTimedOut } from './consumer/timeouts.ts'
import { cleanUp, deleteGroup } from './delete-group.ts'
import { describeClassic } from './describe.ts'
import { addToHistory, type GroupEffect, type Step } from './effects.ts'
import type { GroupEvent, GroupRequest, RequestId } from './events.ts'
import type { Group } from './group.ts'
import { type CommonEvent, findLazyHandler } from './lazy-types.ts'
import { commit } from './offsets/commit.ts'
import { deleteOffsets } from './offsets/delete.ts'
import { deleteOffsetsOfDeletedTopics } from './offsets/deleted-topics.ts'
import { fetchOffsets } from './offsets/fetch.ts'
import { restoreOffsets } from './offsets/restore.ts'
import type { World } from './world.ts'

export function step(group: Group, event: GroupEvent, world: World): GroupEffect[] {
  const effects: GroupEffect[] = []
  const mayDescribe = 'mayDescribe' in event ? event.mayDescribe : undefined
  handle({ group, world: mayDescribe ? { ...world, mayDescribe } : world, effects }, event)
  return effects
}

function handle(step: Step, event: GroupEvent): void {
  const handleRare = findLazyHandler(step.group, event)
  return handleRare === null ? handleUsual(step, event as CommonEvent) : handleRare(step, event)
}

export function handleUsual(step: Step, event: CommonEvent): void {
  switch (event.kind) {
    case 'consumer-heartbeat':
      return consumerHeartbeat(step, event as GroupRequest<'consumer-heartbeat'>)
    case 'join':
      return join(step, event as GroupRequest<'join'>)
    case 'sync':
      return sync(step, event as GroupRequest<'sync'>)
    case 'heartbeat':
      return heartbeat(step, event as GroupRequest<'heartbeat'>)
    case 'leave':
      return leave(step, event as GroupRequest<'leave'>)
    case 'commit':
      return commit(step, event as GroupRequest<'commit'>)
    case 'fetch-offsets':
      return fetchOffsets(step, event as GroupRequest<'fetch-offsets'>)
    case 'delete-offsets':
      return deleteOffsets(step, event as GroupRequest<'delete-offsets'>)
    case 'describe-consumer':
      return describeConsumer(step, event.requestId as RequestId<'describe-consumer'>)
    case 'describe-classic':
      return describeClassic(step, event.requestId as RequestId<'describe-classic'>)
    case 'delete-group':
      return deleteGroup(step, event.requestId as RequestId<'delete-group'>)
    case 'timeout':
      return timedOut(step, event.timer)
    case 'disconnected':
      return onDisconnected(step, event.memberId)
    case 'loaded':
      return onLoaded(step)
    case 'clean-up':
      return cleanUp(step)
    case 'transaction-ended':
      return applyTransactionEnd(step.group, event)
    case 'topics-deleted':
      return deleteOffsetsOfDeletedTopics(step, event.topics)
    case 'rolled-back':
      return restoreOffsets(step, event.offsets)
    default:
      return unreachable(event)
  }
}

function timedOut(step: Step, timer: string): void {
  const { classic, consumer } = step.group
  const [kind, memberId = ''] = splitOnce(timer)
  if (consumer !== null) return consumerTimedOut(step, consumer, { kind, memberId })
  if (classic === null) return
  if (timer === joinTimer) return joinTimedOut(step, classic)
  if (timer === syncTimer) return syncTimedOut(step, classic)
  if (kind === 'session') sessionTimedOut(step, classic, memberId)
}

/** A static member keeps its partitions for the program that takes its place. */
function onDisconnected(step: Step, memberId: string): void {
  const { classic, consumer } = step.group
  const reason = memberReasons.processExited
  if (classic?.members.get(memberId)?.instanceId === null) {
    sessionTimedOut(step, classic, memberId, reason)
  }
  const member = consumer?.members.get(memberId)
  if (member?.instanceId === null) {
    fenceMembers(step, consumer!, [member], { kind: 'timed-out', reason })
  }
}

export function splitOnce(text: string): [string, string?] {
  const at = text.indexOf(' ')
  return at < 0 ? [text] : [text.slice(0, at), text.slice(at + 1)]
}

/** The log does not say when a member sent its last heartbeat, so all sessions start again. */
function onLoaded(step: Step): void {
  const { classic, consumer } = step.group
  if (consumer !== null) {
    if (consumer.members.size > 0) addTakeOverToHistory(step, consumer)
    return armAll(step, consumer)
  }
  if (classic === null) return
  if (classic.members.size > 0) {
    addToHistory(step, { kind: 'taken-over', ...assignmentSummary(classic) })
  }
  for (const memberId of classic.members.keys()) keepSession(step, classic, memberId)
  const sizeMax = step.world.config.groupMaxSize
  const [first] = classic.members.keys()
  if (first === undefined) return
  if (classic.leader === null) {
    classic.leader = first
    prepareRebalance(step, classic, 'the group has moved to the classic protocol')
  } else if (classic.members.size > sizeMax) {
    prepareRebalance(step, classic, 'the group is too large')
  }
}
