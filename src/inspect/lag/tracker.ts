/** Turns a series of samples into the totals, rates and trends that all views show. */
import { groupBy } from '../../base/group-by.ts'
import type { OffsetHistory } from '../../client/admin/history.ts'
import { PartitionMap } from '../../client/partition-map.ts'
import { comparePartitions, keyOf } from '../../client/topic-partition.ts'
import type { Trend } from '../types.ts'
import {
  awaitsTransaction,
  hasGaps,
  isCountBound,
  isStartUnknown,
  isUpperBound,
} from './compute.ts'
import { type Figure, maxFigure, sumFigure } from './figure.ts'
import type { Outlook } from './outlook.ts'
import { findLongestMs, Reader } from './reader.ts'
import { isEndangered } from './retention.ts'
import type { LagRow, LagSample, SampledGroup } from './sampler.ts'
import { periodMaxMs, Trail } from './trail.ts'
import { judgeCourse, sumCourses } from './trend.ts'

export type Pace = {
  /** Records per second. Null until there are two samples. */
  readonly produced: number | null
  readonly consumed: number | null
  readonly trend: Trend | null
  /** Null unless every part of the lag is being worked off. */
  readonly drainedInMs: number | null
}

export type RatedRow = LagRow &
  Pace & {
    /** Whether retention deletes records before the group reads them, at these rates. */
    readonly isEndangered: boolean
  }

export type GroupLag = Omit<SampledGroup, 'rows'> &
  Pace & {
    /** The largest lag comes first. */
    readonly rows: readonly RatedRow[]
    readonly lag: Figure<bigint>
    readonly timeLagMs: Figure<number>
    /** The time that the rates cover. */
    readonly watchedMs: number
  }

export type LagReport = Omit<LagSample, 'groups'> & { readonly groups: readonly GroupLag[] }

/** The offsets that Jackdaw's brokers have recorded. `ends` is by `keyOf`. */
export type RecordedOffsets = {
  readonly committed: readonly OffsetHistory[]
  readonly ends: ReadonlyMap<string, OffsetHistory>
}

/** A share group acknowledges records as it goes, rather than on a timer. */
const sharePeriodMs = 1000

type Followed = { readonly trail: Trail; row: LagRow; committed: bigint | null; reader?: Reader }

export class GroupTracker {
  #partitions = new PartitionMap<Followed>()
  #readers: Reader[] = []

  add(at: number, group: SampledGroup): GroupLag {
    if (group.error !== null) return this.rate(group)
    const hasMembers = (group.description?.members.length ?? 0) > 0
    const partitions = new PartitionMap<Followed>()
    for (const row of group.rows) {
      const followed = this.#partitions.get(row) ?? { trail: new Trail(), row, committed: null }
      partitions.set(row, followed)
      if (row.unread === null) continue
      const committed = findCommitted(followed, row)
      Object.assign(followed, { row, committed })
      followed.trail.add({
        at,
        committed: committed === null ? null : Number(committed),
        end: Number(row.logEndOffset),
        lag: Number(row.unread),
        hasMembers,
      })
    }
    this.#partitions = partitions
    const measured = group.rows.filter(({ unread }) => unread !== null)
    // The members of a share group all read the same partitions.
    const byOwner = groupBy(measured, (row) => (group.type === 'share' ? null : row.consumerId))
    this.#readers = [...byOwner.values()].map((rows) =>
      findReader(rows.map((row) => partitions.get(row)!)),
    )
    const coordinatorId = group.description?.coordinator.id ?? null
    for (const reader of this.#readers) reader.add(at, hasMembers, coordinatorId)
    return this.rate(group)
  }

  /** Adds what happened between `since` and the first sample. */
  addHistory({ committed, ends }: RecordedOffsets, since: number): void {
    const commitsByKey = new Map(committed.map((commits) => [keyOf(commits), commits.points]))
    const findHistory = (row: LagRow) => {
      const commits = commitsByKey.get(keyOf(row))
      return commits && { commits, ends: ends.get(keyOf(row))?.points ?? [] }
    }
    for (const reader of this.#readers) {
      for (const { row, trail } of reader.parts) {
        const history = findHistory(row)
        if (history !== undefined) trail.addHistory(history.commits, history.ends, since)
      }
      reader.addHistory(findHistory, since)
    }
  }

