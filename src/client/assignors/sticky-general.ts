/**
 * Sticky assignment for members with different subscriptions, as in the general assignment of
 * Kafka's `AbstractStickyAssignor`. New partitions go to the subscriber with the fewest partitions.
 * Then partitions move one by one to members with fewer, as long as that improves the balance.
 */

import { compareText } from '../../base/compare-names.ts'
import { keyOf, partitionKey, type TopicPartition } from '../topic-partition.ts'
import type { Assignments, GroupMember, GroupTopics } from './assignor.ts'
import type { Claims } from './claims.ts'

class State {
  readonly subscriptions: ReadonlyMap<string, ReadonlySet<string>>
  readonly counts: ReadonlyMap<string, number>
  readonly assignments: Assignments
  readonly owners = new Map<string, string>()
  /** The members whose partitions may change, those with the fewest partitions first. */
  active: string[]

  constructor(
    subscriptions: ReadonlyMap<string, ReadonlySet<string>>,
    counts: ReadonlyMap<string, number>,
    assignments: Assignments,
  ) {
    this.subscriptions = subscriptions
    this.counts = counts
    this.assignments = assignments
    this.active = [...assignments.keys()]
    for (const [memberId, partitions] of assignments) {
      for (const each of partitions) this.owners.set(keyOf(each), memberId)
    }
    this.sort()
  }

  sizeOf(memberId: string): number {
    return this.assignments.get(memberId)!.length
  }

  sort(): void {
    this.active.sort((a, b) => this.sizeOf(a) - this.sizeOf(b) || compareText(a, b))
  }

  assign(partition: TopicPartition, memberId: string): void {
    this.assignments.get(memberId)!.push(partition)
    this.owners.set(keyOf(partition), memberId)
    this.sort()
  }

  move(partition: TopicPartition, to: string): void {
    const from = this.assignments.get(this.owners.get(keyOf(partition))!)!
    from.splice(
      from.findIndex((each) => keyOf(each) === keyOf(partition)),
      1,
    )
    this.assign(partition, to)
  }

  subscribersOf(topic: string): string[] {
    return [...this.subscriptions]
      .filter(([, topics]) => topics.has(topic))
      .map(([memberId]) => memberId)
  }

  /** The partitions of all topics of the member. */
  partitionsMax(memberId: string): number {
    let most = 0
    for (const topic of this.subscriptions.get(memberId)!) most += this.counts.get(topic) ?? 0
    return most
  }
}

/** The owners of partitions in the generation before the latest one. */
type PreviousOwners = ReadonlyMap<string, string>

export function assignGeneral(
  topics: GroupTopics,
  members: readonly GroupMember[],
  claims: Claims,
  previousOwners: PreviousOwners,
): Assignments {
  const { partitionCounts } = topics
  const subscriptions = new Map(
    members.map(({ memberId, topics: names }) => [
      memberId,
      new Set(names.filter((name) => partitionCounts.has(name))),
    ]),
  )
  const { kept, hasRevoked } = keepOwned(members, subscriptions, claims)
  const state = new State(subscriptions, partitionCounts, kept)
  const all = sortedPartitions(state)
  const left = all.filter((each) => !state.owners.has(keyOf(each)))
  balance(state, { all, left, hasRevoked, previousOwners })
  return state.assignments
}

function keepOwned(
  members: readonly GroupMember[],
  subscriptions: ReadonlyMap<string, ReadonlySet<string>>,
  claims: Claims,
): { kept: Assignments; hasRevoked: boolean } {
  let hasRevoked = false
  const kept: Assignments = new Map()
  for (const { memberId } of members) {
    const list = claims.owned.get(memberId)!.filter((each) => {
      const isWanted = subscriptions.get(memberId)!.has(each.topic)
      if (!isWanted) hasRevoked = true
      return isWanted
    })
    kept.set(memberId, list)
  }
  return { kept, hasRevoked }
}

/** The topics with the fewest subscribers come first. */
function sortedPartitions(state: State): TopicPartition[] {
  const topics = [...state.counts.keys()]
    .filter((topic) => state.subscribersOf(topic).length > 0)
    .map((topic) => ({ topic, subscribers: state.subscribersOf(topic).length }))
    .sort((a, b) => a.subscribers - b.subscribers || compareText(a.topic, b.topic))
  return topics.flatMap(({ topic }) =>
    Array.from({ length: state.counts.get(topic)! }, (_, partition) => ({ topic, partition })),
  )
}

