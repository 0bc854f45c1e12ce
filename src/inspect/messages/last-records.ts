import type { Cluster } from '../../client/cluster.ts'
import { searchMatches } from './search.ts'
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
  await searchMatches(
    cluster,
    {
      ...query,
      topic,
      partitions: [partition],
      from: 'newest',
      limit: count,
      allowsUnorderedTimes: true,
      before: [{ partition, offset: end }],
    },
    {
      onMatches: (matches) => {
        start = matches.at(-1)!.offset
      },
    },
  )
  return start
}
