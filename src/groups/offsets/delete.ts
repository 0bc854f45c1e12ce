/** OffsetDelete (KIP-496), and the deletion of all offsets of a group. */
import type { ErrorName } from '../../protocol/errors.ts'
import { consumerProtocolType, isSubscribed } from '../classic/protocols.ts'
import { isSubscribed as readsTopic } from '../consumer/subscriptions.ts'
import { reply, type Step } from '../effects.ts'
import type { GroupRequest } from '../events.ts'
import { type Group, isVacant } from '../group.ts'
import { subtopologyReading } from '../streams/topology.ts'
import { deleteOffset, partitionsOf } from './deleted-topics.ts'

export function deleteOffsets(step: Step, event: GroupRequest<'delete-offsets'>): void {
  const error = deleteError(step.group)
  if (error !== null) return reply(step, event.requestId, { error, topics: [] })
  const topics = event.topics.map(({ name, partitions }) => ({
    name,
    partitions: partitions.map((partition) => ({
      partition,
      error: deleteOne(step, name, partition),
    })),
  }))
  reply(step, event.requestId, { error: 'NONE', topics })
}

/**
 * A consumer or streams group with members may lose offsets of topics that it does not read. The
 * subscriptions of other groups are unknown, so they must be empty.
 */
function deleteError(group: Group): ErrorName | null {
  if (group.id === '') return 'INVALID_GROUP_ID'
  if (isVacant(group)) return 'GROUP_ID_NOT_FOUND'
  const { classic } = group
  if (classic === null || classic.state === 'Empty') return null
  return classic.protocolType === consumerProtocolType ? null : 'NON_EMPTY_GROUP'
}

function deleteOne(step: Step, topic: string, partition: number): ErrorName {
  const { group, world } = step
  const known = world.topics.byName(topic)
  if (known === undefined || partition < 0 || partition >= known.partitionCount) {
    return 'UNKNOWN_TOPIC_OR_PARTITION'
  }
  if (isSubscribedTo(group, topic)) return 'GROUP_SUBSCRIBED_TO_TOPIC'
  if (partitionsOf(group, topic).has(partition)) deleteOffset(step, topic, partition)
  return 'NONE'
}

export function isSubscribedTo(group: Group, topic: string): boolean {
  const { classic, consumer, streams } = group
  if (streams?.topology && streams.members.size > 0) {
    return subtopologyReading(streams.topology, topic) !== undefined
  }
  if (consumer !== null) return readsTopic(consumer, topic)
  return classic !== null && isSubscribed(classic, topic)
}

export function deleteAllOffsets(step: Step): void {
  const { group } = step
  for (const topic of new Set([...group.offsets.keys(), ...group.pending.topics()])) {
    for (const partition of partitionsOf(group, topic)) deleteOffset(step, topic, partition)
  }
}
