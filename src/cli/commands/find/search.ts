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
  const quick = await searchToLimit(cluster, query, events)
  const hasShortcut = quick.partitionOfKey !== null || query.until !== undefined
  if (quick.progress.found > 0 || quick.why === 'stopped' || !hasShortcut) return quick
  const filter = { ...query.filter, isInAnyPartition: true }
  return searchToLimit(cluster, { ...query, filter, allowsUnorderedTimes: true }, events)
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
  for (let { from } = query; ; ) {
    const result = await searchMatches(
      cluster,
      { ...query, from, limit: limit - total.found },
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
    from = query.from === 'oldest' ? { newer: result.newer } : { older: result.older! }
  }
}
