import { assert } from '../../base/assert.ts'
import { produce } from '../../protocol/apis/produce.ts'
import {
  headerSize,
  isTransactional,
  magicOf,
  producerEpochOf,
  producerIdOf,
} from '../../protocol/batch/layout.ts'
import { diskFullText, quotaSpentText } from '../../protocol/error-texts.ts'
import { code, type ErrorName, errorName } from '../../protocol/errors.ts'
import { isInternalTopic } from '../../protocol/names.ts'
import { refusalPrefixes } from '../../protocol/reasons.ts'
import type { RequestOf, SentResponseOf } from '../../protocol/schema.ts'
import type { Broker } from '../broker.ts'
import type { AppendOutcome, TopicPartition } from '../replication/replicas.ts'
import { findTopicName } from '../timeline/find-refusals.ts'
import { type Call, CloseConnection, handler } from './handler.ts'
import { currentLeader, nodeEndpoints } from './leader-hints.ts'
import { requestedTopic } from './requested-topic.ts'
import { verificationError } from './transaction-errors.ts'

type ProduceRequest = RequestOf<typeof produce>
type PartitionData = ProduceRequest['topicData'][number]['partitionData'][number]
type PartitionResponse = SentResponseOf<
  typeof produce
>['responses'][number]['partitionResponses'][number]
interface TopicResponse<Partition> {
  readonly name: string
  readonly topicId: string
  readonly partitionResponses: Partition[]
}
type SettledResponse = TopicResponse<PartitionResponse>

export const idsSince = 13
/** Responses have the current leader from this version on (KIP-951). */
const leaderSince = 10
/** Brokers add the partition to the transaction from this version on (KIP-890). */
const addsSince = 12
/** As in Kafka, only this client may write to the coordinators' topics. */
const adminClient = '__admin_client'

// The batches are appended before this returns. A promise only waits for replicas or the disk.
export default handler(produce, (broker, request, call) => {
  const responses: TopicResponse<PartitionResponse | Promise<PartitionResponse>>[] = []
  // Transactional batches need the transactional id. Without it, Kafka refuses the whole request.
  const lacksId = request.transactionalId === null && request.topicData.some(hasTransactional)
  if (!lacksId) ensureRecords(broker, request, call)
  for (const { name, topicId, partitionData } of request.topicData) {
    if (partitionData.length === 0) continue
    const topic = requestedTopic(broker.image, { name, topicId }, call.apiVersion >= idsSince)
    const partitionResponses = partitionData.map((data) =>
      lacksId
        ? produceError(data.index, 'TRANSACTIONAL_ID_AUTHORIZATION_FAILED')
        : append(broker, request, call, { topic, topicId }, data),
    )
    responses.push({ name, topicId, partitionResponses })
  }
  const pending = responses.some(({ partitionResponses }) =>
    partitionResponses.some((each) => each instanceof Promise),
  )
  const respond = responder(broker, request.acks, call)
  return pending ? settle(responses).then(respond) : respond(responses as SettledResponse[])
})

/** Called instead of the handler if a fault answers the request, so that the order is kept. */
export function noteInjectedError(
  { image, replicas }: Broker,
  request: ProduceRequest,
  { apiVersion }: Call,
  error: ErrorName,
): void {
  for (const requested of request.topicData) {
    const topic = requestedTopic(image, requested, apiVersion >= idsSince) ?? requested.topicId
    for (const { index, records } of requested.partitionData) {
      if (records !== null) replicas.firstBatches.note(topic, index, records, error, 'injected')
    }
  }
}

/** Null records close the connection. No partition is written, since the client gets no result. */
function ensureRecords({ image }: Broker, request: ProduceRequest, { apiVersion }: Call): void {
  for (const topic of request.topicData) {
    for (const { index, records } of topic.partitionData) {
      if (records !== null) continue
      const name = requestedTopic(image, topic, apiVersion >= idsSince)
      if (name === null || image.topicsByName.get(name)?.partitions[index] === undefined) continue
      throw new CloseConnection(`${refusalPrefixes.noRecords}${name}-${index}`)
    }
  }
}

/**
 * A separate function, so that its closure does not keep the request's batches in memory while
 * replicas are pending. They may be many megabytes.
 */
const responder = (broker: Broker, acks: number, call: Call) => (settled: SettledResponse[]) => {
  if (acks === 0) return noResponse(broker, settled)
  const responses = call.apiVersion >= leaderSince ? withLeaders(broker, call, settled) : settled
  return { responses, nodeEndpoints: nodeEndpoints(broker, call, leadersIn(responses)) }
}

