/** Looks up where leader epochs end in the current logs (KIP-320). */
import { offsetForLeaderEpoch } from '../../protocol/apis/offset-for-leader-epoch.ts'
import type { Cluster } from '../cluster.ts'
import { orThrow, type Results, resultOf } from '../result.ts'
import { byTopic, type TopicPartition, withoutRepeats } from '../topic-partition.ts'
import { Unavailable } from '../unavailable.ts'
import { requestAtLeaders } from './at-leaders.ts'

/** An offset, with the leader's epoch when it was read. */
export interface EpochOffset extends TopicPartition {
  readonly offset: bigint
  readonly leaderEpoch?: number | undefined
}

/** Whether the cached metadata has a later leader, which may have other records at the offset. */
export const hasLaterLeader = (cluster: Cluster, at: Omit<EpochOffset, 'offset'>): boolean =>
  (at.leaderEpoch ?? -1) >= 0 &&
  (cluster.leaderOf(at.topic, at.partition)?.epoch ?? -1) > at.leaderEpoch!

/**
 * The partitions that a rollback or an unclean election has cut below these offsets, and where.
 * Without `onOutage`, it throws if a leader is out. A broker without this API reveals none.
 */
export async function findTruncations(
  cluster: Cluster,
  offsets: readonly EpochOffset[],
  onOutage?: (at: TopicPartition) => void,
): Promise<(TopicPartition & { readonly end: bigint })[]> {
  const outdated = offsets
    .filter((at) => hasLaterLeader(cluster, at))
    .map((at) => ({ ...at, leaderEpoch: at.leaderEpoch! }))
  if (outdated.length === 0) return []
  return [...(await listEpochEnds(cluster, outdated))].flatMap(([at, result]) => {
    if (!result.ok && result.error instanceof Unavailable && onOutage !== undefined) {
      onOutage(at)
      return []
    }
    if (!result.ok && result.error.error === 'UNSUPPORTED_VERSION') return []
    const end = orThrow(result)
    return end !== null && end < at.offset ? { topic: at.topic, partition: at.partition, end } : []
  })
}

/** The offset after each epoch's last record. Null if the leader doesn't know the epoch. */
export function listEpochEnds<P extends TopicPartition & { readonly leaderEpoch: number }>(
  cluster: Cluster,
  epochs: readonly P[],
): Promise<Results<P, bigint | null>> {
  const call = { callName: 'listEpochEnds', api: 'OFFSET_FOR_LEADER_EPOCH', timeoutMs: undefined }
  return requestAtLeaders(cluster, call, epochs, async (connection, ofLeader) => {
    const results: Results<P, bigint | null> = new Map()
    // A request may name each partition only once.
    for (const asked of withoutRepeats(ofLeader)) {
      const { topics } = await connection.call(offsetForLeaderEpoch, {
        replicaId: -1,
        topics: [...byTopic(asked)].map(([topic, list]) => ({
          topic,
          partitions: list.map(({ partition, leaderEpoch }) => ({
            partition,
            currentLeaderEpoch: cluster.leaderOf(topic, partition)?.epoch ?? -1,
            leaderEpoch,
          })),
        })),
      })
      for (const epoch of asked) {
        const found = topics
          .find(({ topic }) => topic === epoch.topic)
          ?.partitions.find(({ partition }) => partition === epoch.partition)
        if (found === undefined) continue
        const { errorCode, endOffset } = found
        results.set(
          epoch,
          resultOf(errorCode, null, () => (endOffset < 0n ? null : endOffset)),
        )
      }
    }
    return results
  })
}
