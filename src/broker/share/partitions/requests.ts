/** Translates ShareFetch and ShareAcknowledge for the sessions and partitions of this broker. */

import type { shareAcknowledge } from '../../../protocol/apis/share-acknowledge.ts'
import type { shareFetch } from '../../../protocol/apis/share-fetch.ts'
import { code, type ErrorName } from '../../../protocol/errors.ts'
import type { RequestOf, SentResponseOf } from '../../../protocol/schema.ts'
import {
  type AcknowledgementBatch,
  areBatchesValid,
  type Refusal,
} from '../../../shares/partition/acknowledge.ts'
import type { Broker } from '../../broker.ts'
import type { Call } from '../../handlers/handler.ts'
import { nodeEndpoints } from '../../handlers/leader-hints.ts'
import { acquireRecords, type Fetched, refusalOf, waitFor } from './acquire-records.ts'
import { findGroupRefusal } from './group-refusal.ts'
import type { LedGroup } from './led-group.ts'
import { type Acknowledged, type Delivery, noDelivery } from './led-partition.ts'
import {
  changePartitions,
  finalEpoch,
  initialEpoch,
  partitionKey,
  type SessionPartition,
  type ShareSession,
  sessionPartitionsMax,
} from './session.ts'
import { leaderOf, type Member } from './share-leader.ts'

type FetchRequest = RequestOf<typeof shareFetch>
type FetchResponse = SentResponseOf<typeof shareFetch>
type AcknowledgeRequest = RequestOf<typeof shareAcknowledge>
type AcknowledgeResponse = SentResponseOf<typeof shareAcknowledge>

/** What a response says about one partition. */
interface Outcome {
  readonly topicId: string
  readonly partition: number
  acknowledged: Acknowledged
  refusal: Refusal | null
  delivery: Delivery
}

interface Context {
  readonly broker: Broker
  readonly call: Call
  readonly group: LedGroup
  readonly session: ShareSession
}

const memberIdLengthMax = 36
const acquireModes = { batchOptimized: 0, recordLimit: 1 } as const

const refusal = (error: ErrorName, message: string | null = null): Refusal => ({ error, message })
const invalid = (message: string): Refusal => refusal('INVALID_REQUEST', message)

export async function answerFetch(
  broker: Broker,
  request: FetchRequest,
  call: Call,
): Promise<FetchResponse> {
  const leader = leaderOf(broker)
  const member = memberOf(broker, request)
  if ('error' in member) return refused(member)
  const fault = fetchFault(request)
  if (fault !== null) return refused(fault)
  const { shareSessionEpoch: epoch, maxWaitMs } = request
  const { clock } = broker
  const deadline = clock.monotonic() + maxWaitMs
  const session =
    epoch === initialEpoch
      ? leader.openSession(member, call)
      : leader.continueSession(member, epoch)
  if (session === 'SHARE_SESSION_LIMIT_REACHED') {
    // Without a wait, the client would ask again and again.
    await waitFor({ clock, maxWaitMs, disconnected: call.disconnected }, [], () => true)
  }
  if (typeof session === 'string') return refused(refusal(session))
  const context = { broker, call, session, group: leader.groups.get(member.groupId)! }
  changePartitions(session, request)
  if (session.partitions.size > sessionPartitionsMax) {
    await leader.closeSession(session)
    return refused(invalid(`A share session can have at most ${sessionPartitionsMax} partitions.`))
  }
  // Acknowledged records make room for new ones only when they are written.
  const outcomes = await acknowledgeAll(context, request, { withEmpty: false })
  if (epoch === finalEpoch) await leader.closeSession(session)
  else if (session.epoch !== finalEpoch) {
    const fetched = await fetchAll(context, request, deadline - clock.monotonic())
    addNews(outcomes, fetched)
  }
  return fetchResponse(context, outcomes)
}

export async function answerAcknowledge(
  broker: Broker,
  request: AcknowledgeRequest,
  call: Call,
): Promise<AcknowledgeResponse> {
  const leader = leaderOf(broker)
  const member = memberOf(broker, request)
  if ('error' in member) return refused(member)
  const { shareSessionEpoch: epoch } = request
  const session =
    epoch === initialEpoch ? 'INVALID_SHARE_SESSION_EPOCH' : leader.continueSession(member, epoch)
  if (typeof session === 'string') return refused(refusal(session))
  const context = { broker, call, session, group: leader.groups.get(member.groupId)! }
  const outcomes = await acknowledgeAll(context, request, { withEmpty: true })
  if (epoch === finalEpoch) await leader.closeSession(session)
  return responseOf(context, outcomes, ({ partition, acknowledged }, currentLeader) => ({
    partitionIndex: partition,
    errorCode: codeOf(acknowledged),
    errorMessage: acknowledged?.message ?? null,
    currentLeader,
  }))
}

