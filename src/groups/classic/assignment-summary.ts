/** The assignment as the history shows it. Only the assignments of consumers can be decoded. */

import { readAssignment } from '../../protocol/records/member-bytes.ts'
import type { AssignmentSummary } from '../history-events.ts'
import { consumerProtocolType } from './protocols.ts'
import type { ClassicGroup, Member } from './state.ts'

export function assignmentSummary(group: ClassicGroup): AssignmentSummary {
  const shares = [...group.members.values()].map(
    (each) => [each.id, sharesOf(group, each)] as const,
  )
  return {
    generation: group.generation,
    protocol: group.protocolName ?? '',
    partitions: new Map(shares.map(([id, topics]) => [id, count(topics)])),
    shares: new Map(shares.map(([id, topics]) => [id, topics ?? []])),
  }
}

/** Null where the assignment is not a consumer's. */
export function sharesOf(group: ClassicGroup, { assignment }: Member) {
  if (group.protocolType !== consumerProtocolType) return null
  return readAssignment(assignment)?.assignedPartitions ?? null
}

const count = (shares: ReturnType<typeof sharesOf>): number =>
  shares === null ? -1 : shares.reduce((sum, { partitions }) => sum + partitions.length, 0)
