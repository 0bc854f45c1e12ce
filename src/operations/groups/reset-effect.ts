/** What a reset means in records, in the words that the commands, `top` and the web UI share. */
import { larger, smaller } from '../../base/bigint.ts'
import { plural } from '../../base/format.ts'
import type { Cluster } from '../../client/cluster.ts'
import { keyOf, type TopicPartition } from '../../client/topic-partition.ts'
import { countOffsets } from '../../inspect/lag/compute.ts'
import { countReverted, type Reverted, readReverted } from '../../inspect/lag/reverted.ts'
import { isDense, readTopicGaps, unknownGaps } from '../../inspect/lag/topic-gaps.ts'

/** The offsets of a partition that still exist, and which of them have no record. */
export interface LogRange {
  readonly start: bigint
  readonly end: bigint
  readonly reverted?: Reverted | undefined
  /** Whether every offset that wasn't reverted has a record. */
  readonly isDense: boolean
}

export interface ResetEffect {
  readonly isMoved: boolean
  readonly replayed: bigint
  /** A share group skips its unfinished records. */
  readonly skipped: bigint
  /** What there is to consume afterwards, if the group had no committed offset. */
  readonly unread: bigint | null
  readonly isUpperBound: boolean
  readonly isShared?: boolean
}

export function countRecords({ start, end, reverted }: LogRange, from: bigint, to: bigint): bigint {
  const [first, last] = [larger(from, start), smaller(to, end)]
  return countOffsets(first, last) - countReverted(reverted, first, last)
}

export function measureReset(committed: bigint | null, offset: bigint, log: LogRange): ResetEffect {
  return {
    isMoved: committed !== offset,
    replayed: countRecords(log, offset, committed ?? offset),
    skipped: countRecords(log, committed ?? offset, offset),
    unread: committed === null ? countRecords(log, offset, log.end) : null,
    isUpperBound: !log.isDense,
  }
}

export type FindGaps = (at: TopicPartition) => Pick<LogRange, 'reverted' | 'isDense'>

/** If the cluster doesn't say, any offset may lack a record. */
export async function readLogGaps(
  cluster: Cluster,
  partitions: readonly TopicPartition[],
): Promise<FindGaps> {
  const [gaps, reverted] = await Promise.all([
    readTopicGaps(cluster, [...new Set(partitions.map(({ topic }) => topic))]),
    readReverted(cluster, partitions),
  ])
  return (at) => ({
    reverted: reverted.get(keyOf(at)),
    isDense: isDense(gaps.get(at.topic) ?? unknownGaps),
  })
}

export const unchanged = 'stays'

const formatAmount = (count: bigint, isUpperBound: boolean, what = 'record'): string =>
  `${isUpperBound && count > 0n ? 'up to ' : ''}${plural(count, what)}`

/** For one partition: `replays 30 records` */
export function describeEffect(effect: ResetEffect): string {
  const { isMoved, replayed, skipped, unread, isUpperBound, isShared } = effect
  if (unread !== null)
    return `no commit; starts with ${formatAmount(unread, isUpperBound)} to consume`
  const skip = isShared
    ? `drops ${formatAmount(skipped, isUpperBound, 'unfinished record')}`
    : `skips ${formatAmount(skipped, isUpperBound)}`
  const parts = [
    skipped > 0n && skip,
    replayed > 0n && `replays ${formatAmount(replayed, isUpperBound)}`,
  ]
  const still = isMoved ? 'moves without skipping or replaying records' : unchanged
  return parts.filter(Boolean).join(', and ') || still
}

/** For all partitions, after "would" or "will": `replay 30 records and skip 4 records` */
export function describeTotalEffect(effects: readonly ResetEffect[]): string {
  const sum = (field: 'replayed' | 'skipped' | 'unread') => {
    const parts = effects.filter((effect) => effect[field])
    const total = parts.reduce((count, effect) => count + effect[field]!, 0n)
    return {
      total,
      text: formatAmount(
        total,
        parts.some(({ isUpperBound }) => isUpperBound),
      ),
    }
  }
  const [replayed, skipped, unread] = [sum('replayed'), sum('skipped'), sum('unread')]
  const fresh = effects.filter((effect) => effect.unread !== null).length
  const parts = [
    replayed.total > 0n && `replay ${replayed.text}`,
    skipped.total > 0n && `skip ${skipped.text}`,
    fresh > 0 &&
      `start with ${unread.text} to consume in ${plural(fresh, 'partition')} without a commit`,
  ]
  return parts.filter(Boolean).join(', and ') || 'neither replay nor skip any record'
}
