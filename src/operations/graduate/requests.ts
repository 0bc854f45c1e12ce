/** Looks at a cluster that moves, and takes the steps of the move with Kafka's own requests. */

import { describeCluster, movePartitions } from '../../client/admin/cluster.ts'
import { type ConfigChange, incrementalAlterConfigs } from '../../client/admin/configs.ts'
import type { TopicDescription } from '../../client/admin/describe-topics.ts'
import { electLeaders } from '../../client/admin/elect-leaders.ts'
import { describeLogDirs } from '../../client/admin/log-dirs.ts'
import { listOffsets } from '../../client/admin/offsets.ts'
import { describeQuorum } from '../../client/admin/quorum.ts'
import type { Resource } from '../../client/admin/resources.ts'
import type { Cluster } from '../../client/cluster.ts'
import type { Result } from '../../client/result.ts'
import { partitionKey } from '../../client/topic-partition.ts'
import { KafkaError } from '../../protocol/errors.ts'
import { describeAllTopics } from '../placements.ts'
import type { Move } from '../replicas.ts'
import type { ClusterState } from './steps.ts'

/** `copiesOf`: how many replicas the partitions of each of these topics need. */
export async function readClusterState(
  cluster: Cluster,
  clusterId: string,
  copiesOf: (topics: readonly TopicDescription[]) => readonly number[],
): Promise<ClusterState> {
  const described = await describeCluster(cluster)
  if (described.clusterId !== clusterId) {
    const text = `the address of a node belongs to a different cluster, ${described.clusterId}`
    throw new KafkaError('INCONSISTENT_CLUSTER_ID', text)
  }
  const { voters, observers, leaderId } = await describeQuorum(cluster)
  const topics = await describeAllTopics(cluster)
  const copies = copiesOf(topics)
  return {
    brokers: described.nodes.map(({ id }) => id),
    partitions: topics.flatMap(({ name, topicId, partitions }, index) =>
      partitions.map((each) => ({ ...each, topic: name, topicId, copies: copies[index]! })),
    ),
    voters,
    // A node whose directory was formatted again is there twice for a while.
    observers: [...observers].sort((a, b) => Number(b.lastFetchTimestamp - a.lastFetchTimestamp)),
    controllerId: leaderId,
  }
}

export async function reassign(cluster: Cluster, moves: readonly Move[]): Promise<void> {
  ensureDone((await movePartitions(cluster, moves)).values())
}

/** A new leader that needs longer does not hold up the next round. */
const takeOverMaxMs = 5000

/** Lets the first replicas lead, and waits until they answer. */
export async function handOver(cluster: Cluster, moves: readonly Move[]): Promise<void> {
  await reassign(cluster, moves)
  // The next look at the cluster shows which elections have failed.
  await electLeaders(cluster, 'PREFERRED', moves)
  await awaitLeaders(cluster, moves)
}

export async function awaitLeaders(cluster: Cluster, moves: readonly Move[]): Promise<void> {
  cluster.markStale()
  const ends = moves.map((each) => ({ ...each, spec: 'latest' as const }))
  await listOffsets(cluster, ends, { timeoutMs: takeOverMaxMs })
}

/**
 * Limits what each leader sends to replicas of these topics that are not in sync. Null ends the
 * limit.
 */
export async function throttle(
  cluster: Cluster,
  topics: Iterable<string>,
  bytesPerSecond: number | null,
): Promise<void> {
  const change = (name: string, value: string): ConfigChange[] => [
    bytesPerSecond === null ? { operation: 'delete', name } : { operation: 'set', name, value },
  ]
  const changes = new Map<Resource, ConfigChange[]>()
  const rate = change('leader.replication.throttled.rate', String(bytesPerSecond))
  changes.set({ type: 'broker', name: '' }, rate)
  for (const name of topics) {
    changes.set({ type: 'topic', name }, change('leader.replication.throttled.replicas', '*'))
  }
  ensureDone((await incrementalAlterConfigs(cluster, changes)).values())
}

export interface Sizes {
  /** What the brokers of the goal have, and what they will have. */
  readonly copiedBytes: number
  readonly totalBytes: number
  /** The room on their disks. */
  readonly usableBytes: number
}

export async function measure(
  cluster: Cluster,
  seen: ClusterState,
  goal: readonly number[],
): Promise<Sizes> {
  const largest = new Map<string, number>()
  let copiedBytes = 0
  let usableBytes = 0
  for (const id of seen.brokers) {
    for (const directory of await describeLogDirs(cluster, id)) {
      if (goal.includes(id))
        usableBytes += Number(directory.usableBytes ?? Number.POSITIVE_INFINITY)
      for (const { topic, partition, sizeBytes } of directory.replicas) {
        const key = partitionKey(topic, partition)
        largest.set(key, Math.max(largest.get(key) ?? 0, Number(sizeBytes)))
        if (goal.includes(id)) copiedBytes += Number(sizeBytes)
      }
    }
  }
  let totalBytes = 0
  for (const { topic, partition, copies } of seen.partitions) {
    totalBytes += copies * (largest.get(partitionKey(topic, partition)) ?? 0)
  }
  return { copiedBytes: Math.min(copiedBytes, totalBytes), totalBytes, usableBytes }
}

/** Throws the first error. A topic may be deleted at any time, which is no error. */
export function ensureDone(results: Iterable<Result<unknown>>): void {
  for (const each of results) {
    if (!each.ok && each.error.error !== 'UNKNOWN_TOPIC_OR_PARTITION') throw each.error
  }
}