function balance(
  state: State,
  given: {
    all: readonly TopicPartition[]
    left: readonly TopicPartition[]
    hasRevoked: boolean
    previousOwners: PreviousOwners
  },
): void {
  const { all, left, hasRevoked, previousOwners } = given
  const isFirstTime = state.sizeOf(state.active.at(-1)!) === 0
  for (const partition of left) {
    const memberId = state.active.find((each) =>
      state.subscriptions.get(each)!.has(partition.topic),
    )
    if (memberId !== undefined) state.assign(partition, memberId)
  }
  const isMovable = ({ topic }: TopicPartition) => state.subscribersOf(topic).length >= 2
  const movable = all.filter(isMovable)
  state.active = state.active.filter((memberId) => canTakePart(state, memberId))
  const before = copyOf(state)
  const movements = new PartitionMovements()
  const newOnes = left.filter(isMovable)
  if (!hasRevoked && newOnes.length > 0)
    movePartitions(state, newOnes, { previousOwners, movements })
  const hasMoved = movePartitions(state, movable, { previousOwners, movements })
  if (isFirstTime || !hasMoved || imbalance(state.assignments) < imbalance(before)) return
  // The movements have not improved the balance, so they are undone.
  for (const [memberId, partitions] of before) state.assignments.set(memberId, partitions)
}

function copyOf(state: State): Assignments {
  return new Map([...state.assignments].map(([memberId, list]) => [memberId, [...list]]))
}

/** Whether the member can get or lose a partition. */
function canTakePart(state: State, memberId: string): boolean {
  const list = state.assignments.get(memberId)!
  if (list.length < state.partitionsMax(memberId)) return true
  return list.some(({ topic }) => state.subscribersOf(topic).length >= 2)
}

function movePartitions(
  state: State,
  partitions: readonly TopicPartition[],
  { previousOwners, movements }: { previousOwners: PreviousOwners; movements: PartitionMovements },
): boolean {
  let hasMoved = false
  for (let isModified = true; isModified; ) {
    isModified = false
    for (const partition of partitions) {
      if (isBalanced(state)) return hasMoved
      const owner = state.owners.get(keyOf(partition))!
      const to = newOwner(state, partition, owner, previousOwners)
      if (to === null) continue
      const partitionToMove = movements.partitionToMove(partition, owner, to)
      movements.record(partitionToMove, owner, to)
      state.move(partitionToMove, to)
      isModified = hasMoved = true
    }
  }
  return hasMoved
}

function newOwner(
  state: State,
  partition: TopicPartition,
  owner: string,
  previousOwners: PreviousOwners,
): string | null {
  const size = state.sizeOf(owner)
  const before = previousOwners.get(keyOf(partition))
  if (before !== undefined && state.assignments.has(before) && size > state.sizeOf(before) + 1) {
    return before
  }
  const others = state.subscribersOf(partition.topic)
  if (!others.some((other) => size > state.sizeOf(other) + 1)) return null
  return state.active.find((each) => state.subscriptions.get(each)!.has(partition.topic)) ?? null
}

function isBalanced(state: State): boolean {
  const { active } = state
  if (active.length === 0) return true
  const fewest = state.sizeOf(active[0]!)
  const most = state.sizeOf(active.at(-1)!)
  if (fewest >= most - 1) return true
  for (const memberId of active) {
    const size = state.sizeOf(memberId)
    if (size === state.partitionsMax(memberId)) continue
    for (const topic of state.subscriptions.get(memberId)!) {
      for (let partition = 0; partition < (state.counts.get(topic) ?? 0); partition++) {
        const owner = state.owners.get(partitionKey(topic, partition))
        if (owner === undefined || owner === memberId) continue
        if (size < state.sizeOf(owner)) return false
      }
    }
  }
  return true
}

/** The sum of the differences between all members; 0 is a perfect balance. */
function imbalance(assignments: Assignments): number {
  const sizes = [...assignments.values()].map((list) => list.length)
  let sum = 0
  for (let i = 0; i < sizes.length; i++) {
    for (let j = i + 1; j < sizes.length; j++) sum += Math.abs(sizes[i]! - sizes[j]!)
  }
  return sum
}

/**
 * The movements so far. If a partition of the same topic has moved in the opposite direction, that
 * partition moves back instead of another one.
 */
class PartitionMovements {
  readonly #paths = new Map<string, { from: string; to: string; partition: TopicPartition }>()

  record(partition: TopicPartition, from: string, to: string): void {
    const key = keyOf(partition)
    const known = this.#paths.get(key)
    if (known === undefined) this.#paths.set(key, { from, to, partition })
    else if (known.from === to) this.#paths.delete(key)
    else this.#paths.set(key, { from: known.from, to, partition })
  }

  partitionToMove(partition: TopicPartition, from: string, to: string): TopicPartition {
    const origin = this.#paths.get(keyOf(partition))?.from ?? from
    for (const path of this.#paths.values()) {
      const isSameTopic = path.partition.topic === partition.topic
      if (isSameTopic && path.from === to && path.to === origin) return path.partition
    }
    return partition
  }
}
