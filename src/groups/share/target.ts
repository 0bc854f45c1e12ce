/** The group epoch, the target assignment, and the assignment of one member. */
import type { PartitionSet } from '../consumer/assign/assignor.ts'
import { sizeOf } from '../consumer/assign/assignor.ts'
import { samePartitions } from '../consumer/partitions.ts'
import { hashOfTopics } from '../consumer/subscriptions.ts'
import { addToHistory, type Step } from '../effects.ts'
import type { AssignmentSummary } from '../history-events.ts'
import { isWithin, type Topics } from '../world.ts'
import { assignSimple } from './assign.ts'
import {
  persistShareAssignment,
  persistShareEpoch,
  persistShareTarget,
  persistShareTargetEpoch,
} from './persist.ts'
import type { ShareGroup, ShareMember } from './state.ts'

/** The only assignor of share groups. */
export const assignorName = 'simple'

/** Includes names of topics that do not exist. */
export function subscribedNames({ members }: ShareGroup): Set<string> {
  return new Set([...members.values()].flatMap(({ topicNames }) => topicNames))
}

export function raiseShareEpoch(step: Step, group: ShareGroup): void {
  group.seenTopicsVersion = step.world.topics.version
  const hash = hashOfTopics(subscribedNames(group), step.world.topics)
  persistShareEpoch(step, group.epoch + 1, hash)
}

/** Raises the group epoch if a new target assignment is needed, and returns whether it did. */
export function updateShareEpoch(
  step: Step,
  group: ShareGroup,
  { subscriptionChanged }: { subscriptionChanged: boolean },
): boolean {
  const { topics } = step.world
  const topicsChanged = topics.version !== group.seenTopicsVersion
  group.seenTopicsVersion = topics.version
  const needsTarget =
    subscriptionChanged ||
    hasNewPartitions(group) ||
    (topicsChanged && hashOfTopics(subscribedNames(group), topics) !== group.metadataHash)
  if (needsTarget) raiseShareEpoch(step, group)
  return needsTarget
}

/** Whether partitions were initialized that the target assignment does not have. */
function hasNewPartitions(group: ShareGroup): boolean {
  // The next target assignment will have them.
  if (group.epoch > group.targetEpoch) return false
  if (group.seenInitialized === group.initialized) return false
  group.seenInitialized = group.initialized
  const assigned = new Map<string, Set<number>>()
  for (const target of group.targets.values()) {
    for (const [topicId, partitions] of target) {
      const all = assigned.get(topicId) ?? new Set()
      assigned.set(topicId, all)
      for (const partition of partitions) all.add(partition)
    }
  }
  const names = subscribedNames(group)
  return [...group.initialized].some(([topicId, { name, partitions }]) => {
    const known = assigned.get(topicId)
    return names.has(name) && [...partitions].some((each) => !known?.has(each))
  })
}

/**
 * At most one assignment is computed in each assignment interval. So members that join shortly
 * after each other share one (KIP-1263).
 */
export function assignIfDue(step: Step, group: ShareGroup): void {
  const { topics, config } = step.world
  const { assignmentIntervalMs } = config.share(group.id)
  if (group.epoch === group.targetEpoch) return
  if (isWithin(step.world, group.targetSince, assignmentIntervalMs)) return
  const assignment = assignSimple({
    members: new Map(
      [...group.members.values()].map((member) => [
        member.id,
        {
          instanceId: null,
          topicIds: topicIdsOf(member, topics),
          owned: group.targets.get(member.id) ?? new Map(),
        },
      ]),
    ),
    assignable: new Map([...group.initialized].map(([id, { partitions }]) => [id, partitions])),
  })
  for (const [memberId, target] of assignment) {
    const before = group.targets.get(memberId)
    if (before === undefined || !samePartitions(before, target)) {
      persistShareTarget(step, memberId, target)
    }
  }
  persistShareTargetEpoch(step, group.epoch, step.world.now)
  group.seenInitialized = group.initialized
  addToHistory(step, { kind: 'assigned', ...targetSummary(group) })
}

export const targetSummary = ({ targets, targetEpoch }: ShareGroup): AssignmentSummary => ({
  generation: targetEpoch,
  protocol: assignorName,
  partitions: new Map([...targets].map(([id, each]) => [id, sizeOf(each)])),
  // The history of moves is about partitions with one owner.
  shares: new Map(),
})

function topicIdsOf({ topicNames }: ShareMember, topics: Topics): Set<string> {
  return new Set(topicNames.flatMap((name) => topics.byName(name)?.id ?? []))
}

/** Gives the member its target at once: others may have the same partitions. */
export function reconcileShareMember(
  step: Step,
  group: ShareGroup,
  { memberId, isEpochRaised }: { memberId: string; isEpochRaised: boolean },
): ShareMember {
  const member = group.members.get(memberId)!
  if (member.epoch === group.targetEpoch && !isEpochRaised) return member
  // The target may come from an older subscription, or have a topic that is deleted now.
  const topicIds = topicIdsOf(member, step.world.topics)
  const target: PartitionSet = group.targets.get(memberId) ?? new Map()
  const assigned = new Map([...target].filter(([topicId]) => topicIds.has(topicId)))
  if (member.epoch === group.targetEpoch && samePartitions(member.assigned, assigned)) return member
  const { epoch: previousEpoch } = member
  persistShareAssignment(step, { ...member, epoch: group.targetEpoch, previousEpoch, assigned })
  return group.members.get(memberId)!
}
