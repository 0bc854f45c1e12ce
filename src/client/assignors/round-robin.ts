import { compareText } from '../../base/compare-names.ts'
import {
  type Assignments,
  type Assignor,
  compareMembers,
  emptyAssignments,
  type GroupMember,
  type GroupTopics,
} from './assignor.ts'

/** Gives the partitions to the members in turn, and skips members that do not want the topic. */
export const roundRobin: Assignor = { name: 'roundrobin', isCooperative: false, assign }

function assign({ partitionCounts }: GroupTopics, members: readonly GroupMember[]): Assignments {
  const assignments = emptyAssignments(members)
  const sorted = [...members].sort(compareMembers)
  const topics = [...new Set(members.flatMap((member) => member.topics))].sort(compareText)
  let next = 0
  for (const topic of topics) {
    const count = partitionCounts.get(topic) ?? 0
    for (let partition = 0; partition < count; partition++) {
      while (!sorted[next % sorted.length]!.topics.includes(topic)) next++
      assignments.get(sorted[next % sorted.length]!.memberId)!.push({ topic, partition })
      next++
    }
  }
  return assignments
}
