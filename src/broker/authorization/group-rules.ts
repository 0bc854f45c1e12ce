/** Who may see and join groups, and commit their offsets. */
import { clusterResource } from '../../protocol/acls.ts'
import type { consumerGroupDescribe } from '../../protocol/apis/consumer-group-describe.ts'
import type { consumerGroupHeartbeat } from '../../protocol/apis/consumer-group-heartbeat.ts'
import type { describeGroups } from '../../protocol/apis/describe-groups.ts'
import { findCoordinator } from '../../protocol/apis/find-coordinator.ts'
import type { listGroups } from '../../protocol/apis/list-groups.ts'
import type { offsetCommit } from '../../protocol/apis/offset-commit.ts'
import type { shareGroupDescribe } from '../../protocol/apis/share-group-describe.ts'
import type { shareGroupHeartbeat } from '../../protocol/apis/share-group-heartbeat.ts'
import type { txnOffsetCommit } from '../../protocol/apis/txn-offset-commit.ts'
import { code, type ErrorName } from '../../protocol/errors.ts'
import type { SentResponseOf } from '../../protocol/schema.ts'
import { notRequested } from '../handlers/authorized-operations.ts'
import { findKeyType, noCoordinator } from '../handlers/find-coordinator.ts'
import { hasTopicIds, requestedTopic } from '../handlers/requested-topic.ts'
import {
  type Asked,
  atTop,
  errorFor,
  everywhere,
  filtered,
  forEach,
  inOrder,
  needs,
  type Rule,
  unlessAllowed,
  type Verdict,
} from './rule.ts'

const severalKeysSince = 4

/** DESCRIBE on the group or the transactional ID. Only brokers look for share coordinators. */
function findKeyError(
  key: string,
  { request, access, apiVersion }: Asked<typeof findCoordinator>,
): ErrorName | null {
  const type = findKeyType(request.keyType, apiVersion)
  if (type === undefined) return 'INVALID_REQUEST'
  if (type === 'SHARE') {
    return access.allows('CLUSTER_ACTION', 'CLUSTER', clusterResource) ? null : errorFor.CLUSTER
  }
  return access.allows('DESCRIBE', type, key) ? null : errorFor[type]
}

const mayFindCoordinators = forEach(
  findCoordinator,
  { list: 'coordinatorKeys', results: 'coordinators', position: 'in-place' },
  {
    errorOf: findKeyError,
    refused: (key, error) => ({
      ...noCoordinator(error),
      key,
      ...(error !== 'INVALID_REQUEST' && { errorMessage: '' }),
    }),
  },
)

export function mayFindCoordinator(
  asked: Asked<typeof findCoordinator>,
): Verdict<typeof findCoordinator> {
  if (asked.apiVersion >= severalKeysSince) return mayFindCoordinators(asked)
  const error = findKeyError(asked.request.key, asked)
  return error === null ? null : { refused: noCoordinator(error) }
}

type Heartbeat = typeof consumerGroupHeartbeat | typeof shareGroupHeartbeat

/** READ on the group, and DESCRIBE on all topics of the subscription. */
export const mayJoinGroup = (api: Heartbeat): Rule<Heartbeat> =>
  inOrder<Heartbeat>(
    needs('READ', 'GROUP', ({ groupId }) => groupId, atTop(api)),
    ({ request, access }) => {
      const names = request.subscribedTopicNames ?? []
      const isAllowed = names.every((name) => access.allows('DESCRIBE', 'TOPIC', name))
      const errorCode = code('TOPIC_AUTHORIZATION_FAILED')
      return isAllowed ? null : { refused: atTop(api)(request, errorCode) }
    },
  )

/** READ on the group and on each topic. An unknown topic id is no secret. */
export const mayCommitOffsets = <A extends typeof offsetCommit | typeof txnOffsetCommit>(
  api: A,
): Rule<A> =>
  // The two APIs have the same fields for the group and its topics.
  mayCommit(api as typeof offsetCommit) as unknown as Rule<A>

