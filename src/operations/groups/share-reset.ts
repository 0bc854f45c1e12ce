/**
 * A share group has a set of unfinished records instead of an offset. A reset replaces that set.
 */
import { plural } from '../../base/format.ts'
import { shareGroupOffsets } from '../../client/admin/share-groups.ts'
import { readShareState, type ShareState } from '../../client/admin/share-state.ts'
import type { Cluster } from '../../client/cluster.ts'
import { knowTopics } from '../../client/know-topics.ts'
import { orThrow } from '../../client/result.ts'
import { keyOf } from '../../client/topic-partition.ts'
import { KafkaError } from '../../protocol/errors.ts'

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

/** Null if the reset changes nothing. `log` is the range of offsets that still exist. */
export function describeShareReset(
  { start, finished }: UnfinishedRecords,
  offset: bigint,
  log: { readonly start: bigint; readonly end: bigint },
): string | null {
  const overlap = (from: bigint, to: bigint) => {
    const [first, end] = [from > log.start ? from : log.start, to < log.end ? to : log.end]
    return end > first ? end - first : 0n
  }
  if (finished === null) {
    const dropped = plural(overlap(start, offset), 'unfinished record')
    return `drops up to ${dropped}, and replays up to ${plural(overlap(offset, log.end), 'record')}`
  }
  const countFinished = (from: bigint, to: bigint) =>
    finished.reduce(
      (sum, range) =>
        sum + overlap(range.start > from ? range.start : from, range.end < to ? range.end : to),
      0n,
    )
  const dropped = overlap(start, offset) - countFinished(start, offset)
  const replayed = overlap(offset, start) + countFinished(offset, log.end)
  const effects = [
    ...(dropped > 0n ? [`drops ${plural(dropped, 'unfinished record')}`] : []),
    ...(replayed > 0n ? [`replays ${plural(replayed, 'record')}`] : []),
  ]
  return effects.length === 0 ? null : effects.join(', and ')
}
