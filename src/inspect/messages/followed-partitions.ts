/** Where a search that follows a topic is in each partition, also in those that join it later. */
import { findTruncations, hasLaterLeader } from '../../client/admin/epoch-ends.ts'
import type { Cluster } from '../../client/cluster.ts'
import type { TopicPartition } from '../../client/topic-partition.ts'
import { pause } from '../../host/clock.ts'
import { ignoreKafkaError } from '../../protocol/errors.ts'
import { isContinuation, isFollowing } from './coverage.ts'
import { findRanges, positionsIn, type SearchRanges } from './ranges.ts'
import type { Bookmark, MessageQuery, Positions, SearchProgress } from './types.ts'
import { untilAborted } from './until-aborted.ts'

/** A fetch doesn't reveal that a partition was added, so the metadata is polled. */
const lookEveryMs = 1000

/** The query whose positions are moved back to where a log was truncated since its bookmark. */
export async function rewindTruncated(
  cluster: Cluster,
  query: MessageQuery,
): Promise<MessageQuery> {
  const { topic, from } = query
  if (!isFollowing(query) || typeof from !== 'object' || !('newer' in from)) return query
  const reachable = from.newer
    .map((at) => ({ topic, ...at }))
    .filter((at) => cluster.outages.findSkippable(at) === null)
  // A partition that is out keeps its epoch, and is checked when it joins.
  const cuts = await findTruncations(cluster, reachable, () => {})
  const ends = new Map(cuts.map(({ partition, end }) => [partition, end]))
  const newer = from.newer.map((at) => ({ ...at, offset: ends.get(at.partition) ?? at.offset }))
  return { ...query, from: { newer } }
}

export class FollowedPartitions {
  /** The next offset of each partition that is being read. */
  readonly offsets = new Map<number, bigint>()
  readonly #cluster: Cluster
  readonly #query: MessageQuery
  /** The next offset of each partition that waits for its leader. */
  readonly #waiting = new Map<number, bigint>()
  /** The leader's epoch under which each of these offsets was reached. */
  readonly #epochs = new Map<number, number | undefined>()
  /** The partitions that have been offline from the start, so that no offset is known. */
  readonly #offline = new Set<number>()
  readonly #since: number
  readonly #joinedByTime = new Set<number>()
  readonly #truncated = new Set<number>()
  #deleted = 0

  /** `skipped` are the partitions without a range. */
  constructor(
    cluster: Cluster,
    query: MessageQuery,
    { ranges, skipped }: { readonly ranges: SearchRanges; readonly skipped: readonly number[] },
  ) {
    const { from, offline } = query
    const positions = positionsIn(from)
    this.#cluster = cluster
    this.#query = query
    if (typeof from === 'object' && 'newer' in from)
      for (const { partition, leaderEpoch } of from.newer) this.#epochs.set(partition, leaderEpoch)
    this.#since = offline?.since ?? cluster.settings.host.clock.now()
    for (const partition of [...ranges.ranges.map((range) => range.partition), ...skipped]) {
      const isUnplaced = from === 'live' && skipped.includes(partition)
      if (isUnplaced || offline?.partitions.includes(partition)) this.#offline.add(partition)
      else if (isContinuation(from)) this.#waiting.set(partition, positions?.get(partition) ?? 0n)
    }
    this.#join(ranges)
  }

