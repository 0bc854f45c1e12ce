/** The target assignment. A server-side assignor computes it for all members at once. */

import { addToHistory, type Step } from '../effects.ts'
import type { AssignmentSummary, TopicShare } from '../history-events.ts'
import { isWithin, type Topics } from '../world.ts'
import { type Assignor, type MemberSpec, type PartitionSet, sizeOf } from './assign/assignor.ts'
import { assignRange } from './assign/range.ts'
import { assignUniform } from './assign/uniform.ts'
import { samePartitions } from './partitions.ts'
import { persistTargetAssignment, persistTargetAssignmentEpoch } from './persist.ts'
import type { ConsumerGroup } from './state.ts'
import { topicIdsOf } from './subscriptions.ts'

export const assignors: Readonly<Record<string, Assignor>> = {
  uniform: assignUniform,
  range: assignRange,
}

/** The assignor that most members prefer. By default, the first of `group.consumer.assignors`. */
export function assignorOf(
  group: Pick<ConsumerGroup, 'members'>,
  configured: readonly string[],
): string {
  const votes = new Map<string, number>()
  for (const { serverAssignor } of group.members.values()) {
    if (serverAssignor !== null) votes.set(serverAssignor, (votes.get(serverAssignor) ?? 0) + 1)
  }
  let [winner = 'uniform'] = configured
  let most = 0
  for (const [name, count] of votes) {
    if (count > most && assignors[name] !== undefined) {
      winner = name
      most = count
    }
  }
  return winner
}

/**
 * At most one assignment is computed in each assignment interval. So members that join shortly
 * after each other share one (KIP-1263).
 */
export function mayAssign({ world }: Step, group: ConsumerGroup): boolean {
  const { assignmentIntervalMs } = world.config.consumer(group.id)
  return (
    group.epoch > group.targetEpoch && !isWithin(world, group.targetSince, assignmentIntervalMs)
  )
}

export function assign(step: Step, group: ConsumerGroup): void {
  const { topics, config, now } = step.world
  const members = new Map<string, MemberSpec>()
  for (const member of group.members.values()) {
    const owned = group.targets.get(member.id) ?? new Map()
    const topicIds = topicIdsOf(group, member, topics)
    members.set(member.id, { instanceId: member.instanceId, topicIds, owned })
  }
  const name = assignorOf(group, config.groupConsumerAssignors)
  const partitionCount = (id: string) => topics.byId(id)?.partitionCount ?? 0
  const assignment = assignors[name]!({ members, partitionCount })
  for (const [memberId, target] of assignment) {
    const before = group.targets.get(memberId)
    if (before === undefined || !samePartitions(before, target)) {
      persistTargetAssignment(step, memberId, target)
    }
  }
  persistTargetAssignmentEpoch(step, group.epoch, now)
  addToHistory(step, {
    kind: 'assigned',
    ...targetSummary(assignment, { generation: group.epoch, protocol: name, topics }),
  })
}

/** Called when a coordinator has loaded the group. */
export function addTakeOverToHistory(step: Step, group: ConsumerGroup): void {
  const { topics, config } = step.world
  const name = assignorOf(group, config.groupConsumerAssignors)
  const { targets, targetEpoch: generation } = group
  const memberIdentity = targetSummary(targets, { generation, protocol: name, topics })
  addToHistory(step, { kind: 'taken-over', ...memberIdentity })
}

function targetSummary(
  target: ReadonlyMap<string, PartitionSet>,
  { topics, ...rest }: { generation: number; protocol: string; topics: Topics },
): AssignmentSummary {
  return {
    ...rest,
    partitions: new Map([...target].map(([id, each]) => [id, sizeOf(each)])),
    shares: new Map([...target].map(([id, each]) => [id, sharesOf(each, topics)])),
  }
}

const sharesOf = (target: PartitionSet, topics: Topics): TopicShare[] =>
  [...target].map(([id, partitions]) => ({ topic: topics.byId(id)?.name ?? id, partitions }))
