import { compareText } from '../../base/compare-names.ts'
import { zeroUuid } from '../../base/uuid.ts'
import type { Access } from '../../metadata/authorizer.ts'
import type { PartitionImage } from '../../metadata/image.ts'
import { describeTopicPartitions } from '../../protocol/apis/describe-topic-partitions.ts'
import { code, type ErrorName } from '../../protocol/errors.ts'
import { isInternalTopic, topicNameFault } from '../../protocol/names.ts'
import type { RequestOf, SentResponseOf } from '../../protocol/schema.ts'
import { notRequested, topicOperations } from './authorized-operations.ts'
import { handler } from './handler.ts'
import { offlineReplicas } from './offline-replicas.ts'

type Request = RequestOf<typeof describeTopicPartitions>
type Response = SentResponseOf<typeof describeTopicPartitions>
type Topic = Response['topics'][number]

/** Returns one page, sorted by topic name. The cursor is the start of the next one (KIP-966). */
export default handler(describeTopicPartitions, (broker, request, call) => {
  const { topicsByName } = broker.image
  const requested = [...new Set(request.topics.map(({ name }) => name))]
  const fetchesAll = requested.length === 0
  if (!isCursorValid(request)) return { topics: requested.map(refused), nextCursor: null }
  const from = request.cursor?.topicName ?? ''
  const { access } = call
  const isVisible = (name: string) =>
    access?.allows('DESCRIBE', 'TOPIC', name, { quiet: fetchesAll }) ?? true
  const all = fetchesAll ? [...topicsByName.keys()] : requested
  const left = all.filter((name) => name >= from)
  const names = left.filter(isVisible).sort(compareText)
  // A topic that the client may not see has this error, whether it exists or not.
  const hidden = fetchesAll ? [] : left.filter((name) => !isVisible(name)).map(unauthorized)
  const page = (found: Topic[], topicName: string | null, partitionIndex: number): Response => ({
    topics: [...found.map((topic) => withOperations(topic, access)), ...hidden],
    nextCursor: topicName === null ? null : { topicName, partitionIndex },
  })
  const limit = broker.settings.get('max.request.partition.size.limit')
  let room = Math.max(1, Math.min(request.responsePartitionLimit, limit))
  const alive = new Set(broker.aliveBrokers(call.listener).map(({ id }) => id))
  const topics: Topic[] = []
  for (const name of names) {
    const topic = topicsByName.get(name)
    if (topic === undefined) {
      // The topic may have been deleted between two pages.
      if (fetchesAll) continue
      if (room === 0) return page(topics, name, 0)
      topics.push(missing(name))
      continue
    }
    if (room === 0) return page(topics, name, 0)
    const start = name === request.cursor?.topicName ? request.cursor.partitionIndex : 0
    const end = Math.min(topic.partitions.length, start + room)
    const partitions = topic.partitions.slice(start, end).map((partition, index) => ({
      ...describe(partition, start + index, alive),
      offlineReplicas: offlineReplicas(broker.image, partition, alive),
    }))
    topics.push({
      errorCode: 0,
      name,
      topicId: topic.id,
      isInternal: isInternalTopic(name),
      partitions,
      topicAuthorizedOperations: topicOperations,
    })
    room -= partitions.length
    if (end < topic.partitions.length) return page(topics, name, end)
  }
  return page(topics, null, 0)
})

/** The cursor must name one of the requested topics. */
function isCursorValid({ topics, cursor }: Request): boolean {
  if (cursor === null) return true
  if (cursor.partitionIndex < 0) return false
  return topics.length === 0 || topics.some(({ name }) => name === cursor.topicName)
}

const withError = (error: ErrorName) => (name: string) => ({
  ...nothing(name, error),
  isInternal: false,
  topicAuthorizedOperations: notRequested,
})

const refused = withError('INVALID_REQUEST')
const unauthorized = withError('TOPIC_AUTHORIZATION_FAILED')

const withOperations = (topic: Topic, access: Access | null): Topic =>
  access
    ? { ...topic, topicAuthorizedOperations: access.authorizedOperations('TOPIC', topic.name!) }
    : topic

const missing = (name: string): Topic =>
  nothing(
    name,
    topicNameFault(name) === null ? 'UNKNOWN_TOPIC_OR_PARTITION' : 'INVALID_TOPIC_EXCEPTION',
  )

const nothing = (name: string, error: ErrorName): Topic => ({
  errorCode: code(error),
  name,
  topicId: zeroUuid,
  isInternal: isInternalTopic(name),
  partitions: [],
  topicAuthorizedOperations: topicOperations,
})

function describe(
  partition: PartitionImage,
  partitionIndex: number,
  alive: ReadonlySet<number>,
): Omit<Topic['partitions'][number], 'offlineReplicas'> {
  const hasLeader = alive.has(partition.leader)
  return {
    // Unlike in Metadata, a partition without a leader is no error here.
    errorCode: 0,
    partitionIndex,
    leaderId: hasLeader ? partition.leader : -1,
    leaderEpoch: partition.leaderEpoch,
    replicaNodes: partition.replicas,
    isrNodes: partition.isr,
    // Not null, because the Java client fails on null.
    eligibleLeaderReplicas: partition.elr,
    lastKnownElr: partition.lastKnownElr,
  }
}
