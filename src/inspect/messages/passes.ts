/** The search of `find`, `top` and the web UI, which reads everything before it finds nothing. */
import type { Cluster } from '../../client/cluster.ts'
import { continueQuery, isContinuation, joinProgress, joinResults } from './coverage.ts'
import { type MatchEvents, searchMatches } from './matches.ts'
import type { Match } from './scan.ts'
import type { MessageQuery, Positions, SearchResult } from './types.ts'

type Events = Omit<MatchEvents, 'onMatches'> & {
  /** Returns how many of the matches count towards the limit. */
  readonly onMatches: (matches: readonly Match[], topicId: string) => Promise<number>
}

/**
 * The first pass assumes that timestamps ascend, as Kafka's lookup by time does. If it finds nothing,
 * a second pass doesn't. A search that continues from positions stays in its pass, because another
 * one would repeat the earlier matches.
 */
export async function searchEverywhere(
  cluster: Cluster,
  query: MessageQuery,
  events: Events,
): Promise<SearchResult> {
  const quick = await searchWithLate(cluster, query, events)
  const { found, topicId } = quick.progress
  if (found > 0 || quick.why === 'stopped') return quick
  if (!quick.isCutAtUntil || isContinuation(query.from)) return quick
  return searchWithLate(cluster, { ...query, topicId, allowsUnorderedTimes: true }, events)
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
    onMatches(matches, topicId) {
      for (const { partition } of matches) matched.add(partition)
      return events.onMatches(matches, topicId)
    },
  })
  const { topicId, outages = [], found } = first.progress
  const isBack = (partition: number) =>
    cluster.outages.isResponsive(cluster.leaderOf(query.topic, partition)?.id ?? -1)
  const partitions = outages
    .map((at) => at.partition)
    .filter((at) => isBack(at) && !matched.has(at))
  const limit = (query.limit ?? Number.POSITIVE_INFINITY) - found
  if (first.why !== 'end' || partitions.length === 0 || limit <= 0) return first
  const late = await searchToLimit(cluster, { ...query, topicId, partitions, limit }, events)
  const isOther = ({ partition }: { partition: number }) => !partitions.includes(partition)
  const merge = (own: Positions | null, others: Positions | null) => [
    ...(others ?? []).filter(isOther),
    ...(own ?? []),
  ]
  return {
    ...first,
    why: late.why,
    isCutAtUntil: first.isCutAtUntil || late.isCutAtUntil,
    progress: joinProgress({ ...first.progress, outages: outages.filter(isOther) }, late.progress),
    older: (late.older ?? first.older) && merge(late.older, first.older),
    newer: merge(late.newer, first.newer),
  }
}

/** Continues the search for as long as matches that don't count use up its limit. */
async function searchToLimit(
  cluster: Cluster,
  query: MessageQuery,
  { onMatches, ...events }: Events,
): Promise<SearchResult> {
  const { limit = Number.POSITIVE_INFINITY } = query
  let found = 0
  const search = (part: MessageQuery) =>
    searchMatches(cluster, part, {
      ...events,
      allowsGaps: true,
      async onMatches(matches, _, topicId) {
        found += await onMatches(matches, topicId)
      },
    })
  let result = await search(query)
  while (result.why === 'limit' && found < limit) {
    const rest = { ...continueQuery(query, result)!, limit: limit - found }
    result = joinResults(result, await search(rest))
  }
  return { ...result, progress: { ...result.progress, found } }
}
