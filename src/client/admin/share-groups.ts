/** Describes share groups (KIP-932), and reads, changes and deletes their start offsets. */

import { alterShareGroupOffsets as alterApi } from '../../protocol/apis/alter-share-group-offsets.ts'
import { deleteShareGroupOffsets as deleteApi } from '../../protocol/apis/delete-share-group-offsets.ts'
import { describeShareGroupOffsets as describeOffsetsApi } from '../../protocol/apis/describe-share-group-offsets.ts'
import { shareGroupDescribe } from '../../protocol/apis/share-group-describe.ts'
import type { ResponseOf } from '../../protocol/schema.ts'
import type { Cluster } from '../cluster.ts'
import { type Result, resultOf } from '../result.ts'
import type { Progress } from '../retry.ts'
import { byTopic, partitionKey, type TopicPartition } from '../topic-partition.ts'
import { NotYet } from '../unavailable.ts'
import { type AtCoordinator, requestAtCoordinators } from './at-coordinators.ts'
import { type GroupDescription, partitionsOf } from './describe-groups.ts'
import { awaitsFailover, sendUnlessFenced } from './share-failover.ts'
import type { TimeoutOption } from './topics.ts'

export async function describeShareGroups(
  cluster: Cluster,
  groupIds: readonly string[],
  { timeoutMs }: TimeoutOption = {},
): Promise<Map<string, Result<GroupDescription>>> {
  const call = { callName: 'describeShareGroups', api: 'SHARE_GROUP_DESCRIBE', timeoutMs }
  return requestAtCoordinators(cluster, call, groupIds, describeShareAtCoordinator)
}

export async function describeShareAtCoordinator(
  at: Omit<AtCoordinator, 'attempt'>,
): Promise<Map<string, Result<GroupDescription>>> {
  const response = await at.connection.call(shareGroupDescribe, {
    groupIds: at.groupIds,
    includeAuthorizedOperations: false,
  })
  return new Map(
    response.groups.map((group) => [
      group.groupId,
      resultOf(group.errorCode, group.errorMessage, () => ({
        groupId: group.groupId,
        type: 'share' as const,
        state: group.groupState,
        protocolType: 'share',
        assignor: group.assignorName,
        coordinator: at.coordinator,
        members: group.members.map((member) => ({
          memberId: member.memberId,
          instanceId: null,
          clientId: member.clientId,
          host: member.clientHost,
          assignment: partitionsOf(member.assignment),
          targetAssignment: null,
          memberEpoch: member.memberEpoch,
          upgraded: null,
        })),
        groupEpoch: group.groupEpoch,
        targetAssignmentEpoch: group.assignmentEpoch,
      })),
    ]),
  )
}

export type ShareOffset = TopicPartition & {
  /**
   * The first offset that is not done, as last stored. Null until a member has acknowledged a
   * record.
   */
  readonly startOffset: bigint | null
  readonly leaderEpoch: number | null
  /** The number of records that are not done. Null also from brokers that do not count them. */
  readonly lag: bigint | null
  readonly hasFailed?: boolean
}

/**
 * The start offsets of all partitions that each group has. Those with an error are left out, or
 * with `needsAll` their error is that of the group.
 */
export async function shareGroupOffsets(
  cluster: Cluster,
  groupIds: readonly string[],
  {
    timeoutMs,
    needsAll = false,
    keepsFailed = false,
    onResult,
    onRetry,
  }: TimeoutOption & OnErrors & Progress<string, ShareOffset[]> = {},
): Promise<Map<string, Result<ShareOffset[]>>> {
  const call = { callName: 'listShareGroupOffsets', api: 'DESCRIBE_SHARE_GROUP_OFFSETS', timeoutMs }
  const { host, retryBackoffMaxMs } = cluster.settings
  return requestAtCoordinators(cluster, { ...call, onResult, onRetry }, groupIds, async (at) => {
    const groups = at.groupIds.map((groupId) => ({ groupId, topics: null }))
    const deadline = host.clock.monotonic() + at.attempt.leftMs
    const send = () => at.connection.call(describeOffsetsApi, { groups })
    const response = await sendUnlessFenced(cluster, at, send)
    // A part of the answer is better than a timeout.
    const hasTime = host.clock.monotonic() < deadline - 2 * retryBackoffMaxMs
    if (hasTime && (await awaitsFailover(cluster, call, at, listPartitions(response)))) {
      throw new NotYet('a broker that holds share state is failing over')
    }
    return toShareOffsets(response, { needsAll, keepsFailed })
  })
}

