/** Reads where replicas are. */
import { describeCluster } from '../../../client/admin/cluster.ts'
import { describeTopics, type TopicDescription } from '../../../client/admin/describe-topics.ts'
import { describeLogDirs, type LogDir } from '../../../client/admin/log-dirs.ts'
import type { Cluster } from '../../../client/cluster.ts'
import {
  comparePartitions,
  keyOf,
  partitionKey,
  type TopicPartition,
} from '../../../client/topic-partition.ts'
import { executionError } from '../../../compat/exceptions.ts'
import { KafkaError } from '../../../protocol/errors.ts'
import { commandFailed, type Target } from './plan-file.ts'

/** The replicas of all partitions of these topics. */
export async function readReplicasOfTopics(
  cluster: Cluster,
  topics: readonly string[],
): Promise<Target[]> {
  const described = await describeTopics(cluster, topics)
  return [...described].flatMap(([topic, result]) => {
    if (!result.ok) throw executionError(missingTopicError(topic, result.error))
    return targetsOf(result.value)
  })
}

function targetsOf({ name, partitions }: TopicDescription): Target[] {
  return partitions.map(({ partition, replicas }) => ({ topic: name, partition, replicas }))
}

// Kafka's admin client names the missing topic.
function missingTopicError(topic: string, error: KafkaError): KafkaError {
  if (error.error !== 'UNKNOWN_TOPIC_OR_PARTITION') return error
  return new KafkaError(error.error, `Topic ${topic} not found.`)
}

/** The replicas of these partitions, in the same order. Throws if a partition does not exist. */
export async function readReplicas(
  cluster: Cluster,
  wanted: readonly TopicPartition[],
): Promise<Target[]> {
  const all = await readReplicasOfTopics(cluster, [...new Set(wanted.map(({ topic }) => topic))])
  const known = new Map(all.map((each) => [keyOf(each), each]))
  return wanted.map(({ topic, partition }) => {
    const found = known.get(partitionKey(topic, partition))
    if (found !== undefined) return found
    const text = `Unable to find partition: ${partitionKey(topic, partition)}`
    throw executionError(new KafkaError('UNKNOWN_TOPIC_OR_PARTITION', text))
  })
}

/** The replicas of these partitions. Skips partitions that do not exist. */
export async function readExistingReplicas(
  cluster: Cluster,
  wanted: readonly TopicPartition[],
): Promise<Map<string, readonly number[]>> {
  const topics = [...new Set(wanted.map(({ topic }) => topic))]
  const described = await describeTopics(cluster, topics)
  const found = [...described.values()].flatMap((result) =>
    result.ok ? targetsOf(result.value) : [],
  )
  return new Map(
    found.map(({ topic, partition, replicas }) => [partitionKey(topic, partition), replicas]),
  )
}

export async function ensureBrokers(cluster: Cluster, targets: readonly Target[]): Promise<void> {
  const known = new Set((await describeCluster(cluster)).nodes.map(({ id }) => id))
  const unknown = targets.flatMap(({ replicas }) => [...replicas]).find((id) => !known.has(id))
  if (unknown !== undefined) throw commandFailed(`Unknown broker id ${unknown}`)
}

/**
 * Kafka's JSON of an assignment. It has the log directory of each replica, or `any` if the
 * directory is unknown or there is no cluster to ask.
 */
export async function assignmentJson(
  cluster: Cluster | null,
  assignment: readonly Target[],
): Promise<string> {
  const dirs =
    cluster === null ? new Map<string, string>() : await readDirectories(cluster, assignment)
  const partitions = [...assignment]
    .sort(comparePartitions)
    .map(({ topic, partition, replicas }) => ({
      topic,
      partition,
      replicas,
      log_dirs: replicas.map((id) => dirs.get(`${id} ${partitionKey(topic, partition)}`) ?? 'any'),
    }))
  return JSON.stringify({ version: 1, partitions })
}

async function readDirectories(
  cluster: Cluster,
  assignment: readonly Target[],
): Promise<Map<string, string>> {
  const brokers = assignment.flatMap(({ replicas }) => [...replicas])
  const found = [...(await readDirsOfBrokers(cluster, brokers))].flatMap(([id, dirs]) =>
    dirs.flatMap(({ path, replicas }) =>
      replicas
        .filter(({ isFuture }) => !isFuture)
        .map((each) => [`${id} ${keyOf(each)}`, path] as const),
    ),
  )
  return new Map(found)
}

const dirsTimeoutMs = 10_000

/**
 * The log directories of these brokers. Skips brokers that do not answer, because the reassignment
 * may replace them.
 */
export async function readDirsOfBrokers(
  cluster: Cluster,
  brokers: readonly number[],
): Promise<Map<number, LogDir[]>> {
  const alive = await findAlive(cluster, brokers)
  const dirs = alive.map(async (id): Promise<[number, LogDir[]]> => {
    try {
      return [id, await describeLogDirs(cluster, id, { timeoutMs: dirsTimeoutMs })]
    } catch (error) {
      if (error instanceof KafkaError && error.error === 'REQUEST_TIMED_OUT') return [id, []]
      throw error
    }
  })
  return new Map(await Promise.all(dirs))
}

/** The running ones of these brokers, sorted and without duplicates. */
export async function findAlive(cluster: Cluster, brokers: readonly number[]): Promise<number[]> {
  if (brokers.length === 0) return []
  const { nodes } = await describeCluster(cluster)
  const wanted = [...new Set(brokers)].sort((a, b) => a - b)
  return wanted.filter((id) => nodes.some((node) => node.id === id))
}
