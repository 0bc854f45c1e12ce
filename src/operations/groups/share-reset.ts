import { larger, smaller } from '../../base/bigint.ts'
import { shareGroupOffsets } from '../../client/admin/share-groups.ts'
import { readShareState, type ShareState } from '../../client/admin/share-state.ts'
import type { Cluster } from '../../client/cluster.ts'
import { knowTopics } from '../../client/know-topics.ts'
import { orThrow } from '../../client/result.ts'
import { keyOf } from '../../client/topic-partition.ts'
import { KafkaError } from '../../protocol/errors.ts'
import { countRecords, type LogRange, type ResetEffect } from './reset-effect.ts'

/** `finished` is null if the user may not read the share state. `start` may then be too low. */
export type UnfinishedRecords = Pick<ShareState, 'start'> & {
  readonly finished: ShareState['finished'] | null
}

/** By partition. Partitions in which the group hasn't started are omitted. */
export async function readShareStates(
  cluster: Cluster,
  groupId: string,
): Promise<Map<string, UnfinishedRecords>> {
  const stored = orThrow((await shareGroupOffsets(cluster, [groupId])).get(groupId)!)
  if (stored.length > 0) await knowTopics({ cluster }, stored)
  const states = new Map<string, UnfinishedRecords>()
  for (const { topic, partition, startOffset } of stored) {
    const topicId = cluster.cache.topics.get(topic)?.topicId
    if (startOffset === null || !topicId) continue
    const state = await readShareState(cluster, { groupId, topicId, partition }).catch((error) => {
      if (!(error instanceof KafkaError) || error.fate !== 'final') throw error
      return { start: startOffset, finished: null }
    })
    states.set(keyOf({ topic, partition }), state)
  }
  return states
}

export function measureShareReset(
  { start, finished }: UnfinishedRecords,
  offset: bigint,
  log: LogRange,
): ResetEffect {
  const count = (from: bigint, to: bigint) => countRecords(log, from, to)
  const countFinished = (from: bigint, to: bigint) =>
    (finished ?? []).reduce(
      (sum, range) => sum + count(larger(range.start, from), smaller(range.end, to)),
      0n,
    )
  const skipped = count(start, offset) - countFinished(start, offset)
  const replayed =
    finished === null
      ? count(offset, log.end)
      : count(offset, start) + countFinished(offset, log.end)
  return {
    isMoved: skipped + replayed > 0n,
    replayed,
    skipped,
    unread: null,
    isUpperBound: finished === null || !log.isDense,
    isShared: true,
  }
}
