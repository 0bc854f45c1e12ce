/** One pass of a search through the records of a topic, which can then follow it. */

import { joinSome } from '../../base/format.ts'
import { zeroUuid } from '../../base/uuid.ts'
import type { Cluster } from '../../client/cluster.ts'
import { TopicDeleted } from '../../client/deleted-topic.ts'
import { TopicReader } from '../../client/topic-reader.ts'
import { toGap, Unavailable } from '../../client/unavailable.ts'
import type { RecordDecoder, RecordView } from '../../record-json/record-view.ts'
import { isFollowing } from './coverage.ts'
import { explainMissingPartition, findExistingTopic } from './existing-topic.ts'
import { type RecordFilter, readsContent, recordFilter } from './filter.ts'
import { follow } from './follow.ts'
import { FollowedPartitions, rewindTruncated } from './followed-partitions.ts'
import { PatternGuard } from './pattern-guard.ts'
import { type OffsetRange, SearchPlan, type Window } from './plan.ts'
import { findRanges, positionsIn, type SearchRanges } from './ranges.ts'
import type { Match, Scanned } from './scan.ts'
import type {
  Bookmark,
  MessageFilter,
  MessageQuery,
  Positions,
  SearchOutage,
  SearchProgress,
  SearchResult,
} from './types.ts'
import { UnsearchedRecords } from './unsearched.ts'
import { WindowReader } from './windows.ts'

export type MatchEvents = {
  /**
   * Called with the matches in the order of the search, which waits until the promise resolves.
   * `skipped` is the number of earlier matches that were only counted, because there were more than
   * `MessageQuery.limit`.
   */
  readonly onMatches: (
    matches: readonly Match[],
    skipped: number,
    topicId: string,
  ) => Promise<void> | void
  /**
   * For a search that follows: called when it begins, and after the matches up to each bookmark.
   * Until it has caught up with the end of the topic, it waits for the promise. Its counts only
   * change here, so that a search that continues at the bookmark can add its own to them.
   */
  readonly onAdvance?: (bookmark: Bookmark, progress: SearchProgress) => Promise<void> | void
  readonly onProgress?: (progress: SearchProgress) => void
  /** Stops the search. The result then has the positions from which it can continue. */
  readonly signal?: AbortSignal
  /** Skips partitions whose leaders are out instead of failing. The progress names them. */
  readonly allowsGaps?: boolean
  /** Shows the filter, and the reader, records with schemas as JSON. */
  readonly decoder?: RecordDecoder | undefined
  /** As in `SearchProgress`. */
  readonly timeZone?: string | undefined
}

const progressMs = 100
/**
 * How long the broker waits for new records while a search follows the topic. Each fetch costs the
 * broker some time for every partition, so the wait is longer with many partitions. But a fetch of
 * a stopped search may still be waiting, and delays the first records of the next search.
 */
const followWaitMs = { min: 500, max: 2000, perPartition: 2 }
/**
 * The smallest first window with a filter. Most records do not match, so it is larger than the
 * limit.
 */
const filteredOffsetsMin = 1000

export async function searchMatches(
  cluster: Cluster,
  given: MessageQuery,
  events: MatchEvents,
): Promise<SearchResult> {
  const query = withDecodedKey(given, events.decoder)
  const { since, until, filter = {} } = query
  const { clock } = cluster.settings.host
  const notices: Given['notices'] = {}
  const onLocalTime = (notice: string) => {
    notices.localTimeNotice ??= notice
  }
  const guarded = { guard: new PatternGuard(clock), signal: events.signal, onLocalTime }
  const compiled = filterFor(filter, { now: clock.now(), since, until, ...guarded }, events.decoder)
  const { topicId, partitions } = await choosePartitions(cluster, query)
  // Without gaps, the lookup waits for an election.
  const leaderless = (events.allowsGaps ? partitions : []).flatMap((partition) => {
    const error = cluster.outages.findSkippable({ topic: query.topic, partition })
    return error === null ? [] : [[partition, error] as const]
  })
  const skipped = new Map(leaderless)
  const ranges = await findRanges(
    cluster,
    await rewindTruncated(cluster, query),
    partitions.filter((partition) => !skipped.has(partition)),
  )
  for (const [partition, error] of ranges.outages) {
    if (!events.allowsGaps) throw error
    skipped.set(partition, error)
  }
  const outages = [...skipped].map(([partition, error]) => ({ partition, ...toGap(error) }))
  const search = new Search(cluster, query, {
    topicId,
    ranges,
    outages,
    filter: compiled,
    notices,
    events,
  })
  return { ...(await search.run()), isCutAtUntil: ranges.isCutAtUntil }
}

