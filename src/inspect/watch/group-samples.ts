/** The measurements of one group. */

import { groupBy } from '../../base/group-by.ts'
import type { GroupDescription } from '../../client/admin/describe-groups.ts'
import { type GroupListing, isShareGroup } from '../../client/admin/list-groups.ts'
import { keyOf, type TopicPartition } from '../../client/topic-partition.ts'
import { churnOf, churnWindowMs, eventsBetween, type MemberEvent } from '../groups/churn.ts'
import type { Deliveries } from '../groups/deliveries.ts'
import { offsetOfPosition, type Position } from '../groups/positions.ts'
import { computeLag, findResumeOffset, type LagHints } from '../lag/compute.ts'
import { type HintRequest, needsGap, needsStart, readLagHints } from '../lag/hints.ts'
import { LagTrend, rateWindowMs } from '../lag/lag-trend.ts'
import type { LagSource } from '../lag/offsets.ts'
import type { PastPoint } from '../lag/past-lag.ts'
import { type Reverted, skipReverted } from '../lag/reverted.ts'
import { oldestUnread } from '../lag/sample.ts'
import { listSubscribed, listUncommitted } from '../lag/uncommitted.ts'
import type { GroupDetail, GroupPartitionView, GroupView } from '../types.ts'
import { Flow, Level } from './series.ts'
import { isSame } from './topic-samples.ts'

/** The start and end offset of a partition. Null if unknown. */
export type LogOffsets = {
  readonly start: bigint | null
  readonly end: bigint | null
  readonly reverted?: Reverted | undefined
}

export type LogLookup = (topic: string, partition: number) => LogOffsets

type Partition = TopicPartition & {
  position: Position | null
  committed: bigint | null
  end: bigint | null
  start: bigint | null
  unread: bigint | null
  reverted?: Reverted | undefined
  readonly read: Flow
  readonly written: Flow
  readonly trend: LagTrend
}

export class GroupSamples {
  listing: GroupListing
  coordinator: number
  #description: GroupDescription | null = null
  #events: MemberEvent[] = []
  #at = 0
  readonly #partitions = new Map<string, Partition>()
  readonly #hints = new Map<string, LagHints>()
  #trend = new LagTrend()
  /** The number of partitions whose lag is known. */
  #known = 0
  readonly #lags = new Level()
  /** The age of the oldest unread record, by the key of its partition. */
  ages: ReadonlyMap<string, number> = new Map()
  /** Null unless this is a share group. */
  deliveries: Deliveries | null = null
  #topics: readonly string[] = []
  #view: GroupView | null = null

  constructor(listing: GroupListing, coordinator: number) {
    this.listing = listing
    this.coordinator = coordinator
  }

  get description(): GroupDescription | null {
    return this.#description
  }

  get isShareGroup(): boolean {
    return isShareGroup(this.listing)
  }

  describe(at: number, description: GroupDescription): void {
    const before = this.#description
    this.#description = description
    this.#at = at
    if (before === null) return
    this.#events.push(...eventsBetween(before, description, at))
    while (this.#events.length > 0 && this.#events[0]!.at < at - churnWindowMs) {
      this.#events.shift()
    }
  }

  /** Adds the partitions of the group's topics that have neither a position nor an owner. */
  withUncommitted(
    committed: readonly Position[],
    countPartitions: (topic: string) => number,
  ): Position[] {
    const subscribed = listSubscribed(this.description?.members ?? [])
    const others = listUncommitted(
      this.#listPartitions(committed).values(),
      subscribed,
      countPartitions,
    )
    return [...committed, ...others.map((at) => ({ ...at, offset: -1n }))]
  }