const settle = (
  responses: readonly TopicResponse<PartitionResponse | Promise<PartitionResponse>>[],
): Promise<SettledResponse[]> =>
  Promise.all(
    responses.map(async (topic) => ({
      ...topic,
      partitionResponses: await Promise.all(topic.partitionResponses),
    })),
  )

/** With acks=0 there is no response. Closing the connection is the only way to show an error. */
function noResponse(broker: Broker, responses: readonly SettledResponse[]): null {
  for (const response of responses) {
    const failed = response.partitionResponses.find(({ errorCode }) => errorCode !== 0)
    if (failed === undefined) continue
    const error = new CloseConnection(
      `${refusalPrefixes.unacknowledged}${errorName(failed.errorCode)}`,
    )
    error.topic = findTopicName(response, broker.image)
    throw error
  }
  return null
}

/** Appends before it returns, so that the order of requests is the order in the log. */
function append(
  broker: Broker,
  request: ProduceRequest,
  call: Call,
  { topic, topicId }: { topic: string | null; topicId: string },
  { index, records }: PartitionData,
): PartitionResponse | Promise<PartitionResponse> {
  if (topic === null || broker.image.topicsByName.get(topic)?.partitions[index] === undefined) {
    const error = topic === null ? 'UNKNOWN_TOPIC_ID' : 'UNKNOWN_TOPIC_OR_PARTITION'
    if (records !== null) broker.replicas.firstBatches.note(topic ?? topicId, index, records, error)
    return produceError(index, error)
  }
  assert(records !== null, 'ensureRecords has checked every known partition')
  const { acks } = request
  if (acks !== 0 && acks !== 1 && acks !== -1) return produceError(index, 'INVALID_REQUIRED_ACKS')
  if (isInternalTopic(topic) && call.clientId !== adminClient) {
    return produceError(index, 'INVALID_TOPIC_EXCEPTION')
  }
  const at = { topic, partition: index }
  return broker.leaderCatchUp.append(at, () =>
    inTransaction(records)
      ? appendInTransaction(broker, request, call, at, records)
      : appendNow(broker, request, call, at, records),
  )
}

/** Before the first records of a transaction, its coordinator must verify the partition. */
function appendInTransaction(
  broker: Broker,
  request: ProduceRequest,
  call: Call,
  at: TopicPartition,
  records: Uint8Array,
): PartitionResponse | Promise<PartitionResponse> {
  const { replicas, settings } = broker
  const { verification } = broker.transactions
  const appendVerified = () => appendNow(broker, request, call, at, records)
  const hosted = replicas.leader(at.topic, at.partition)
  if (typeof hosted === 'string') return appendVerified()
  const producerId = producerIdOf(records)
  const producerEpoch = producerEpochOf(records)
  const adds = call.apiVersion >= addsSince
  const isOpen = () => hosted.log.producers.isInTransaction(producerId, producerEpoch)
  if (!verification.isPending(at, producerId)) {
    const needsVerification = adds || settings.get('transaction.partition.verification.enable')
    if (isOpen() || !needsVerification) return appendVerified()
  }
  if (!isOpen()) hosted.log.producers.hold(records, { isFromZero: adds, now: broker.clock.now() })
  const claim = { transactionalId: request.transactionalId!, producerId, producerEpoch, adds }
  // During the verification, the topic may be deleted and another one created with its name.
  const isDeleted = () =>
    call.apiVersion >= idsSince && !broker.image.topicsById.has(hosted.log.topicId)
  return verification.verified(claim, at, {
    isOpen,
    use(error) {
      if (error !== 'NONE') return unverified(at.partition, error, call)
      return isDeleted() ? produceError(at.partition, 'UNKNOWN_TOPIC_ID') : appendVerified()
    },
  })
}

function appendNow(
  broker: Broker,
  request: ProduceRequest,
  call: Call,
  at: TopicPartition,
  records: Uint8Array,
): PartitionResponse | Promise<PartitionResponse> {
  const { acks, timeoutMs } = request
  const { apiVersion } = call
  const index = at.partition
  const outcome = broker.replicas.append(at, records, { acks, origin: 'client', apiVersion })
  broker.replicas.firstBatches.note(at.topic, index, records, outcome.ok ? 'NONE' : outcome.error)
  if (!outcome.ok) return afterHandOver(broker, at, refused(index, outcome))
  const { appended } = outcome
  broker.timeline.recordProduce(call, request, at, records, appended)
  const response = {
    index,
    errorCode: 0,
    baseOffset: appended.baseOffset,
    logAppendTimeMs: appended.appendTime,
    logStartOffset: appended.logStartOffset,
  }
  const acknowledged = broker.replicas.acknowledged(outcome, { acks, timeoutMs })
  if (acknowledged === 'NONE') return response
  const { state } = outcome.hosted
  const written = { lastOffset: appended.lastOffset, leaderEpoch: state.leaderEpoch }
  const withError = (error: ErrorName | 'NONE'): PartitionResponse | Promise<PartitionResponse> => {
    const failed = { ...response, errorCode: code(error) }
    if (error !== 'NOT_LEADER_OR_FOLLOWER' || !broker.settings.remote) {
      return afterHandOver(broker, at, failed)
    }
    return broker.handOver
      .isCommitted(at, written)
      .then((isCommitted) =>
        isCommitted && state.inSync.length >= state.minInSync ? response : failed,
      )
  }
  return acknowledged instanceof Promise ? acknowledged.then(withError) : withError(acknowledged)
}