  get bookmark(): Bookmark {
    const offline = { partitions: [...this.#offline], since: this.#since }
    return {
      next: this.#toPositions([...this.offsets, ...this.#waiting]),
      ...(this.#offline.size > 0 && { offline }),
    }
  }

  get missed(): Pick<SearchProgress, 'deleted' | 'truncated' | 'joinedByTime'> {
    return {
      ...(this.#deleted > 0 && { deleted: this.#deleted }),
      ...(this.#truncated.size > 0 && { truncated: [...this.#truncated] }),
      ...(this.#joinedByTime.size > 0 && { joinedByTime: [...this.#joinedByTime] }),
    }
  }

  #toPositions(offsets: readonly [number, bigint][]): Positions {
    return offsets.map(([partition, offset]) => ({
      partition,
      offset,
      leaderEpoch: this.#epochs.get(partition),
    }))
  }

  #findEpoch(partition: number): number | undefined {
    return this.#cluster.leaderOf(this.#query.topic, partition)?.epoch
  }

  /** Takes the positions that a read has just reached. */
  advance(positions: Positions): void {
    for (const { partition, offset } of positions) {
      this.offsets.set(partition, offset)
      this.#epochs.set(partition, this.#findEpoch(partition) ?? this.#epochs.get(partition))
    }
  }

  /**
   * Moves each offset back if a new leader has truncated the log below it. Null if no leader is
   * new. A leader refuses a fetch with an older epoch, so a check before each fetch misses nothing.
   */
  checkLeaders(topicId: string): Promise<void> | null {
    const { topic } = this.#query
    const outdated = this.#toPositions([...this.offsets])
      .map((at) => ({ topic, ...at }))
      .filter((at) => hasLaterLeader(this.#cluster, at))
    if (outdated.length === 0 || !this.#cluster.cache.lists(topic, topicId)) return null
    const epochs = new Map(outdated.map(({ partition }) => [partition, this.#findEpoch(partition)]))
    const onOutage = ({ partition }: TopicPartition) => {
      epochs.delete(partition)
      this.suspend(partition)
    }
    return findTruncations(this.#cluster, outdated, onOutage).then((cuts) => {
      for (const [partition, epoch] of epochs) this.#epochs.set(partition, epoch)
      for (const { partition, end } of cuts) {
        this.offsets.set(partition, end)
        this.#truncated.add(partition)
      }
    })
  }

  /** Notes that the offset `from` doesn't exist, and that reading continues at `to`. */
  noteMove(partition: number, from: bigint, to: bigint): void {
    if (to < from) this.#truncated.add(partition)
    else this.#deleted += Number(to - from)
  }

  /** Stops reading a partition until its leader is back. */
  suspend(partition: number): void {
    const offset = this.offsets.get(partition)
    if (offset !== undefined) this.#waiting.set(partition, offset)
    this.offsets.delete(partition)
  }

  /** Starts reading partitions that are added, or whose leaders return, until the signal. */
  async watch(
    topicId: string,
    signal: AbortSignal,
    onJoin: (partition: number) => void,
  ): Promise<void> {
    const { clock } = this.#cluster.settings.host
    for (;;) {
      await untilAborted(pause(clock, lookEveryMs), signal)
      if (signal.aborted) return
      // If the cluster stays unavailable, the fetches report that.
      const joining = await this.#findJoining(topicId).catch(ignoreKafkaError)
      if (!joining || signal.aborted) continue
      this.#join(joining)
      for (const { partition } of joining.ranges) onJoin(partition)
    }
  }

  async #findJoining(topicId: string): Promise<SearchRanges | null> {
    const cluster = this.#cluster
    const { topic, partitions } = this.#query
    await cluster.metadata([topic])
    if (!cluster.cache.lists(topic, topicId)) return null
    const joining = (cluster.cache.topics.get(topic)?.partitions ?? [])
      .map(({ partition }) => partition)
      .filter(
        (partition) => !this.offsets.has(partition) && (partitions?.includes(partition) ?? true),
      )
      .filter((partition) => cluster.leaderOf(topic, partition) !== null)
    if (joining.length === 0) return null
    const { next, offline } = this.bookmark
    return findRanges(cluster, { ...this.#query, from: { newer: next }, offline }, joining)
  }

  #join({ ranges }: SearchRanges): void {
    for (const { partition, start } of ranges) {
      this.noteMove(partition, this.#waiting.get(partition) ?? start, start)
      if (this.#offline.delete(partition)) this.#joinedByTime.add(partition)
      this.#waiting.delete(partition)
      this.offsets.set(partition, start)
      this.#epochs.set(partition, this.#epochs.get(partition) ?? this.#findEpoch(partition))
    }
  }
}
