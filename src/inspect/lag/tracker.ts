/** Turns a series of samples into the totals, rates and trends that all views show. */
import type { OffsetHistory } from '../../client/admin/history.ts'
import { PartitionMap } from '../../client/partition-map.ts'
import { comparePartitions, keyOf } from '../../client/topic-partition.ts'
import type { Trend } from '../types.ts'
import { type Figure, maxFigure, sumFigure } from './figure.ts'
import { isEndangered } from './retention.ts'
import type { LagRow, LagSample, SampledGroup } from './sampler.ts'
import { periodMaxMs, Trail } from './trail.ts'
import { type Course, getGrowth, judgeCourse, sumCourses } from './trend.ts'

export type Pace = {
  /** Records per second. Null until there are two samples. */
  readonly produced: number | null
  readonly consumed: number | null
  readonly trend: Trend | null
  /** Null unless the lag shrinks. */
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

type Followed = { readonly trail: Trail; row: LagRow; committed: bigint | null }

export class GroupTracker {
  #partitions = new PartitionMap<Followed>()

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
    return this.rate(group)
  }

  /** Adds what happened between `since` and the first sample. */
  addHistory({ committed, ends }: RecordedOffsets, since: number): void {
    for (const commits of committed) {
      const { points = [] } = ends.get(keyOf(commits)) ?? {}
      this.#partitions.get(commits)?.trail.addHistory(commits.points, points, since)
    }
  }

  /** Rates the last sample. */
  rate(group: SampledGroup): GroupLag {
    const trails = group.rows.map((row) => this.#partitions.get(row)!.trail)
    const usualMs = trails.reduce((most, { periodMs }) => Math.max(most, periodMs ?? 0), 0)
    const periodMs = usualMs || (group.type === 'share' ? sharePeriodMs : periodMaxMs)
    const courses: Course[] = []
    let watchedMs = 0
    const rows = group.rows.map((row, index): RatedRow => {
      const trail = row.unread === null ? null : trails[index]!
      const [course, rates] = [trail?.measure(periodMs) ?? null, trail?.rates]
      if (course !== null) courses.push(course)
      watchedMs = Math.max(watchedMs, rates?.overMs ?? 0)
      const pace = findPace(row.unread, course, {
        produced: rates?.written ?? null,
        consumed: rates?.read ?? null,
      })
      // Object.assign is several times faster than a spread for objects with this many fields.
      return Object.assign({ isEndangered: isEndangered(row, pace) }, row, pace)
    })
    // A group that couldn't be read has no rows, but it may have partitions.
    const unseen = group.error === null ? [] : [null]
    const lag = sumFigure([...unseen, ...rows.map(({ unread }) => unread)])
    const isMeasured = !lag.isLowerBound && rows.length > 0
    const course = isMeasured && courses.length === rows.length ? sumCourses(courses) : null
    const sumRates = (rate: 'produced' | 'consumed') =>
      isMeasured && rows.some((row) => row[rate] !== null)
        ? rows.reduce((sum, row) => sum + (row[rate] ?? 0), 0)
        : null
    const rates = { produced: sumRates('produced'), consumed: sumRates('consumed') }
    return {
      ...group,
      ...findPace(isMeasured ? lag.value : null, course, rates),
      rows: rows.sort(compareByLag),
      lag,
      timeLagMs: maxFigure([...unseen, ...rows.map(({ timeLagMs }) => timeLagMs)]),
      watchedMs,
    }
  }
}

/** Once there is a trend, the rates are those that it rests on, so that they agree with it. */
function findPace(
  lag: bigint | null,
  course: Course | null,
  rates: Pick<Pace, 'produced' | 'consumed'>,
): Pace {
  if (lag === 0n) return { ...rates, trend: 'drained', drainedInMs: 0 }
  const verdict = course === null ? null : judgeCourse(course)
  if (lag === null || verdict === null) return { ...rates, trend: null, drainedInMs: null }
  const { trend, flow } = verdict
  const drainedInMs = trend === 'draining' ? (Number(lag) / -getGrowth(flow)) * 1000 : null
  return { produced: flow.written, consumed: flow.read, trend, drainedInMs }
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
