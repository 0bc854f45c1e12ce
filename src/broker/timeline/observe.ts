/**
 * Adds an answered request to the client timeline. Fetched and produced offsets are recorded by
 * their handlers, which know more than the response does.
 */
import { apiVersions } from '../../protocol/apis/api-versions.ts'
import { consumerGroupHeartbeat } from '../../protocol/apis/consumer-group-heartbeat.ts'
import type { ActivityKind } from '../../protocol/apis/describe-timeline.ts'
import { endTxn } from '../../protocol/apis/end-txn.ts'
import { fetch } from '../../protocol/apis/fetch.ts'
import { findCoordinator } from '../../protocol/apis/find-coordinator.ts'
import { heartbeat } from '../../protocol/apis/heartbeat.ts'
import { initProducerId } from '../../protocol/apis/init-producer-id.ts'
import { joinGroup } from '../../protocol/apis/join-group.ts'
import { metadata } from '../../protocol/apis/metadata.ts'
import { offsetCommit } from '../../protocol/apis/offset-commit.ts'
import { offsetFetch } from '../../protocol/apis/offset-fetch.ts'
import { saslHandshake } from '../../protocol/apis/sasl-handshake.ts'
import { shareAcknowledge } from '../../protocol/apis/share-acknowledge.ts'
import { shareFetch } from '../../protocol/apis/share-fetch.ts'
import { shareGroupHeartbeat } from '../../protocol/apis/share-group-heartbeat.ts'
import { streamsGroupHeartbeat } from '../../protocol/apis/streams-group-heartbeat.ts'
import { txnOffsetCommit } from '../../protocol/apis/txn-offset-commit.ts'
import { code } from '../../protocol/errors.ts'
import { isInternalTopic } from '../../protocol/names.ts'
import { refusalPrefixes } from '../../protocol/reasons.ts'
import { readSubscription } from '../../protocol/records/member-bytes.ts'
import type { AnyApi, RequestOf, SentResponseOf } from '../../protocol/schema.ts'
import type { Broker } from '../broker.ts'
import { followerOf } from '../fetching/read-partitions.ts'
import type { Call } from '../handlers/handler.ts'
import { type ClientConnection, clip } from './client-connection.ts'
import { findRefusals, findTopicName, mayHaveRefusals } from './find-refusals.ts'
import type { RefusedRequest } from './refusals.ts'

type Observer = Pick<Broker, 'timeline' | 'clock' | 'image' | 'settings'>
type Observed = { readonly broker: Observer; readonly connection: ClientConnection }

/** `request` is null for Produce, whose batches must not stay in memory until the response. */
export function observe(
  broker: Observer,
  api: AnyApi,
  call: Call,
  request: unknown,
  response: unknown,
): void {
  const connection = broker.timeline.find(call)
  if (connection === undefined) return
  connection.clientId ??= clip(call.clientId ?? '')
  connection.principal = call.principal
  if (response === null) return
  if (api.key === fetch.key && followerOf(request as never, call) !== null) return
  recorders.get(api.key)?.({ broker, connection }, request as never, response as never)
  if (!mayHaveRefusals(api, response)) return
  for (const refused of findRefusals({ api, request, response }, broker.image)) {
    if (isInternalLookup(refused)) continue
    broker.timeline.recordRefusal(connection, addSizeLimit(refused, broker))
  }
}

/** A tool that lists groups or transactions asks for their topic, which may not exist yet. */
const isInternalLookup = ({ api, error, topic = '' }: RefusedRequest): boolean =>
  api === 'Metadata' && error === 'UNKNOWN_TOPIC_OR_PARTITION' && isInternalTopic(topic)

/** The limit may have been raised by the time somebody reads the timeline. */
const addSizeLimit = (refused: RefusedRequest, { settings }: Observer): RefusedRequest =>
  refused.error === 'MESSAGE_TOO_LARGE' && refused.topic
    ? {
        ...refused,
        reason: `${refusalPrefixes.sizeLimit}${settings.log(refused.topic).messageBytesMax}`,
      }
    : refused

type Recorder<A> = (observed: Observed, request: RequestOf<A>, response: SentResponseOf<A>) => void

const on = <A extends AnyApi>(api: A, recorder: Recorder<A>) =>
  [api.key, recorder as (observed: Observed, request: never, response: never) => void] as const

const namesMax = 32
const clipAll = (names: readonly string[]): string[] => names.slice(0, namesMax).map(clip)

function recordNamed(observed: Observed, kind: ActivityKind, name: string, value = 0): void {
  const key = { kind, name, topic: '', partition: -1 }
  observed.broker.timeline.record(observed.connection, key, value)
}

