/** Looks up where leader epochs end in the current logs (KIP-320). */
import { offsetForLeaderEpoch } from '../../protocol/apis/offset-for-leader-epoch.ts'
import type { Cluster } from '../cluster.ts'
import { type Results, resultOf } from '../result.ts'
import { byTopic, type TopicPartition, withoutRepeats } from '../topic-partition.ts'
import { requestAtLeaders } from './at-leaders.ts'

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