/** Searches backwards in a range that the caller has just looked up. */
export async function searchRange(
  cluster: Cluster,
  query: MessageQuery,
  range: OffsetRange,
  events: MatchEvents,
): Promise<void> {
  const ranges = {
    direction: 'older' as const,
    ranges: [range],
    begins: [range.start],
    outages: new Map(),
    isCutAtUntil: false,
  }
  const topicId = cluster.cache.idOf(query.topic) ?? zeroUuid
  await new Search(cluster, query, {
    topicId,
    ranges,
    outages: [],
    filter: null,
    notices: {},
    events,
  }).run()
}

function withDecodedKey(query: MessageQuery, decoder: RecordDecoder | undefined): MessageQuery {
  const { filter } = query
  if (filter?.key === undefined || decoder?.normalizeKey === undefined) return query
  const key = decoder.normalizeKey(filter.key)
  return { ...query, filter: { ...filter, key } }
}

/** Filters remember where they have searched, so decoded records have one of their own. */
function filterFor(
  filter: MessageFilter,
  given: Parameters<typeof recordFilter>[1],
  decoder: RecordDecoder | undefined,
): RecordFilter | null {
  const compiled = recordFilter(filter, given)
  if (compiled === null || decoder === undefined || !readsContent(filter)) return compiled
  const { matches } = recordFilter(filter, given)!
  const period = recordFilter({}, { now: given.now, since: given.since, until: given.until })
  const findFailure = (decoded: RecordView) => {
    const failure = decoder.findFailure?.(decoded) ?? null
    return failure === null || period?.matches(decoded) === false ? null : failure
  }
  return { ...compiled, decoded: { decoder, matches, findFailure } }
}

/** The partitions that the query names, or all. */
async function choosePartitions(cluster: Cluster, query: MessageQuery) {
  const { topic, topicId, partitions, from } = query
  const known = await findExistingTopic(cluster, topic, topicId)
  const count = known.partitions.length
  // A search that follows waits for a partition to be added.
  const end = isFollowing(query) ? Number.POSITIVE_INFINITY : count
  const absent = partitions?.find((at) => !(Number.isInteger(at) && at >= 0 && at < end))
  if (absent !== undefined) throw explainMissingPartition(topic, absent, count)
  // It also takes the partitions that were added since its positions.
  const positions = isFollowing(query) ? null : positionsIn(from)
  const wanted = known.partitions.filter(
    ({ partition }) =>
      (partitions?.includes(partition) ?? true) &&
      (positions === null || positions.get(partition) !== undefined),
  )
  return { topicId: known.topicId, partitions: wanted.map(({ partition }) => partition) }
}

type Given = {
  readonly topicId: string
  readonly ranges: SearchRanges
  readonly outages: SearchOutage[]
  readonly filter: RecordFilter | null
  /** The filter adds to this while it tests records. */
  readonly notices: { localTimeNotice?: string }
  readonly events: MatchEvents
}

class Search {
  readonly #cluster: Cluster
  readonly #query: MessageQuery
  readonly #given: Given
  readonly #plan: SearchPlan<Match>
  readonly #limit: number
  /** Null unless the search follows the topic. */
  readonly #followed: FollowedPartitions | null
  readonly #progress = { tested: 0, fetchedBytes: 0, unreadable: 0, found: 0 }
  readonly #unsearched = new UnsearchedRecords()
  #reportedAt = Number.NEGATIVE_INFINITY

