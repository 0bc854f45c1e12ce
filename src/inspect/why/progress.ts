/** A group's own history of commits, which is the measure of whether it's stuck or too slow. */
import { findAppendTime } from './clients.ts'
import { findAssignmentTime, findOffset, type GroupCase, type PartitionCase } from './group-case.ts'

/** Two periods of the default auto-commit. A shorter wait isn't worth mentioning. */
export const noticeMs = 10_000
/** The shortest stall that is a cause, however often the group usually commits. */
export const stallMinMs = 20_000
/** Applies until the commit interval is known. Some consumers commit only once a minute. */
export const stallUnknownMs = 75_000
/** Records that are younger than this at a commit aren't a backlog. */
export const inFlightMs = 2000
/** Lag that is worth fewer seconds of production is just records in flight. */
export const lagMinSeconds = 3
const rhythmCommits = 10
const establishedCommits = 3
const growthWindowMs = { min: 30_000, max: 120_000 }
/** The lag grows if it keeps more than this share of what is produced. */
const growthShare = 0.03
/** Bounds the work for a group that commits many partitions at different times. */
const growthSamples = 50

export type Rhythm = {
  /** The longest that a record has waited for its commit. */
  readonly waitedMs: number
  /** The stall from which on the group is behaving unlike itself. */
  readonly limitMs: number
}

/** Null if the timeline has too few of the group's commits. */
export function measureRhythm(group: GroupCase): Rhythm | null {
  const startedAt = Math.max(group.readsSince ?? 0, group.clients!.since)
  const intervals = group.evidence.flatMap(({ commits, ends, memberId, fetchers }) =>
    commits
      .map(({ at }, index) => {
        const before = commits[index - 1]
        const fetchedAt = memberId === null ? (fetchers[0]?.firstAt ?? 0) : 0
        const from = before?.at ?? Math.min(at, Math.max(startedAt, fetchedAt))
        // While no record is waiting, or nobody owns the partition, there is nothing to commit.
        const appendedAt = findAppendTime(ends, before?.offset ?? ends[0]?.offset ?? 0)
        const waitedMs = at - Math.max(from, appendedAt, findAssignmentTime(group, at))
        return { gapMs: at - Math.max(from, Math.min(at, startedAt)), waitedMs }
      })
      .slice(-rhythmCommits),
  )
  const gapMs = intervals.reduce((most, interval) => Math.max(most, interval.gapMs), 0)
  const waitedMs = intervals.reduce((most, interval) => Math.max(most, interval.waitedMs), 0)
  const countMax = group.evidence.reduce((most, { commits }) => Math.max(most, commits.length), 0)
  // A timer often fires once right at the start, which says nothing about its period.
  if (countMax === 0 || (countMax === 1 && gapMs < inFlightMs)) return null
  const minMs = countMax >= establishedCommits ? stallMinMs : 2 * stallMinMs
  // A long gap may be a timer's period, or just an idle topic.
  const timerMs = Math.min(stallUnknownMs, 2 * gapMs)
  return { waitedMs, limitMs: Math.max(minMs, 2 * waitedMs + noticeMs / 2, timerMs) }
}

export const findEnd = ({ ends, end }: PartitionCase, at: number): number =>
  findOffset(ends, at) ?? Number(end)

export function findPosition({ commits, fetchers, end, lag }: PartitionCase, at: number): number {
  const [first] = commits
  if (first === undefined) return Number(end) - Number(lag)
  if (first.at <= at) return findOffset(commits, at)!
  return Math.min(first.offset, ...fetchers.flatMap(({ steps }) => steps[0]?.from ?? []))
}

export type Growth = {
  readonly direction: 'growing' | 'shrinking' | 'level'
  /** The lowest lag in the first and in the last third of the time. */
  readonly from: number
  readonly to: number
  readonly overMs: number
}

/**
 * Compares the lowest lag in three periods, which neither the commit interval, a rebalance nor a
 * single burst can raise twice. Null unless the group has committed in each of them.
 */
export function measureGrowth(
  { facts: { now } }: GroupCase,
  partitions: readonly PartitionCase[],
): Growth | null {
  const times = [...new Set(partitions.flatMap(({ commits }) => commits.map(({ at }) => at)))]
    .filter((at) => at > now - growthWindowMs.max)
    .sort((a, b) => a - b)
  const [first = now] = times
  const overMs = (times.at(-1) ?? now) - first
  if (overMs < growthWindowMs.min) return null
  const sum = (count: (at: PartitionCase) => number) =>
    partitions.reduce((total, at) => total + Math.max(0, count(at)), 0)
  const lows = [0, 1, 2].map((third) => {
    const within = times.filter(
      (at) => Math.min(2, Math.floor((3 * (at - first)) / overMs)) === third,
    )
    const stride = Math.ceil(within.length / growthSamples)
    const sampled = within.filter((_, index) => index % stride === 0)
    return Math.min(
      ...sampled.map((time) => sum((at) => findEnd(at, time) - findPosition(at, time))),
    )
  }) as [number, number, number]
  if (!lows.every(Number.isFinite)) return null
  const written = sum((at) => findEnd(at, first + overMs) - findEnd(at, first))
  const step = Math.max(1, (growthShare * written) / 3)
  const [from, middle, to] = lows
  const isGrowing =
    middle > from + step && to > middle + step && to > (lagMinSeconds * 1000 * written) / overMs
  const direction = isGrowing ? 'growing' : to < Math.min(from, middle) ? 'shrinking' : 'level'
  return { direction, from, to, overMs }
}