function memberOf(broker: Broker, { groupId, memberId }: AcknowledgeRequest): Member | Refusal {
  const groupRefusal = findGroupRefusal(broker.image, groupId)
  if (groupRefusal?.error === 'UNSUPPORTED_VERSION') leaderOf(broker).clear()
  if (groupRefusal !== null) return groupRefusal
  if (!memberId || memberId.length > memberIdLengthMax) {
    return invalid('Invalid member id in the request.')
  }
  return { groupId: groupId!, memberId }
}

function fetchFault(request: FetchRequest): Refusal | null {
  const { isRenewAck, shareAcquireMode: mode, shareSessionEpoch, topics } = request
  if (isRenewAck) {
    const { maxBytes, minBytes, maxRecords, maxWaitMs } = request
    if (maxBytes !== 0 || minBytes !== 0 || maxRecords !== 0 || maxWaitMs !== 0) {
      return invalid('With IsRenewAck, MaxBytes, MinBytes, MaxRecords and MaxWaitMs must be 0.')
    }
  }
  if (mode !== acquireModes.batchOptimized && mode !== acquireModes.recordLimit) {
    return invalid(`Unknown share acquire mode id: ${mode}`)
  }
  const isEarly =
    shareSessionEpoch === initialEpoch &&
    topics.some(({ partitions }) => partitions.some((p) => p.acknowledgementBatches.length > 0))
  return isEarly ? invalid('The first request of a share session cannot acknowledge.') : null
}

/** The name of a topic that the client may read. */
function readableTopic({ broker, call }: Context, topicId: string): string | Refusal {
  const topic = broker.image.topicsById.get(topicId)
  if (topic === undefined) return refusal('UNKNOWN_TOPIC_ID')
  const isAllowed = call.access?.allows('READ', 'TOPIC', topic.name) ?? true
  return isAllowed ? topic.name : refusal('TOPIC_AUTHORIZATION_FAILED')
}

const newOutcome = (topicId: string, partition: number): Outcome => ({
  topicId,
  partition,
  acknowledged: null,
  refusal: null,
  delivery: noDelivery,
})

/** `withEmpty`: a partition without acknowledgements gets an outcome too. */
async function acknowledgeAll(
  context: Context,
  { topics, isRenewAck }: AcknowledgeRequest,
  { withEmpty }: { withEmpty: boolean },
): Promise<Map<string, Outcome>> {
  const outcomes = new Map<string, Outcome>()
  // A request may name a partition twice.
  const batchesOf = new Map<string, AcknowledgementBatch[]>()
  for (const { topicId, partitions } of topics) {
    for (const { partitionIndex, acknowledgementBatches } of partitions) {
      if (acknowledgementBatches.length === 0 && !withEmpty) continue
      const key = partitionKey(topicId, partitionIndex)
      const batches = batchesOf.get(key) ?? []
      for (const batch of acknowledgementBatches) batches.push(batch)
      batchesOf.set(key, batches)
      outcomes.set(key, newOutcome(topicId, partitionIndex))
    }
  }
  const acknowledge = (key: string, topicId: string) => {
    if (!context.broker.image.topicsById.has(topicId)) return refusal('UNKNOWN_TOPIC_ID')
    const batches = batchesOf.get(key)!
    if (!areBatchesValid(batches, { canRenew: isRenewAck })) return refusal('INVALID_REQUEST')
    const led = context.group.partitions.get(key)
    if (led === undefined) return refusal('UNKNOWN_TOPIC_OR_PARTITION')
    return led.acknowledge(context.session.memberId, batches)
  }
  const pending = [...outcomes].map(
    ([key, each]) => [each, acknowledge(key, each.topicId)] as const,
  )
  for (const [outcome, acknowledged] of pending) outcome.acknowledged = await acknowledged
  return outcomes
}

async function fetchAll(
  context: Context,
  request: FetchRequest,
  maxWaitMs: number,
): Promise<Fetched[]> {
  const { broker, call, session } = context
  const { maxRecords, maxBytes, minBytes, batchSize } = request
  if (maxRecords <= 0 || maxBytes <= 0) return []
  const { clock, settings, quotas, rollback, earlyFetches } = broker
  const { buffers, disconnected } = call
  if (rollback.isHoldingShares) {
    await waitFor({ clock, maxWaitMs, disconnected }, [rollback], () => true)
    return []
  }
  const targets = [...session.partitions.values()]
  // Each partition is the first one in turn, because the first may fill the response.
  const first = session.fetchCount++ % targets.length
  const fetched = targets.map((_, index): Fetched => {
    const target = targets[(first + index) % targets.length]!
    return { target, source: sourceOf(context, target), delivery: noDelivery }
  })
  const quotaBytes = quotas.isActive ? quotas.largestAmount('consumer_byte_rate', call) : maxBytes
  const wanted = {
    session,
    recordsMax: maxRecords,
    batchSize: Math.max(1, batchSize),
    isExact: request.shareAcquireMode === acquireModes.recordLimit,
    minBytes,
    // A getter, because other responses may spend the budget while this fetch waits.
    get bytesMax() {
      const { allowance } = broker.responseBudget
      return Math.min(maxBytes, quotaBytes, settings.get('fetch.max.bytes'), allowance)
    },
    room: (size: number) => buffers?.take(size) ?? Buffer.allocUnsafeSlow(size),
  }
  const waitMs = Math.min(maxWaitMs, earlyFetches?.chooseWaitMs(call, request) ?? maxWaitMs)
  await acquireRecords(fetched, wanted, { clock, maxWaitMs: waitMs, disconnected })
  if (fetched.some(({ delivery }) => delivery !== noDelivery)) earlyFetches?.noteRecords(call)
  return fetched
}