/** KIP-848 and its relatives send a setting only when it changes. */
function recordHeartbeat(
  { broker, connection }: Observed,
  request: Pick<RequestOf<typeof consumerGroupHeartbeat>, 'groupId' | 'memberId' | 'memberEpoch'> &
    Partial<RequestOf<typeof consumerGroupHeartbeat>>,
  response: { readonly errorCode: number; readonly memberId?: string | null | undefined },
): void {
  if (response.errorCode || request.memberEpoch < 0) return
  const { groupId, rebalanceTimeoutMs = -1, subscribedTopicNames, serverAssignor } = request
  const memberId = response.memberId || request.memberId
  const membership = connection.hear(groupId, memberId, broker.clock.now())
  if (rebalanceTimeoutMs >= 0) membership.rebalanceTimeoutMs = rebalanceTimeoutMs
  if (subscribedTopicNames) membership.topics = clipAll(subscribedTopicNames)
  if (serverAssignor) membership.assignors = [clip(serverAssignor)]
}

type Topics<Partition> = readonly {
  readonly name?: string | undefined
  readonly topicId?: string | undefined
  readonly partitions: readonly (Partition & { readonly partitionIndex: number })[]
}[]

function recordCommits(
  kind: ActivityKind,
  { broker, connection }: Observed,
  request: { readonly groupId: string; readonly topics: Topics<{ committedOffset: bigint }> },
  response: { readonly topics: Topics<{ readonly errorCode: number }> },
): void {
  // The response needn't be in the order of the request.
  const failed = new Set<string>()
  for (const answered of response.topics) {
    for (const { partitionIndex, errorCode } of answered.partitions) {
      if (errorCode) failed.add(`${findTopicName(answered, broker.image)} ${partitionIndex}`)
    }
  }
  for (const requested of request.topics) {
    const topic = findTopicName(requested, broker.image)
    for (const { partitionIndex: partition, committedOffset } of requested.partitions) {
      if (failed.size > 0 && failed.has(`${topic} ${partition}`)) continue
      const key = { kind, name: request.groupId, topic, partition }
      broker.timeline.record(connection, key, Number(committedOffset))
    }
  }
}

function recordResumes(
  { broker, connection }: Observed,
  name: string,
  topics: Topics<{ readonly committedOffset: bigint; readonly errorCode: number }>,
): void {
  for (const answered of topics) {
    const topic = findTopicName(answered, broker.image)
    for (const { partitionIndex: partition, committedOffset, errorCode } of answered.partitions) {
      if (errorCode) continue
      const key = { kind: 'resume' as const, name, topic, partition }
      broker.timeline.record(connection, key, Number(committedOffset))
    }
  }
}

type Ranges = readonly { readonly lastOffset: bigint }[]

/** `listRanges` returns what to record for a partition. Most polls have nothing. */
function recordRanges<Partition>(
  { broker, connection }: Observed,
  { kind, name }: { readonly kind: ActivityKind; readonly name: string },
  topics: Topics<Partition>,
  listRanges: (partition: Partition & { partitionIndex: number }, topicId?: string) => Ranges,
): void {
  for (const listed of topics) {
    for (const partition of listed.partitions) {
      const last = listRanges(partition, listed.topicId).at(-1)
      if (last === undefined) continue
      const topic = findTopicName(listed, broker.image)
      const key = { kind, name, topic, partition: partition.partitionIndex }
      broker.timeline.record(connection, key, Number(last.lastOffset))
    }
  }
}

function recordAcknowledgements<Partition>(
  observed: Observed,
  request: Pick<RequestOf<typeof shareAcknowledge>, 'groupId' | 'topics' | 'isRenewAck'>,
  answered: Topics<Partition>,
  hasFailed: (partition: Partition) => boolean,
): void {
  // A renewal only extends the lock.
  if (request.isRenewAck) return
  const key = { kind: 'acknowledge', name: request.groupId ?? '' } as const
  recordRanges(observed, key, request.topics, ({ partitionIndex, acknowledgementBatches }, id) => {
    if (acknowledgementBatches.length === 0) return []
    const result = answered
      .find(({ topicId }) => topicId === id)
      ?.partitions.find((partition) => partition.partitionIndex === partitionIndex)
    return result !== undefined && hasFailed(result) ? [] : acknowledgementBatches
  })
}

/** The statuses of KIP-1071 that leave a member without tasks until somebody acts, by code. */
const blockingStatuses: Readonly<Record<number, string>> = {
  1: 'MISSING_SOURCE_TOPICS',
  2: 'INCORRECTLY_PARTITIONED_TOPICS',
}

const unknownTopic = code('UNKNOWN_TOPIC_OR_PARTITION')

