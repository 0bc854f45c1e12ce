import type { FetchOffsetsEvent, OutcomeOf } from '../../groups/events.ts'
import type { Access } from '../../metadata/authorizer.ts'
import { offsetFetch } from '../../protocol/apis/offset-fetch.ts'
import { code } from '../../protocol/errors.ts'
import type { RequestOf } from '../../protocol/schema.ts'
import type { Broker } from '../broker.ts'
import { handler } from './handler.ts'
import { hasTopicIds, topicRef } from './requested-topic.ts'

type Group = RequestOf<typeof offsetFetch>['groups'][number]

/** Before this version, the response has errors for partitions but none for the group. */
const groupErrorSince = 2
const severalGroupsSince = 8

export default handler(offsetFetch, async (broker, request, { apiVersion, access }) => {
  const { requireStable } = request
  const options = { requireStable, apiVersion, access }
  if (apiVersion >= severalGroupsSince) {
    const groups = request.groups.map(async (group) => {
      const outcome = await visibleOffsets(broker, group, options)
      return { groupId: group.groupId, ...response(outcome) }
    })
    return { groups: await Promise.all(groups) }
  }
  const topics = request.topics?.map((each) => ({ ...each, topicId: '' })) ?? null
  const group = { groupId: request.groupId, memberId: null, memberEpoch: -1, topics }
  const outcome = await visibleOffsets(broker, group, options)
  if (apiVersion >= groupErrorSince || outcome.error === 'NONE') return response(outcome)
  return { topics: withErrorEverywhere(topics ?? [], code(outcome.error)) }
})

interface Options {
  readonly requireStable: boolean
  readonly apiVersion: number
  readonly access: Access | null
}

/** The client needs DESCRIBE on the group and on each topic. */
async function visibleOffsets(
  broker: Broker,
  group: Group,
  options: Options,
): Promise<OutcomeOf<FetchOffsetsEvent>> {
  const { access } = options
  if (access === null) return fetchOffsets(broker, group, options)
  if (!access.allows('DESCRIBE', 'GROUP', group.groupId)) {
    return { error: 'GROUP_AUTHORIZATION_FAILED', topics: [] }
  }
  const { error, topics } = await fetchOffsets(broker, group, options)
  const fetchesAll = group.topics === null
  const visible = topics.flatMap((topic) => {
    // An unknown topic id is no secret.
    if (topic.name === '' && hasTopicIds(options.apiVersion)) return topic
    if (access.allows('DESCRIBE', 'TOPIC', topic.name, { quiet: fetchesAll })) return topic
    return fetchesAll ? [] : { ...topic, partitions: topic.partitions.map(hidden) }
  })
  return { error, topics: visible }
}

const hidden = ({ partition }: { readonly partition: number }) => ({
  partition,
  offset: -1n,
  leaderEpoch: -1,
  metadata: '',
  error: 'TOPIC_AUTHORIZATION_FAILED' as const,
})

function fetchOffsets(
  { groups }: Broker,
  { groupId, memberId, memberEpoch, topics }: Group,
  { requireStable, apiVersion }: Options,
): Promise<OutcomeOf<FetchOffsetsEvent>> {
  return groups.request(groupId, {
    kind: 'fetch-offsets',
    memberId,
    memberEpoch,
    requireStable,
    byId: hasTopicIds(apiVersion),
    topics:
      topics?.map((each) => ({
        topic: topicRef(each, apiVersion),
        partitions: each.partitionIndexes,
      })) ?? null,
  })
}

const isRefused = ({ partitions: [first] }: OutcomeOf<FetchOffsetsEvent>['topics'][number]) =>
  first?.error === 'UNKNOWN_TOPIC_ID' || first?.error === 'TOPIC_AUTHORIZATION_FAILED'

function response({ error, topics }: OutcomeOf<FetchOffsetsEvent>) {
  return {
    errorCode: code(error),
    // As in Kafka, the topics that the coordinator never sees come last.
    topics: [...topics.filter((topic) => !isRefused(topic)), ...topics.filter(isRefused)].map(
      ({ name, topicId, partitions }) => ({
        name,
        topicId,
        partitions: partitions.map((each) => ({
          partitionIndex: each.partition,
          committedOffset: each.offset,
          committedLeaderEpoch: each.leaderEpoch,
          metadata: each.metadata,
          errorCode: code(each.error),
        })),
      }),
    ),
  }
}

const withErrorEverywhere = (
  topics: readonly { name: string; partitionIndexes: number[] }[],
  error: number,
) =>
  topics.map(({ name, partitionIndexes }) => ({
    name,
    partitions: partitionIndexes.map((partitionIndex) => ({
      partitionIndex,
      committedOffset: -1n,
      committedLeaderEpoch: -1,
      metadata: '',
      errorCode: error,
    })),
  }))
