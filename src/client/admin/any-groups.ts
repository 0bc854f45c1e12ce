/** Groups of every type, described in the same terms. */
import { groupBy } from '../../base/group-by.ts'
import { shareGroupDescribe } from '../../protocol/apis/share-group-describe.ts'
import { streamsGroupDescribe } from '../../protocol/apis/streams-group-describe.ts'
import type { Cluster } from '../cluster.ts'
import { done, type Result } from '../result.ts'
import type { Progress } from '../retry.ts'
import { requestAtCoordinators } from './at-coordinators.ts'
import {
  type DescribeAt,
  describeAtCoordinator,
  describeClassicGroups,
  type GroupDescription,
} from './describe-groups.ts'
import { describeShareAtCoordinator } from './share-groups.ts'
import {
  describeStreamsAtCoordinator,
  type StreamsGroupDescription,
  type StreamsMember,
  topicsReadBy,
} from './streams-groups.ts'
import type { TimeoutOption } from './topics.ts'

/** The types that a list or an earlier description gave. Null if the broker didn't say. */
export type GroupTypes = ReadonlyMap<string, string | null>

type Descriptions = Map<string, Result<GroupDescription>>

type DescribeOptions = TimeoutOption &
  Progress<string, GroupDescription> &
  Pick<DescribeAt, 'allowsAnyProtocol'> & { readonly types?: GroupTypes }

/** A group that does not exist has the result that `describeGroups` gives it. */
export function describeAnyGroups(
  cluster: Cluster,
  groupIds: readonly string[],
  { timeoutMs, allowsAnyProtocol = false, types, onResult, onRetry }: DescribeOptions = {},
): Promise<Descriptions> {
  const call = { callName: 'describeConsumerGroups', api: 'CONSUMER_GROUP_DESCRIBE', timeoutMs }
  return requestAtCoordinators(cluster, { ...call, onResult, onRetry }, groupIds, (at) =>
    describeByType({ ...at, allowsAnyProtocol }, types),
  )
}

/** A group of a known type is spared the requests for other types, which are bound to fail. */
async function describeByType(at: DescribeAt, types?: GroupTypes): Promise<Descriptions> {
  const describers = {
    classic: describeClassicGroups,
    share: describeShareAtCoordinator,
    streams: describeStreams,
  }
  const chooseDescriber = (id: string) =>
    describers[types?.get(id)?.toLowerCase() as keyof typeof describers] ?? describeAnyAtCoordinator
  const parts = [...groupBy(at.groupIds, chooseDescriber)].map(async ([describe, groupIds]) => {
    const results = await describe({ ...at, groupIds })
    // A group can change its type.
    const changed = groupIds.filter((id) => isMissing(results.get(id)))
    if (describe === describeAnyAtCoordinator || changed.length === 0) return [...results]
    return [...results, ...(await describeAnyAtCoordinator({ ...at, groupIds: changed }))]
  })
  return new Map((await Promise.all(parts)).flat())
}

const rareTypes = [
  [shareGroupDescribe, describeShareAtCoordinator],
  [streamsGroupDescribe, describeStreams],
] as const

/** Each request finds only groups of its own type, so the others are tried in turn. */
export async function describeAnyAtCoordinator(at: DescribeAt): Promise<Descriptions> {
  const results = await describeAtCoordinator(at)
  for (const [api, describe] of rareTypes) {
    const groupIds = at.groupIds.filter((id) => isMissing(results.get(id)))
    if (groupIds.length === 0 || at.connection.version(api) === null) continue
    for (const [id, result] of await describe({ ...at, groupIds })) {
      // A cluster on which the feature is off answers UNSUPPORTED_VERSION.
      const isOff = !result.ok && result.error.error === 'UNSUPPORTED_VERSION'
      if (!isOff && !isMissing(result)) results.set(id, result)
    }
  }
  return results
}

export const isMissing = (result: Result<GroupDescription> | undefined): boolean =>
  result === undefined ||
  (result.ok ? result.value.state === 'Dead' : result.error.error === 'GROUP_ID_NOT_FOUND')

/** The group exists, but reads a topic that the user may not describe. A deletion needs no more. */
export const hasDeniedTopic = (result: Result<GroupDescription>): boolean =>
  !result.ok && result.error.error === 'TOPIC_AUTHORIZATION_FAILED'

async function describeStreams(at: DescribeAt): Promise<Descriptions> {
  const described = await describeStreamsAtCoordinator(at)
  return new Map(
    [...described].map(([id, result]) => [id, result.ok ? done(asGroup(result.value)) : result]),
  )
}

/** A member has the partitions that its active tasks read. */
function asGroup(group: StreamsGroupDescription): GroupDescription {
  const { groupId, state, coordinator, groupEpoch, targetAssignmentEpoch } = group
  const topics = new Map(
    group.subtopologies.map((each) => [each.subtopologyId, topicsReadBy(each)]),
  )
  const partitionsOf = ({ activeTasks }: StreamsMember['assignment']) =>
    activeTasks.flatMap(({ subtopologyId, partitions }) =>
      (topics.get(subtopologyId) ?? []).flatMap((topic) =>
        partitions.map((partition) => ({ topic, partition })),
      ),
    )
  return {
    ...{ groupId, state, coordinator, groupEpoch, targetAssignmentEpoch },
    type: 'streams',
    protocolType: 'streams',
    assignor: '',
    members: group.members.map((member) => ({
      memberId: member.memberId,
      instanceId: member.instanceId,
      clientId: member.clientId,
      host: member.clientHost,
      assignment: partitionsOf(member.assignment),
      targetAssignment: partitionsOf(member.targetAssignment),
      memberEpoch: member.memberEpoch,
      upgraded: null,
    })),
  }
}
