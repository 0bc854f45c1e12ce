/** Writes the records of a streams group. */
import type { OwnedPartitions } from '../consumer/state.ts'
import { persist, type Step } from '../effects.ts'
import type { ContentOf } from '../records.ts'
import type { ListedTasks } from './events.ts'
import { type Member, memberStates, type StreamsGroup } from './state.ts'
import { type OwnedTasks, type Tasks, taskIdsOf } from './tasks.ts'

export const memberContent = (member: Member): ContentOf<'streamsMember'> => ({
  instanceId: member.instanceId,
  rackId: member.rackId,
  clientId: member.clientId,
  clientHost: member.clientHost,
  rebalanceTimeoutMs: member.rebalanceTimeoutMs,
  topologyEpoch: member.topologyEpoch,
  processId: member.processId,
  userEndpoint: member.endpoint,
  clientTags: [...member.tags],
})

/** What an assignment depends on besides the members. */
export type Conditions = Pick<
  StreamsGroup,
  'metadataHash' | 'validatedTopologyEpoch' | 'assignmentConfigs'
>

export function raiseGroupEpoch(step: Step, group: StreamsGroup, now: Conditions = group): void {
  const { metadataHash, validatedTopologyEpoch } = now
  const lastAssignmentConfigs = [...now.assignmentConfigs]
  // Topology descriptions need a Java plugin (KIP-1331), so none is ever stored.
  const descriptions = { storedDescriptionTopologyEpoch: -1, failedDescriptionTopologyEpoch: -1 }
  const value = { metadataHash, validatedTopologyEpoch, lastAssignmentConfigs, ...descriptions }
  persist(step, 'streamsGroupEpoch', { groupId: group.id }, { epoch: group.epoch + 1, ...value })
}

export const listedTasks = ({ active, standby, warmup }: Tasks | OwnedTasks): ListedTasks => ({
  activeTasks: taskIdsOf(active),
  standbyTasks: taskIdsOf(standby),
  warmupTasks: taskIdsOf(warmup),
})

export function persistCurrentTasks(step: Step, member: Member): void {
  const { assigned, revoking } = member
  persist(
    step,
    'streamsCurrent',
    { groupId: step.group.id, memberId: member.id },
    {
      memberEpoch: member.epoch,
      previousMemberEpoch: member.previousEpoch,
      state: memberStates[member.state],
      activeTasks: withEpochs(assigned.active),
      standbyTasks: withoutEpochs(assigned.standby),
      warmupTasks: withoutEpochs(assigned.warmup),
      activeTasksPendingRevocation: withEpochs(revoking.active),
      standbyTasksPendingRevocation: withoutEpochs(revoking.standby),
      warmupTasksPendingRevocation: withoutEpochs(revoking.warmup),
    },
  )
}

const withEpochs = (tasks: OwnedPartitions) =>
  taskIdsOf(tasks).map((ids) => {
    const epochs = tasks.get(ids.subtopologyId)!
    return { ...ids, assignmentEpochs: ids.partitions.map((each) => epochs.get(each)!) }
  })

const withoutEpochs = (tasks: OwnedPartitions) =>
  taskIdsOf(tasks).map((ids) => ({ ...ids, assignmentEpochs: [] }))

/** The member's own record is deleted last, so that no prefix of the log has tasks without one. */
export function deleteMember(step: Step, memberId: string): void {
  const key = { groupId: step.group.id, memberId }
  persist(step, 'streamsCurrent', key, null)
  persist(step, 'streamsTarget', key, null)
  persist(step, 'streamsMember', key, null)
}
