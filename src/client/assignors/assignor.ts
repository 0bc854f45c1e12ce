/** The assignors of the classic protocol. The leader of a group runs one for all members. */

import { compareText } from '../../base/compare-names.ts'
import type { TopicPartition } from '../topic-partition.ts'

export type GroupMember = {
  readonly memberId: string
  readonly groupInstanceId: string | null
  readonly topics: readonly string[]
  /** The partitions that the member owns. An eager member has given them up before it joins. */
  readonly owned: readonly TopicPartition[]
  /** The last generation of the member; −1 if it does not send it. */
  readonly generation: number
  readonly userData: Uint8Array | null
  readonly rack: string | null
}

export type GroupTopics = {
  /** Topics that do not exist are missing. */
  readonly partitionCounts: ReadonlyMap<string, number>
  /** The racks of each partition's replicas. */
  readonly racks?: ReadonlyMap<string, readonly (readonly string[])[]>
}

export type Assignments = Map<string, TopicPartition[]>

export type Assignor = {
  readonly name: string
  /** Cooperative members keep their partitions during a rebalance (KIP-429). */
  readonly isCooperative: boolean
  assign(topics: GroupTopics, members: readonly GroupMember[]): Assignments
  /** Sent to the leader with the member's subscription. */
  userData?(owned: readonly TopicPartition[], generation: number): Uint8Array | null
}

/** Static members by instance id, then the others by member id, as in Kafka's assignors. */
export function compareMembers(a: GroupMember, b: GroupMember): number {
  if (a.groupInstanceId !== null && b.groupInstanceId !== null) {
    return compareText(a.groupInstanceId, b.groupInstanceId)
  }
  if (a.groupInstanceId !== null) return -1
  if (b.groupInstanceId !== null) return 1
  return compareText(a.memberId, b.memberId)
}

export function emptyAssignments(members: readonly GroupMember[]): Assignments {
  return new Map(members.map(({ memberId }) => [memberId, []]))
}