  /** Rates the last sample. */
  rate(group: SampledGroup): GroupLag {
    const trails = group.rows.map((row) => this.#partitions.get(row)!.trail)
    const usualMs = trails.reduce((most, { periodMs }) => Math.max(most, periodMs ?? 0), 0)
    const periodMs = usualMs || (group.type === 'share' ? sharePeriodMs : periodMaxMs)
    const outlooks = new Map<Trail, Outlook | null>()
    const ofReaders = (group.error === null ? this.#readers : []).map((reader) => {
      const own = reader.parts.map(({ trail }) => trail.measure(periodMs))
      const { outlook, isParallel } = reader.measure(periodMs, own)
      const areHeld = reader.parts.map(({ row, trail }) =>
        awaitsTransaction(row, trail.rates?.written ?? 0),
      )
      for (const [index, { trail }] of reader.parts.entries()) {
        // Nobody knows how long a partition's turn lasts, or a transaction.
        outlooks.set(trail, isParallel && !areHeld[index] ? own[index]! : dropEstimate(own[index]!))
      }
      return areHeld.includes(true) ? dropEstimate(outlook) : outlook
    })
    let [watchedMs, written, hasBursts] = [0, 0, false]
    const rows = group.rows.map((row, index): RatedRow => {
      const trail = row.unread === null ? null : trails[index]!
      const rates = trail?.rates
      watchedMs = Math.max(watchedMs, rates?.overMs ?? 0)
      const current = findPace(row.unread, (trail && outlooks.get(trail)) ?? null, {
        produced: rates?.written ?? null,
        consumed: rates?.read ?? null,
      })
      const cycle = trail?.cycle ?? null
      hasBursts ||= cycle !== null
      written += cycle?.written ?? current.produced ?? 0
      const pace = cycle === null ? current : averageBursts(current, cycle.written)
      // Object.assign is several times faster than a spread for objects with this many fields.
      return Object.assign({ isEndangered: isEndangered(row, pace) }, row, pace)
    })
    // A group that couldn't be read has no rows, but it may have partitions.
    const { lag, timeLagMs } = sumRows(rows, { isPartial: group.error !== null })
    const isMeasured = !lag.isLowerBound && rows.length > 0
    const outlook = isMeasured ? sumOutlooks(ofReaders) : null
    const sumRates = (rate: 'produced' | 'consumed') =>
      isMeasured && rows.some((row) => row[rate] !== null)
        ? rows.reduce((sum, row) => sum + (row[rate] ?? 0), 0)
        : null
    const rates = { produced: sumRates('produced'), consumed: sumRates('consumed') }
    const pace = findPace(isMeasured ? lag.value : null, outlook, rates)
    return {
      ...group,
      ...(hasBursts && isMeasured ? averageBursts(pace, written) : pace),
      rows: rows.sort(compareByLag),
      lag,
      timeLagMs,
      watchedMs,
    }
  }
}

/** The lag and the time lag of these partitions together. */
export function sumRows(
  rows: readonly LagRow[],
  { isPartial }: { isPartial: boolean },
): Pick<GroupLag, 'lag' | 'timeLagMs'> {
  const unseen = isPartial ? [null] : []
  const lag = sumUnread(rows, { isPartial })
  const counted = lag.isLowerBound ? rows.filter((row) => !isStartUnknown(row)) : rows
  const bound = lag.isUpperBound && rows.some(isUpperBound) ? { isUpperBound: true } : {}
  const timeLagMs = maxFigure([...unseen, ...counted.map((row) => row.timeLagMs)])
  const isAgeUncertain =
    !timeLagMs.isLowerBound &&
    rows.every((row) => isStartUnknown(row) || row.timeLagMs !== timeLagMs.value)
  return { lag, timeLagMs: isAgeUncertain ? { ...timeLagMs, ...bound } : timeLagMs }
}

