/** DeleteGroups (KIP-229), and the clean-up of groups without members and offsets. */
import type { ErrorName } from '../protocol/errors.ts'
import { deleteConsumerGroup } from './consumer/persist.ts'
import { persist, reply, type Step } from './effects.ts'
import type { RequestId } from './events.ts'
import { type Group, isVacant } from './group.ts'
import { deleteAllOffsets } from './offsets/delete.ts'
import { deleteOffsetsOfDeletedTopics } from './offsets/deleted-topics.ts'
import { expireOffsets } from './offsets/expire.ts'
import { deleteStreamsGroup } from './streams/delete.ts'

export function deleteGroup(step: Step, requestId: RequestId<'delete-group'>): void {
  const error = deleteError(step.group)
  if (error !== null) return reply(step, requestId, { error })
  deleteAllOffsets(step)
  deleteGroupRecords(step)
  reply(step, requestId, { error: 'NONE' })
}

function deleteError(group: Group): ErrorName | null {
  if (isVacant(group)) return 'GROUP_ID_NOT_FOUND'
  return hasMembers(group) ? 'NON_EMPTY_GROUP' : null
}

/**
 * A pending member, which was only given a member id, does not count. As in Kafka, it gets
 * UNKNOWN_MEMBER_ID when it joins with that id after the group was deleted.
 */
function hasMembers({ classic, consumer, streams }: Group): boolean {
  if (streams !== null) return streams.members.size > 0
  return consumer !== null
    ? consumer.members.size > 0
    : classic !== null && classic.state !== 'Empty'
}

export function cleanUp(step: Step): void {
  deleteOffsetsOfDeletedTopics(step, null)
  if (expireOffsets(step)) deleteIfUnused(step)
}

/** Deletes a group without offsets, unless it has members. */
export function deleteIfUnused(step: Step): void {
  const hasPendingMembers = (step.group.classic?.pendingMembers.size ?? 0) > 0
  if (!hasMembers(step.group) && !hasPendingMembers) deleteGroupRecords(step)
}

/**
 * A simple group gets a tombstone, too. It has no record of its own, but the log may still have
 * records of an earlier group with the same id.
 */
function deleteGroupRecords(step: Step): void {
  const { consumer, streams } = step.group
  if (streams !== null) return deleteStreamsGroup(step)
  if (consumer !== null) return deleteConsumerGroup(step, consumer)
  persist(step, 'classicGroup', { group: step.group.id }, null)
}
