/** The input and output of the server-side assignors (KIP-848). */
import { getOrCreate } from '../../../base/get-or-create.ts'

/** Topic id → partitions. */
export type PartitionSet = ReadonlyMap<string, ReadonlySet<number>>

export interface MemberSpec {
  readonly instanceId: string | null
  /** The existing topics that the member subscribes to. */
  readonly topicIds: ReadonlySet<string>
  /** The member's previous target assignment. */
  readonly owned: PartitionSet
}

export interface AssignmentSpec {
  readonly members: ReadonlyMap<string, MemberSpec>
  partitionCount(topicId: string): number
}

/**
 * Returns an entry for every member. Every partition of a subscribed topic is assigned to exactly
 * one of the topic's subscribers.
 */
export type Assignor = (spec: AssignmentSpec) => Map<string, PartitionSet>

/** An assignment while it is computed. */
export type Draft = Map<string, Map<string, Set<number>>>

export function give(draft: Draft, memberId: string, topicId: string, partition: number): void {
  const topics = draft.get(memberId)!
  const partitions = topics.get(topicId)
  if (partitions === undefined) topics.set(topicId, new Set([partition]))
  else partitions.add(partition)
}

export const emptyDraft = (memberIds: Iterable<string>): Draft =>
  new Map([...memberIds].map((id) => [id, new Map()]))

/** The subscribers of each topic, in the order of `ids`. */
export function subscribersOf(
  { members }: Pick<AssignmentSpec, 'members'>,
  ids: Iterable<string>,
): Map<string, string[]> {
  const subscribers = new Map<string, string[]>()
  for (const id of ids) {
    for (const topicId of members.get(id)!.topicIds) {
      getOrCreate(subscribers, topicId, () => []).push(id)
    }
  }
  return subscribers
}

export function sizeOf(partitions: PartitionSet): number {
  let size = 0
  for (const each of partitions.values()) size += each.size
  return size
}