/** `isPartial` says that there may be more partitions than these. */
export function sumUnread(
  rows: readonly LagRow[],
  { isPartial }: { isPartial: boolean },
): Figure<bigint> {
  const isLowerBound = isPartial || rows.some(({ unread }) => unread === null)
  // A lower bound can't include what may be less.
  const counted = isLowerBound ? rows.filter((row) => !isStartUnknown(row) && !hasGaps(row)) : rows
  const { value } = sumFigure(counted.map(({ unread }) => unread))
  return {
    value,
    isLowerBound,
    ...(!isLowerBound && rows.some(isCountBound) && { isUpperBound: true }),
  }
}

/** A reader lasts as long as it has the same partitions, whichever member has them. */
function findReader(parts: readonly Followed[]): Reader {
  const known = parts[0]!.reader
  const isSame = (part: Followed) => part.reader === known
  if (known?.parts.length === parts.length && parts.every(isSame)) return known
  const reader = new Reader(parts)
  for (const part of parts) part.reader = reader
  return reader
}

const dropEstimate = (outlook: Outlook | null): Outlook | null =>
  outlook && { ...outlook, drainedInMs: null }

function sumOutlooks(outlooks: readonly (Outlook | null)[]): Outlook | null {
  if (outlooks.includes(null)) return null
  const course = sumCourses(outlooks.map((outlook) => outlook!.course))
  return { course, drainedInMs: findLongestMs(outlooks) }
}

/** Once there is a trend, the rates are those that it rests on, so that they agree with it. */
function findPace(
  lag: bigint | null,
  outlook: Outlook | null,
  rates: Pick<Pace, 'produced' | 'consumed'>,
): Pace {
  if (lag === 0n) return { ...rates, trend: 'drained', drainedInMs: 0 }
  if (lag === null || outlook === null) return { ...rates, trend: null, drainedInMs: null }
  const { trend = null, flow = outlook.course.recent } = judgeCourse(outlook.course) ?? {}
  const drainedInMs = (trend === 'draining' && outlook.drainedInMs) || null
  return { produced: flow.written, consumed: flow.read, trend, drainedInMs }
}

/** Shows the average of repeated bursts, unless that would contradict the trend. */
function averageBursts(pace: Pace, written: number): Pace {
  const { trend, consumed } = pace
  if (trend === 'drained') return { ...pace, produced: written, consumed: written }
  const isOutpaced = written >= (consumed ?? 0)
  return trend === (isOutpaced ? 'draining' : 'growing') ? pace : { ...pace, produced: written }
}

/**
 * A share group's position is the end of the log minus a lag that was read a little earlier. The
 * records that were written in between must not look like progress, or like a reset.
 */
function findCommitted({ row: before, committed }: Followed, now: LagRow): bigint | null {
  const [from, to] = [before.position, now.position]
  if (committed === null || now.currentOffset === null || from?.lag == null || to?.lag == null) {
    return now.currentOffset
  }
  const isStanding = to.offset === from.offset && to.lag >= from.lag
  const isBehind = to.offset >= from.offset && now.currentOffset < committed
  return isStanding || isBehind ? committed : now.currentOffset
}

export function compareByLag(a: LagRow, b: LagRow): number {
  const [left, right] = [a.unread ?? -1n, b.unread ?? -1n]
  if (left !== right) return left > right ? -1 : 1
  if (a.group !== b.group) return a.group < b.group ? -1 : 1
  return comparePartitions(a, b)
}

/** Follows whichever groups the samples have. */
export class LagTracker {
  #groups = new Map<string, GroupTracker>()

  add({ groups, ...sample }: LagSample): LagReport {
    const known = this.#groups
    this.#groups = new Map(
      groups.map(({ group }) => [group, known.get(group) ?? new GroupTracker()]),
    )
    const rated = groups.map((group) => this.#groups.get(group.group)!.add(sample.at, group))
    return { ...sample, groups: rated }
  }
}
