/** The partitions that a group's members read with Fetch, whatever the group's protocol. */
import { sharesOf } from './classic/assignment-summary.ts'
import type { OwnedPartitions } from './consumer/state.ts'
import type { Group } from './group.ts'
import type { Topics } from './world.ts'

export interface AssignedPartition {
  readonly memberId: string
  readonly topic: string
  readonly partition: number
}

/** Lists those of the members with this client ID, without the ones that they must revoke. */
export function listAssigned(
  { classic, consumer, streams }: Group,
  clientId: string,
  topics: Pick<Topics, 'byId'>,
): AssignedPartition[] {
  const select = <M extends { clientId: string }>(members: ReadonlyMap<string, M>) =>
    [...members.values()].filter((member) => member.clientId === clientId)
  if (classic !== null) {
    return select(classic.members).flatMap((member) =>
      (sharesOf(classic, member) ?? []).flatMap(({ topic, partitions }) =>
        partitions.map((partition) => ({ memberId: member.id, topic, partition })),
      ),
    )
  }
  if (consumer !== null) {
    return select(consumer.members).flatMap(({ id, assigned }) =>
      listOwned(id, assigned, (topicId) => {
        const topic = topics.byId(topicId)
        return topic === undefined ? [] : [topic.name]
      }),
    )
  }
  if (streams === null) return []
  const listInputs = (id: string) =>
    (streams.topology?.subtopologies ?? [])
      .filter(({ subtopologyId }) => subtopologyId === id)
      .flatMap(({ sourceTopics, repartitionSourceTopics }) => [
        ...sourceTopics,
        ...repartitionSourceTopics.map(({ name }) => name),
      ])
  return select(streams.members).flatMap(({ id, assigned }) =>
    listOwned(id, assigned.active, listInputs),
  )
}

const listOwned = (
  memberId: string,
  owned: OwnedPartitions,
  listTopics: (key: string) => string[],
): AssignedPartition[] =>
  [...owned].flatMap(([key, partitions]) =>
    listTopics(key).flatMap((topic) =>
      [...partitions.keys()].map((partition) => ({ memberId, topic, partition })),
    ),
  )
