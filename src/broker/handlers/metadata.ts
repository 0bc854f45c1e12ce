import { zeroUuid } from '../../base/uuid.ts'
import type { MetadataImage, PartitionImage, TopicImage } from '../../metadata/image.ts'
import { metadata } from '../../protocol/apis/metadata.ts'
import { code, type ErrorName } from '../../protocol/errors.ts'
import { isInternalTopic, topicNameFault } from '../../protocol/names.ts'
import type { RequestOf, SentResponseOf } from '../../protocol/schema.ts'
import { inListedOrder } from '../../protocol/topic-order.ts'
import type { Broker } from '../broker.ts'
import { awaitNewLeaders, reachableBrokers, withJustDied } from '../metadata/failover.ts'
import { unixListener } from '../network/listener-addresses.ts'
import { clusterOperations, notRequested, topicOperations } from './authorized-operations.ts'
import { type Call, handler } from './handler.ts'
import { offlineReplicas } from './offline-replicas.ts'

type MetadataRequest = RequestOf<typeof metadata>
type Topic = SentResponseOf<typeof metadata>['topics'][number]

/** Requests may have topic ids from this version on (KIP-516). */
const idsSince = 12
/** The first version with the error LISTENER_NOT_FOUND (KIP-302). */
const listenerNotFoundSince = 6
/** A broker that can't reach the controller calls a topic unknown after this time. */
const catchUpMaxMs = 200

/** What the response depends on. */
interface View {
  readonly image: MetadataImage
  readonly version: number
  readonly alive: ReadonlySet<number>
  readonly operations: number
}

export default handler(metadata, async (broker, request, call) => {
  if (!isValidMetadataRequest(request, call.apiVersion))
    return refuseMetadataRequest(request, broker.clusterId)
  if (mayLackNewTopic(broker, request)) await broker.quorum.catchUp(catchUpMaxMs)
  const created = request.allowAutoTopicCreation ? createMissing(broker, request, call) : null
  // Only local tools use the unix socket. They get the new topics in the first response.
  if (call.listener === unixListener) await created
  await awaitNewLeaders(broker, (image) =>
    existingTopics(image, request, call.apiVersion).flatMap(({ partitions }) => partitions),
  )
  const namesTopics = request.topics !== null && request.topics.length > 0
  const alive = namesTopics
    ? broker.aliveBrokers(call.listener)
    : reachableBrokers(broker, call.listener)
  const listed = namesTopics ? withJustDied(broker, call.listener) : alive
  const ids = new Set(alive.map(({ id }) => id))
  const view = {
    image: broker.image,
    version: call.apiVersion,
    alive: ids,
    operations: request.includeTopicAuthorizedOperations ? topicOperations : notRequested,
  }
  return {
    brokers: listed.map(({ id, host, port, rack }) => ({
      nodeId: id,
      host,
      port,
      rack,
    })),
    clusterId: broker.clusterId,
    controllerId: ids.has(broker.quorum.leaderId) ? broker.quorum.leaderId : broker.id,
    topics: topicsFor(view, request),
    clusterAuthorizedOperations: request.includeClusterAuthorizedOperations
      ? clusterOperations
      : notRequested,
  }
})

/**
 * Whether the request names an unknown topic that the controller may just have created. A client
 * that creates a topic often asks another broker for it next, and backs off or fails after an error.
 * Only a local cluster checks with its controller, because elsewhere any number of clients may poll
 * for a missing topic. An injected fault in the network would delay each such request again.
 */
function mayLackNewTopic({ image, quorum, network }: Broker, { topics }: MetadataRequest): boolean {
  const isUnknown = ({ name, topicId }: { name: string | null; topicId: string }) =>
    !image.topicsById.has(topicId) && !image.topicsByName.has(name ?? '')
  return topics?.some(isUnknown) === true && quorum.followsLocalLeader && !network.isActive
}

/** Versions 10 and 11 have a field for ids, but clients must not use it. */
export const isValidMetadataRequest = ({ topics }: MetadataRequest, apiVersion: number): boolean =>
  (topics ?? []).every(({ name, topicId }) =>
    apiVersion < idsSince
      ? name !== null && topicId === zeroUuid
      : name !== null || topicId !== zeroUuid,
  )

export const refuseMetadataRequest = (
  { topics }: MetadataRequest,
  clusterId: string | null,
): SentResponseOf<typeof metadata> => ({
  brokers: [],
  clusterId,
  topics: (topics ?? []).map(({ name, topicId }) =>
    missing(name ?? '', topicId, 'INVALID_REQUEST'),
  ),
})