/** `keepsFailed`: a partition with an error is listed with `hasFailed`. */
type OnErrors = { readonly needsAll?: boolean; readonly keepsFailed?: boolean }

type OffsetsResponse = ResponseOf<typeof describeOffsetsApi>

const listPartitions = ({ groups }: OffsetsResponse) =>
  groups
    .flatMap(({ topics }) => topics)
    .flatMap(({ topicName: topic, partitions }) =>
      partitions.map(({ partitionIndex: partition, errorCode }) => ({
        topic,
        partition,
        errorCode,
      })),
    )

function toShareOffsets(
  response: OffsetsResponse,
  { needsAll, keepsFailed }: OnErrors,
): Map<string, Result<ShareOffset[]>> {
  return new Map(
    response.groups.map((group) => {
      const parts = needsAll ? group.topics.flatMap(({ partitions }) => partitions) : []
      const { errorCode, errorMessage } =
        [group, ...parts].find((each) => each.errorCode !== 0) ?? group
      const result = resultOf(errorCode, errorMessage, () =>
        group.topics.flatMap(({ topicName, partitions }) =>
          partitions
            .filter(({ errorCode }) => errorCode === 0 || keepsFailed)
            .map((each) => ({
              ...shareOffset(topicName, each),
              ...(each.errorCode !== 0 && { hasFailed: true }),
            })),
        ),
      )
      return [group.groupId, result]
    }),
  )
}

function shareOffset(
  topic: string,
  at: { partitionIndex: number; startOffset: bigint; leaderEpoch: number; lag: bigint },
): ShareOffset {
  const isKnown = at.startOffset >= 0n
  return {
    topic,
    partition: at.partitionIndex,
    startOffset: isKnown ? at.startOffset : null,
    leaderEpoch: isKnown && at.leaderEpoch >= 0 ? at.leaderEpoch : null,
    lag: isKnown && at.lag >= 0n ? at.lag : null,
  }
}

/**
 * Lets a group without members begin at these offsets, and forgets what it has acknowledged in the
 * partitions. Creates the group if there is none.
 */
export async function alterShareGroupOffsets<
  P extends TopicPartition & { readonly offset: bigint },
>(
  cluster: Cluster,
  groupId: string,
  offsets: readonly P[],
  { timeoutMs }: TimeoutOption = {},
): Promise<Result<Map<P, Result<null>>>> {
  const call = { callName: 'alterShareGroupOffsets', api: 'ALTER_SHARE_GROUP_OFFSETS', timeoutMs }
  const results = await requestAtCoordinators(cluster, call, [groupId], async ({ connection }) => {
    const { errorCode, errorMessage, responses } = await connection.call(alterApi, {
      groupId,
      topics: [...byTopic(offsets)].map(([topicName, list]) => ({
        topicName,
        partitions: list.map(({ partition, offset }) => ({
          partitionIndex: partition,
          startOffset: offset,
        })),
      })),
    })
    const answers = new Map(
      responses.flatMap(({ topicName, partitions }) =>
        partitions.map((each) => [partitionKey(topicName, each.partitionIndex), each]),
      ),
    )
    const each = (): Map<P, Result<null>> =>
      new Map(
        offsets.map((at) => {
          const answer = answers.get(partitionKey(at.topic, at.partition))
          return [at, resultOf(answer?.errorCode ?? -1, answer?.errorMessage, () => null)]
        }),
      )
    return new Map([[groupId, resultOf(errorCode, errorMessage, each)]])
  })
  return results.get(groupId)!
}

/**
 * Forgets what a group without members has read of these topics. Its next member begins where
 * `share.auto.offset.reset` says.
 */
export async function deleteShareGroupOffsets(
  cluster: Cluster,
  groupId: string,
  topics: readonly string[],
  { timeoutMs }: TimeoutOption = {},
): Promise<Result<Map<string, Result<null>>>> {
  const call = { callName: 'deleteShareGroupOffsets', api: 'DELETE_SHARE_GROUP_OFFSETS', timeoutMs }
  const results = await requestAtCoordinators(cluster, call, [groupId], async ({ connection }) => {
    const { errorCode, errorMessage, responses } = await connection.call(deleteApi, {
      groupId,
      topics: topics.map((topicName) => ({ topicName })),
    })
    const each = (): Map<string, Result<null>> =>
      new Map(
        topics.map((topic) => {
          const answer = responses.find(({ topicName }) => topicName === topic)
          return [topic, resultOf(answer?.errorCode ?? -1, answer?.errorMessage, () => null)]
        }),
      )
    return new Map([[groupId, resultOf(errorCode, errorMessage, each)]])
  })
  return results.get(groupId)!
}
