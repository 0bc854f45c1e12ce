/** Spreads a cluster's replicas and leaders evenly over its brokers. */
import { plural } from '../../base/format.ts'
import { electLeaders } from '../../client/admin/elect-leaders.ts'
import { inPortions } from '../../client/admin/portions.ts'
import { waitForBrokers } from '../../client/admin/wait-for-brokers.ts'
import type { Cluster } from '../../client/cluster.ts'
import { keyOf, partitionKey } from '../../client/topic-partition.ts'
import { ClusterError } from '../../cluster/brokers.ts'
import { pollUntil } from '../../host/clock.ts'
import { isInternalTopic } from '../../inspect/watch/topic-samples.ts'
import { executeMoves, type MoveEvents, partitionsPerRequest } from '../moves.ts'
import { type PlacedPartition, readPlacements } from '../placements.ts'
import type { Move } from '../replicas.ts'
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

export interface Balance {
  readonly partitions: readonly BalancedPartition[]
  /** The brokers that have got no new replica, because they are cordoned. */
  readonly cordoned: readonly number[]
}

const settleTimeoutMs = 60_000
const electionIntervalMs = 100

/**
 * Unless it's a dry run, resolves once every broker reports the new placements. Running
 * reassignments count as a part of the balancing, because the result depends on them.
 */
export async function balance(
  cluster: Cluster,
  brokers: readonly RackedBroker[],
  { isDryRun, events }: { isDryRun: boolean; events: MoveEvents },
): Promise<Balance> {
  const placements = await readPlacements(cluster)
  const { topics, cordoned } = placements
  // The 50 partitions of __consumer_offsets would hide an uneven spread of the user's own.
  const moves = [false, true].flatMap((isInternal) =>
    planBalance(
      topics.filter((topic) => isInternalTopic(topic) === isInternal),
      brokers,
      cordoned,
    ),
  )
  const targets = new Map(moves.map((move) => [keyOf(move), move.replicas]))
  const changes: Move[] = []
  const continued: Move[] = []
  const partitions = topics.flatMap((topic) =>
    topic.partitions.map((placed) => {
      const { partition } = placed
      const before = findPresentPlacement(placed)
      const target = targets.get(partitionKey(topic.name, partition))
      const replicas = target ?? placed.replicas
      const leader = replicas[0]!
      const change = { topic: topic.name, partition, replicas }
      const isMoving = placed.move !== undefined
      if (target === undefined && isMoving) continued.push(change)
      if (target !== undefined || isMoving || leader !== before.leader) changes.push(change)
      return { isInternal: isInternalTopic(topic), before, after: { replicas, leader } }
    }),
  )
  if (isDryRun || changes.length === 0) return { partitions, cordoned }

  await executeMoves(cluster, placements, { moves, continued }, events)
  await electPreferredLeaders(cluster, changes, events.onProgress)
  await waitForPlacements(cluster, brokers, changes)
  return { partitions, cordoned }
}

/** Where a partition is until its running move has ended. */
function findPresentPlacement({ replicas, leader, move }: PlacedPartition): Placement {
  if (move === undefined) return { replicas, leader }
  const staying = replicas.filter((id) => !move.adding.includes(id))
  return { replicas: [...staying, ...move.removing], leader }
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

/** Waits until every broker reports these replicas and leaders. Deleted topics don't count. */
async function waitForPlacements(
  cluster: Cluster,
  brokers: readonly RackedBroker[],
  partitions: readonly Move[],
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
          const replicas = awaited.get(partitionKey(topic.name ?? '', partitionIndex))?.replicas
          return !replicas || (replicaNodes.join() === replicas.join() && leaderId === replicas[0])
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
