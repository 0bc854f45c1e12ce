/** Consumer groups of both protocols, described in the same terms. */
import { consumerGroupDescribe } from '../../protocol/apis/consumer-group-describe.ts'
import { describeGroups as describeGroupsApi } from '../../protocol/apis/describe-groups.ts'
import { KafkaError } from '../../protocol/errors.ts'
import { readAssignment, readSubscription } from '../../protocol/records/member-bytes.ts'
import type { ResponseOf } from '../../protocol/schema.ts'
import type { Cluster } from '../cluster.ts'
import type { BrokerMetadata } from '../metadata-cache.ts'
import { done, failed, type Result, resultOf } from '../result.ts'
import type { TopicPartition } from '../topic-partition.ts'
import { type AtCoordinator, requestAtCoordinators } from './at-coordinators.ts'
import type { TimeoutOption } from './topics.ts'

export type MemberDescription = {
  memberId: string
  instanceId: string | null
  clientId: string
  /** As the broker sends it, usually with a `/` before it. */
  host: string
  assignment: TopicPartition[]
  /** The topics that a member of a consumer group has subscribed to by name, if the broker says. */
  subscription?: readonly string[]
  /** From here on null if the group's protocol has none. */
  targetAssignment: TopicPartition[] | null
  memberEpoch: number | null
  /** False for a member of a consumer group that still uses the classic protocol. */
  upgraded: boolean | null
}

export type GroupDescription = {
  groupId: string
  type: 'classic' | 'consumer' | 'share' | 'streams'
  state: string
  protocolType: string
  /** Empty if the group has none yet. */
  assignor: string
  coordinator: BrokerMetadata
  members: MemberDescription[]
  groupEpoch: number | null
  targetAssignmentEpoch: number | null
}

/**
 * Describes groups of the protocol of KIP-848 first, and then the others as classic groups. A group
 * that does not exist gets GROUP_ID_NOT_FOUND, or the state `Dead` from brokers before Kafka 4.0.
 */
export async function describeGroups(
  cluster: Cluster,
  groupIds: readonly string[],
  { timeoutMs }: TimeoutOption = {},
): Promise<Map<string, Result<GroupDescription>>> {
  const call = {
    callName: 'describeConsumerGroups',
    api: 'CONSUMER_GROUP_DESCRIBE',
    timeoutMs,
  }
  return requestAtCoordinators(cluster, call, groupIds, describeAtCoordinator)
}

export type DescribeAt = Omit<AtCoordinator, 'attempt'> & {
  /** Also describes classic groups that aren't consumers, such as Kafka Connect's. */
  readonly allowsAnyProtocol?: boolean
}

/** Describes groups of one coordinator. */
export async function describeAtCoordinator(
  at: DescribeAt,
): Promise<Map<string, Result<GroupDescription>>> {
  const results = await describeConsumerGroups(at)
  const rest = at.groupIds.filter((groupId) => mayBeClassic(results.get(groupId)))
  if (rest.length === 0) return results
  const classic = await describeClassicGroups({ ...at, groupIds: rest })
  // If neither request finds the group, the first error is the result.
  const found = [...classic].filter(
    ([id, result]) => !(isMissing(result) && isMissing(results.get(id))),
  )
  return new Map([...results, ...found])
}

function mayBeClassic(result: Result<GroupDescription> | undefined): boolean {
  if (result === undefined) return true
  if (result.ok) return false
  return result.error.error === 'GROUP_ID_NOT_FOUND' || result.error.error === 'UNSUPPORTED_VERSION'
}

const isMissing = (result: Result<GroupDescription> | undefined) =>
  result?.ok === false && result.error.error === 'GROUP_ID_NOT_FOUND'

async function describeConsumerGroups({
  connection,
  coordinator,
  groupIds,
}: Omit<AtCoordinator, 'attempt'>): Promise<Map<string, Result<GroupDescription>>> {
  if (connection.version(consumerGroupDescribe) === null) return new Map()
  const response = await connection.call(consumerGroupDescribe, {
    groupIds,
    includeAuthorizedOperations: false,
  })
  return new Map(
    response.groups.map((group) => [
      group.groupId,
      resultOf(group.errorCode, group.errorMessage, () => ({
        groupId: group.groupId,
        type: 'consumer' as const,
        state: group.groupState,
        protocolType: 'consumer',
        assignor: group.assignorName,
        coordinator,
        members: group.members.map((member) => ({
          memberId: member.memberId,
          instanceId: member.instanceId,
          clientId: member.clientId,
          host: member.clientHost,
          assignment: partitionsOf(member.assignment),
          subscription: member.subscribedTopicNames,
          targetAssignment: partitionsOf(member.targetAssignment),
          memberEpoch: member.memberEpoch,
          upgraded: member.memberType === -1 ? null : member.memberType === 1,
        })),
        groupEpoch: group.groupEpoch,
        targetAssignmentEpoch: group.assignmentEpoch,
      })),
    ]),
  )
}

export function partitionsOf(assignment: {
  topicPartitions: readonly { topicName: string; partitions: readonly number[] }[]
}): TopicPartition[] {
  return assignment.topicPartitions.flatMap(({ topicName, partitions }) =>
    partitions.map((partition) => ({ topic: topicName, partition })),
  )
}

export async function describeClassicGroups(
  at: DescribeAt,
): Promise<Map<string, Result<GroupDescription>>> {
  const response = await at.connection.call(describeGroupsApi, { groups: at.groupIds })
  return new Map(response.groups.map((group) => [group.groupId, described(group, at)]))
}

type ClassicGroup = ResponseOf<typeof describeGroupsApi>['groups'][number]

const consumerProtocolType = 'consumer'

function described(
  group: ClassicGroup,
  { coordinator, allowsAnyProtocol }: DescribeAt,
): Result<GroupDescription> {
  const result = resultOf(group.errorCode, group.errorMessage, () => null)
  if (!result.ok) return result
  const { groupId, protocolType } = group
  if (!allowsAnyProtocol && protocolType !== consumerProtocolType && protocolType !== '') {
    const message = `GroupId ${groupId} is not a consumer group (${protocolType}).`
    return failed(new KafkaError('INVALID_REQUEST', message))
  }
  return done({
    groupId,
    type: 'classic',
    state: group.groupState,
    protocolType,
    assignor: group.protocolData,
    coordinator,
    members: group.members.map(classicMember),
    groupEpoch: null,
    targetAssignmentEpoch: null,
  })
}

function classicMember(member: ClassicGroup['members'][number]): MemberDescription {
  return {
    memberId: member.memberId,
    instanceId: member.groupInstanceId,
    clientId: member.clientId,
    host: member.clientHost,
    // Another client may have encoded the assignment in its own way. Its group still has offsets.
    assignment: (readAssignment(member.memberAssignment)?.assignedPartitions ?? []).flatMap(
      ({ topic, partitions }) => partitions.map((partition) => ({ topic, partition })),
    ),
    subscription: readSubscription(member.memberMetadata)?.topics ?? [],
    targetAssignment: null,
    memberEpoch: null,
    upgraded: null,
  }
}
