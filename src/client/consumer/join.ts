/**
 * One rebalance of the classic protocol: the member joins, computes the assignment if it is the
 * group's leader, and gets its partitions with SyncGroup.
 */
import { joinGroup } from '../../protocol/apis/join-group.ts'
import { syncGroup } from '../../protocol/apis/sync-group.ts'
import { code, KafkaError } from '../../protocol/errors.ts'
import {
  decodeAssignment,
  encodeAssignment,
  encodeSubscription,
  readSubscription,
} from '../../protocol/records/member-bytes.ts'
import type { ResponseOf } from '../../protocol/schema.ts'
import type { Connection } from '../../wire/connection.ts'
import type { Assignor, GroupMember, GroupTopics } from '../assignors/assignor.ts'
import type { Cluster } from '../cluster.ts'
import { ensureNone } from '../result.ts'
import { listByTopic, type TopicPartition } from '../topic-partition.ts'

export const protocolType = 'consumer'

export type Joining = {
  readonly groupId: string
  memberId: string
  readonly groupInstanceId: string | null
  readonly sessionTimeoutMs: number
  readonly rebalanceTimeoutMs: number
  /** How long this member lets the coordinator hold a request. */
  readonly waitMs: number
  readonly assignors: readonly Assignor[]
  readonly topics: readonly string[]
  readonly owned: readonly TopicPartition[]
  /** The last generation with this member. */
  readonly generation: number
  readonly rack: string
  readonly reason: string
}

export type Joined = {
  readonly generation: number
  readonly assignor: Assignor
  readonly isLeader: boolean
  readonly assignment: TopicPartition[]
  /** Empty unless the member is the leader, which rejoins when these numbers change. */
  readonly partitionCounts: ReadonlyMap<string, number>
}

/** The request may take longer than the rebalance: the coordinator's timeout must come first. */
const marginMs = 5000

export async function joinOnce(
  cluster: Cluster,
  connection: Connection,
  joining: Joining,
): Promise<Joined> {
  const response = await sendJoinGroup(connection, joining)
  const assignor = joining.assignors.find(({ name }) => name === response.protocolName)
  if (assignor === undefined) {
    throw new KafkaError(
      'INCONSISTENT_GROUP_PROTOCOL',
      `the group chose the assignor ${response.protocolName}, which this member did not offer`,
    )
  }
  const isLeader = response.leader === response.memberId
  const topics = isLeader ? await topicsOf(cluster, response.members) : null
  const assignments =
    topics === null || response.skipAssignment ? [] : assignmentsOf(response, assignor, topics)
  const assignment = await sync(connection, joining, response, assignments)
  const partitionCounts = topics?.partitionCounts ?? new Map()
  return { generation: response.generationId, assignor, isLeader, assignment, partitionCounts }
}

type JoinResponse = ResponseOf<typeof joinGroup>

async function sendJoinGroup(connection: Connection, joining: Joining): Promise<JoinResponse> {
  for (;;) {
    const response = await connection.call(
      joinGroup,
      {
        groupId: joining.groupId,
        sessionTimeoutMs: joining.sessionTimeoutMs,
        rebalanceTimeoutMs: joining.rebalanceTimeoutMs,
        memberId: joining.memberId,
        groupInstanceId: joining.groupInstanceId,
        protocolType,
        protocols: joining.assignors.map((assignor) => ({
          name: assignor.name,
          metadata: subscriptionFor(assignor, joining),
        })),
        reason: joining.reason,
      },
      { timeoutMs: joining.waitMs + marginMs, waitMs: joining.waitMs },
    )
    // The response to the first request only gives a member id (KIP-394).
    if (response.errorCode !== code('MEMBER_ID_REQUIRED')) {
      ensureNone(response.errorCode)
      joining.memberId = response.memberId
      return response
    }
    joining.memberId = response.memberId
  }
}

function subscriptionFor(assignor: Assignor, joining: Joining): Uint8Array {
  const { topics, owned, generation, rack } = joining
  return encodeSubscription({
    topics,
    userData: assignor.userData?.(owned, generation) ?? null,
    ownedPartitions: assignor.isCooperative ? listByTopic(owned) : [],
    generationId: generation,
    rackId: rack === '' ? null : rack,
  })
}

/** The subscribed topics that exist. The Metadata request may create the others. */
async function topicsOf(cluster: Cluster, members: JoinResponse['members']): Promise<GroupTopics> {
  const subscriptions = members.map(({ metadata }) => readSubscription(metadata))
  const names = [...new Set(subscriptions.flatMap((each) => each?.topics ?? []))]
  cluster.watch(names)
  await cluster.metadata(names, { on: await cluster.any() })
  const partitionCounts = new Map<string, number>()
  const racks = new Map<string, string[][]>()
  for (const name of names) {
    const partitions = cluster.cache.topics.get(name)?.partitions ?? []
    if (partitions.length === 0) continue
    partitionCounts.set(name, partitions.length)
    racks.set(
      name,
      partitions.map(({ replicas }) =>
        replicas.flatMap((id) => cluster.cache.brokers.get(id)?.rack ?? []),
      ),
    )
  }
  return { partitionCounts, racks }
}

function assignmentsOf(response: JoinResponse, assignor: Assignor, topics: GroupTopics) {
  const members = response.members.map(memberOf)
  return [...assignor.assign(topics, members)].map(([memberId, partitions]) => ({
    memberId,
    assignment: encodeAssignment({ assignedPartitions: listByTopic(partitions) }),
  }))
}

/** A member whose subscription cannot be read gets no partitions, and the others get theirs. */
function memberOf(member: JoinResponse['members'][number]): GroupMember {
  const subscription = readSubscription(member.metadata)
  return {
    memberId: member.memberId,
    groupInstanceId: member.groupInstanceId,
    topics: subscription?.topics ?? [],
    owned: flat(subscription?.ownedPartitions ?? []),
    generation: subscription?.generationId ?? -1,
    userData: subscription?.userData ?? null,
    rack: subscription?.rackId ?? null,
  }
}

async function sync(
  connection: Connection,
  joining: Joining,
  { generationId, memberId, protocolName }: JoinResponse,
  assignments: { memberId: string; assignment: Uint8Array }[],
): Promise<TopicPartition[]> {
  const response = await connection.call(
    syncGroup,
    {
      groupId: joining.groupId,
      generationId,
      memberId,
      groupInstanceId: joining.groupInstanceId,
      protocolType,
      protocolName,
      assignments,
    },
    { timeoutMs: joining.waitMs + marginMs, waitMs: joining.waitMs },
  )
  ensureNone(response.errorCode)
  return flat(decodeAssignment(response.assignment).assignedPartitions)
}

function flat(topics: readonly { topic: string; partitions: readonly number[] }[]) {
  return topics.flatMap(({ topic, partitions }) =>
    partitions.map((partition) => ({ topic, partition })),
  )
}
