/** What a search has covered, and how it continues. The web UI's page uses this too. */
import { notSearched } from './not-searched.ts'
import type {
  MessageQuery,
  SearchProgress,
  SearchResult,
  SearchStart,
  Unsearched,
} from './types.ts'

/** Whether the search has tested every record that could match. */
export const isComplete = (result: SearchResult): boolean =>
  result.why === 'end' && !result.isCutAtUntil && notSearched(result.progress).length === 0

export const isBackwards = (from: SearchStart): boolean =>
  from === 'newest' || (typeof from === 'object' && 'older' in from)

export const isContinuation = (from: SearchStart): boolean =>
  typeof from === 'object' && ('older' in from || 'newer' in from)

export const isFollowing = ({ from, follows = false }: MessageQuery): boolean =>
  (follows || from === 'live') && !isBackwards(from)

/** The query for the rest of the same pass. Null at the end of the topic. */
export function continueQuery<Query extends MessageQuery>(
  query: Query,
  { why, older, newer, isCutAtUntil, progress }: SearchResult,
): Query | null {
  if (why === 'end') return null
  const from = isBackwards(query.from) ? older && { older } : { newer }
  return from && { ...query, from, topicId: progress.topicId, allowsUnorderedTimes: !isCutAtUntil }
}

const unite = (one: readonly number[] = [], other: readonly number[] = []): number[] => [
  ...new Set([...one, ...other]),
]

const add = (earlier?: Unsearched, later?: Unsearched): Unsearched | undefined =>
  earlier && later ? { ...earlier, count: earlier.count + later.count } : (earlier ?? later)

/** The progress of a search together with that of the one which it continues. */
export function joinProgress(earlier: SearchProgress, later: SearchProgress): SearchProgress {
  const { outages: before = [] } = earlier
  const outages = before
    .filter(({ partition }) => !later.withoutLeader.includes(partition))
    .concat(later.outages ?? [])
  return {
    ...later,
    tested: earlier.tested + later.tested,
    fetchedBytes: earlier.fetchedBytes + later.fetchedBytes,
    found: earlier.found + later.found,
    unreadable: earlier.unreadable + later.unreadable,
    undecoded: add(earlier.undecoded, later.undecoded),
    uncompared: add(earlier.uncompared, later.uncompared),
    localTimeNotice: earlier.localTimeNotice ?? later.localTimeNotice,
    withoutLeader: outages.map(({ partition }) => partition),
    outages,
    deleted: (earlier.deleted ?? 0) + (later.deleted ?? 0),
    truncated: unite(earlier.truncated, later.truncated),
    joinedByTime: unite(earlier.joinedByTime, later.joinedByTime),
  }
}

/** The result of a search that has continued an earlier one, and so shares its shortcut. */
export const joinResults = (earlier: SearchResult, later: SearchResult): SearchResult => ({
  ...later,
  isCutAtUntil: earlier.isCutAtUntil,
  progress: joinProgress(earlier.progress, later.progress),
})
