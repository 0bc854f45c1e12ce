/** Requests about partitions, which go to each partition's leader. */
import { groupBy } from '../../base/group-by.ts'
import { type ErrorName, KafkaError } from '../../protocol/errors.ts'
import type { Connection } from '../../wire/connection.ts'
import type { Cluster } from '../cluster.ts'
import { failed } from '../result.ts'
import type { Attempt } from '../retry.ts'
import { partitionKey, type TopicPartition } from '../topic-partition.ts'
import { orFailEach, type Results, requestEach } from './request-each.ts'

/** The partition has no leader yet, or another one, or the leader cannot be reached. */
const leaderErrors = [
  'LEADER_NOT_AVAILABLE',
  'NOT_LEADER_OR_FOLLOWER',
  'REPLICA_NOT_AVAILABLE',
  'FENCED_LEADER_EPOCH',
  'UNKNOWN_LEADER_EPOCH',
  'OFFSET_NOT_AVAILABLE',
  'KAFKA_STORAGE_ERROR',
  'NETWORK_EXCEPTION',
  'REQUEST_TIMED_OUT',
  'UNKNOWN_TOPIC_OR_PARTITION',
] as const satisfies readonly ErrorName[]

/** Finds the leaders and sends requests to all of them at the same time. */
export async function requestAtLeaders<P extends TopicPartition, V>(
  cluster: Cluster,
  { callName, api, timeoutMs }: { callName: string; api: string; timeoutMs: number | undefined },
  partitions: readonly P[],
  request: (
    connection: Connection,
    partitions: readonly P[],
    attempt: Attempt,
  ) => Promise<Results<P, V>>,
): Promise<Results<P, V>> {
  // As in Kafka's client, the message of a timeout names the request that was running.
  const current = {
    callName: `${callName}(api=METADATA)`,
    timeoutMs,
    retriable: leaderErrors,
    abandoned: new Set<P>(),
  }
  const { missingTimeoutMs, host } = cluster.settings
  const missingDeadline = host.clock.monotonic() + missingTimeoutMs
  const outcomes = await requestEach(cluster, current, partitions, async (left, attempt) => {
    current.callName = `${callName}(api=METADATA)`
    const connection = await cluster.any()
    attempt.begin()
    await cluster.metadata([...new Set(left.map(({ topic }) => topic))], { on: connection })
    const results: Results<P, V> = new Map()
    const leaderOf = ({ topic, partition }: P) => cluster.leaderOf(topic, partition)?.id ?? none
    const byLeader = groupBy(left, leaderOf)
    const leaderless = byLeader.get(none) ?? []
    byLeader.delete(none)
    for (const partition of leaderless) {
      const error = leaderError(cluster, partition)
      const isMissing = error.error === 'UNKNOWN_TOPIC_OR_PARTITION'
      if (isMissing && host.clock.monotonic() >= missingDeadline) {
        const { partitions: existing = [] } = cluster.cache.topics.get(partition.topic) ?? {}
        current.abandoned.add(partition)
        results.set(partition, failed(missingPartition(partition, existing.length)))
      } else results.set(partition, failed(error))
    }
    if (byLeader.size > 0) current.callName = `${callName}(api=${api})`
    const received = await Promise.all(
      [...byLeader].map(([id, ofLeader]) =>
        orFailEach(ofLeader, async () => request(await cluster.broker(id), ofLeader, attempt)),
      ),
    )
    return new Map([...results, ...received.flatMap((each) => [...each])])
  })
  for (const [at, result] of outcomes) {
    if (!result.ok) outcomes.set(at, failed(explainTimeout(cluster, at, result.error)))
  }
  return outcomes
}

/** Tells a person which partition a call was waiting for. Kafka's tools keep Kafka's text. */
function explainTimeout(cluster: Cluster, at: TopicPartition, error: KafkaError): KafkaError {
  if (error.error !== 'REQUEST_TIMED_OUT') return error
  const reason = describeMissingLeader(cluster, at)
  if (reason === null) return error
  const { message: javaText, cause } = error
  return new KafkaError(error.error, reason, { javaText, ...(cause !== undefined && { cause }) })
}

/** Null unless the cached metadata has the partition without a leader. */
export function describeMissingLeader(
  { cache }: Cluster,
  { topic, partition }: TopicPartition,
): string | null {
  const found = cache.topics.get(topic)?.partitions.find((each) => each.partition === partition)
  if (found === undefined || found.leaderId >= 0) return null
  // A broker that has just stopped can still be listed for a moment.
  const down = found.replicas.filter(
    (id) => found.offlineReplicas.includes(id) || !cache.brokers.has(id),
  )
  const lead = `partition ${partition} of ${topic} has no leader`
  if (down.length === 0) return `${lead}; its replicas are on broker ${found.replicas.join(', ')}`
  return down.length === 1
    ? `${lead}, because its replica on broker ${down[0]} is offline`
    : `${lead}, because its replicas on brokers ${down.join(', ')} are offline`
}

const none = -1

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

/** Names the partitions that the topic has instead. */
export function missingPartition({ topic, partition }: TopicPartition, count: number): KafkaError {
  const text =
    count === 0
      ? `there is no topic ${topic}`
      : `${topic} has no partition ${partition}, only 0 to ${count - 1}`
  return new KafkaError('UNKNOWN_TOPIC_OR_PARTITION', text)
}
