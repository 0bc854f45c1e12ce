/** Describes streams groups (KIP-1071). Their offsets are those of any consumer group. */
import { streamsGroupDescribe } from '../../protocol/apis/streams-group-describe.ts'
import type { ResponseOf } from '../../protocol/schema.ts'
import type { Cluster } from '../cluster.ts'
import type { BrokerMetadata } from '../metadata-cache.ts'
import { type Result, resultOf } from '../result.ts'
import { type AtCoordinator, requestAtCoordinators } from './at-coordinators.ts'
import type { TimeoutOption } from './topics.ts'

type DescribedGroup = ResponseOf<typeof streamsGroupDescribe>['groups'][number]

export type StreamsMember = DescribedGroup['members'][number]
export type Subtopology = NonNullable<
  NonNullable<DescribedGroup['topology']>['subtopologies']
>[number]

export type TopologyDescription = NonNullable<DescribedGroup['topologyDescription']>

export type StreamsGroupDescription = Pick<
  DescribedGroup,
  'topologyDescription' | 'topologyDescriptionStatus'
> & {
  readonly groupId: string
  readonly state: string
  readonly coordinator: BrokerMetadata
  readonly groupEpoch: number
  readonly targetAssignmentEpoch: number
  /** Null until a member has sent its topology. */
  readonly topologyEpoch: number | null
  /** Empty while the topology or its source topics are missing. */
  readonly subtopologies: readonly Subtopology[]
  readonly members: readonly StreamsMember[]
}

export async function describeStreamsGroups(
  cluster: Cluster,
  groupIds: readonly string[],
  { timeoutMs, includeTopology }: TimeoutOption & { includeTopology?: boolean } = {},
): Promise<Map<string, Result<StreamsGroupDescription>>> {
  const call = { callName: 'describeStreamsGroups', api: 'STREAMS_GROUP_DESCRIBE', timeoutMs }
  return requestAtCoordinators(cluster, call, groupIds, (at) =>
    describeStreamsAtCoordinator(at, includeTopology),
  )
}

export async function describeStreamsAtCoordinator(
  at: Omit<AtCoordinator, 'attempt'>,
  includeTopologyDescription = false,
): Promise<Map<string, Result<StreamsGroupDescription>>> {
  const response = await at.connection.call(streamsGroupDescribe, {
    groupIds: at.groupIds,
    includeAuthorizedOperations: false,
    includeTopologyDescription,
  })
  return new Map(
    response.groups.map((group) => [
      group.groupId,
      resultOf(group.errorCode, group.errorMessage, () => ({
        groupId: group.groupId,
        state: group.groupState,
        coordinator: at.coordinator,
        groupEpoch: group.groupEpoch,
        targetAssignmentEpoch: group.assignmentEpoch,
        topologyEpoch: group.topology?.epoch ?? null,
        subtopologies: group.topology?.subtopologies ?? [],
        members: group.members,
        topologyDescription: group.topologyDescription,
        topologyDescriptionStatus: group.topologyDescriptionStatus,
      })),
    ]),
  )
}

/** The topics that a subtopology reads. Its task N reads partition N of each of them. */
export function topicsReadBy({ sourceTopics, repartitionSourceTopics }: Subtopology): string[] {
  return [...sourceTopics, ...repartitionSourceTopics.map(({ name }) => name)]
}
