/** Writes the records of a share group. */
import type { PartitionSet } from '../consumer/assign/assignor.ts'
import { listOf } from '../consumer/partitions.ts'
import { persist, type Step } from '../effects.ts'
import type { SharedTopics, ShareGroup, ShareMember } from './state.ts'

export function persistShareMember(step: Step, member: ShareMember): void {
  const { rackId, clientId, clientHost, topicNames } = member
  const key = { groupId: step.group.id, memberId: member.id }
  const subscribedTopicNames = [...topicNames]
  persist(step, 'shareMember', key, { rackId, clientId, clientHost, subscribedTopicNames })
}

export function persistShareEpoch(step: Step, epoch: number, metadataHash: bigint): void {
  persist(step, 'shareGroupEpoch', { groupId: step.group.id }, { epoch, metadataHash })
}

export function persistShareTarget(step: Step, memberId: string, target: PartitionSet): void {
  const key = { groupId: step.group.id, memberId }
  persist(step, 'shareTarget', key, { topicPartitions: listOf(target) })
}

export function persistShareTargetEpoch(step: Step, assignmentEpoch: number, at: number): void {
  const value = { assignmentEpoch, assignmentTimestamp: BigInt(at) }
  persist(step, 'shareTargetEpoch', { groupId: step.group.id }, value)
}

export function persistShareAssignment(step: Step, member: ShareMember): void {
  persist(
    step,
    'shareCurrent',
    { groupId: step.group.id, memberId: member.id },
    {
      memberEpoch: member.epoch,
      previousMemberEpoch: member.previousEpoch,
      // Members of share groups have no other state than Stable.
      state: 0,
      assignedPartitions: listOf(member.assigned),
    },
  )
}

/** What is left out stays as it is. */
export function persistShareState(
  step: Step,
  group: ShareGroup,
  change: Partial<Pick<ShareGroup, 'initializing' | 'initialized' | 'deleting'>>,
): void {
  const { initializing, initialized, deleting } = { ...group, ...change }
  persist(
    step,
    'shareState',
    { groupId: group.id },
    {
      initializingTopics: topicList(initializing),
      initializedTopics: topicList(initialized),
      deletingTopics: [...deleting].map(([topicId, topicName]) => ({ topicId, topicName })),
    },
  )
}

const topicList = (topics: SharedTopics) =>
  [...topics].map(([topicId, { name, partitions }]) => ({
    topicId,
    topicName: name,
    partitions: [...partitions].sort((a, b) => a - b),
  }))

/**
 * The member's own record is deleted last, so that no prefix of the log has an assignment without a
 * member.
 */
export function deleteShareMember(step: Step, memberId: string): void {
  const key = { groupId: step.group.id, memberId }
  persist(step, 'shareCurrent', key, null)
  persist(step, 'shareTarget', key, null)
  persist(step, 'shareMember', key, null)
}

/** The group has no members. */
export function persistDeletion(step: Step): void {
  const key = { groupId: step.group.id }
  persist(step, 'shareTargetEpoch', key, null)
  persist(step, 'shareState', key, null)
  persist(step, 'shareGroupEpoch', key, null)
}
