/** Finds the high watermarks of partitions at their leaders, on this or other brokers. */
import { groupBy } from '../../../base/group-by.ts'
import { listOffsets } from '../../../protocol/apis/list-offsets.ts'
import { type ErrorName, errorName, KafkaError } from '../../../protocol/errors.ts'
import { consumer } from '../../../protocol/replica-ids.ts'
import type { Broker } from '../../broker.ts'
import type { TopicPartition } from '../../replication/replicas.ts'

export type LogEnd = bigint | ErrorName
type EndOf = (at: TopicPartition) => LogEnd

const latest = -1n

export async function logEnds<P extends TopicPartition>(
  broker: Broker,
  partitions: readonly P[],
): Promise<Map<P, LogEnd>> {
  const ends = new Map<P, LogEnd>()
  const byLeader = groupBy(partitions, (at) => partitionOf(broker, at)?.leader ?? broker.id)
  const calls = [...byLeader].map(async ([leader, own]) => {
    const endOf = await endsAt(broker, leader, own)
    for (const at of own) ends.set(at, endOf(at))
  })
  await Promise.all(calls)
  return ends
}

const partitionOf = ({ image }: Broker, { topic, partition }: TopicPartition) =>
  image.topicsByName.get(topic)?.partitions[partition]

async function endsAt(
  broker: Broker,
  leader: number,
  partitions: readonly TopicPartition[],
): Promise<EndOf> {
  if (leader < 0) return () => 'LEADER_NOT_AVAILABLE'
  if (leader === broker.id) return (at) => localEnd(broker, at)
  try {
    return await remoteEnds(broker, leader, partitions)
  } catch (error) {
    if (!(error instanceof KafkaError)) throw error
    return () => error.error
  }
}

function localEnd({ replicas }: Broker, { topic, partition }: TopicPartition): LogEnd {
  const hosted = replicas.leader(topic, partition)
  if (typeof hosted === 'string') return hosted
  const { highWatermark } = hosted.log
  // The high watermark of a new leader may be lower than that of the old one (KIP-207).
  return highWatermark < hosted.state.epochStartOffset ? 'OFFSET_NOT_AVAILABLE' : highWatermark
}

async function remoteEnds(
  broker: Broker,
  leader: number,
  partitions: readonly TopicPartition[],
): Promise<EndOf> {
  const timeoutMs = broker.settings.get('request.timeout.ms')
  const topics = [...groupBy(partitions, ({ topic }) => topic)].map(([name, own]) => ({
    name,
    // A request must not name a partition twice.
    partitions: [...new Set(own.map(({ partition }) => partition))].map((partition) => ({
      partitionIndex: partition,
      currentLeaderEpoch: partitionOf(broker, { topic: name, partition })!.leaderEpoch,
      timestamp: latest,
    })),
  }))
  const request = { replicaId: consumer, isolationLevel: 0, topics, timeoutMs }
  const response = await broker.shareStates.connections.call(leader, listOffsets, request, {
    timeoutMs,
  })
  const ends = new Map<string, LogEnd>()
  for (const { name, partitions: results } of response.topics) {
    for (const { partitionIndex, errorCode, offset } of results) {
      ends.set(`${name}-${partitionIndex}`, errorCode === 0 ? offset : errorName(errorCode))
    }
  }
  return ({ topic, partition }) => ends.get(`${topic}-${partition}`) ?? 'UNKNOWN_SERVER_ERROR'
}
