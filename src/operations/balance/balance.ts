/** Spreads a cluster's replicas and leaders evenly over its brokers. */
import { plural } from '../../base/format.ts'
import { listPartitionReassignments } from '../../client/admin/cluster.ts'
import { electLeaders } from '../../client/admin/elect-leaders.ts'
import { inPortions } from '../../client/admin/portions.ts'
import { waitForBrokers } from '../../client/admin/wait-for-brokers.ts'
import type { Cluster } from '../../client/cluster.ts'
import { keyOf, partitionKey } from '../../client/topic-partition.ts'
import { ClusterError } from '../../cluster/brokers.ts'
import { pollUntil } from '../../host/clock.ts'
import { isInternalTopic } from '../../inspect/watch/topic-samples.ts'
import { executeMoves, partitionsPerRequest, waitForMoves } from '../moves.ts'
import { describeAllTopics, type Move } from '../replicas.ts'
import { planBalance, type RackedBroker } from './plan.ts'

export interface Placement {
  readonly replicas: readonly number[]
  readonly leader: number | null
}

/** One partition. Its two placements are equal if it stays as it is. */
export interface BalancedPartition {
  readonly isInternal: boolean
  readonly before: Placement
  readonly after: Placement
}

const settleTimeoutMs = 60_000
const electionIntervalMs = 100

/** Unless it's a dry run, resolves once every broker reports the new placements. */
export async function balance(
  cluster: Cluster,
  brokers: readonly RackedBroker[],
  { isDryRun, onProgress }: { isDryRun: boolean; onProgress: (text: string) => void },
): Promise<BalancedPartition[]> {
  await finishRunningMoves(cluster, brokers, onProgress)
  const topics = await describeAllTopics(cluster)
  // The 50 partitions of __consumer_offsets would hide an uneven spread of the user's own.
  const moves = [false, true].flatMap((isInternal) =>
    planBalance(
      topics.filter((topic) => isInternalTopic(topic) === isInternal),
      brokers,
    ),
  )
  const targets = new Map(moves.map((move) => [keyOf(move), move.replicas]))
  const changes: Move[] = []
  const partitions = topics.flatMap((topic) =>
    topic.partitions.map((before) => {
      const { partition } = before
      const target = targets.get(partitionKey(topic.name, partition))
      const replicas = target ?? before.replicas
      const leader = replicas[0]!
      if (target !== undefined || leader !== before.leader)
        changes.push({ topic: topic.name, partition, replicas })
      return { isInternal: isInternalTopic(topic), before, after: { replicas, leader } }
    }),
  )
  if (isDryRun || changes.length === 0) return partitions

  const total = plural(moves.length, 'partition')
  await executeMoves(cluster, moves, {
    allowsOtherCounts: false,
    onProgress: (left) => onProgress(`moving replicas: ${moves.length - left} of ${total} done`),
  })
  await electPreferredLeaders(cluster, changes, onProgress)
  await waitForPlacements(
    cluster,
    { brokers, partitions: changes },
    ({ replicas }, seen) => seen.replicas.join() === replicas.join() && seen.leader === replicas[0],
  )
  return partitions
}

/** A partition that is being moved lists its old and new replicas, so no plan can start from it. */
async function finishRunningMoves(
  cluster: Cluster,
  brokers: readonly RackedBroker[],
  onProgress: (text: string) => void,
): Promise<void> {
  const running = await listPartitionReassignments(cluster)
  if (running.length === 0) return
  await waitForMoves(
    cluster,
    () => true,
    (left) => onProgress(`waiting for ${plural(left, 'earlier reassignment')} to finish`),
  )
  const partitions = running.filter(
    ({ addingReplicas, removingReplicas }) =>
      addingReplicas.length > 0 && removingReplicas.length > 0,
  )
  await waitForPlacements(
    cluster,
    { brokers, partitions },
    ({ replicas }, seen) => seen.replicas.join() !== replicas.join(),
  )
}

/** A broker that has just returned can only lead once it has caught up. */
async function electPreferredLeaders(
  cluster: Cluster,
  partitions: readonly Move[],
  onProgress: (text: string) => void,
): Promise<void> {
  let left = partitions
  const electRest = async () => {
    onProgress(`electing the leaders of ${plural(left.length, 'partition')}`)
    const results = await inPortions(left, partitionsPerRequest, async (portion) => {
      const elected = await electLeaders(cluster, 'PREFERRED', portion)
      return new Map(elected.map((partition) => [keyOf(partition), partition.result]))
    })
    left = left.filter((partition) => {
      const result = results.get(keyOf(partition))
      if (result === undefined || result.ok) return false
      const { error } = result.error
      if (error === 'ELECTION_NOT_NEEDED' || error === 'UNKNOWN_TOPIC_OR_PARTITION') return false
      if (error === 'PREFERRED_LEADER_NOT_AVAILABLE') return true
      throw result.error
    })
    return left.length === 0
  }
  const timing = { timeoutMs: settleTimeoutMs, intervalMs: electionIntervalMs }
  if (await pollUntil(cluster.settings.host.clock, electRest, timing)) return
  throw new ClusterError(
    `broker ${left[0]!.replicas[0]} can't lead ${keyOf(left[0]!)}, because its replica isn't in sync\n` +
      'Run the command again once it has caught up.',
  )
}

/** Waits until every broker's metadata satisfies `isRight`. Deleted topics don't count. */
async function waitForPlacements(
  cluster: Cluster,
  { brokers, partitions }: { brokers: readonly RackedBroker[]; partitions: readonly Move[] },
  isRight: (partition: Move, seen: Placement) => boolean,
): Promise<void> {
  const awaited = new Map(partitions.map((partition) => [keyOf(partition), partition]))
  const names = [...new Set(partitions.map(({ topic }) => topic))]
  // The client can only address the brokers that a Metadata response has named.
  await cluster.metadata([])
  const lagging = await waitForBrokers(
    cluster,
    async (on) =>
      (await cluster.metadata(names, { on })).topics.every((topic) =>
        topic.partitions.every(({ partitionIndex, replicaNodes, leaderId }) => {
          const partition = awaited.get(partitionKey(topic.name ?? '', partitionIndex))
          return !partition || isRight(partition, { replicas: replicaNodes, leader: leaderId })
        }),
      ),
    { brokers: brokers.map(({ id }) => id), timeoutMs: settleTimeoutMs },
  )
  if (lagging === null) return
  throw new ClusterError(
    `broker ${lagging} didn't report the planned replicas and leaders within ${settleTimeoutMs / 1000} s\n` +
      'Another command may have changed them. Run this one again.',
  )
}
