/** A Fetch request for partitions of one broker, without a fetch session (KIP-227). */
import { zeroUuid } from '../../base/uuid.ts'
import { fetch, highWatermarkUnknown, noSession } from '../../protocol/apis/fetch.ts'
import type { RequestOf, ResponseOf } from '../../protocol/schema.ts'
import type { Cluster } from '../cluster.ts'
import { partitionKey, type TopicPartition } from '../topic-partition.ts'
import type { ConsumerSettings } from './settings.ts'

export type FetchResponse = ResponseOf<typeof fetch>
export type PartitionResponse = FetchResponse['responses'][number]['partitions'][number]

type Request = RequestOf<typeof fetch>

const consumerId = -1
/** From this version on, a request names topics by their IDs alone (KIP-516). */
export const fetchTopicIdsMin = 13

export type FetchSettings = Pick<
  ConsumerSettings,
  | 'fetchMaxWaitMs'
  | 'fetchMinBytes'
  | 'fetchMaxBytes'
  | 'maxPartitionFetchBytes'
  | 'isolationLevel'
  | 'clientRack'
>

type PartitionFetch = TopicPartition & {
  readonly fetchOffset: bigint
  /** The topic that the offset belongs to. By default, the one that has the name in the cache. */
  readonly topicId?: string | null
  /** By default `max.partition.fetch.bytes`. */
  readonly bytesMax?: number
}

export function fetchRequest(
  cluster: Cluster,
  partitions: readonly PartitionFetch[],
  settings: FetchSettings,
): { request: Request; highest: number } {
  const topics = new Map<string, Request['topics'][number]>()
  let everyTopicHasId = true
  for (const { topic: name, topicId: ownId, partition, fetchOffset, bytesMax } of partitions) {
    let topic = topics.get(name)
    if (topic === undefined) {
      const listedId = cluster.cache.idOf(name)
      const topicId = listedId === zeroUuid ? zeroUuid : (ownId ?? listedId ?? zeroUuid)
      if (topicId === zeroUuid) everyTopicHasId = false
      topic = { topic: name, topicId, partitions: [] }
      topics.set(name, topic)
    }
    topic.partitions.push({
      partition,
      currentLeaderEpoch: cluster.leaderOf(name, partition)?.epoch ?? -1,
      fetchOffset,
      lastFetchedEpoch: -1,
      logStartOffset: -1n,
      partitionMaxBytes: bytesMax ?? settings.maxPartitionFetchBytes,
      replicaDirectoryId: zeroUuid,
      highWatermark: highWatermarkUnknown,
    })
  }
  return {
    request: {
      replicaId: consumerId,
      maxWaitMs: settings.fetchMaxWaitMs,
      minBytes: settings.fetchMinBytes,
      maxBytes: settings.fetchMaxBytes,
      isolationLevel: settings.isolationLevel === 'read_committed' ? 1 : 0,
      ...noSession,
      topics: [...topics.values()],
      rackId: settings.clientRack,
      clusterId: null,
      replicaState: { replicaId: consumerId, replicaEpoch: -1n },
    },
    highest: everyTopicHasId ? fetch.stable : fetchTopicIdsMin - 1,
  }
}

/** The response for each partition, by `partitionKey`. */
export function responsesByPartition(
  cluster: Cluster,
  { responses }: FetchResponse,
): Map<string, PartitionResponse> {
  const byPartition = new Map<string, PartitionResponse>()
  for (const { topic, topicId, partitions } of responses) {
    const name = topic === '' ? (cluster.cache.nameOf(topicId) ?? '') : topic
    for (const each of partitions) byPartition.set(partitionKey(name, each.partitionIndex), each)
  }
  return byPartition
}
