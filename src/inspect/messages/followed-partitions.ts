/** Where a search that follows a topic is in each partition, also in those that join it later. */
import type { Cluster } from '../../client/cluster.ts'
import { pause } from '../../host/clock.ts'
import { ignoreKafkaError } from '../../protocol/errors.ts'
import { isContinuation } from './coverage.ts'
import { findRanges, positionsIn, type SearchRanges } from './ranges.ts'
import type { Bookmark, MessageQuery, Positions, SearchProgress } from './types.ts'
import { untilAborted } from './until-aborted.ts'

/** A fetch doesn't reveal that a partition was added, so the metadata is polled. */
const lookEveryMs = 1000

const toPositions = (offsets: Iterable<[number, bigint]>): Positions =>
  [...offsets].map(([partition, offset]) => ({ partition, offset }))

export class FollowedPartitions {
  /** The next offset of each partition that is being read. */
  readonly offsets = new Map<number, bigint>()
  readonly #cluster: Cluster
  readonly #query: MessageQuery
  /** The next offset of each partition that waits for its leader. */
  readonly #waiting = new Map<number, bigint>()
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
      next: toPositions([...this.offsets, ...this.#waiting]),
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
    }
  }
}
