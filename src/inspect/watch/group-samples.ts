/** The measurements of one group. */

import { groupBy } from '../../base/group-by.ts'
import { trimHost } from '../../base/host-name.ts'
import type { GroupDescription } from '../../client/admin/describe-groups.ts'
import { type GroupListing, isShareGroup } from '../../client/admin/list-groups.ts'
import { keyOf } from '../../client/topic-partition.ts'
import type { KafkaError } from '../../protocol/errors.ts'
import { churnOf, churnWindowMs, eventsBetween, type MemberEvent } from '../groups/churn.ts'
import { nameMembers } from '../groups/timeline.ts'
import { countHeld, isUpperBound } from '../lag/compute.ts'
import { listGaps, listWarnings } from '../lag/notes.ts'
import type { PastOfGroup } from '../lag/past.ts'
import { findLongestMs } from '../lag/reader.ts'
import { skipReverted } from '../lag/reverted.ts'
import { type SampledGroup, toUnmeasured } from '../lag/sampler.ts'
import { summarizeLag } from '../lag/summary.ts'
import { type GroupLag, GroupTracker, type RatedRow, sumRows, sumUnread } from '../lag/tracker.ts'
import type { GroupDetail, GroupPartitionView, GroupView } from '../types.ts'
import { Level } from './series.ts'
import { isSame } from './topic-samples.ts'

/** Consumers commit every 5 seconds by default, so less time without a commit says nothing. */
const commitSeenMs = 6000

export class GroupSamples {
  listing: GroupListing
  coordinator: number
  /** Since when a measurement has been due, on the monotonic clock. */
  dueAt: number | null = null
  #description: GroupDescription | null = null
  #events: MemberEvent[] = []
  #at = 0
  readonly #tracker = new GroupTracker()
  #measured: GroupLag | null = null
  readonly #lags = new Level()
  /** The lag in each topic, once the group has had several. */
  readonly #topicLags = new Map<string, Level>()
  #topics: readonly string[] = []
  #notes: readonly string[] = []
  #view: GroupView | null = null
  readonly #mayHide: boolean

  constructor(listing: GroupListing, coordinator: number, { mayHide = false } = {}) {
    this.#mayHide = mayHide
    this.listing = listing
    this.coordinator = coordinator
  }

  get description(): GroupDescription | null {
    return this.#description
  }

  get isShareGroup(): boolean {
    return isShareGroup(this.listing)
  }

  get isMeasured(): boolean {
    return this.#measured !== null
  }

  get events(): readonly MemberEvent[] {
    return this.#events
  }

  get topics(): readonly string[] {
    return this.#topics
  }

  get rows(): readonly RatedRow[] {
    return this.#measured?.rows ?? []
  }

