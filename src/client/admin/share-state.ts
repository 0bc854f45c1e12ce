import { readShareGroupState } from '../../protocol/apis/read-share-group-state.ts'
import type { Cluster } from '../cluster.ts'
import { coordinatorOf } from '../coordinators.ts'
import { ensureNone } from '../result.ts'

export interface ShareState {
  /** The first offset that the group hasn't finished. */
  readonly start: bigint
  /** The later offsets that are acknowledged or archived, in order. `end` is exclusive. */
  readonly finished: readonly { readonly start: bigint; readonly end: bigint }[]
}

const finalStates = [2, 4]
/** A higher leader epoch would fence the partition's leader. */
const noLeaderEpoch = -1

/**
 * Reads which records a share group has finished. The start offset that DescribeShareGroupOffsets
 * returns trails the last acknowledgement. Requires CLUSTER_ACTION on the cluster.
 */
export function readShareState(
  cluster: Cluster,
  { groupId, topicId, partition }: { groupId: string; topicId: string; partition: number },
): Promise<ShareState> {
  return cluster.retrying({ callName: 'readShareGroupState' }, async (attempt) => {
    const coordinator = await coordinatorOf(
      cluster,
      'sharePartition',
      `${groupId}:${topicId}:${partition}`,
    )
    const connection = await cluster.broker(coordinator.id)
    attempt.begin()
    const partitions = [{ partition, leaderEpoch: noLeaderEpoch }]
    const { results } = await connection.call(readShareGroupState, {
      groupId,
      topics: [{ topicId, partitions }],
    })
    const { errorCode, errorMessage, startOffset, stateBatches } = results[0]!.partitions[0]!
    ensureNone(errorCode, errorMessage)
    const finished = stateBatches
      .filter(({ deliveryState }) => finalStates.includes(deliveryState))
      .map(({ firstOffset, lastOffset }) => ({ start: firstOffset, end: lastOffset + 1n }))
      .sort((a, b) => Number(a.start - b.start))
    let start = startOffset
    for (const range of finished) if (range.start <= start && range.end > start) start = range.end
    return { start, finished: finished.filter((range) => range.start > start) }
  })
}
