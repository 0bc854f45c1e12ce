import { describeTopics, type PartitionDescription } from '../../../client/admin/describe-topics.ts'
import { orThrow } from '../../../client/result.ts'
import { keyOf, type TopicPartition } from '../../../client/topic-partition.ts'
import { executionError, runtimeError } from '../../../compat/exceptions.ts'
import { usageError } from '../../../compat/tool-error.ts'
import { listUncommitted } from '../../../inspect/lag/uncommitted.ts'
import { KafkaError } from '../../../protocol/errors.ts'
import { refuseMissing } from '../../connect/missing-topics.ts'
import { applies } from '../../run/terminal-rules.ts'
import type { Admin, Run } from '../requests.ts'
import { parseTopicArguments } from './topic-arguments.ts'

/** The partitions in `--topic`. `all` finds those of `--all-topics`. */
export async function choosePartitions(
  run: Run,
  all: () => Promise<TopicPartition[]>,
): Promise<TopicPartition[]> {
  const { options } = run
  if (options.has('all-topics')) return all()
  if (options.has('topic')) return namedPartitions(run, options.all('topic'))
  if (options.has('from-file')) return []
  throw usageError('One of the reset scopes should be defined: --all-topics, --topic.')
}

/** Each text names a whole topic or some of its partitions. */
export async function namedPartitions(
  { admin, machine }: Run,
  texts: readonly string[],
): Promise<TopicPartition[]> {
  const { partitions, topics } = parseTopicArguments(texts)
  if (applies('refuseEarly', machine)) {
    for (const topic of topics) await refuseMissing(topic, admin.cluster)
  }
  return [...partitions, ...(await listPartitions(admin, topics))]
}

async function listPartitions(
  { cluster, timeoutMs }: Admin,
  topics: readonly string[],
): Promise<TopicPartition[]> {
  if (topics.length === 0) return []
  const described = await describeTopics(cluster, topics, { timeoutMs })
  return [...described].flatMap(([topic, result]) =>
    orThrow(result).partitions.map(({ partition }) => ({ topic, partition })),
  )
}

/** Throws if a partition does not exist or has no leader. Returns the rest of their topics. */
export async function ensurePartitions(
  { cluster, timeoutMs }: Admin,
  partitions: readonly TopicPartition[],
): Promise<TopicPartition[]> {
  if (partitions.length === 0) return []
  const topics = [...new Set(partitions.map(({ topic }) => topic))]
  const described = await describeTopics(cluster, topics, { timeoutMs })
  const known = new Map<string, PartitionDescription>()
  for (const [topic, result] of described) {
    if (!result.ok) throw runtimeError(executionError(result.error))
    for (const description of result.value.partitions) {
      known.set(keyOf({ topic, partition: description.partition }), description)
    }
  }
  const missing = partitions.map(keyOf).filter((name) => !known.has(name))
  if (missing.length > 0) {
    throw new KafkaError(
      'UNKNOWN_TOPIC_OR_PARTITION',
      `The partitions "${missing.join(',')}" do not exist`,
    )
  }
  const leaderless = partitions.map(keyOf).filter((name) => known.get(name)!.leader === null)
  if (leaderless.length > 0) {
    const text = `The partitions "${leaderless.join(',')}" have no leader`
    const brokers = new Set(leaderless.flatMap((name) => known.get(name)!.replicas))
    const place = cluster.settings.imitatesKafka
      ? ''
      : `; their replicas are on broker ${[...brokers].join(', ')}`
    throw new KafkaError('LEADER_NOT_AVAILABLE', text + place)
  }
  return listUncommitted(
    partitions,
    [],
    (topic) => orThrow(described.get(topic)!).partitions.length,
  )
}
