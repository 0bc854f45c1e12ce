/** Checks whether a member of a streams group may commit or fetch offsets. */
import type { ErrorName } from '../../protocol/errors.ts'
import { memberEpochVersion } from '../consumer/commit.ts'
import type { CommitEvent, FetchOffsetsEvent } from '../events.ts'
import { isAnonymousInTransaction, knowsEpochErrors } from '../offsets/commit.ts'
import { resolve } from '../offsets/topics.ts'
import type { Topics } from '../world.ts'
import type { Member, StreamsGroup } from './state.ts'
import { inputsOf } from './topology.ts'

export function streamsCommitError(
  group: StreamsGroup,
  event: CommitEvent,
  topics: Topics,
): ErrorName | null {
  const { memberId, generation, apiVersion, producer } = event
  if (isAnonymousInTransaction(event) || (generation < 0 && group.members.size === 0)) return null
  const member = group.members.get(memberId)
  if (member === undefined) return 'UNKNOWN_MEMBER_ID'
  if (apiVersion < memberEpochVersion && producer === undefined) return 'UNSUPPORTED_VERSION'
  if (generation === member.epoch) return null
  if (generation < member.epoch && wereActiveSince(group, member, event, topics)) return null
  return knowsEpochErrors(event) ? 'STALE_MEMBER_EPOCH' : 'ILLEGAL_GENERATION'
}

/**
 * A member may commit with an older epoch, because it may not know its newest one yet. The commit
 * is valid if the member has had the tasks of its partitions since that epoch.
 */
function wereActiveSince(
  { topology }: StreamsGroup,
  { assigned, revoking }: Member,
  event: CommitEvent,
  topics: Topics,
): boolean {
  return event.topics.every(({ topic, partitions }) => {
    const known = resolve(topics, topic)
    // Unknown topics get their own error in the response.
    if (typeof known === 'string') return true
    const readers = topology?.subtopologies.filter((each) => inputsOf(each).includes(known.name))
    return partitions.every(({ partition }) =>
      readers?.some(({ subtopologyId: id }) => {
        const epoch =
          assigned.active.get(id)?.get(partition) ?? revoking.active.get(id)?.get(partition)
        return epoch !== undefined && epoch <= event.generation
      }),
    )
  })
}

export function streamsFetchError(
  group: StreamsGroup,
  { memberId, memberEpoch }: FetchOffsetsEvent,
): ErrorName | null {
  if (memberId === null && memberEpoch < 0) return null
  const member = group.members.get(memberId ?? '')
  if (member === undefined) return 'UNKNOWN_MEMBER_ID'
  return memberEpoch === member.epoch ? null : 'STALE_MEMBER_EPOCH'
}