  /**
   * The partitions to look up before the next `measure`. Each lookup fetches a batch, so partitions
   * whose committed offset has just moved are left for a later round.
   */
  listHintRequests(committed: readonly Position[], logOf: LogLookup): HintRequest[] {
    if (this.isShareGroup) return []
    const offsets = new Map(
      committed.flatMap((at) => (at.offset < 0n ? [] : [[keyOf(at), at.offset]])),
    )
    const owners = new Map(
      this.description?.members.flatMap((member) =>
        member.assignment.map((at) => [keyOf(at), member] as const),
      ),
    )
    return [...this.#listPartitions(committed)].flatMap(([key, { topic, partition }]) => {
      const { start, end } = logOf(topic, partition)
      const owner = owners.get(key)
      const request: HintRequest = {
        group: this.listing.groupId,
        topic,
        partition,
        currentOffset: offsets.get(key) ?? null,
        logStartOffset: start,
        logEndOffset: end,
        consumerId: owner?.memberId ?? null,
        clientId: owner?.clientId ?? null,
        host: owner?.host ?? null,
        ...this.#hints.get(key),
      }
      const before = this.#partitions.get(key)
      const hasMoved = before !== undefined && before.committed !== request.currentOffset
      return needsStart(request) || (!hasMoved && needsGap(request)) ? [request] : []
    })
  }

  get events(): readonly MemberEvent[] {
    return this.#events
  }

  getHints(at: TopicPartition): LagHints | undefined {
    return this.#hints.get(keyOf(at))
  }

  getReverted(at: TopicPartition): Reverted | undefined {
    return this.#partitions.get(keyOf(at))?.reverted
  }

  setHints(at: TopicPartition, hints: LagHints): void {
    this.#hints.set(keyOf(at), hints)
  }

  #listPartitions(committed: readonly Position[]): Map<string, TopicPartition> {
    const assigned = this.description?.members.flatMap(({ assignment }) => assignment) ?? []
    return new Map([...committed, ...assigned].map((at) => [keyOf(at), at]))
  }

  /**
   * Records the committed offsets. Also counts partitions that a member holds without a committed
   * offset.
   */
  measure(at: number, committed: readonly Position[], logOf: LogLookup): void {
    const offsets = new Map(committed.map((each) => [keyOf(each), each]))
    const all = this.#listPartitions(committed)
    for (const key of this.#hints.keys()) if (!all.has(key)) this.#hints.delete(key)
    for (const key of this.#partitions.keys()) if (!all.has(key)) this.#partitions.delete(key)
    for (const [key, { topic, partition }] of all) {
      const position = offsets.get(key) ?? null
      const log = logOf(topic, partition)
      let known = this.#partitions.get(key)
      if (known === undefined) {
        const none = { position: null, committed: null, end: null, start: null, unread: null }
        known = {
          topic,
          partition,
          ...none,
          read: new Flow(rateWindowMs),
          written: new Flow(rateWindowMs),
          trend: new LagTrend(),
        }
        this.#partitions.set(key, known)
      }
      const stored =
        position === null || position.offset < 0n ? null : offsetNow(known, position, log.end)
      // After a revert, a member may still commit an offset from before it.
      const offset = stored === null ? null : skipReverted(log.reverted, stored)
      known.read.add(at, growthOf(known.committed, offset))
      known.written.add(at, growthOf(known.end, log.end))
      known.position = position
      known.committed = offset
      known.start = log.start
      known.end = log.end
      known.reverted = log.reverted
      // Without the partition's leader, nobody knows how much a share group has finished.
      const isUnknown = this.isShareGroup && position !== null && position.offset < 0n
      known.unread = isUnknown
        ? null
        : computeLag({
            ...this.#hints.get(key),
            currentOffset: offset,
            logStartOffset: log.start,
            logEndOffset: log.end,
            reverted: log.reverted,
          })
      if (known.unread !== null) known.trend.add(at, Number(known.unread))
    }
    const lag = this.lag
    this.#lags.set(at, lag === null ? null : Number(lag))
    const known = [...this.#partitions.values()].filter(({ unread }) => unread !== null).length
    // The lag of more partitions is larger, but has not grown.
    if (known !== this.#known) this.#trend = new LagTrend()
    this.#known = known
    if (lag !== null) this.#trend.add(at, Number(lag))
    const topics = [...new Set([...all.values()].map(({ topic }) => topic))].sort()
    if (topics.join() !== this.#topics.join()) this.#topics = topics
  }

  /**
   * Adds the lag and the events from before the first measurement, which the broker has recorded.
   */
  begin(past: readonly PastPoint[], events: readonly MemberEvent[] = []): void {
    this.#events = [...events, ...this.#events]
    // The recorded lag is the end offset minus the committed offset. If the lag is measured
    // differently now, joining the two would show a jump that never happened.
    const isComparable = [...this.#partitions.values()].every(
      ({ committed, start, unread, reverted }) =>
        reverted === undefined && (committed === null ? !unread : committed >= (start ?? 0n)),
    )
    if (!isComparable) return
    this.#lags.begin(past.map(({ lag }) => (lag === null ? null : Number(lag))))
    // The rates are null where the number of recorded partitions has changed.
    const first = past.findLastIndex(({ consumedPerSecond }) => consumedPerSecond === null)
    this.#trend.begin(
      past.slice(first).flatMap(({ at, lag }) => (lag === null ? [] : [{ at, lag: Number(lag) }])),
    )
  }

  get topics(): readonly string[] {
    return this.#topics
  }

  /** The total lag, without partitions that have no leader. Null if nothing was measured. */
  get lag(): bigint | null {
    let sum: bigint | null = null
    for (const { unread } of this.#partitions.values()) {
      if (unread !== null) sum = (sum ?? 0n) + unread
    }
    return sum
  }

  /**
   * The positions of the group in the partitions with unread records. The partition with the most
   * lag comes first.
   */
  unread(): (TopicPartition & { readonly offset: bigint })[] {
    return [...this.#partitions.values()]
      .filter(({ unread }) => unread !== null && unread > 0n)
      .sort(byUnread)
      .map(({ topic, partition, position, committed, start, end }) => {
        const offsets = { currentOffset: committed, logStartOffset: start, logEndOffset: end }
        const next = findResumeOffset({ ...this.getHints({ topic, partition }), ...offsets })
        return { topic, partition, offset: oldestUnread(position?.oldest, start, next) }
      })
  }

  view(): GroupView {
    const { groupId, type, state } = this.listing
    const lag = this.lag
    const next: GroupView = {
      id: groupId,
      type: type?.toLowerCase() ?? this.description?.type ?? '',
      state: state ?? this.description?.state ?? '',
      members: this.description?.members.length ?? 0,
      topics: this.#topics,
      lag,
      timeLagMs: lag === 0n ? 0 : this.ages.size === 0 ? null : Math.max(...this.ages.values()),
      ...this.#trend.pace(
        this.#sumRates(({ written }) => written.perSecond),
        this.#sumRates(({ read }) => read.perSecondInJumps),
      ),
      lags: this.#lags.steps,
    }
    if (this.#view === null || !isSame(this.#view, next)) this.#view = next
    return this.#view
  }

  /** Null if no partition's rate is known. */
  #sumRates(getRate: (partition: Partition) => number | null): number | null {
    const rates = [...this.#partitions.values()].flatMap((partition) => getRate(partition) ?? [])
    return rates.length === 0 ? null : rates.reduce((sum, rate) => sum + rate)
  }

  detail(): GroupDetail {
    const members = this.description?.members ?? []
    const holders = groupBy(
      members.flatMap((member) => member.assignment.map((each) => ({ key: keyOf(each), member }))),
      ({ key }) => key,
    )
    const { deliveries } = this
    const delivered = new Map(deliveries?.partitions.map((each) => [keyOf(each), each]))
    return {
      id: this.listing.groupId,
      assignor: this.description?.assignor ?? '',
      coordinator: this.coordinator,
      // The members of a share group keep reading while others come and go.
      churn: this.isShareGroup ? null : churnOf(this.#events, this.#at),
      ...(deliveries !== null && { deliveries }),
      members: members.map(({ memberId, instanceId, clientId, host, assignment }) => ({
        id: memberId,
        instanceId,
        clientId,
        host: host.replace(/^\//, ''),
        assigned: assignment,
      })),
      partitions: [...this.#partitions]
        .sort(([, a], [, b]) => byUnread(a, b))
        .map(([key, { topic, partition, committed, start, end, unread, ...measured }]) => {
          const written = measured.written.perSecond
          const read = measured.read.perSecondInJumps
          const holder = holders.get(key)?.[0]?.member
          return {
            topic,
            partition,
            committed,
            start,
            end,
            lag: unread,
            timeLagMs: unread === 0n ? 0 : (this.ages.get(key) ?? null),
            written,
            read,
            ...measured.trend.pace(written, read),
            memberId: holder?.memberId ?? null,
            clientId: holder?.clientId ?? null,
            ...(this.isShareGroup && {
              shared: {
                memberCount: holders.get(key)?.length ?? 0,
                acquiredCount: delivered.get(key)?.acquiredCount ?? null,
                givenUpCount: delivered.get(key)?.givenUpCount ?? null,
              },
            }),
          } satisfies GroupPartitionView
        }),
    }
  }
}

/**
 * The end of the log is measured a little later than the lag of a share group. The records that are
 * written in between must not look as if a group that stands still had read them.
 */
function offsetNow({ position: before, committed }: Partition, now: Position, end: bigint | null) {
  const isStanding =
    before?.offset === now.offset && before.lag != null && now.lag != null && now.lag >= before.lag
  return isStanding ? committed : offsetOfPosition(now, end)
}

function byUnread(a: Partition, b: Partition): number {
  const [left, right] = [a.unread ?? -1n, b.unread ?? -1n]
  if (left !== right) return left > right ? -1 : 1
  return a.topic === b.topic ? a.partition - b.partition : a.topic < b.topic ? -1 : 1
}

/**
 * The growth of an offset. If the offset goes back, because a group was reset or a log truncated,
 * there is no growth.
 */
const growthOf = (before: bigint | null, after: bigint | null): number =>
  before === null || after === null || after < before ? 0 : Number(after - before)

/** Looks up the hints for the requests, and gives them to their groups. */
export async function updateHints(
  source: LagSource,
  groups: ReadonlyMap<string, GroupSamples>,
  requests: readonly HintRequest[],
): Promise<void> {
  const hints = await readLagHints(source, requests)
  for (const [index, request] of requests.entries()) {
    groups.get(request.group)?.setHints(request, hints[index]!)
  }
}
