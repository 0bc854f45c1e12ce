/**
 * Gives each member consecutive partitions of each topic, and the first members one more if the
 * partitions cannot be divided evenly. With racks (KIP-881) members first get partitions with a
 * replica in their own rack. Topics with the same members and the same number of partitions are
 * assigned alike, so that a member gets the same partition numbers of all of them, which joins of
 * these topics need.
 */

import { compareText } from '../../base/compare-names.ts'
import { groupBy } from '../../base/group-by.ts'
import {
  type Assignments,
  type Assignor,
  compareMembers,
  emptyAssignments,
  type GroupMember,
  type GroupTopics,
} from './assignor.ts'

export const range: Assignor = { name: 'range', isCooperative: false, assign }

type TopicState = {
  readonly topic: string
  readonly members: readonly GroupMember[]
  readonly count: number
  /** The partitions without an owner, in order. */
  left: number[]
  readonly given: Map<string, number[]>
  readonly racks: readonly (readonly string[])[] | null
}

function assign(topics: GroupTopics, members: readonly GroupMember[]): Assignments {
  const states = statesOf(topics, members)
  if (states.some(racksMatter)) {
    const keyOf = ({ members, count }: TopicState) =>
      JSON.stringify([members.map(({ memberId }) => memberId), count])
    for (const group of groupBy(states, keyOf).values()) {
      if (group.length > 1) assignAlike(group)
      else if (racksMatter(group[0]!)) assignByRack(group[0]!)
    }
  }
  for (const state of states) assignRanges(state)
  const assignments = emptyAssignments(members)
  for (const { topic, given } of states) {
    for (const [memberId, partitions] of given) {
      const list = assignments.get(memberId)!
      for (const partition of [...partitions].sort((a, b) => a - b)) list.push({ topic, partition })
    }
  }
  return assignments
}

function statesOf(topics: GroupTopics, members: readonly GroupMember[]): TopicState[] {
  const names = [...new Set(members.flatMap((member) => member.topics))].sort(compareText)
  return names.flatMap((topic) => {
    const count = topics.partitionCounts.get(topic) ?? 0
    if (count === 0) return []
    const subscribers = members.filter((each) => each.topics.includes(topic)).sort(compareMembers)
    return [
      {
        topic,
        members: subscribers,
        count,
        left: Array.from({ length: count }, (_, partition) => partition),
        given: new Map(subscribers.map(({ memberId }) => [memberId, [] as number[]])),
        racks: topics.racks?.get(topic) ?? null,
      },
    ]
  })
}

/** Whether a member shares a rack with a replica, and not all partitions have the same racks. */
function racksMatter({ racks, members }: TopicState): boolean {
  if (racks === null) return false
  const ofPartitions = new Set(racks.flat())
  if (!members.some(({ rack }) => rack !== null && ofPartitions.has(rack))) return false
  return !racks.every((each) => new Set(each).size === ofPartitions.size)
}

/** How many partitions the member may still get: up to its share, then one more if any is left. */
function quotaLeft(state: TopicState, memberId: string): number {
  const { count, members, given } = state
  const share = Math.floor(count / members.length)
  const larger = count % members.length
  const has = given.get(memberId)!.length
  if (has < share) return share - has
  const withMore = [...given.values()].filter((each) => each.length > share).length
  return has === share && withMore < larger ? 1 : 0
}

function give(state: TopicState, memberId: string, partition: number): void {
  state.given.get(memberId)!.push(partition)
  state.left = state.left.filter((each) => each !== partition)
}

/** Gives the same partition of all topics to a member whose rack has a replica of each of them. */
function assignAlike(states: readonly TopicState[]): void {
  const { members, left } = states[0]!
  for (const partition of [...left]) {
    const member = members.find(({ memberId, rack }) =>
      states.every((state) => quotaLeft(state, memberId) > 0 && isNear(state, rack, partition)),
    )
    if (member === undefined) continue
    for (const state of states) give(state, member.memberId, partition)
  }
}

function assignByRack(state: TopicState): void {
  for (const { memberId, rack } of state.members) {
    const near = state.left.filter((partition) => isNear(state, rack, partition))
    for (const partition of near.slice(0, quotaAtOnce(state, memberId)))
      give(state, memberId, partition)
  }
}

/** How many partitions the member may still get at once. */
function quotaAtOnce(state: TopicState, memberId: string): number {
  const { count, members, given } = state
  const share = Math.floor(count / members.length)
  const larger = count % members.length
  const withMore = [...given.entries()].filter(
    ([id, each]) => id !== memberId && each.length > share,
  ).length
  const most = share + (withMore < larger ? 1 : 0)
  return Math.max(0, most - given.get(memberId)!.length)
}

/** A member without a rack is near all partitions. */
function isNear({ racks }: TopicState, rack: string | null, partition: number): boolean {
  return rack === null || (racks?.[partition]?.includes(rack) ?? false)
}

function assignRanges(state: TopicState): void {
  for (const { memberId } of state.members) {
    const run = state.left.slice(0, quotaAtOnce(state, memberId))
    for (const partition of run) give(state, memberId, partition)
  }
}
