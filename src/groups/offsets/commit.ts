/**
 * OffsetCommit and TxnOffsetCommit, from members of the current generation and from clients without
 * group management.
 */
import type { ErrorName } from '../../protocol/errors.ts'
import { keepSession } from '../classic/heartbeat.ts'
import type { ClassicGroup } from '../classic/state.ts'
import { memberError } from '../classic/validate.ts'
import { consumerCommitError } from '../consumer/commit.ts'
import { persist, persistTransactionalOffset, reply, type Step } from '../effects.ts'
import type { CommitEvent, GroupRequest, PartitionError, TopicOutcome } from '../events.ts'
import { refuse, refusedTopic } from '../refuse.ts'
import { resolve } from './topics.ts'

type TopicCommit = CommitEvent['topics'][number]

export function commit(step: Step, event: GroupRequest<'commit'>): void {
  const error = commitError(step, event)
  if (error !== null) {
    return reply(step, event.requestId, refuse(event, error) as { error: ErrorName; topics: [] })
  }
  const { classic } = step.group
  if (classic !== null && event.generation >= 0) keepSession(step, classic, event.memberId)
  acceptCommit(step, event)
}

/** The sender may commit. Single partitions can still be refused. */
export function acceptCommit(step: Step, event: GroupRequest<'commit'>): void {
  const topics = event.topics.map((topic) => commitTopic(step, event, topic))
  reply(step, event.requestId, { error: 'NONE', topics })
}

/** Before KIP-447, TxnOffsetCommit did not name the member. */
export const isAnonymousInTransaction = (event: CommitEvent): boolean =>
  event.producer !== undefined &&
  event.generation < 0 &&
  event.memberId === '' &&
  event.instanceId === null

function commitError({ group, world }: Step, event: GroupRequest<'commit'>): ErrorName | null {
  if (isAnonymousInTransaction(event)) return null
  if (group.consumer !== null) {
    const error = consumerCommitError(group.consumer, event, world.topics)
    return error === 'STALE_MEMBER_EPOCH' && !knowsEpochErrors(event) ? 'ILLEGAL_GENERATION' : error
  }
  if (group.classic !== null) return classicCommitError(group.classic, event)
  if (event.generation < 0) return null
  return knowsEpochErrors(event) ? 'GROUP_ID_NOT_FOUND' : 'ILLEGAL_GENERATION'
}

/** STALE_MEMBER_EPOCH and GROUP_ID_NOT_FOUND came with OffsetCommit 9 and TxnOffsetCommit 6. */
export const knowsEpochErrors = ({ apiVersion, producer }: CommitEvent): boolean =>
  apiVersion >= (producer === undefined ? 9 : 6)

function classicCommitError(group: ClassicGroup, event: GroupRequest<'commit'>): ErrorName | null {
  const { generation } = event
  // An administrator or a consumer with manual assignment may commit while the group is empty.
  if (generation < 0 && group.state === 'Empty') return null
  const error = memberError(group, event)
  if (error !== null) return error
  if (generation !== group.generation) return 'ILLEGAL_GENERATION'
  const isBetween = group.state === 'CompletingRebalance' && event.producer === undefined
  return isBetween ? 'REBALANCE_IN_PROGRESS' : null
}

function commitTopic(
  step: Step,
  event: GroupRequest<'commit'>,
  { topic, partitions }: TopicCommit,
): TopicOutcome<PartitionError> {
  const known = resolve(step.world.topics, topic)
  if (typeof known === 'string') return refusedTopic({ topic, partitions }, known)
  const now = BigInt(step.world.now)
  const metadataBytesMax = step.world.config.offsetMetadataMaxBytes
  const outcomes = partitions.map(({ partition, offset, leaderEpoch, metadata, isIgnored }) => {
    if (partition < 0 || partition >= known.partitionCount) {
      return { partition, error: 'UNKNOWN_TOPIC_OR_PARTITION' as const }
    }
    if ((metadata?.length ?? 0) > metadataBytesMax) {
      return { partition, error: 'OFFSET_METADATA_TOO_LARGE' as const }
    }
    if (isIgnored) return { partition, error: 'NONE' as const }
    const key = { group: step.group.id, topic: known.name, partition }
    const value = {
      offset,
      leaderEpoch,
      metadata: metadata ?? '',
      commitTimestamp: now,
      expireTimestamp: event.retentionMs < 0n ? -1n : now + event.retentionMs,
      topicId: known.id,
    }
    if (event.producer === undefined) persist(step, 'offset', key, value)
    else persistTransactionalOffset(step, event.producer, key, value)
    return { partition, error: 'NONE' as const }
  })
  return { name: known.name, topicId: known.id, partitions: outcomes }
}
