/**
 * Applies a change of a member: writes the member, raises the group epoch if the subscriptions or
 * the assignor changed, computes a new target assignment if one is due, and reconciles the member.
 */
import { arm, disarm, type Step } from '../effects.ts'
import type { PartitionSet } from './assign/assignor.ts'
import { persistCurrentAssignment, persistGroupEpoch, persistMember } from './persist.ts'
import { reconcile } from './reconcile.ts'
import { type ConsumerGroup, isHeld, type Member } from './state.ts'
import {
  awaitsRegex,
  deleteUnusedRegexes,
  metadataHash,
  refreshRegexes,
  resolveNewRegex,
  topicIdsOf,
} from './subscriptions.ts'
import { assign, assignorOf, mayAssign } from './target.ts'
import { revokeTimer } from './timers.ts'

export interface MemberChange {
  /** The member as the group has it. For a new member, the result of `newMember`. */
  readonly before: Member
  /** The member with the fields of its request. */
  readonly after: Member
  /** The partitions that the member reports to own. Null: the request did not say. */
  readonly reported: PartitionSet | null
  /** Set while the group is about to become a classic group: no new target is computed. */
  readonly keepsTarget?: boolean
}

/** Returns the member after its reconciliation. */
export function updateMember(step: Step, change: MemberChange): Member {
  const { before, after, reported, keepsTarget = false } = change
  const isNew = !step.group.consumer?.members.has(after.id)
  const oldAssignor = before.serverAssignor === after.serverAssignor ? null : findAssignor(step)
  if (isNew || !sameMetadata(before, after)) persistMember(step, after)
  const hasOtherAssignor = oldAssignor !== null && oldAssignor !== findAssignor(step)
  // The record of the first member creates the group.
  const group = step.group.consumer!
  const namesChanged = !sameNames(before.topicNames, after.topicNames)
  const regexChanged = before.regex !== after.regex
  const subscriptionChanged = namesChanged || regexChanged
  if (regexChanged) deleteUnusedRegexes(step, group)
  // As in Kafka, a member that joins with a new expression gets its topics one heartbeat later. One
  // that changes its expression doesn't wait, so it keeps the partitions that both match.
  const hasFoundTopics = !isNew && resolveNewRegex(step, group, after)
  const hasOtherRegex = regexChanged && !awaitsRegex(group, after)
  updateGroupEpoch(step, group, namesChanged || hasOtherRegex || hasFoundTopics || hasOtherAssignor)
  if (!keepsTarget && mayAssign(step, group)) assign(step, group)
  return reconcileMember(step, group, { id: after.id, reported, subscriptionChanged })
}

const findAssignor = ({ group, world }: Step): string =>
  assignorOf(group.consumer ?? { members: new Map() }, world.config.groupConsumerAssignors)

/** Raises the group epoch if the target is outdated, or a subscribed topic has changed. */
function updateGroupEpoch(step: Step, group: ConsumerGroup, isTargetOutdated: boolean): void {
  const { topics } = step.world
  let raise = isTargetOutdated
  const topicsChanged = topics.version !== group.seenTopicsVersion
  if (refreshRegexes(step, group)) raise = true
  if (!raise && !topicsChanged) return
  group.seenTopicsVersion = topics.version
  const hash = metadataHash(group, topics)
  if (raise || hash !== group.metadataHash) persistGroupEpoch(step, group.epoch + 1, hash)
}

function reconcileMember(
  step: Step,
  group: ConsumerGroup,
  {
    id,
    reported,
    subscriptionChanged,
  }: { id: string; reported: PartitionSet | null; subscriptionChanged: boolean },
): Member {
  const member = group.members.get(id)!
  const next = reconcile(member, {
    target: group.targets.get(id) ?? new Map(),
    targetEpoch: group.targetEpoch,
    reported,
    subscribedTopicIds: topicIdsOf(group, member, step.world.topics),
    subscriptionChanged,
    isHeld: (topicId, partition) => isHeld(group, topicId, partition),
  })
  if (next === member) return member
  persistCurrentAssignment(step, next)
  if (next.classic === null) armRevocation(step, next)
  return group.members.get(id)!
}

/**
 * A member that does not revoke its partitions within its rebalance timeout is removed, because
 * other members wait for them.
 */
export function armRevocation(step: Step, { id, state, rebalanceTimeoutMs }: Member): void {
  if (state === 'UnrevokedPartitions') arm(step, revokeTimer(id), rebalanceTimeoutMs)
  else disarm(step, revokeTimer(id))
}

export const sameNames = (a: readonly string[], b: readonly string[]): boolean =>
  a.length === b.length && a.every((name, index) => name === b[index])

function sameMetadata(a: Member, b: Member): boolean {
  return (
    a.instanceId === b.instanceId &&
    a.rackId === b.rackId &&
    a.clientId === b.clientId &&
    a.clientHost === b.clientHost &&
    a.regex === b.regex &&
    a.rebalanceTimeoutMs === b.rebalanceTimeoutMs &&
    a.serverAssignor === b.serverAssignor &&
    sameNames(a.topicNames, b.topicNames) &&
    sameClassic(a, b)
  )
}

function sameClassic({ classic: a }: Member, { classic: b }: Member): boolean {
  if (a === null || b === null) return a === b
  return (
    a.sessionTimeoutMs === b.sessionTimeoutMs &&
    a.supportedProtocols.length === b.supportedProtocols.length &&
    a.supportedProtocols.every(({ name, metadata }, index) => {
      const other = b.supportedProtocols[index]!
      return name === other.name && Buffer.compare(metadata, other.metadata) === 0
    })
  )
}