function sourceOf(context: Context, { topicId, partition }: SessionPartition): Fetched['source'] {
  const topic = readableTopic(context, topicId)
  if (typeof topic !== 'string') return topic
  const { replicas } = context.broker
  if (replicas.isCreating) replicas.ensure(topic, partition)
  const hosted = replicas.leader(topic, partition)
  if (typeof hosted === 'string') return refusal(hosted)
  return hosted.log.offline ? refusal('KAFKA_STORAGE_ERROR') : context.group.open(topicId, hosted)
}

/** A response leaves out the partitions about which the member knows everything. */
function addNews(outcomes: Map<string, Outcome>, fetched: readonly Fetched[]): void {
  for (const each of fetched) {
    const { target, delivery } = each
    const found = refusalOf(each)
    if (found === null && delivery === noDelivery && target.lastError === 'NONE') continue
    target.lastError = found?.error ?? 'NONE'
    const key = partitionKey(target.topicId, target.partition)
    const outcome = outcomes.get(key) ?? newOutcome(target.topicId, target.partition)
    outcome.refusal = found
    // The locks of a closed partition are gone.
    outcome.delivery = found === null ? delivery : noDelivery
    outcomes.set(key, outcome)
  }
}

/**
 * A member that exceeds its quota gets its records and waits afterwards. They are acquired, so
 * without them it would lose a delivery.
 */
function fetchResponse(context: Context, outcomes: Map<string, Outcome>): FetchResponse {
  let bytes = 0
  const response = responseOf(context, outcomes, (outcome, currentLeader) => {
    const { partition, refusal: found, acknowledged, delivery } = outcome
    bytes += delivery.records.length
    return {
      partitionIndex: partition,
      errorCode: codeOf(found),
      errorMessage: found?.message ?? null,
      acknowledgeErrorCode: codeOf(acknowledged),
      acknowledgeErrorMessage: acknowledged?.message ?? null,
      currentLeader,
      records: delivery.records,
      acquiredRecords: delivery.acquired,
    }
  })
  const { quotas } = context.broker
  if (!quotas.isActive) return response
  return { ...response, throttleTimeMs: quotas.record('consumer_byte_rate', context.call, bytes) }
}

type Leader = { readonly leaderId: number; readonly leaderEpoch: number }

/** The default of the field, which clients read only with NOT_LEADER_OR_FOLLOWER. */
const noLeader: Leader = { leaderId: 0, leaderEpoch: 0 }

function responseOf<P>(
  { broker, call, group }: Context,
  outcomes: Map<string, Outcome>,
  partitionOf: (outcome: Outcome, currentLeader: Leader) => P,
) {
  const topics = new Map<string, { topicId: string; partitions: P[] }>()
  const leaders: number[] = []
  for (const outcome of outcomes.values()) {
    const { topicId, partition } = outcome
    let leader = noLeader
    if (isElsewhere(outcome.refusal) || isElsewhere(outcome.acknowledged)) {
      const known = broker.image.topicsById.get(topicId)?.partitions[partition]
      leader = { leaderId: known?.leader ?? -1, leaderEpoch: known?.leaderEpoch ?? -1 }
      leaders.push(leader.leaderId)
    }
    const topic = topics.get(topicId) ?? { topicId, partitions: [] }
    topic.partitions.push(partitionOf(outcome, leader))
    topics.set(topicId, topic)
  }
  return {
    errorCode: 0,
    acquisitionLockTimeoutMs: group.config().lockDurationMs,
    responses: [...topics.values()],
    nodeEndpoints: nodeEndpoints(broker, call, leaders),
  }
}

const isElsewhere = (found: Refusal | null): boolean => found?.error === 'NOT_LEADER_OR_FOLLOWER'

const codeOf = (found: Refusal | null): number => (found === null ? 0 : code(found.error))

const refused = ({ error, message }: Refusal) => ({
  errorCode: code(error),
  errorMessage: message,
  acquisitionLockTimeoutMs: 0,
  responses: [],
  nodeEndpoints: [],
})