const recorders = new Map([
  on(apiVersions, ({ connection }, { clientSoftwareName, clientSoftwareVersion }) => {
    connection.library = clip(clientSoftwareName)
    connection.libraryVersion = clip(clientSoftwareVersion)
  }),
  on(metadata, ({ broker, connection }, _, { topics }) => {
    connection.metadataAt = broker.clock.now()
    broker.timeline.metadataAt = connection.metadataAt
    // On the unix socket, our own tools look for a topic before they create it.
    if (connection.origin.isUnixSocket) return
    for (const { name, errorCode } of topics) {
      if (!name || errorCode !== unknownTopic || isInternalTopic(name)) continue
      // An injected error can name a topic that exists.
      if (!broker.image.topicsByName.has(name)) broker.timeline.recordMissingTopic(name)
    }
  }),
  on(findCoordinator, (observed, { keyType, key, coordinatorKeys }) => {
    // On the unix socket, it is nearly always one of our tools that looks at a group.
    if (keyType !== 0 || observed.connection.origin.isUnixSocket || coordinatorKeys.length > 1)
      return
    recordNamed(observed, 'find-group', coordinatorKeys[0] ?? key)
  }),
  on(joinGroup, ({ broker, connection }, request, { errorCode, memberId }) => {
    if (errorCode) return
    const { groupId, protocols, protocolType } = request
    const membership = connection.hear(groupId, memberId, broker.clock.now())
    membership.sessionTimeoutMs = request.sessionTimeoutMs
    membership.rebalanceTimeoutMs = request.rebalanceTimeoutMs
    membership.assignors = clipAll(protocols.map(({ name }) => name))
    if (protocolType !== 'consumer' || protocols.length === 0) return
    membership.topics = clipAll(readSubscription(protocols[0]!.metadata)?.topics ?? [])
  }),
  on(heartbeat, ({ broker, connection }, { groupId, memberId }, { errorCode }) => {
    if (!errorCode) connection.hear(groupId, memberId, broker.clock.now())
  }),
  // A listener without SASL answers this and keeps the connection, so no failed login is recorded.
  on(saslHandshake, ({ broker, connection }, _, { errorCode }) => {
    const error = 'ILLEGAL_SASL_STATE'
    if (errorCode !== code(error)) return
    broker.timeline.recordRefusal(connection, { api: saslHandshake.name, error })
  }),
  on(consumerGroupHeartbeat, recordHeartbeat),
  on(shareGroupHeartbeat, recordHeartbeat),
  on(shareFetch, (observed, request, { errorCode, responses = [] }) => {
    if (errorCode) return
    recordAcknowledgements(observed, request, responses, (at) => Boolean(at.acknowledgeErrorCode))
    const key = { kind: 'acquire', name: request.groupId ?? '' } as const
    recordRanges(observed, key, responses, ({ acquiredRecords = [] }) => acquiredRecords)
  }),
  on(shareAcknowledge, (observed, request, { errorCode, responses = [] }) => {
    if (!errorCode)
      recordAcknowledgements(observed, request, responses, (at) => Boolean(at.errorCode))
  }),
  on(streamsGroupHeartbeat, (observed, request, response) => {
    recordHeartbeat(observed, request, response)
    for (const { statusCode, statusDetail: reason } of response.status ?? []) {
      const error = blockingStatuses[statusCode]
      if (error === undefined) continue
      const refused = { api: streamsGroupHeartbeat.name, error, reason, group: request.groupId }
      observed.broker.timeline.recordRefusal(observed.connection, refused)
    }
  }),
  on(offsetCommit, (...answered) => recordCommits('commit', ...answered)),
  on(txnOffsetCommit, (observed, request, response) => {
    observed.connection.hasUnfencedCommit ||= !request.memberId
    recordCommits('commit-in-transaction', observed, request, response)
  }),
  // A consumer names its partitions. Tools ask for all of a group's offsets.
  on(offsetFetch, (observed, { groupId, topics, groups }, response) => {
    if (groups.length === 0) {
      if (topics !== null) recordResumes(observed, groupId, response.topics ?? [])
    } else if (groups.length === 1 && groups[0]!.topics !== null) {
      recordResumes(observed, groups[0]!.groupId, response.groups?.[0]?.topics ?? [])
    }
  }),
  on(initProducerId, (observed, { transactionalId, transactionTimeoutMs }, { errorCode }) => {
    if (errorCode || transactionalId === null) return
    observed.connection.transactionalId = clip(transactionalId)
    observed.connection.transactionTimeoutMs = transactionTimeoutMs
    recordNamed(observed, 'init-producer', transactionalId)
  }),
  on(endTxn, (observed, { transactionalId, committed }, { errorCode }) => {
    if (!errorCode) recordNamed(observed, 'end-transaction', transactionalId, committed ? 1 : 0)
  }),
])