  constructor(cluster: Cluster, query: MessageQuery, given: Given) {
    this.#cluster = cluster
    this.#query = query
    this.#given = given
    this.#limit = query.limit ?? Number.POSITIVE_INFINITY
    const { direction, ranges } = given.ranges
    const share = Math.ceil(this.#limit / Math.max(1, ranges.length))
    const offsets = given.filter === null ? share : Math.max(share, filteredOffsetsMin)
    this.#plan = new SearchPlan(direction, ranges, { firstOffsets: Math.min(offsets, 2 ** 30) })
    const skipped = given.outages.map(({ partition }) => partition)
    this.#followed = isFollowing(query)
      ? new FollowedPartitions(cluster, query, { ranges: given.ranges, skipped })
      : null
  }

  async run(): Promise<Pick<SearchResult, 'why' | 'progress' | 'older' | 'newer'>> {
    const { signal } = this.#given.events
    const followed = this.#followed
    const limit = followed === null ? this.#limit : Number.POSITIVE_INFINITY
    const reader = this.#windowReader(limit)
    // The first report names the topic that the bookmarks belong to.
    if (followed !== null) this.#report({ isLast: true })
    let taken = 0
    while (signal?.aborted !== true) {
      const matches = this.#plan.take(Math.min(this.#limit, limit - taken))
      taken += matches.length
      const hasCounted = this.#unsearched.advance(this.#plan)
      // The next report may have to wait for a slow broker.
      if (hasCounted && followed === null) this.#report({ isLast: true })
      if (matches.length > 0) await this.#handOut(matches, 0)
      if (followed !== null) await this.#advance(followed, this.#plan.positions)
      if (followed !== null && matches.length === this.#limit) continue
      const windows = taken < limit ? this.#plan.windows() : []
      if (windows.length === 0) break
      const results = await reader.read(windows).catch((error) => this.#skip(windows, error))
      for (const searched of results) {
        this.#plan.add(searched)
        this.#unsearched.defer(searched.unsearched, this.#plan.direction)
      }
    }
    this.#unsearched.advance(this.#plan)
    if (followed !== null && signal?.aborted !== true) await this.#follow(followed)
    if (followed === null) this.#report({ isLast: true })
    const isStopped = signal?.aborted === true
    return {
      why: isStopped ? 'stopped' : this.#plan.isOver ? 'end' : 'limit',
      progress: this.#progressNow(),
      ...this.#ends(),
    }
  }

  /** Drops the partitions of a leader that has gone out. The other windows are read again. */
  #skip(windows: readonly Window[], error: unknown): [] {
    if (error instanceof TopicDeleted) throw this.#explainDeletion(error)
    if (!(error instanceof Unavailable) || !this.#given.events.allowsGaps) throw error
    const lost = windows.filter(({ partition }) => {
      const leader = this.#cluster.leaderOf(this.#query.topic, partition)
      return leader === null ? error.reason === 'leaderless' : error.brokers.includes(leader.id)
    })
    if (lost.length === 0) throw error
    for (const { partition } of lost) {
      this.#plan.drop(partition)
      this.#given.outages.push({ partition, ...toGap(error) })
    }
    return []
  }

  #explainDeletion({ topic, message }: TopicDeleted): TopicDeleted {
    const rest = new Map(this.#plan.rest()?.map(({ partition, offset }) => [partition, offset]))
    const unread = this.#given.ranges.ranges.flatMap(({ partition, start, end }) => {
      const reached = rest.get(partition)!
      const [from, to] = this.#plan.direction === 'older' ? [start, reached] : [reached, end]
      return from < to ? `${from} to ${to - 1n} of partition ${partition}` : []
    })
    return new TopicDeleted(topic, `${message}, so offsets ${joinSome(unread)} weren't searched`)
  }

  #windowReader(limit: number): WindowReader {
    const { topic, isCommittedOnly = false } = this.#query
    const { topicId, filter, events } = this.#given
    return new WindowReader({
      ...{ cluster: this.#cluster, topic, filter, limit },
      reader: new TopicReader(this.#cluster, topic, { topicId, isCommittedOnly }),
      direction: this.#plan.direction,
      signal: events.signal,
      onScanned: (scanned, bytes) => this.#count(scanned, bytes),
      onMoved: (partition, from, to) => this.#followed?.noteMove(partition, from, to),
    })
  }

  async #follow(followed: FollowedPartitions): Promise<void> {
    const { topic, isCommittedOnly = false } = this.#query
    const { topicId, filter, events, outages } = this.#given
    for (const { partition } of outages) followed.suspend(partition)
    const { min, max, perPartition } = followWaitMs
    const waitMs = Math.min(max, Math.max(min, perPartition * followed.offsets.size))
    const waits = { topicId, isCommittedOnly, waitMs, bytesMin: 1 }
    const ended = new AbortController()
    const watching = followed.watch(topicId, ended.signal, (partition) => {
      const index = outages.findIndex((outage) => outage.partition === partition)
      if (index >= 0) outages.splice(index, 1)
    })
    const following = follow(followed.offsets, {
      ...{ cluster: this.#cluster, topic, filter, limit: this.#limit },
      reader: new TopicReader(this.#cluster, topic, waits),
      signal: events.signal,
      onScanned: (scanned, bytes) => {
        for (const record of scanned.unsearched) this.#unsearched.count(record)
        this.#count(scanned, bytes)
      },
      onMatches: async (matches, skipped) => {
        if (matches.length > 0) await this.#handOut(matches, skipped)
        void events.onAdvance?.(followed.bookmark, this.#progressNow())
      },
      checkLeaders: () => followed.checkLeaders(topicId),
      onMoved: (partition, from, to) => {
        followed.noteMove(partition, from, to)
        void events.onAdvance?.(followed.bookmark, this.#progressNow())
      },
      // A partition may have got its leader back.
      onQuiet: () => this.#report({ isLast: true }),
    })
    await Promise.race([following, watching]).finally(() => ended.abort())
  }

  #advance(followed: FollowedPartitions, positions: Positions): Promise<void> | void {
    followed.advance(positions)
    return this.#given.events.onAdvance?.(followed.bookmark, this.#progressNow())
  }

  #handOut(matches: readonly Match[], skipped: number): Promise<void> | void {
    this.#progress.found += matches.length + skipped
    return this.#given.events.onMatches(matches, skipped, this.#given.topicId)
  }

  #count({ tested, unreadable }: Scanned, bytes: number): void {
    this.#progress.tested += tested
    this.#progress.unreadable += unreadable
    this.#progress.fetchedBytes += bytes
    if (this.#followed === null) this.#report({ isLast: false })
  }

  #report({ isLast }: { isLast: boolean }): void {
    const now = this.#cluster.settings.host.clock.monotonic()
    if (!isLast && now - this.#reportedAt < progressMs) return
    this.#reportedAt = now
    this.#given.events.onProgress?.(this.#progressNow())
  }

  #progressNow(): SearchProgress {
    const { topicId, outages, events } = this.#given
    const withoutLeader = outages.map(({ partition }) => partition)
    const { share, reached } = this.#plan
    return {
      ...this.#progress,
      ...this.#unsearched.counts,
      ...this.#given.notices,
      ...(events.timeZone !== undefined && { timeZone: events.timeZone }),
      topicId,
      withoutLeader,
      ...(outages.length > 0 && { outages: [...outages] }),
      ...this.#followed?.missed,
      share,
      reached,
    }
  }

  /** The positions from which searches in both directions can continue. */
  #ends() {
    const { direction, ranges, begins } = this.#given.ranges
    const at = (edge: 'start' | 'end'): Positions =>
      ranges.map(({ partition, [edge]: offset }) => ({ partition, offset }))
    if (direction === 'older') return { older: this.#plan.rest(), newer: at('end') }
    const hasOlder = ranges.some(({ start }, index) => start > begins[index]!)
    const newer = this.#followed?.bookmark.next ?? this.#plan.rest() ?? at('end')
    return { older: hasOlder ? at('start') : null, newer }
  }
}
