/** Describes topics with their partitions, in pages if the broker supports that (KIP-966). */

import { compareText } from '../../base/compare-names.ts'
import { zeroUuid } from '../../base/uuid.ts'
import { describeTopicPartitions } from '../../protocol/apis/describe-topic-partitions.ts'
import { metadata } from '../../protocol/apis/metadata.ts'
import { errorTexts } from '../../protocol/error-texts.ts'
import { code, errorName, KafkaError } from '../../protocol/errors.ts'
import type { ResponseOf } from '../../protocol/schema.ts'
import type { Connection } from '../../wire/connection.ts'
import type { Cluster } from '../cluster.ts'
import { done, failed, type Result, resultOf } from '../result.ts'
import { inPortions } from './portions.ts'
import { type TimeoutOption, unnamedTopic } from './topics.ts'

export type PartitionDescription = {
  partition: number
  /** Null if there is none. */
  leader: number | null
  leaderEpoch: number
  replicas: number[]
  isr: number[]
  offlineReplicas: number[]
  /** The eligible leader replicas. Null if the broker does not send them. */
  elr: number[] | null
  lastKnownElr: number[] | null
}

export type TopicDescription = {
  name: string
  topicId: string | null
  isInternal: boolean
  partitions: PartitionDescription[]
}

const partitionsPerPage = 2000
const topicsPerRequest = 1000

export async function describeTopics(
  cluster: Cluster,
  names: readonly string[],
  { timeoutMs }: TimeoutOption = {},
): Promise<Map<string, Result<TopicDescription>>> {
  const call = { callName: 'describeTopics', timeoutMs }
  // Kafka's brokers sort names as Java does, and the cursor depends on this order.
  const sorted = [...new Set(names)].filter((name) => name !== '').sort(compareText)
  const described = await cluster.requestEach(call, sorted, async (left, attempt) => {
    const connection = await cluster.any()
    attempt.begin()
    return connection.version(describeTopicPartitions) === null
      ? describeByMetadata(cluster, connection, left)
      : inPortions(left, topicsPerRequest, (portion) => describePaged(connection, portion))
  })
  return names.includes('') ? new Map([['', failed(unnamedTopic())], ...described]) : described
}

type Page = ResponseOf<typeof describeTopicPartitions>

async function describePaged(connection: Connection, names: readonly string[]) {
  const topics = new Map<string, Result<TopicDescription>>()
  let cursor: Page['nextCursor'] = null
  let left = names
  do {
    const page: Page = await connection.call(describeTopicPartitions, {
      topics: left.map((name) => ({ name })),
      responsePartitionLimit: partitionsPerPage,
      cursor,
    })
    for (const each of page.topics) addPage(topics, each)
    const next = page.nextCursor
    if (next !== null) left = names.filter((name) => name >= next.topicName)
    cursor = next
  } while (cursor !== null)
  return topics
}

/** A topic that does not fit into a page continues in the next one. */
function addPage(
  topics: Map<string, Result<TopicDescription>>,
  page: Page['topics'][number],
): void {
  const name = page.name ?? ''
  const partitions = page.partitions.map(describePartition)
  const known = topics.get(name)
  if (known?.ok) known.value.partitions.push(...partitions)
  else {
    topics.set(
      name,
      resultOf(page.errorCode, null, () => ({
        name,
        topicId: page.topicId === zeroUuid ? null : page.topicId,
        isInternal: page.isInternal,
        partitions,
      })),
    )
  }
}

async function describeByMetadata(
  cluster: Cluster,
  connection: Connection,
  names: readonly string[],
) {
  const response = await cluster.metadata(names, { on: connection })
  return new Map(response.topics.map((each) => [each.name ?? '', described(each)]))
}

/** DescribeTopicPartitions takes no ids, so this sends a Metadata request. */
export async function describeTopicsById(
  cluster: Cluster,
  ids: readonly string[],
): Promise<Map<string, Result<TopicDescription>>> {
  const call = { callName: 'describeTopicsWithIds' }
  return cluster.requestEach(call, ids, async (left, attempt) => {
    const connection = await cluster.any()
    attempt.begin()
    if ((connection.version(metadata) ?? 0) < 12) {
      throw new KafkaError(
        'UNSUPPORTED_VERSION',
        'the broker does not support describing topics by ID',
      )
    }
    const response = await connection.call(metadata, {
      topics: left.map((topicId) => ({ topicId, name: null })),
      allowAutoTopicCreation: false,
    })
    return new Map(response.topics.map((each) => [each.topicId, described(each)]))
  })
}

type MetadataTopic = ResponseOf<typeof metadata>['topics'][number]

/** Only DescribeTopicPartitions has the eligible leader replicas. */
const describePartition = (
  partition: MetadataTopic['partitions'][number] &
    Partial<Page['topics'][number]['partitions'][number]>,
): PartitionDescription => ({
  partition: partition.partitionIndex,
  leader: partition.leaderId < 0 ? null : partition.leaderId,
  leaderEpoch: partition.leaderEpoch,
  replicas: partition.replicaNodes,
  isr: partition.isrNodes,
  offlineReplicas: partition.offlineReplicas,
  elr: partition.eligibleLeaderReplicas ?? null,
  lastKnownElr: partition.lastKnownElr ?? null,
})

function described(topic: MetadataTopic): Result<TopicDescription> {
  if (topic.errorCode !== code('NONE')) {
    const error = errorName(topic.errorCode)
    return failed(new KafkaError(error, errorTexts[error]))
  }
  return done({
    name: topic.name ?? '',
    topicId: topic.topicId === zeroUuid ? null : topic.topicId,
    isInternal: topic.isInternal,
    partitions: topic.partitions.map(describePartition).sort((a, b) => a.partition - b.partition),
  })
}