const mayCommit = (api: typeof offsetCommit): Rule<typeof offsetCommit> =>
  inOrder(
    needs('READ', 'GROUP', ({ groupId }) => groupId, everywhere(api)),
    forEach(
      api,
      { list: 'topics', results: 'topics', position: 'first' },
      {
        errorOf: (topic, { access, image, apiVersion }) => {
          const name = requestedTopic(image, topic, hasTopicIds(apiVersion, api))
          if (name === null) return 'UNKNOWN_TOPIC_ID'
          return access.allows('READ', 'TOPIC', name) ? null : 'TOPIC_AUTHORIZATION_FAILED'
        },
        refused: ({ name, topicId, partitions }, error) => ({
          name,
          topicId,
          partitions: partitions.map(({ partitionIndex }) => ({
            partitionIndex,
            errorCode: code(error),
          })),
        }),
      },
    ),
  )

/** DESCRIBE on the cluster shows all groups, even those that a DENY hides. */
export function visibleGroups(
  response: SentResponseOf<typeof listGroups>,
  { access }: Asked<typeof listGroups>,
): SentResponseOf<typeof listGroups> {
  const quiet = { quiet: true }
  if (access.allows('DESCRIBE', 'CLUSTER', clusterResource, quiet)) return response
  const groups = response.groups.filter(({ groupId }) =>
    access.allows('DESCRIBE', 'GROUP', groupId, quiet),
  )
  return { ...response, groups }
}

type DescribedGroup = {
  readonly groupId: string
  readonly authorizedOperations?: number | undefined
}

export const withOperations = <G extends DescribedGroup>(
  group: G,
  { access }: Pick<Asked<unknown>, 'access'>,
): G =>
  (group.authorizedOperations ?? notRequested) === notRequested
    ? group
    : { ...group, authorizedOperations: access.authorizedOperations('GROUP', group.groupId) }

export const withGroupOperations = (
  response: SentResponseOf<typeof describeGroups>,
  asked: Asked<typeof describeGroups>,
): SentResponseOf<typeof describeGroups> => ({
  ...response,
  groups: response.groups.map((group) => withOperations(group, asked)),
})

type ConsumerGroup = SentResponseOf<typeof consumerGroupDescribe>['groups'][number]

const emptyGroup = {
  groupState: '',
  groupEpoch: 0,
  assignmentEpoch: 0,
  assignorName: '',
  members: [],
}

/** DESCRIBE on each group and on all topics that are assigned to its members. */
export const mayDescribeGroups = (
  api: typeof consumerGroupDescribe | typeof shareGroupDescribe,
): Rule<typeof consumerGroupDescribe> =>
  filtered<typeof consumerGroupDescribe>(
    (response, asked) => ({
      ...response,
      groups: response.groups.map((group) =>
        isVisible(group, asked)
          ? withOperations(group, asked)
          : {
              ...emptyGroup,
              groupId: group.groupId,
              errorCode: code('TOPIC_AUTHORIZATION_FAILED'),
              errorMessage:
                'The group has described topic(s) that the client is not authorized to describe.',
            },
      ),
    }),
    forEach(
      // The response for share groups has a subset of the fields.
      api as typeof consumerGroupDescribe,
      { list: 'groupIds', results: 'groups', position: 'first' },
      {
        errorOf: unlessAllowed('DESCRIBE', 'GROUP', (groupId) => groupId),
        refused: (groupId, error) => ({ ...emptyGroup, groupId, errorCode: code(error) }),
      },
    ),
  )

const isVisible = (
  { members }: ConsumerGroup,
  { access }: Pick<Asked<unknown>, 'access'>,
): boolean =>
  members.every(({ assignment, targetAssignment }) =>
    [...assignment.topicPartitions, ...(targetAssignment?.topicPartitions ?? [])].every(
      ({ topicName }) => access.allows('DESCRIBE', 'TOPIC', topicName),
    ),
  )
