/** Reads committed offsets, for the admin client and the consumer. */
import { zeroUuid } from '../base/uuid.ts'
import { offsetFetch } from '../protocol/apis/offset-fetch.ts'
import { code } from '../protocol/errors.ts'
import type { ResponseOf } from '../protocol/schema.ts'
import { unsupportedVersion } from '../protocol/versions.ts'
import type { Connection } from '../wire/connection.ts'
import { done, type Result, resultOf } from './result.ts'
import { byTopic, requestTopics, type TopicPartition } from './topic-partition.ts'

export type CommittedOffset = {
  /** −1 if there is none. */
  offset: bigint
  leaderEpoch: number | null
  metadata: string
}

/** With a topic ID, a coordinator that supports it refuses another topic of the same name. */
export type IdentifiedPartition = TopicPartition & { readonly topicId?: string | null | undefined }

export const hasTopicId = ({ topicId }: IdentifiedPartition): boolean =>
  (topicId ?? zeroUuid) !== zeroUuid

/** The name of a topic in the response to a request for these partitions. */
export const findTopicName = (
  requested: readonly IdentifiedPartition[],
  { name, topicId }: { readonly name: string; readonly topicId?: string },
): string => name || (requested.find((at) => at.topicId === topicId)?.topic ?? '')

export type WantedGroup = {
  groupId: string
  /** Null for all partitions with a committed offset. */
  partitions: readonly IdentifiedPartition[] | null
  memberId?: string | null
  memberEpoch?: number
}

export type CommittedPartition = TopicPartition & { result: Result<CommittedOffset> }

/**
 * The last version of OffsetFetch and OffsetCommit with topic names. Later ones have topic ids,
 * which not every broker knows.
 */
export const topicNamesMax = 9

export type OffsetToCommit = TopicPartition & {
  readonly offset: bigint
  readonly leaderEpoch?: number | null
  readonly metadata?: string
}

/** The topics of an OffsetCommit request. */
export const topicsToCommit = (offsets: Iterable<OffsetToCommit>) =>
  requestTopics(offsets, ({ partition, offset, leaderEpoch, metadata }) => ({
    partitionIndex: partition,
    committedOffset: offset,
    committedLeaderEpoch: leaderEpoch ?? -1,
    committedMetadata: metadata ?? '',
  }))

export async function fetchCommitted(
  connection: Connection,
  groups: readonly WantedGroup[],
  { requireStable }: { requireStable: boolean },
): Promise<Map<string, Result<CommittedPartition[]>>> {
  const hasIds = groups.every(({ partitions }) => partitions?.every(hasTopicId))
  const usable = hasIds ? {} : { highest: topicNamesMax }
  const version = connection.version(offsetFetch, usable)
  if (version === null) throw unsupportedVersion(offsetFetch, connection.supported, usable)
  // Until version 7 a request names one group (KIP-709).
  if (version < 8) {
    const results = await Promise.all(
      groups.map((group) => fetchOne(connection, group, { version, requireStable })),
    )
    return new Map(groups.map(({ groupId }, index) => [groupId, results[index]!]))
  }
  const response = await connection.call(
    offsetFetch,
    {
      groups: groups.map(({ groupId, partitions, memberId = null, memberEpoch = -1 }) => ({
        groupId,
        memberId,
        memberEpoch,
        topics: topicsOf(partitions),
      })),
      requireStable,
    },
    { version },
  )
  const wanted = new Map(groups.map((group) => [group.groupId, group]))
  return new Map(
    response.groups.map((group) => [group.groupId, toResult(wanted.get(group.groupId), group)]),
  )
}

/**
 * A group that doesn't exist has no offsets. Kafka says just that, and other brokers return an
 * error. For a member, the error stands: its group has been deleted.
 */
function toResult(
  wanted: WantedGroup | undefined,
  { errorCode, topics }: { errorCode: number; topics: readonly TopicInResponse[] },
): Result<CommittedPartition[]> {
  if (errorCode !== code('GROUP_ID_NOT_FOUND') || wanted === undefined || wanted.memberId) {
    return resultOf(errorCode, null, () => partitionsOf(topics, wanted?.partitions ?? []))
  }
  const result = done({ offset: -1n, leaderEpoch: null, metadata: '' })
  return done(
    (wanted.partitions ?? []).map(({ topic, partition }) => ({ topic, partition, result })),
  )
}

async function fetchOne(
  connection: Connection,
  { groupId, partitions }: WantedGroup,
  { version, requireStable }: { version: number; requireStable: boolean },
): Promise<Result<CommittedPartition[]>> {
  const response = await connection.call(
    offsetFetch,
    { groupId, topics: topicsOf(partitions), ...(version >= 7 ? { requireStable } : {}) },
    { version },
  )
  return toResult({ groupId, partitions }, response)
}

function topicsOf(partitions: readonly IdentifiedPartition[] | null) {
  if (partitions === null) return null
  return [...byTopic(partitions)].map(([name, list]) => ({
    name,
    topicId: list[0]!.topicId ?? zeroUuid,
    partitionIndexes: list.map(({ partition }) => partition),
  }))
}

type TopicInResponse =
  | ResponseOf<typeof offsetFetch>['topics'][number]
  | ResponseOf<typeof offsetFetch>['groups'][number]['topics'][number]

function partitionsOf(
  topics: readonly TopicInResponse[],
  requested: readonly IdentifiedPartition[],
): CommittedPartition[] {
  return topics.flatMap(({ partitions, ...names }) => {
    const topic = findTopicName(requested, names)
    return partitions.map((each) => ({
      topic,
      partition: each.partitionIndex,
      result: resultOf(each.errorCode, null, () => ({
        offset: each.committedOffset,
        leaderEpoch: each.committedLeaderEpoch < 0 ? null : each.committedLeaderEpoch,
        metadata: each.metadata ?? '',
      })),
    }))
  })
}