  get #isHidden(): boolean {
    return this.#mayHide && this.rows.length === 0
  }

  add(at: number, sampled: SampledGroup): void {
    this.dueAt = null
    if (sampled.description !== null) this.#describe(at, sampled.description)
    const measured = this.#tracker.add(at, sampled)
    this.#measured = measured
    this.#lags.set(
      at,
      measured.lag.isLowerBound || this.#isHidden ? null : Number(measured.lag.value),
    )
    const notes = [...listGaps(measured), ...listWarnings(measured.rows)]
    if (notes.join() !== this.#notes.join()) this.#notes = notes
    this.#addTopicLags(at, measured.rows)
    if (measured.error !== null) return
    const topics = [...new Set(measured.rows.map(({ topic }) => topic))].sort()
    if (topics.join() !== this.#topics.join()) this.#topics = topics
  }

  #addTopicLags(at: number, rows: readonly RatedRow[]): void {
    if (this.#topics.length < 2) return this.#topicLags.clear()
    const byTopic = groupBy(rows, ({ topic }) => topic)
    for (const topic of this.#topics) {
      const own = byTopic.get(topic)
      const { value, isLowerBound } = sumUnread(own ?? [], { isPartial: own === undefined })
      if (!this.#topicLags.has(topic)) this.#topicLags.set(topic, new Level())
      this.#topicLags.get(topic)!.set(at, isLowerBound ? null : Number(value))
    }
  }

  /** Records that the group couldn't be measured. */
  fail(at: number, error: KafkaError): void {
    const { groupId: group, type } = this.listing
    this.add(at, toUnmeasured({ group, type }, error))
  }

  #describe(at: number, description: GroupDescription): void {
    const before = this.#description
    this.#description = description
    this.#at = at
    if (before === null) return
    this.#events.push(...eventsBetween(before, description, at))
    while (this.#events.length > 0 && this.#events[0]!.at < at - churnWindowMs) {
      this.#events.shift()
    }
  }

  /** Adds what the brokers have recorded before the first sample. The trend begins at `since`. */
  begin({ points, events, recorded }: Omit<PastOfGroup, 'group'>, since = 0): void {
    this.#events = [...events, ...this.#events]
    if (this.#measured === null) return
    // The recorded lag is the end offset minus the committed offset. If the lag is measured
    // differently now, joining the two would show a jump that never happened.
    const isComparable = (row: RatedRow) =>
      row.reverted === undefined &&
      (row.currentOffset === null ? !row.unread : row.currentOffset >= (row.logStartOffset ?? 0n))
    if (this.rows.every(isComparable)) {
      this.#lags.begin(
        points.map(({ lag, isLagLowerBound }) =>
          lag === null || isLagLowerBound ? null : Number(lag),
        ),
      )
    }
    const comparable = new Set(this.rows.filter(isComparable).map(keyOf))
    const committed = recorded.committed.filter((at) => comparable.has(keyOf(at)))
    this.#tracker.addHistory({ ...recorded, committed }, since)
    this.#measured = this.#tracker.rate(this.#measured)
  }

  view(): GroupView {
    const { groupId, type, state } = this.listing
    const measured = this.#measured
    const next: GroupView = {
      id: groupId,
      type: type?.toLowerCase() ?? this.description?.type ?? '',
      state: state ?? measured?.state ?? '',
      members: measured?.description?.members.length ?? 0,
      topics: this.#topics,
      ...summarizeLag(measured),
      ...(measured?.rows.some((row) => countHeld(row) > 0n) && { isHeld: true }),
      notes: this.#notes,
      isUnmeasured: measured?.error !== null || undefined,
      mayHide: this.#mayHide || undefined,
      trend: this.#isHidden ? null : (measured?.trend ?? null),
      drainedInMs: measured?.drainedInMs ?? null,
      lags: this.#lags.steps,
    }
    if (this.#view === null || !isSame(this.#view, next)) this.#view = next
    return this.#view
  }

  /** The view with the figures of one of the group's topics. */
  viewIn(topic: string): GroupView {
    const whole = this.view()
    if (this.#topics.length < 2 || this.#measured?.error !== null) return whole
    const rows = this.rows.filter((row) => row.topic === topic)
    const part = { ...this.#measured, rows, ...sumRows(rows, { isPartial: false }) }
    // A member's trend covers all its topics, so this one is what the partitions agree on.
    const lagging = rows.filter(({ trend }) => trend !== 'drained')
    const [trend = 'drained', ...others] = new Set(lagging.map((row) => row.trend))
    return {
      ...whole,
      isLagUpperBound: false,
      isTimeLagUpperBound: false,
      hasDeleted: false,
      ...summarizeLag(part),
      isHeld: rows.some((row) => countHeld(row) > 0n),
      notes: [...listGaps(part), ...listWarnings(rows)],
      trend: others.length === 0 ? trend : null,
      drainedInMs: findLongestMs(lagging),
      lags: this.#topicLags.get(topic)?.steps ?? [],
    }
  }

  detail(): GroupDetail {
    const members = this.description?.members ?? []
    const holders = groupBy(
      members.flatMap((member) => member.assignment.map((each) => ({ key: keyOf(each), member }))),
      ({ key }) => key,
    )
    const nameOf = nameMembers(
      members.map(({ memberId, clientId, instanceId }) => ({
        memberId,
        clientId,
        groupInstanceId: instanceId,
      })),
    )
    const { deliveries, watchedMs = 0 } = this.#measured ?? {}
    const delivered = new Map(deliveries?.partitions.map((each) => [keyOf(each), each]))
    return {
      id: this.listing.groupId,
      assignor: this.description?.assignor ?? '',
      coordinator: this.coordinator,
      ...(this.description !== null && this.#measured?.description === null && { isOld: true }),
      // The members of a share group keep reading while others come and go.
      churn: this.isShareGroup ? null : churnOf(this.#events, this.#at),
      ...(deliveries !== undefined && { deliveries }),
      members: members.map(({ memberId, instanceId, clientId, host, assignment }) => ({
        id: memberId,
        instanceId,
        clientId,
        host: trimHost(host),
        assigned: assignment,
      })),
      partitions: this.rows.map((row): GroupPartitionView => {
        const { topic, partition, currentOffset, consumed, trend, drainedInMs } = row
        const key = keyOf(row)
        const holder = holders.get(key)?.[0]?.member
        return {
          topic,
          partition,
          // After a revert, a member may still commit an offset from before it.
          committed: currentOffset === null ? null : skipReverted(row.reverted, currentOffset),
          start: row.logStartOffset,
          end: row.logEndOffset,
          lag: row.unread,
          timeLagMs: row.timeLagMs,
          ...(isUpperBound(row) && { isUpperBound: true }),
          written: row.produced,
          read: consumed || (row.produced !== null && watchedMs >= commitSeenMs ? 0 : null),
          trend,
          drainedInMs,
          memberId: holder?.memberId ?? null,
          clientId: holder?.clientId ?? null,
          ...(holder && { memberName: nameOf(holder.memberId) }),
          ...(this.isShareGroup && {
            shared: {
              memberCount: holders.get(key)?.length ?? 0,
              acquiredCount: delivered.get(key)?.acquiredCount ?? null,
              givenUpCount: delivered.get(key)?.givenUpCount ?? null,
            },
          }),
        }
      }),
    }
  }
}
