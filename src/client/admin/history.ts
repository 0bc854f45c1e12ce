/** The history of groups and of log end offsets, which only Jackdaw's brokers keep. */
import { groupBy } from '../../base/group-by.ts'
import { describeHistory } from '../../protocol/apis/describe-history.ts'
import { errorName, KafkaError } from '../../protocol/errors.ts'
import type { ResponseOf } from '../../protocol/schema.ts'
import type { Connection } from '../../wire/connection.ts'
import type { Cluster } from '../cluster.ts'
import { done, failed, orThrow, type Results } from '../result.ts'
import { keyOf, requestTopics, type TopicPartition } from '../topic-partition.ts'
import { requestAtAllBrokers } from './at-all-brokers.ts'
import { requestAtCoordinators } from './at-coordinators.ts'
import { requestAtLeaders } from './at-leaders.ts'
import { describeCluster } from './cluster.ts'
import type { TimeoutOption } from './topics.ts'

type HistoryResponse = ResponseOf<typeof describeHistory>

/** `brokerId` is the coordinator that has recorded the event. */
export type HistoryEvent = HistoryResponse['events'][number] & { readonly brokerId: number }
export type OffsetPoint = { readonly at: number; readonly offset: bigint }
/** How an offset of the partition has moved. */
export type OffsetHistory = TopicPartition & { readonly points: readonly OffsetPoint[] }
export type GroupHistory = {
  readonly events: readonly HistoryEvent[]
  readonly committed: OffsetHistory[]
}

export type GroupEvents = {
  /** By group, the oldest event first. */
  readonly events: Map<string, HistoryEvent[]>
  /** The events of brokers that could not be reached are missing. */
  readonly unreachable: readonly number[]
}

type SinceOption = TimeoutOption & { readonly since: number }

/**
 * From the current coordinator of each group. The offsets of the groups in `shareGroupIds` come
 * from all brokers, because each share partition has a coordinator of its own.
 */
export async function groupHistories(
  cluster: Cluster,
  groupIds: readonly string[],
  { since, timeoutMs, shareGroupIds = [] }: SinceOption & { shareGroupIds?: readonly string[] },
): Promise<Results<string, GroupHistory>> {
  const histories = await historiesAtCoordinators(cluster, groupIds, { since, timeoutMs })
  const shared = shareGroupIds.filter((groupId) => histories.get(groupId)?.ok)
  if (shared.length === 0) return histories
  const answers = await requestAtAllBrokers(cluster, (connection) =>
    Promise.all(
      shared.map((groupId) =>
        sendDescribeHistory(connection, { groupId, since: BigInt(since), topics: [] }),
      ),
    ),
  )
  for (const [index, groupId] of shared.entries()) {
    const committed = [...answers.values()].flatMap((each) =>
      offsetHistories(each?.[index]?.committed ?? []),
    )
    histories.set(groupId, done({ ...orThrow(histories.get(groupId)!), committed }))
  }
  return histories
}

function historiesAtCoordinators(
  cluster: Cluster,
  groupIds: readonly string[],
  { since, timeoutMs }: SinceOption,
): Promise<Results<string, GroupHistory>> {
  const call = { callName: 'describeHistory', api: 'DESCRIBE_HISTORY', timeoutMs }
  return requestAtCoordinators(cluster, call, groupIds, async (at) => {
    const results = at.groupIds.map(async (groupId) => {
      const request = { groupId, since: BigInt(since), topics: [] }
      const response = await sendDescribeHistory(at.connection, request)
      const error = errorName(response.errorCode)
      if (error !== 'NONE') return [groupId, failed(new KafkaError(error))] as const
      const events = eventsFrom(at.coordinator.id, response)
      const committed = offsetHistories(response.committed)
      return [groupId, done({ events, committed })] as const
    })
    return new Map(await Promise.all(results))
  })
}

