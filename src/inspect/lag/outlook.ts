/**
 * Predicts when a lag will be gone. Producers send bursts and consumers change their speed, so
 * this first finds the marks that describe the present.
 */
import { jitterFactor } from './commit-period.ts'
import {
  buildCourse,
  type Course,
  type Flow,
  getGrowth,
  getLag,
  isFalling,
  isGrowing,
  judgeCourse,
  type Mark,
  measureCourse,
  measureFlow,
} from './trend.ts'

export type Outlook = {
  readonly course: Course
  /** 0 if only records in flight are left. Null unless the lag is being worked off. */
  readonly drainedInMs: number | null
}

/** What a producer writes from one burst to the next, and that as records per second. */
export type Cycle = { readonly records: number; readonly written: number }

/** A burst is written this many times as fast as what follows it. */
export const burstFactor = 3
/** Bursts that come more often are just a producer's batches. */
export const cycleMinMs = 5000
/** A lag that this time's records explain is no backlog. */
const inFlightSeconds = 3
/** How long a second burst is awaited before the first counts as the only one. */
const burstAloneMs = 30_000
const leftMinMs = 1000
/** Keeps the error of an estimate over whole cycles, which is half of one, within a quarter. */
const backlogMinCycles = 2
/** With less to spare, a small error in either rate is a large one in their difference. */
const readMargin = 1.5

/** Whether the lag rose from `before` to `peak`, and far fewer records came until `after`. */
export function isBurst(before: Mark, peak: Mark, after: Mark): boolean {
  const during = (peak.endMax - before.endMax) / (peak.at - before.at)
  // Two more records keep a slow producer's pauses from counting.
  const since = (after.endMax - peak.endMax + 2) / (after.at - peak.at)
  return getLag(peak) > getLag(before) && during > burstFactor * since
}

type Burst = { readonly before: Mark; readonly peak: Mark }

/** The latest comes first. */
function listBursts(marks: readonly Mark[]): Burst[] {
  const bursts: Burst[] = []
  let until = marks.at(-1)!
  for (let index = marks.length - 2; index > 0; index--) {
    const peak = marks[index]!
    if (peak === until || !isBurst(marks[index - 1]!, peak, until)) continue
    const isRising = (at: number) => at > 0 && getLag(marks[at]!) > getLag(marks[at - 1]!)
    while (isRising(index - 1)) index--
    until = marks[index - 1]!
    bursts.push({ before: until, peak })
  }
  const [last, previous] = bursts
  if (last === undefined) return []
  if (previous !== undefined && last.peak.at - previous.peak.at < cycleMinMs) return []
  // After a long rise, a moment without records may be the gap between two batches.
  const isLong = marks.indexOf(last.peak) - marks.indexOf(last.before) > 2
  return isLong && marks.at(-1)!.at - last.peak.at < cycleMinMs / 2 ? [] : bursts
}

/** Leaves out what the latest commits have made obsolete. */
function followCommits(marks: readonly Mark[], burst: Burst | undefined): Course | null {
  const last = marks.at(-1)!
  if (burst !== undefined) {
    // The burst lies before its peak, so it adds nothing to the error of what follows.
    const peak = { ...burst.peak, endMin: burst.peak.endMax }
    const since = [peak, ...marks.filter(({ at }) => at > peak.at)]
    return measureCourse(since) ?? buildCourse(measureFlow(peak, last), false)
  }
  const course = measureCourse(marks)
  if (course === null || !isGrowing(course)) return course
  const latest = marks.slice(-3, -1).map((mark) => measureFlow(mark, last))
  const falling = latest.find(isFalling)
  return falling === undefined ? course : buildCourse(falling, true)
}

/** From the last mark. Null if the next bursts add as much as is read between them. */
function estimateWithBursts(last: Mark, flow: Flow, bursts: readonly Burst[]): number | null {
  const ms = (1000 * getLag(last)) / -getGrowth(flow)
  const [latest, first] = [bursts[0], bursts.at(-1)]
  if (latest === undefined || first === undefined) return ms
  const sinceMs = last.at - latest.peak.at
  if (latest === first) {
    const wasCaughtUp = getLag(latest.before) <= inFlightSeconds * flow.read
    return wasCaughtUp || sinceMs > burstAloneMs ? ms : null
  }
  const cycleMs = (latest.peak.at - first.peak.at) / (bursts.length - 1)
  if (sinceMs + ms <= cycleMs || sinceMs > 2 * cycleMs) return ms
  const gain = (getLag(first.peak) - getLag(latest.peak)) / (bursts.length - 1)
  const perCycle = (-getGrowth(flow) * cycleMs) / 1000
  // A peak is seen up to a commit late, so a small gain may be no gain.
  if (gain < perCycle / 10) return null
  const cycles = Math.max(1, Math.ceil((getLag(latest.peak) - perCycle) / gain))
  const restMs = (cycleMs * (getLag(latest.peak) - cycles * gain)) / perCycle
  return cycles * cycleMs + restMs - sinceMs
}

/**
 * Needs no commit since the last burst. Null unless the backlog is so large that the moment within
 * the cycle hardly matters.
 */
export function predictOverCycles(
  marks: readonly Mark[],
  { records, written }: Cycle,
  now: { readonly at: number; readonly lag: number },
): Outlook | null {
  const course = measureCourse(marks)
  if (course === null) return null
  const read = Math.min(course.recent.read, course.whole.read)
  const lag = now.lag - (read * (now.at - marks.at(-1)!.at)) / 1000 - records / 2
  if (lag < backlogMinCycles * records || read < readMargin * written) return null
  const drainedInMs = (1000 * lag) / (read - written)
  return { course: buildCourse({ written, read, error: 0 }, true), drainedInMs }
}

/**
 * Counts down from the last mark. The lag is only gone with a commit, so the countdown lasts until
 * the next one is due. Null if it has run out and that commit is overdue.
 */
function countDown(ms: number, last: Mark, { now, commitGapMs }: Timing): number | null {
  const waitedMs = now - last.at
  if (waitedMs >= ms && waitedMs > jitterFactor * commitGapMs + 2 * last.spreadMs) return null
  return Math.max(ms - waitedMs, commitGapMs - waitedMs, Math.min(ms, leftMinMs))
}

/** `commitGapMs` is the expected time from the last mark to the next commit. */
type Timing = { readonly now: number; readonly commitGapMs: number }

/** The marks are those of one reader, oldest first. Null if there are too few. */
export function predict(marks: readonly Mark[], timing: Timing): Outlook | null {
  const last = marks.at(-1)
  if (last === undefined) return null
  const bursts = listBursts(marks)
  const course = followCommits(marks, bursts[0])
  if (course === null) return null
  const { trend, flow = course.recent } = judgeCourse(course) ?? {}
  if (trend !== 'draining') {
    const { written, read } = course.recent
    const inFlight = 1 + inFlightSeconds * Math.min(written, read)
    const isCaughtUp =
      trend !== 'growing' && getLag(last) <= inFlight + (read * last.spreadMs) / 1000
    return { course, drainedInMs: isCaughtUp ? 0 : null }
  }
  const ms = estimateWithBursts(last, flow, bursts)
  return { course, drainedInMs: ms === null ? null : countDown(ms, last, timing) }
}
