/** Executes partition reassignments. Each caller has its own plan, and checks its own result. */
import { plural } from '../base/format.ts'
import { groupBy } from '../base/group-by.ts'
import {
  listPartitionReassignments,
  movePartitions,
  type Reassignment,
} from '../client/admin/cluster.ts'
import { inPortions } from '../client/admin/portions.ts'
import type { Cluster } from '../client/cluster.ts'
import { keyOf, partitionKey } from '../client/topic-partition.ts'
import { ClusterError } from '../cluster/brokers.ts'
import type { Absence } from '../cluster/majority.ts'
import { pollUntil } from '../host/clock.ts'
import type { MoveObstacle } from './move-obstacles.ts'
import type { Placements } from './placements.ts'
import type { MovePlan } from './replicas.ts'

/** Well below the 10,000 metadata records that a controller accepts for one request. */
export const partitionsPerRequest = 1000

/** How long to wait for the next partition to finish. */
const stallTimeoutMs = 300_000
/** Most moves end sooner, and need no explanation. */
const obstacleCheckMs = 2000

const choosePollMs = (waitedMs: number): number => Math.min(20 + waitedMs / 20, 500)

export interface MoveEvents {
  /** Awaited before the first move starts. It isn't called if nothing has to move. */
  readonly beforeMoves: () => Promise<void>
  /** From `true` to `false`, the controller may have moves that go on without this process. */
  readonly onMoving: (isMoving: boolean) => void
  /** Called with the number of earlier reassignments that the plan waits for, if there are any. */
  readonly onContinued: (count: number) => void
  readonly onProgress: (text: string) => void
  /** The absent brokers at this moment. Empty unless the cluster is the local one. */
  readonly readAbsences: () => readonly Absence[]
  /** Called once for each obstacle. */
  readonly onObstacle: (obstacle: MoveObstacle) => void
}

/** Starts the moves of a plan made from `placements`, and waits until they have finished. */
export async function executeMoves(
  cluster: Cluster,
  placements: Placements,
  { moves, continued }: MovePlan,
  events?: MoveEvents,
): Promise<void> {
  const keys = new Set([...moves, ...continued].map(keyOf))
  if (keys.size === 0) return
  await events?.beforeMoves()
  events?.onMoving(true)
  await startMoves(cluster, placements, moves)
  if (continued.length > 0) events?.onContinued(continued.length)
  await waitForMoves(cluster, keys, events)
  events?.onMoving(false)
}

/**
 * The placements may be outdated. So the controller is told to refuse a move that would change a
 * replication factor, unless the plan has meant it to (KIP-860).
 */
export async function startMoves(
  cluster: Cluster,
  { topics }: Placements,
  moves: MovePlan['moves'],
): Promise<void> {
  const counts = new Map(
    topics.flatMap(({ name, partitions }) =>
      partitions.map(({ partition, replicas }) => [partitionKey(name, partition), replicas.length]),
    ),
  )
  const kinds = groupBy(moves, (move) => move.replicas.length !== counts.get(keyOf(move)))
  for (const [allowsOtherCounts, some] of kinds) {
    const results = await inPortions(some, partitionsPerRequest, (portion) =>
      movePartitions(cluster, portion, { allowsOtherCounts }),
    )
    for (const [{ topic }, result] of results) {
      if (!result.ok) throw new ClusterError(`topic ${topic}: ${result.error.message}`)
    }
  }
}

async function waitForMoves(
  cluster: Cluster,
  keys: ReadonlySet<string>,
  events: MoveEvents | undefined,
): Promise<void> {
  const { clock } = cluster.settings.host
  let left: Reassignment[] | null = null
  let obstacles: MoveObstacle[] = []
  const reported = new Set<string | number>()
  let checkedAt = clock.monotonic()
  const explainWait = async (running: readonly Reassignment[]) => {
    const { findMoveObstacles } = await import('./move-obstacles.ts')
    obstacles = await findMoveObstacles(cluster, running, events?.readAbsences())
    checkedAt = clock.monotonic()
    for (const obstacle of obstacles) {
      const key = obstacle.kind === 'absent' ? obstacle.brokerId : obstacle.text
      if (!reported.has(key)) events?.onObstacle(obstacle)
      reported.add(key)
    }
  }
  const hasProgressed = async () => {
    const before = left?.length ?? Number.POSITIVE_INFINITY
    left = (await listPartitionReassignments(cluster)).filter((move) => keys.has(keyOf(move)))
    if (left.length > 0 && clock.monotonic() - checkedAt >= obstacleCheckMs) await explainWait(left)
    return left.length < before
  }
  const timing = { timeoutMs: stallTimeoutMs, intervalMs: choosePollMs }
  while (await pollUntil(clock, hasProgressed, timing)) {
    const { length } = left!
    if (length === 0) return
    const total = plural(keys.size, 'partition')
    events?.onProgress(`moving replicas: ${keys.size - length} of ${total} done`)
  }
  const causes = obstacles.map(({ text }) => text).join('; ')
  throw new ClusterError(
    `replica reassignment did not finish within ${stallTimeoutMs / 1000} s, and continues ` +
      `in the background${causes && `: ${causes}`}`,
  )
}
