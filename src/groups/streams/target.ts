/** The target assignment of a streams group, which is computed for all members at once. */

import { addToHistory, arm, persist, type Step } from '../effects.ts'
import type { AssignmentSummary } from '../history-events.ts'
import type { Topics } from '../world.ts'
import { isWithin } from '../world.ts'
import { assignTasks } from './assign.ts'
import { partitionsOfTasks } from './partitions.ts'
import { listedTasks } from './persist.ts'
import type { StreamsGroup } from './state.ts'
import { delayed, type Status } from './status.ts'
import { noTasks, sameTasks } from './tasks.ts'

export const initialDelayTimer = 'initial-delay'

/** The first member of an empty group waits for the other threads and processes. */
export function awaitMembers(step: Step, group: StreamsGroup): void {
  const { initialRebalanceDelayMs } = step.world.config.streams(group.id)
  if (initialRebalanceDelayMs === 0) return
  group.awaitsMembers = true
  arm(step, initialDelayTimer, initialRebalanceDelayMs)
}

export function initialDelayEnded(step: Step, group: StreamsGroup): void {
  group.awaitsMembers = false
  assignIfDue(step, group)
}

/**
 * At most one assignment is computed in each assignment interval (KIP-1263). Returns why a new one
 * must wait, or null. A heartbeat has set up the topology before.
 */
export function assignIfDue(step: Step, group: StreamsGroup): Status | null {
  if (group.epoch <= group.targetEpoch) return null
  if (group.awaitsMembers) return delayed('initial rebalance delay')
  const { assignmentIntervalMs } = step.world.config.streams(group.id)
  if (isWithin(step.world, group.targetSince, assignmentIntervalMs))
    return delayed('assignment interval')
  assign(step, group)
  return null
}

function assign(step: Step, group: StreamsGroup): void {
  const { config, now, topics } = step.world
  const { id: groupId, targets } = group
  const members = [...group.members.values()].map(
    ({ id, processId }) =>
      [id, { processId, previous: targets.get(id) ?? noTasks, ...group.offsets.get(id) }] as const,
  )
  const assignment = assignTasks({
    members: new Map(members),
    subtopologies: assignable(group),
    standbyReplicas: config.streams(groupId).standbyReplicas,
  })
  for (const [memberId, target] of assignment) {
    const before = targets.get(memberId)
    if (before !== undefined && sameTasks(before, target)) continue
    persist(step, 'streamsTarget', { groupId, memberId }, listedTasks(target))
  }
  const value = { assignmentEpoch: group.epoch, assignmentTimestamp: BigInt(now) }
  persist(step, 'streamsTargetEpoch', { groupId }, value)
  addToHistory(step, { kind: 'assigned', ...targetSummary(group, topics) })
}

/** There are no tasks while the group is not ready. */
function assignable({ topology, configured }: StreamsGroup) {
  const { tasks, obstacle } = configured!
  const subtopologies = obstacle === null ? topology!.subtopologies : []
  return new Map(
    subtopologies.map(({ subtopologyId: id, stateChangelogTopics }) => [
      id,
      { taskCount: tasks.get(id)!, isStateful: stateChangelogTopics.length > 0 },
    ]),
  )
}

/** The history names the partitions that active tasks read, as for other groups. */
export function targetSummary(group: StreamsGroup, topics: Topics): AssignmentSummary {
  const partitionsOf = partitionsOfTasks(group, topics)
  const shares = new Map([...group.targets].map(([id, { active }]) => [id, partitionsOf([active])]))
  const counts = [...shares].map(
    ([id, share]) => [id, share.reduce((sum, each) => sum + each.partitions.length, 0)] as const,
  )
  return { generation: group.targetEpoch, protocol: 'sticky', partitions: new Map(counts), shares }
}