/** An empty list in version 0, and null in later ones, request all topics. */
const isForAll = (topics: MetadataRequest['topics'], version: number): boolean =>
  topics === null || (version === 0 && topics.length === 0)

/** The requested topics that exist. */
function existingTopics(
  image: MetadataImage,
  { topics }: MetadataRequest,
  version: number,
): TopicImage[] {
  if (topics === null || isForAll(topics, version)) return [...image.topicsByName.values()]
  return topics.flatMap(
    ({ name, topicId }) =>
      image.topicsById.get(topicId) ?? image.topicsByName.get(name ?? '') ?? [],
  )
}

function topicsFor(view: View, { topics }: MetadataRequest): Topic[] {
  const { image, version } = view
  if (topics === null || isForAll(topics, version)) {
    return inListedOrder([...image.topicsByName.values()]).map((topic) => describe(view, topic))
  }
  const ids = new Set(topics.map(({ topicId }) => topicId).filter((id) => id !== zeroUuid))
  // A request has either ids or names.
  if (ids.size > 0) {
    return [...ids].map((id) => {
      const topic = image.topicsById.get(id)
      return topic === undefined ? missing(null, id, 'UNKNOWN_TOPIC_ID') : describe(view, topic)
    })
  }
  const names = new Set(topics.map(({ name }) => name ?? ''))
  return [...names].map((name) => {
    const topic = image.topicsByName.get(name)
    if (topic !== undefined) return describe(view, topic)
    return {
      ...missing(name, zeroUuid, missingTopicError(name)),
      topicAuthorizedOperations: view.operations,
    }
  })
}

/**
 * Creates missing topics for `auto.create.topics.enable`. Over TCP the response does not wait for
 * them. As in Apache Kafka, it has UNKNOWN_TOPIC_OR_PARTITION, and the client must retry.
 */
async function createMissing(
  broker: Broker,
  { topics }: MetadataRequest,
  call: Call,
): Promise<void> {
  if (topics === null || !broker.settings.get('auto.create.topics.enable')) return
  const names = topics
    .flatMap(({ name, topicId }) => (name === null || topicId !== zeroUuid ? [] : name))
    .filter((name) => !broker.image.topicsByName.has(name) && topicNameFault(name) === null)
  if (names.length === 0) return
  const creations = [
    ...names.filter(isInternalTopic).map((name) => broker.ensureInternalTopic(name)),
    broker.autoCreateTopics(
      names.filter((name) => !isInternalTopic(name)),
      call,
    ),
  ]
  // If the creation fails, the next request tries again.
  await Promise.allSettled(creations)
}

const missingTopicError = (name: string): ErrorName =>
  topicNameFault(name) === null ? 'UNKNOWN_TOPIC_OR_PARTITION' : 'INVALID_TOPIC_EXCEPTION'

const missing = (name: string | null, topicId: string, error: ErrorName): Topic => ({
  errorCode: code(error),
  name,
  topicId,
  isInternal: name !== null && isInternalTopic(name),
  partitions: [],
})

function describe(view: View, topic: TopicImage): Topic {
  return {
    errorCode: 0,
    name: topic.name,
    topicId: topic.id,
    isInternal: isInternalTopic(topic.name),
    partitions: topic.partitions.map((partition, index) =>
      describePartition(view, partition, index),
    ),
    topicAuthorizedOperations: view.operations,
  }
}

function describePartition(
  view: View,
  partition: PartitionImage,
  partitionIndex: number,
): Topic['partitions'][number] {
  const { image, alive, version } = view
  const { leader, leaderEpoch, replicas, isr } = partition
  // In version 0, clients treat an offline replica as an error.
  const visible = (ids: readonly number[]) =>
    version === 0 ? ids.filter((id) => alive.has(id)) : ids
  const replicaNodes = visible(replicas)
  const isrNodes = visible(isr)
  const isComplete = replicaNodes.length === replicas.length && isrNodes.length === isr.length
  return {
    errorCode: code(
      alive.has(leader) ? (isComplete ? 'NONE' : 'REPLICA_NOT_AVAILABLE') : noLeader(view, leader),
    ),
    partitionIndex,
    leaderId: alive.has(leader) ? leader : -1,
    leaderEpoch,
    replicaNodes,
    isrNodes,
    offlineReplicas: offlineReplicas(image, partition, alive),
  }
}

const noLeader = ({ image, version }: View, leader: number): ErrorName =>
  image.brokers.has(leader) && version >= listenerNotFoundSince
    ? 'LISTENER_NOT_FOUND'
    : 'LEADER_NOT_AVAILABLE'
