/**
 * Members of the classic protocol in a consumer group (KIP-848, "Online Migration"). JoinGroup
 * reconciles the member, SyncGroup returns its assignment, and Heartbeat tells it when to rejoin.
 */
import type { ErrorName } from '../../../protocol/errors.ts'
import { memberReasons } from '../../../protocol/reasons.ts'
import { readSubscription } from '../../../protocol/records/member-bytes.ts'
import { copyProtocols } from '../../classic/protocols.ts'
import { arm, armIfIdle, disarm, reply, type Step } from '../../effects.ts'
import type { GroupRequest, JoinEvent, LeavingMember } from '../../events.ts'
import { refusedJoin, refusedSync } from '../../refuse.ts'
import type { Topics } from '../../world.ts'
import type { PartitionSet } from '../assign/assignor.ts'
import { fenceMembers } from '../fence.ts'
import { replaceMember } from '../replace.ts'
import { type ConsumerGroup, isHeld, type Member, newMember, staticMember } from '../state.ts'
import { mayAssign } from '../target.ts'
import { joinTimer, sessionTimer, syncTimer } from '../timers.ts'
import { updateMember } from '../update-member.ts'
import { fullFault } from '../validate.ts'
import { assignmentBytes } from './assignment-bytes.ts'
import { downgradeReplaced, isDowngradedByReplacing } from './downgrade.ts'

// See classic/join.ts.
const memberIdRequiredVersion = 4

export function joinAsClassic(step: Step, group: ConsumerGroup, event: GroupRequest<'join'>): void {
  const { requestId, memberId, instanceId, client, uuid } = event
  if (step.world.config.groupConsumerMigrationPolicy === 'disabled') {
    return reply(step, requestId, refusedJoin('INCONSISTENT_GROUP_PROTOCOL', ''))
  }
  const subscription = readSubscription(event.protocols[0]?.metadata ?? new Uint8Array(0))
  if (fullFault(group, event, step.world.config.groupConsumerMaxSize) !== null) {
    return reply(step, requestId, refusedJoin('GROUP_MAX_SIZE_REACHED', ''))
  }
  if (!supportsProtocols(group, event)) {
    return reply(step, requestId, refusedJoin('INCONSISTENT_GROUP_PROTOCOL', ''))
  }
  const id = memberId === '' ? uuid : memberId
  if (memberId === '' && instanceId === null && event.apiVersion >= memberIdRequiredVersion) {
    return reply(step, requestId, refusedJoin('MEMBER_ID_REQUIRED', id))
  }
  if (subscription === null) {
    return reply(step, requestId, refusedJoin('INCONSISTENT_GROUP_PROTOCOL', ''))
  }
  const error = memberId === '' ? null : instanceError(group, event)
  if (error !== null) return reply(step, requestId, refusedJoin(error, ''))
  const former = instanceId === null ? undefined : staticMember(group, instanceId)
  const before =
    former !== undefined && former.id !== id
      ? replaceMember(step, group, former, id)
      : (group.members.get(id) ?? newMember(id))
  const isLast = former?.classic === null && isDowngradedByReplacing(step, group, before)
  const { epoch } = group
  const member = updateMember(step, {
    before,
    after: {
      ...before,
      ...client,
      instanceId: instanceId ?? before.instanceId,
      rackId: subscription.rackId ?? before.rackId,
      rebalanceTimeoutMs: event.rebalanceTimeoutMs,
      serverAssignor: null,
      topicNames: [...new Set(subscription.topics)].sort(),
      regex: '',
      classic: {
        sessionTimeoutMs: event.sessionTimeoutMs,
        supportedProtocols: copyProtocols(event.protocols),
      },
    },
    reported: byId(subscription.ownedPartitions, step.world.topics),
    keepsTarget: isLast,
  })
  disarm(step, joinTimer(id))
  arm(step, sessionTimer(id), event.sessionTimeoutMs)
  if (isLast) downgradeReplaced(step, group, epoch)
  else arm(step, syncTimer(id), event.rebalanceTimeoutMs)
  reply(step, requestId, {
    ...refusedJoin('NONE', id),
    generation: member.epoch,
    protocolType: 'consumer',
    protocolName: event.protocols[0]!.name,
  })
}

/** All classic members of the group must have an embedded protocol in common. */
function supportsProtocols(group: ConsumerGroup, event: JoinEvent): boolean {
  if (event.protocolType !== 'consumer') return false
  const others = [...group.members.values()].flatMap(({ id, classic }) =>
    classic === null || id === event.memberId ? [] : [classic.supportedProtocols],
  )
  return event.protocols.some(({ name }) =>
    others.every((protocols) => protocols.some((each) => each.name === name)),
  )
}

