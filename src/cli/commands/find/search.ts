/** The passes of `jackdaw find`, which reads everything before it reports that nothing matches. */
import type { Cluster } from '../../../client/cluster.ts'
import type { Match } from '../../../inspect/messages/scan.ts'
import { type MatchEvents, searchMatches } from '../../../inspect/messages/search.ts'
import type { MessageQuery, SearchOutage, SearchResult } from '../../../inspect/messages/types.ts'

type Events = Omit<MatchEvents, 'onMatches'> & {
  /** Returns how many of the matches count towards the limit. */
  readonly onMatches: (matches: readonly Match[]) => Promise<number>
}

/**
 * The first pass assumes that keys are where Kafka's partitioner puts them, and that timestamps
 * ascend. Neither is guaranteed, so if it finds nothing, a second pass assumes neither.
 */
export async function searchEverywhere(
  cluster: Cluster,
  query: MessageQuery,
  events: Events,
): Promise<SearchResult> {
  const quick = await searchWithLate(cluster, query, events)
  const hasShortcut = quick.partitionOfKey !== null || query.until !== undefined
  if (quick.progress.found > 0 || quick.why === 'stopped' || !hasShortcut) return quick
  const filter = { ...query.filter, isInAnyPartition: true }
  return searchWithLate(
    cluster,
    { ...query, topicId: quick.progress.topicId, filter, allowsUnorderedTimes: true },
    events,
  )
}

/**
 * Ends with the skipped partitions whose leaders are back by then. One that has had a match stays
 * skipped, because the match would be repeated.
 */
async function searchWithLate(
  cluster: Cluster,
  query: MessageQuery,
  events: Events,
): Promise<SearchResult> {
  const matched = new Set<number>()
  const first = await searchToLimit(cluster, query, {
    ...events,
    onMatches(matches) {
      for (const { partition } of matches) matched.add(partition)
      return events.onMatches(matches)
    },
  })
  const { topicId, outages = [], found, tested, unreadable } = first.progress
  const isBack = (partition: number) =>
    cluster.outages.isResponsive(cluster.leaderOf(query.topic, partition)?.id ?? -1)
  const partitions = outages
    .map((at) => at.partition)
    .filter((at) => isBack(at) && !matched.has(at))
  const limit = (query.limit ?? Number.POSITIVE_INFINITY) - found
  if (first.why !== 'end' || partitions.length === 0 || limit <= 0) return first
  const { why, progress } = await searchToLimit(
    cluster,
    { ...query, topicId, partitions, limit },
    events,
  )
  const left = outages
    .filter((at) => !partitions.includes(at.partition))
    .concat(progress.outages ?? [])
  return {
    ...first,
    why,
    progress: {
      ...first.progress,
      found: found + progress.found,
      tested: tested + progress.tested,
      unreadable: unreadable + progress.unreadable,
      withoutLeader: left.map((at) => at.partition),
      outages: left,
    },
  }
}

/** Continues the search for as long as matches that don't count use up its limit. */
async function searchToLimit(
  cluster: Cluster,
  query: MessageQuery,
  { onMatches, ...events }: Events,
): Promise<SearchResult> {
  const { limit = Number.POSITIVE_INFINITY } = query
  const total = { found: 0, tested: 0, unreadable: 0 }
  const outages = new Map<number, SearchOutage>()
  for (let { from, topicId } = query; ; ) {
    const result = await searchMatches(
      cluster,
      { ...query, topicId, from, limit: limit - total.found },
      {
        ...events,
        allowsGaps: true,
        async onMatches(matches) {
          total.found += await onMatches(matches)
        },
      },
    )
    total.tested += result.progress.tested
    total.unreadable += result.progress.unreadable
    for (const outage of result.progress.outages ?? []) outages.set(outage.partition, outage)
    if (result.why !== 'limit' || total.found >= limit) {
      return {
        ...result,
        progress: {
          ...result.progress,
          ...total,
          withoutLeader: [...outages.keys()],
          outages: [...outages.values()],
        },
      }
    }
    topicId = result.progress.topicId
    from = query.from === 'oldest' ? { newer: result.newer } : { older: result.older! }
  }
}
