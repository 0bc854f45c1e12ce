/** Reads, changes and deletes committed offsets, and deletes groups. */
import { deleteGroups as deleteGroupsApi } from '../../protocol/apis/delete-groups.ts'
import { offsetCommit } from '../../protocol/apis/offset-commit.ts'
import { offsetDelete } from '../../protocol/apis/offset-delete.ts'
import { errorName, ignoreKafkaError, isErrorIn, KafkaError } from '../../protocol/errors.ts'
import type { Connection } from '../../wire/connection.ts'
import type { Cluster } from '../cluster.ts'
import {
  type CommittedOffset,
  fetchCommitted,
  type OffsetToCommit,
  topicNamesMax,
  topicsToCommit,
} from '../committed.ts'
import { done, errorOf, failed, type Result, resultOf } from '../result.ts'
import type { Progress } from '../retry.ts'
import { partitionKey, requestTopics, type TopicPartition } from '../topic-partition.ts'
import { requestAtCoordinators } from './at-coordinators.ts'
import { sendListGroups } from './list-groups.ts'
import type { TimeoutOption } from './topics.ts'

export type GroupOffset = TopicPartition & { result: Result<CommittedOffset> }

/**
 * The committed offsets of each group, for the given partitions or for all (null). A partition
 * without a committed offset has the offset −1 if it was given, and is left out if all were
 * requested.
 */
export async function groupOffsets(
  cluster: Cluster,
  groups: ReadonlyMap<string, readonly TopicPartition[] | null>,
  { timeoutMs, onResult, onRetry }: TimeoutOption & Progress<string, GroupOffset[]> = {},
): Promise<Map<string, Result<GroupOffset[]>>> {
  const call = {
    callName: 'listConsumerGroupOffsets',
    api: 'OFFSET_FETCH',
    timeoutMs,
    retriable: ['pendingTransaction'] as const,
    onResult,
    onRetry,
  }
  return requestAtCoordinators(cluster, call, groups.keys(), ({ connection, groupIds }) =>
    fetchCommitted(
      connection,
      groupIds.map((groupId) => ({ groupId, partitions: groups.get(groupId)! })),
      { requireStable: false },
    ),
  )
}

/** Commits offsets for a group without members. */
export async function alterGroupOffsets(
  cluster: Cluster,
  groupId: string,
  offsets: readonly OffsetToCommit[],
  { timeoutMs }: TimeoutOption = {},
): Promise<Result<Map<OffsetToCommit, Result<null>>>> {
  const call = { callName: 'alterConsumerGroupOffsets', api: 'OFFSET_COMMIT', timeoutMs }
  const results = await requestAtCoordinators(cluster, call, [groupId], async ({ connection }) => {
    const response = await connection.call(
      offsetCommit,
      {
        groupId,
        generationIdOrMemberEpoch: -1,
        memberId: '',
        topics: topicsToCommit(offsets),
      },
      { highest: topicNamesMax },
    )
    return new Map([[groupId, perPartition(offsets, response.topics)]])
  })
  return results.get(groupId)!
}

export async function deleteGroupOffsets(
  cluster: Cluster,
  groupId: string,
  partitions: readonly TopicPartition[],
  { timeoutMs }: TimeoutOption = {},
): Promise<Result<Map<TopicPartition, Result<null>>>> {
  const call = { callName: 'deleteConsumerGroupOffsets', api: 'OFFSET_DELETE', timeoutMs }
  const results = await requestAtCoordinators(cluster, call, [groupId], async ({ connection }) => {
    const response = await connection.call(offsetDelete, {
      groupId,
      topics: requestTopics(partitions, ({ partition }) => ({ partitionIndex: partition })),
    })
    const whole = resultOf(response.errorCode, null, () => null)
    return new Map([[groupId, whole.ok ? perPartition(partitions, response.topics) : whole]])
  })
  return results.get(groupId)!
}

type PerPartition = {
  name: string
  partitions: readonly { partitionIndex: number; errorCode: number }[]
}[]

/** An error of the coordinator is the result of the whole group, so that the group is retried. */
function perPartition<P extends TopicPartition>(
  partitions: readonly P[],
  topics: PerPartition,
): Result<Map<P, Result<null>>> {
  const codes = new Map<string, number>()
  for (const topic of topics) {
    for (const { partitionIndex, errorCode } of topic.partitions) {
      const error = errorOf(errorCode)
      if (isErrorIn(error.error, 'coordinatorChange')) return failed(error)
      codes.set(partitionKey(topic.name, partitionIndex), errorCode)
    }
  }
  return done(
    new Map(
      partitions.map((each) => {
        const errorCode = codes.get(partitionKey(each.topic, each.partition)) ?? -1
        return [each, resultOf(errorCode, null, () => null)]
      }),
    ),
  )
}

/**
 * While a follower is dead, the coordinator times out, but the deletion takes effect later. The
 * retry then finds no group, which only counts as success if the coordinator has listed it before.
 */
export async function deleteGroups(
  cluster: Cluster,
  groupIds: readonly string[],
  { timeoutMs }: TimeoutOption = {},
): Promise<Map<string, Result<null>>> {
  const call = { callName: 'deleteConsumerGroups', api: 'DELETE_GROUPS', timeoutMs }
  const verifies = !cluster.settings.imitatesKafka
  const existed = new Set<string>()
  const timedOut = new Set<string>()

  async function noteExisting(connection: Connection): Promise<void> {
    const listed = await sendListGroups(connection).catch(ignoreKafkaError)
    for (const { groupId } of listed ?? []) existed.add(groupId)
  }

  function toResult(groupId: string, errorCode: number): Result<null> {
    const error = errorName(errorCode)
    if (error === 'COORDINATOR_NOT_AVAILABLE' && verifies) timedOut.add(groupId)
    if (error !== 'GROUP_ID_NOT_FOUND' || !timedOut.has(groupId)) {
      return resultOf(errorCode, null, () => null)
    }
    if (existed.has(groupId)) return done(null)
    return failed(new KafkaError(error, `group ${groupId} doesn't exist now`))
  }

  return requestAtCoordinators(cluster, call, groupIds, async ({ connection, groupIds: some }) => {
    // A broker answers in order, so the list costs no round trip.
    const [, { results }] = await Promise.all([
      verifies && noteExisting(connection),
      connection.call(deleteGroupsApi, { groupsNames: some }),
    ])
    return new Map(results.map(({ groupId, errorCode }) => [groupId, toResult(groupId, errorCode)]))
  })
}
