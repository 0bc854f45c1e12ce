/** Executes partition reassignments. Each caller has its own plan, and checks its own result. */
import { listPartitionReassignments, movePartitions } from '../client/admin/cluster.ts'
import { inPortions } from '../client/admin/portions.ts'
import type { Cluster } from '../client/cluster.ts'
import { keyOf, type TopicPartition } from '../client/topic-partition.ts'
import { ClusterError } from '../cluster/brokers.ts'
import { pollUntil } from '../host/clock.ts'
import type { Move } from './replicas.ts'

/** Well below the 10,000 metadata records that a controller accepts for one request. */
export const partitionsPerRequest = 1000

/** How long to wait for the next partition to finish. */
const stallTimeoutMs = 300_000

const choosePollMs = (waitedMs: number): number => Math.min(20 + waitedMs / 20, 500)

export interface MoveOptions {
  /** The reassignments to wait for. By default, those of the moves. */
  readonly isAwaited?: (partition: TopicPartition) => boolean
  /** With false, the controller refuses a move that changes a replication factor. */
  readonly allowsOtherCounts?: boolean
  readonly onProgress?: (partitionsLeft: number) => void
}

/** Starts the moves, and waits until the controller has finished them. */
export async function executeMoves(
  cluster: Cluster,
  moves: readonly Move[],
  { isAwaited, allowsOtherCounts = true, onProgress }: MoveOptions = {},
): Promise<void> {
  const results = await inPortions(moves, partitionsPerRequest, (portion) =>
    movePartitions(cluster, portion, { allowsOtherCounts }),
  )
  for (const [{ topic }, result] of results) {
    if (!result.ok) throw new ClusterError(`topic ${topic}: ${result.error.message}`)
  }
  const keys = new Set(moves.map(keyOf))
  await waitForMoves(cluster, isAwaited ?? ((partition) => keys.has(keyOf(partition))), onProgress)
}

export async function waitForMoves(
  cluster: Cluster,
  isAwaited: (partition: TopicPartition) => boolean,
  onProgress?: (partitionsLeft: number) => void,
): Promise<void> {
  let left = Number.POSITIVE_INFINITY
  const hasProgressed = async () => {
    const before = left
    left = (await listPartitionReassignments(cluster)).filter(isAwaited).length
    return left < before
  }
  const { clock } = cluster.settings.host
  const timing = { timeoutMs: stallTimeoutMs, intervalMs: choosePollMs }
  while (await pollUntil(clock, hasProgressed, timing)) {
    if (left === 0) return
    onProgress?.(left)
  }
  throw new ClusterError(
    `replica reassignment did not finish within ${stallTimeoutMs / 1000} s, and continues ` +
      'in the background',
  )
}
