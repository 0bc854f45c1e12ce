/** The partitions that a group's members read with Fetch, whatever the group's protocol. */
import { sharesOf } from './classic/assignment-summary.ts'
import type { Group } from './group.ts'
import type { Topics } from './world.ts'

export interface AssignedTopic {
  readonly topic: string
  readonly partitions: readonly number[]
}

export interface MemberAssignment {
  readonly groupId: string
  readonly memberId: string
  /** Without the partitions that the member must revoke. */
  readonly topics: readonly AssignedTopic[]
}

export const hasFetchingMembers = ({ classic, consumer, streams }: Group): boolean =>
  ((classic ?? consumer ?? streams)?.members.size ?? 0) > 0

/** Lists the assignments of the members with this client ID. */
export function listAssignments(
  group: Group,
  clientId: string,
  topics: Pick<Topics, 'byId'>,
): MemberAssignment[] {
  const assignments: MemberAssignment[] = []
  for (const member of (group.classic ?? group.consumer ?? group.streams)?.members.values() ?? []) {
    if (member.clientId !== clientId) continue
    const assigned = listTopics(group, member.id, topics)
    assignments.push({ groupId: group.id, memberId: member.id, topics: assigned })
  }
  return assignments
}

function listTopics(
  { classic, consumer, streams }: Group,
  memberId: string,
  topics: Pick<Topics, 'byId'>,
): readonly AssignedTopic[] {
  if (classic !== null) return sharesOf(classic, classic.members.get(memberId)!) ?? []
  if (consumer !== null) {
    return [...consumer.members.get(memberId)!.assigned].flatMap(([topicId, partitions]) => {
      const topic = topics.byId(topicId)?.name
      return topic === undefined ? [] : [{ topic, partitions: [...partitions.keys()] }]
    })
  }
  const { active } = streams!.members.get(memberId)!.assigned
  return (streams!.topology?.subtopologies ?? []).flatMap((subtopology) => {
    const { subtopologyId, sourceTopics, repartitionSourceTopics } = subtopology
    const partitions = [...(active.get(subtopologyId)?.keys() ?? [])]
    const inputs = [...sourceTopics, ...repartitionSourceTopics.map(({ name }) => name)]
    return inputs.map((topic) => ({ topic, partitions }))
  })
}