export function syncAsClassic(step: Step, group: ConsumerGroup, event: GroupRequest<'sync'>): void {
  const { requestId, memberId, protocolType, protocolName } = event
  const error = classicError(group, event)
  if (error !== null) return reply(step, requestId, refusedSync(error))
  const member = group.members.get(memberId)!
  const { supportedProtocols, sessionTimeoutMs } = member.classic!
  const [first] = supportedProtocols
  if (
    (protocolType !== null && protocolType !== 'consumer') ||
    (protocolName !== null && protocolName !== first?.name)
  ) {
    return reply(step, requestId, refusedSync('INCONSISTENT_GROUP_PROTOCOL'))
  }
  // A member that must revoke partitions has already rejoined. It needs its new assignment to do
  // so.
  if (isBehind(step, group, member) && member.state !== 'UnrevokedPartitions') {
    awaitRejoin(step, member)
    return reply(step, requestId, refusedSync('REBALANCE_IN_PROGRESS'))
  }
  disarm(step, syncTimer(memberId))
  arm(step, sessionTimer(memberId), sessionTimeoutMs)
  reply(step, requestId, {
    error: 'NONE',
    protocolType,
    protocolName,
    assignment: assignmentBytes(member.assigned, member.classic!, step.world.topics),
  })
}

export function heartbeatAsClassic(
  step: Step,
  group: ConsumerGroup,
  event: GroupRequest<'heartbeat'>,
): void {
  const error = classicError(group, event)
  if (error !== null) return reply(step, event.requestId, { error })
  const member = group.members.get(event.memberId)!
  arm(step, sessionTimer(member.id), member.classic!.sessionTimeoutMs)
  if (!mustRejoin(step, group, member)) return reply(step, event.requestId, { error: 'NONE' })
  awaitRejoin(step, member)
  reply(step, event.requestId, { error: 'REBALANCE_IN_PROGRESS' })
}

/**
 * A member must rejoin if there is a newer assignment, if it must revoke partitions, or if
 * partitions that it waits for were released.
 */
function mustRejoin(step: Step, group: ConsumerGroup, member: Member): boolean {
  if (isBehind(step, group, member) || member.state === 'UnrevokedPartitions') return true
  return member.state === 'UnreleasedPartitions' && !awaitsOthers(group, member)
}

/** Whether the member would get a newer assignment if it rejoined. */
const isBehind = (step: Step, group: ConsumerGroup, member: Member): boolean =>
  member.epoch < group.targetEpoch || mayAssign(step, group)

function awaitsOthers(group: ConsumerGroup, { id, assigned }: Member): boolean {
  for (const [topicId, partitions] of group.targets.get(id) ?? []) {
    for (const partition of partitions) {
      if (assigned.get(topicId)?.has(partition)) continue
      if (isHeld(group, topicId, partition)) return true
    }
  }
  return false
}

const awaitRejoin = (step: Step, { id, rebalanceTimeoutMs }: Member): void =>
  armIfIdle(step, joinTimer(id), rebalanceTimeoutMs)

export function leaveAsClassic(
  step: Step,
  group: ConsumerGroup,
  event: GroupRequest<'leave'>,
): void {
  const gone: Member[] = []
  const members = event.members.map((leaving) => {
    const { memberId, instanceId } = leaving
    const found = findLeavingMember(group, leaving)
    if (typeof found === 'string') return { memberId, instanceId, error: found }
    if (!gone.includes(found)) gone.push(found)
    return { memberId, instanceId, error: 'NONE' as const }
  })
  if (gone.length > 0) {
    const reason =
      event.members.find((each) => each.reason !== null)?.reason ?? memberReasons.notProvided
    fenceMembers(step, group, gone, { kind: 'left', reason })
  }
  reply(step, event.requestId, { error: 'NONE', members })
}

/** An administrator can also remove members of the consumer protocol with LeaveGroup. */
function findLeavingMember(
  group: ConsumerGroup,
  { memberId, instanceId }: LeavingMember,
): Member | ErrorName {
  if (memberId === '') {
    if (instanceId === null) return 'UNKNOWN_MEMBER_ID'
    return staticMember(group, instanceId) ?? 'UNKNOWN_MEMBER_ID'
  }
  const error = instanceError(group, { memberId, instanceId })
  const member = group.members.get(memberId)
  return error ?? member ?? 'UNKNOWN_MEMBER_ID'
}

function classicError(
  group: ConsumerGroup,
  event: { memberId: string; instanceId: string | null; generation: number },
): ErrorName | null {
  const error = instanceError(group, event)
  if (error !== null) return error
  const member = group.members.get(event.memberId)
  if (!member?.classic) return 'UNKNOWN_MEMBER_ID'
  return member.epoch === event.generation ? null : 'ILLEGAL_GENERATION'
}

function instanceError(
  group: ConsumerGroup,
  { memberId, instanceId }: { memberId: string; instanceId: string | null },
): ErrorName | null {
  if (instanceId === null) return null
  const owner = group.staticMembers.get(instanceId)
  if (owner === undefined) return 'UNKNOWN_MEMBER_ID'
  return owner === memberId ? null : 'FENCED_INSTANCE_ID'
}

function byId(
  owned: readonly { readonly topic: string; readonly partitions: readonly number[] }[],
  topics: Topics,
): PartitionSet {
  const set = new Map<string, Set<number>>()
  for (const { topic, partitions } of owned) {
    const id = topics.byName(topic)?.id
    if (id !== undefined) set.set(id, new Set(partitions))
  }
  return set
}
