/** A group's own history of commits, which is the measure of whether it's stuck or too slow. */
import { groupBy } from '../../base/group-by.ts'
import { Pauses, type Setback } from '../lag/pauses.ts'
import {
  buildEvenCourse,
  type Course,
  getGrowth,
  isSustained,
  judgeCourse,
  type Mark,
  measureCourse,
  sumCourses,
  wholeMs,
} from '../lag/trend.ts'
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
const growthMinMs = 30_000
/** The lag grows if it keeps more than this share of what is produced. */
const growthShare = 0.03
/** How often `why` looks at a group if there is no timeline. */
export const lookMs = 1000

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

export type Progress = {
  readonly course: Course
  /** The times of the first and the last commit, and the lag then. */
  readonly from: number
  readonly to: number
  readonly lagFrom: number
  readonly lagTo: number
}

/** The partitions of one commit request are recorded within this time. */
const requestMs = 50
const marksMax = 120
/** Holds three pauses that are two minutes apart. */
const pausesWindowMs = 420_000

/** Oldest first. It leaves out each partition's first `skipped` commits. */
function listCommitTimes(
  owned: readonly PartitionCase[],
  since: number,
  skipped: number,
): number[] {
  const times = owned
    .flatMap(({ commits }) => commits.slice(skipped).flatMap(({ at }) => (at > since ? at : [])))
    .sort((a, b) => a - b)
  const stepMs = Math.max(requestMs, ((times.at(-1) ?? 0) - (times[0] ?? 0)) / marksMax)
  const kept: number[] = []
  for (const at of times.reverse()) if ((kept.at(-1) ?? Infinity) - at > stepMs) kept.push(at)
  return kept.reverse()
}

const sum = (some: readonly PartitionCase[], find: typeof findEnd, time: number): number =>
  some.reduce((total, at) => total + find(at, time), 0)

/** A member may take its partitions in turn, so only their sum has a rate. */
const groupByReader = (partitions: readonly PartitionCase[]): PartitionCase[][] => [
  ...groupBy(partitions, ({ owner }) => owner).values(),
]

/** A replay raises the lag at once, which says nothing about the pace. */
const findRewindTime = (partitions: readonly PartitionCase[]): number =>
  partitions.reduce((last, { commits }) => {
    const rewind = commits.findLast(
      ({ offset }, index) => offset < (commits[index - 1]?.offset ?? 0),
    )
    return Math.max(last, rewind?.at ?? 0)
  }, 0)

function listMarks({ clients }: GroupCase, owned: readonly PartitionCase[], since: number): Mark[] {
  const spreadMs = clients === null ? lookMs : 0
  // The first look of `why` finds an offset, but not the moment of its commit.
  return listCommitTimes(owned, since, clients === null ? 1 : 0).map((at) => ({
    at,
    spreadMs,
    offset: sum(owned, findPosition, at),
    endMin: sum(owned, findEnd, at - spreadMs),
    endMax: sum(owned, findEnd, at),
  }))
}

/** For each reader, its course over repeated pauses if it hasn't gained ground. */
export function findSetbacks(
  group: GroupCase,
  partitions: readonly PartitionCase[],
): (Setback | null)[] {
  const since = Math.max(group.facts.now - pausesWindowMs, findRewindTime(partitions) - 1)
  return groupByReader(partitions).map((owned) => {
    const pauses = new Pauses()
    for (const mark of listMarks(group, owned, since)) pauses.add(mark)
    return pauses.findSetback()
  })
}

/**
 * The course of the lag over the commits after `since`. Null if there are too few. A reader's
 * setback replaces its course, and extends the time that is covered.
 */
export function measureProgress(
  group: GroupCase,
  partitions: readonly PartitionCase[],
  since: number,
  setbacks: readonly (Setback | null)[] = [],
): Progress | null {
  const readers = groupByReader(partitions)
  const rewoundAt = findRewindTime(partitions)
  const trails = readers.map((owned) => listMarks(group, owned, Math.max(since, rewoundAt - 1)))
  const courses = trails.map((marks, index) => setbacks[index]?.course ?? measureCourse(marks))
  const measured = trails.filter((marks, index) => marks.length > 0 && courses[index] !== null)
  if (measured.length === 0) return null
  const from = Math.min(
    ...measured.map((marks) => marks[0]!.at),
    ...setbacks.flatMap((setback) => (setback?.course ? setback.since : [])),
  )
  const to = measured.reduce((last, marks) => Math.max(last, marks.at(-1)!.at), 0)
  const measureRate = (owned: readonly PartitionCase[], find: typeof findEnd) =>
    (1000 * Math.max(0, sum(owned, find, to) - sum(owned, find, from))) / (to - from)
  // A member without commits of its own is idle or stuck.
  const course = sumCourses(
    readers.map(
      (owned, index) =>
        courses[index] ??
        buildEvenCourse(measureRate(owned, findEnd), measureRate(owned, findPosition)),
    ),
  )
  const sumLag = (time: number) =>
    partitions.reduce((sum, at) => sum + Math.max(0, findEnd(at, time) - findPosition(at, time)), 0)
  return { course, from, to, lagFrom: sumLag(from), lagTo: sumLag(to) }
}

export type Growth = {
  readonly direction: 'growing' | 'shrinking' | 'level'
  /** The lag at the first commit. */
  readonly from: number
  readonly overMs: number
}

/** Growth counts only if it's sustained and large enough to be a cause. */
export function measureGrowth(
  group: GroupCase,
  partitions: readonly PartitionCase[],
): Growth | null {
  const setbacks = findSetbacks(group, partitions)
  const progress = measureProgress(group, partitions, group.facts.now - wholeMs, setbacks)
  if (progress === null || progress.to - progress.from < growthMinMs) return null
  const { course, lagFrom, lagTo } = progress
  const { written } = course.whole
  const trend = judgeCourse(course)?.trend
  const isGrowing =
    trend === 'growing' &&
    isSustained(course) &&
    getGrowth(course.whole) > growthShare * written &&
    lagTo > lagMinSeconds * written
  const direction = isGrowing ? 'growing' : trend === 'draining' ? 'shrinking' : 'level'
  return { direction, from: lagFrom, overMs: progress.to - progress.from }
}