/** From all brokers, because each keeps the events of the time when it was the coordinator. */
export async function groupEvents(
  cluster: Cluster,
  groupIds: readonly string[],
  { since, timeoutMs }: SinceOption,
): Promise<GroupEvents> {
  // The current coordinators must answer. Others may be unreachable.
  const histories = await groupHistories(cluster, groupIds, { since, timeoutMs })
  const events = new Map([...histories].map(([id, result]) => [id, [...orThrow(result).events]]))
  await cluster.metadata([])
  const { nodes } = await describeCluster(cluster, { timeoutMs, includeFenced: true })
  const unreachable = await Promise.all(
    nodes.map(async ({ id }) => {
      try {
        const connection = await cluster.broker(id)
        for (const [groupId, ofGroup] of events) {
          if (ofGroup.some(({ brokerId }) => brokerId === id)) continue
          const request = { groupId, since: BigInt(since), topics: [] }
          // Without a look at the error code: a former coordinator sends its events with
          // NOT_COORDINATOR.
          ofGroup.push(...eventsFrom(id, await sendDescribeHistory(connection, request)))
        }
        return []
      } catch (error) {
        if (error instanceof KafkaError) return [id]
        throw error
      }
    }),
  )
  for (const ofGroup of events.values()) ofGroup.sort((a, b) => Number(a.timestamp - b.timestamp))
  return { events, unreachable: unreachable.flat() }
}

const eventsFrom = (brokerId: number, { events }: HistoryResponse): HistoryEvent[] =>
  events.map((event) => ({ ...event, brokerId }))

/** The log end offsets, from the leader of each partition, by `keyOf`, unless it fails. */
export async function endOffsetHistories(
  cluster: Cluster,
  partitions: readonly TopicPartition[],
  {
    since,
    timeoutMs,
    onFailure,
  }: SinceOption & { onFailure?: (at: TopicPartition, error: KafkaError) => void },
): Promise<Map<string, OffsetHistory>> {
  const call = { callName: 'describeHistory', api: 'DESCRIBE_HISTORY', timeoutMs }
  const results = await requestAtLeaders(cluster, call, partitions, async (connection, some) => {
    const topics = requestTopics(some, ({ partition }) => partition)
    const request = { groupId: null, since: BigInt(since), topics }
    const { ends } = await sendDescribeHistory(connection, request)
    const found = new Map(offsetHistories(ends).map((each) => [keyOf(each), each]))
    return new Map(some.map((each) => [each, done(found.get(keyOf(each)) ?? null)]))
  })
  const histories = new Map<string, OffsetHistory>()
  for (const [at, result] of results) {
    if (!result.ok) onFailure?.(at, result.error)
    else if (result.value !== null) histories.set(keyOf(result.value), result.value)
  }
  return histories
}

export type FetchStart = HistoryResponse['fetchStarts'][number]

/** Where consumers started to fetch, from each partition's leader, by `keyOf`. */
export async function fetchStarts(
  cluster: Cluster,
  partitions: readonly TopicPartition[],
  { timeoutMs }: TimeoutOption,
): Promise<Map<string, FetchStart[]>> {
  const call = { callName: 'describeHistory', api: 'DESCRIBE_HISTORY', timeoutMs }
  const since = BigInt(cluster.settings.host.clock.now())
  const results = await requestAtLeaders(cluster, call, partitions, async (connection, some) => {
    const topics = requestTopics(some, ({ partition }) => partition)
    const response = await sendDescribeHistory(connection, { groupId: null, since, topics })
    const found = groupBy(response.fetchStarts, keyOf)
    return new Map(some.map((at) => [at, done(found.get(keyOf(at)) ?? [])]))
  })
  return new Map([...results].map(([at, result]) => [keyOf(at), result.ok ? result.value : []]))
}

function sendDescribeHistory(
  connection: Connection,
  request: Parameters<typeof connection.call<typeof describeHistory>>[1],
): Promise<HistoryResponse> {
  if (connection.version(describeHistory) === null) {
    throw new KafkaError(
      'UNSUPPORTED_VERSION',
      'this broker does not provide group history; it is only available from a local Jackdaw broker, over its unix socket',
    )
  }
  return connection.call(describeHistory, request)
}

function offsetHistories(topics: HistoryResponse['committed']): OffsetHistory[] {
  return topics.flatMap(({ name, partitions }) =>
    partitions.map(({ partitionIndex, points }) => ({
      topic: name,
      partition: partitionIndex,
      points: points.map(({ timestamp, offset }) => ({ at: Number(timestamp), offset })),
    })),
  )
}
