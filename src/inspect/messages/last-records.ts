import type { Cluster } from '../../client/cluster.ts'
import { searchMatches, searchRange } from './matches.ts'
import type { Match } from './scan.ts'
import type { MessageQuery } from './types.ts'

/**
 * The offset of the first of the last `count` records of a partition. It may be further from the
 * end than `count` offsets: markers of transactions have offsets too, and compaction leaves gaps.
 */
export async function startOfLast(
  cluster: Cluster,
  { topic, partition }: { readonly topic: string; readonly partition: number },
  {
    count,
    begin,
    end,
    ...query
  }: Pick<MessageQuery, 'since' | 'until'> & {
    readonly count: number
    readonly begin: bigint
    readonly end: bigint
    readonly isCommittedOnly: boolean
  },
): Promise<bigint> {
  if (count === 0) return end
  if (end - begin <= BigInt(count)) return begin
  let start = end
  const search = { ...query, topic, from: 'newest', limit: count } as const
  const onMatches = (matches: readonly Match[]) => {
    start = matches.at(-1)!.offset
  }
  if (begin >= 0n && query.since === undefined && query.until === undefined) {
    await searchRange(cluster, search, { partition, start: begin, end }, { onMatches })
  } else {
    const place = { partitions: [partition], before: [{ partition, offset: end }] }
    await searchMatches(cluster, { ...search, ...place, allowsUnorderedTimes: true }, { onMatches })
  }
  return start
}
