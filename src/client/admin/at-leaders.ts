/** Requests about partitions, which go to each partition's leader. */
import { KafkaError } from '../../protocol/errors.ts'
import type { Connection } from '../../wire/connection.ts'
import type { Cluster } from '../cluster.ts'
import { done, failed, type Result, type Results } from '../result.ts'
import type { Attempt } from '../retry.ts'
import { partitionKey, type TopicPartition } from '../topic-partition.ts'
import { explainLeaderless } from '../unavailable.ts'
import { type OwnedCall, type Owners, requestAtOwners } from './at-owners.ts'

/** Sends requests to all leaders at the same time. */
export function requestAtLeaders<P extends TopicPartition, V>(
  cluster: Cluster,
  call: OwnedCall<P, V> & Pick<Owners<P>, 'purpose'>,
  partitions: readonly P[],
  request: (
    connection: Connection,
    partitions: readonly P[],
    attempt: Attempt,
    brokerId: number,
  ) => Promise<Results<P, V>>,
): Promise<Results<P, V>> {
  const { cache, outages, settings } = cluster
  const since = settings.host.clock.monotonic()
  const findLeader = (at: P): Result<number> => {
    const leader = cluster.leaderOf(at.topic, at.partition)
    if (leader !== null) return done(leader.id)
    const error = leaderError(cluster, at)
    const isMissing = error.error === 'UNKNOWN_TOPIC_OR_PARTITION'
    const missing = isMissing ? outages.findMissing(at, since) : null
    return failed(missing ?? outages.findLeaderless(at) ?? error)
  }
  const owners: Owners<P> = {
    api: 'METADATA',
    purpose: call.purpose ?? 'leader',
    retriable: ['leaderChange', 'replicaOffline', 'unknownTopic', 'noResponse'],
    async locate(some, attempt, isRetry) {
      // Only a working leader is taken from the cache. Bad news has to be current.
      for (const { topic, partition } of some) {
        const leader = cluster.leaderOf(topic, partition)
        if (isRetry || leader === null || !outages.isResponsive(leader.id)) cache.expire(topic)
      }
      await cluster.locateLeaders(
        some.map(({ topic }) => topic),
        attempt,
      )
      return new Map(some.map((at) => [at, findLeader(at)]))
    },
    mayFailOver: (at) => outages.hasSuccessor(at),
    explain: (at, options) => explainLeaderless(cluster.cache, at, options),
  }
  return requestAtOwners(cluster, call, partitions, owners, request)
}

/** The error of the partition's topic, or null. The messages are those of Kafka's admin client. */
export function topicError(
  cluster: Cluster,
  { topic, partition }: TopicPartition,
): KafkaError | null {
  const error = cluster.cache.topics.get(topic)?.error ?? 'UNKNOWN_TOPIC_OR_PARTITION'
  if (error === 'NONE') return null
  const lead = `Failed to fetch metadata for partition ${partitionKey(topic, partition)}`
  switch (error) {
    case 'INVALID_TOPIC_EXCEPTION':
      return new KafkaError(error, `${lead} due to invalid topic \`${topic}\``)
    case 'TOPIC_AUTHORIZATION_FAILED':
      return new KafkaError(error, `${lead} due to topic authorization failure`)
    default:
      return new KafkaError(error)
  }
}

/** Why the partition has no leader. */
function leaderError(cluster: Cluster, { topic, partition }: TopicPartition): KafkaError {
  const error = topicError(cluster, { topic, partition })
  if (error !== null) return error
  const { partitions } = cluster.cache.topics.get(topic)!
  const exists = partitions.some((each) => each.partition === partition)
  return new KafkaError(exists ? 'LEADER_NOT_AVAILABLE' : 'UNKNOWN_TOPIC_OR_PARTITION')
}