/** A producer must not reach the new leader before that one is ready. */
function afterHandOver(
  broker: Broker,
  at: TopicPartition,
  response: PartitionResponse,
): PartitionResponse | Promise<PartitionResponse> {
  const ready = response.errorCode === notLeader ? broker.handOver.successorReady(at) : null
  return ready === null ? response : ready.then(() => response)
}

function refused(index: number, outcome: AppendOutcome & { ok: false }): PartitionResponse {
  const { error, message, recordErrors, logStartOffset } = outcome
  const fullText = outcome.isQuotaSpent ? quotaSpentText : diskFullText
  return {
    ...produceError(index, error),
    // Kafka finds these errors before it accesses the log.
    logStartOffset:
      errorsBeforeAppend.has(error) && recordErrors.length === 0 ? -1n : logStartOffset,
    recordErrors: recordErrors.map(({ batchIndex, message: text }) => ({
      batchIndex,
      batchIndexErrorMessage: text,
    })),
    // Kafka only sends a message for errors of single records (KIP-467).
    errorMessage: recordErrors.length > 0 ? message : outcome.isDiskFull ? fullText : null,
  }
}

const errorsBeforeAppend: ReadonlySet<ErrorName> = new Set([
  'CORRUPT_MESSAGE',
  'INVALID_RECORD',
  'KAFKA_STORAGE_ERROR',
  'MESSAGE_TOO_LARGE',
  'NOT_LEADER_OR_FOLLOWER',
  'RECORD_LIST_TOO_LARGE',
  'UNKNOWN_TOPIC_OR_PARTITION',
  'UNSUPPORTED_COMPRESSION_TYPE',
])

export const produceError = (index: number, error: ErrorName): PartitionResponse => ({
  index,
  errorCode: code(error),
  baseOffset: -1n,
  logAppendTimeMs: -1n,
  logStartOffset: -1n,
})

/** Translates the coordinator's error into one that a producer can handle. */
function unverified(index: number, error: ErrorName, { apiVersion }: Call): PartitionResponse {
  const returned = verificationError(error, { apiVersion, addsSince })
  switch (returned) {
    case 'retry':
      return {
        ...produceError(index, 'NOT_ENOUGH_REPLICAS'),
        errorMessage: `Unable to verify the partition has been added to the transaction. Underlying error: ${error}`,
      }
    case 'INVALID_TXN_STATE':
      return {
        ...produceError(index, returned),
        errorMessage: 'Partition was not added to the transaction',
      }
    default:
      return produceError(index, returned)
  }
}

export const hasTransactional = ({ partitionData }: { partitionData: PartitionData[] }): boolean =>
  partitionData.some(({ records }) => records !== null && inTransaction(records))

const inTransaction = (records: Uint8Array): boolean =>
  records.length >= headerSize && magicOf(records) === 2 && isTransactional(records)

function withLeaders(
  broker: Broker,
  { apiVersion }: Call,
  responses: readonly SettledResponse[],
): SettledResponse[] {
  return responses.map((topicResponse) => ({
    ...topicResponse,
    partitionResponses: topicResponse.partitionResponses.map((each) => {
      if (each.errorCode !== notLeader) return each
      const topic = requestedTopic(broker.image, topicResponse, apiVersion >= idsSince)
      const at = { topic: topic ?? '', partition: each.index }
      return { ...each, currentLeader: currentLeader(broker, at) }
    }),
  }))
}

const notLeader = code('NOT_LEADER_OR_FOLLOWER')

const leadersIn = (responses: readonly SettledResponse[]): number[] =>
  responses.flatMap(({ partitionResponses }) =>
    partitionResponses.flatMap(({ currentLeader: leader }) =>
      leader?.leaderId === undefined ? [] : [leader.leaderId],
    ),
  )
