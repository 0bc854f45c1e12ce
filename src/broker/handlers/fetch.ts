import { pause } from '../../host/clock.ts'
import { fetch } from '../../protocol/apis/fetch.ts'
import { code } from '../../protocol/errors.ts'
import type { SentResponseOf } from '../../protocol/schema.ts'
import type { Broker } from '../broker.ts'
import { backlogIn, paces } from '../fetching/backlog-pace.ts'
import { type FetchPlan, hasNews, moveToEnd, remember } from '../fetching/fetch-sessions.ts'
import type { ReadOutcome } from '../fetching/read-partition.ts'
import {
  type FetchedPartition,
  type FetchResult,
  followerOf,
  idsSince,
  mayFollow,
  readPartitions,
} from '../fetching/read-partitions.ts'
import { isMetadataFetch, serveMetadataFetch } from '../quorum/raft-server.ts'
import { encodeEarly } from './encode-response.ts'
import { type Call, handler, isOnControllerListener } from './handler.ts'
import { currentLeader, nodeEndpoints } from './leader-hints.ts'

type FetchResponse = SentResponseOf<typeof fetch>
type PartitionResponse = FetchResponse['responses'][number]['partitions'][number]

/** Responses have the current leader from this version on (KIP-951). */
const leaderSince = 16
/** The first version with the error KAFKA_STORAGE_ERROR (KIP-112). */
const storageErrorSince = 6
const lengthBytes = 4

export default handler(fetch, async (broker, request, call) => {
  if (isMetadataFetch(request) && isOnControllerListener(call)) {
    return serveMetadataFetch(broker.quorum, request)
  }
  const { clock } = broker
  const pace = paces.get(call.disconnected)
  const delayMs = Math.min(pace?.delayMs(clock.monotonic()) ?? 0, request.maxWaitMs)
  if (delayMs >= 1) await pause(clock, delayMs)
  const replicaId = followerOf(request, call)
  const { replicaEpoch } = request.replicaState
  const follower =
    replicaId === null ? null : { replicaId, replicaEpoch, isAllowed: mayFollow(call) }
  const plan = broker.fetchSessions.plan(request, { byId: call.apiVersion >= idsSince, follower })
  if (plan.error !== 'NONE') return { errorCode: code(plan.error), sessionId: 0, responses: [] }
  if (follower === null) broker.timeline.recordFetchLimits(call, request)
  const result = await readPartitions({ broker, request, call, ...plan })
  if (call.disconnected.aborted) broker.fetchSessions.abandon(plan)
  const news = newsIn(call, plan, result)
  const response = responseOf(broker, call, plan, news)
  const throttleTimeMs = follower !== null ? 0 : consumerThrottleMs(broker, call, response)
  if (throttleTimeMs > 0) {
    broker.fetchSessions.abandon(plan)
    return { throttleTimeMs, sessionId: plan.incremental ? plan.sessionId : 0, responses: [] }
  }
  // Tools that look up a single record wait for nothing. They aren't consumers.
  if (follower === null && (request.minBytes > 0 || request.maxWaitMs > 0)) {
    broker.timeline.recordFetch(call, request.isolationLevel === 1, result.partitions)
  }
  for (const { target, outcome } of news) {
    remember(target, outcome)
    if (outcome.records.length > 0) moveToEnd(plan, target)
  }
  for (const { target, outcome } of result.partitions) plan.follower?.answered(target, outcome)
  pace?.answered(clock.monotonic(), backlogIn(news.map(({ outcome }) => outcome)))
  return response
})

/** The partitions that the response has. */
function newsIn(call: Call, plan: FetchPlan, { partitions }: FetchResult): FetchedPartition[] {
  const news: FetchedPartition[] = []
  for (const { target, name, outcome: read } of partitions) {
    const outcome = outcomeFor(call, read)
    if (!plan.incremental || hasNews(target, outcome)) news.push({ target, name, outcome })
  }
  return news
}

/**
 * A consumer that has exceeded its quota gets no records. As in Kafka, its rate then is as if it
 * had not fetched.
 */
function consumerThrottleMs({ quotas }: Broker, call: Call, response: FetchResponse): number {
  if (!quotas.isActive) return 0
  // As in Kafka, the length of the frame counts too, but not the header.
  const size = lengthBytes + encodeEarly({ api: fetch, ...call }, response)
  const throttleMs = quotas.record('consumer_byte_rate', call, size)
  if (throttleMs > 0) quotas.record('consumer_byte_rate', call, -size)
  return throttleMs
}

function responseOf(
  broker: Broker,
  call: Call,
  plan: FetchPlan,
  news: readonly FetchedPartition[],
): FetchResponse {
  const responses: { topic: string; topicId: string; partitions: PartitionResponse[] }[] = []
  const leaders: number[] = []
  for (const { target, name, outcome } of news) {
    const response = partitionResponse(broker, call, { target, name, outcome })
    const leaderId = response.currentLeader?.leaderId
    if (leaderId !== undefined) leaders.push(leaderId)
    const last = responses.at(-1)
    const isSameTopic = last?.topic === target.topic && last.topicId === target.topicId
    if (isSameTopic) last.partitions.push(response)
    else responses.push({ topic: target.topic, topicId: target.topicId, partitions: [response] })
  }
  const endpoints = nodeEndpoints(broker, call, leaders)
  return { sessionId: plan.sessionId, responses, nodeEndpoints: endpoints }
}

/** Replaces an outcome that clients of the request's version cannot handle. */
function outcomeFor({ apiVersion }: Call, outcome: ReadOutcome): ReadOutcome {
  if (apiVersion < storageErrorSince && outcome.error === 'KAFKA_STORAGE_ERROR') {
    // With this error, clients look for the new leader. An unknown error would stop them.
    return { ...outcome, error: 'NOT_LEADER_OR_FOLLOWER' }
  }
  return outcome
}

function partitionResponse(
  broker: Broker,
  call: Call,
  { target, name, outcome }: FetchedPartition,
): PartitionResponse {
  const { partition } = target.requested
  const { highWatermark, lastStableOffset, logStartOffset, records, divergingEpoch } = outcome
  return {
    partitionIndex: partition,
    errorCode: code(outcome.error),
    highWatermark,
    lastStableOffset,
    logStartOffset,
    abortedTransactions: abortedIn(outcome),
    preferredReadReplica: outcome.preferredReadReplica ?? -1,
    records,
    ...(divergingEpoch === null ? {} : { divergingEpoch }),
    ...(name !== null && call.apiVersion >= leaderSince && isElsewhere(outcome)
      ? { currentLeader: currentLeader(broker, { topic: name, partition }) }
      : {}),
  }
}

/** Null for `read_uncommitted`. For an unknown partition, Kafka's response has an empty list. */
function abortedIn({
  error,
  abortedTransactions,
}: ReadOutcome): PartitionResponse['abortedTransactions'] {
  const unknown = error === 'UNKNOWN_TOPIC_OR_PARTITION' || error === 'UNKNOWN_TOPIC_ID'
  if (unknown) return []
  return abortedTransactions === null ? null : [...abortedTransactions]
}

const isElsewhere = ({ error }: ReadOutcome): boolean =>
  error === 'NOT_LEADER_OR_FOLLOWER' || error === 'FENCED_LEADER_EPOCH'
