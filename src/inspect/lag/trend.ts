/**
 * Decides whether lag grows or shrinks. Every lag rises between two commits, so this compares only
 * the lags at commits, and names a direction only if it exceeds the error of the measurement.
 */
import type { Trend } from '../types.ts'

/** A commit, or a moment without lag. Its exact time is unknown, and so is the log's end then. */
export type Mark = {
  /** The commit happened in the `spreadMs` before `at`. */
  readonly at: number
  readonly spreadMs: number
  readonly offset: number
  readonly endMin: number
  readonly endMax: number
}

/** In records per second. The lag grows by `written - read`, give or take `error`. */
export type Flow = { readonly written: number; readonly read: number; readonly error: number }

export type Course = {
  readonly recent: Flow
  /** Over all marks, which reveals a slower drift. */
  readonly whole: Flow
  readonly halves: readonly [Flow, Flow]
  /** Whether there are enough marks that a clear direction would have shown. */
  readonly isSettled: boolean
}

export const recentMs = 15_000
export const wholeMs = 120_000
const spanMinMs = 3000
/** The lag at a commit varies by the records of this time, however often it's sampled. */
const inFlightMs = 1000
/** Offsets and log ends aren't read at the same instant. */
const spreadMargin = 1.25
/** "Steady" needs this many times the uncertainty of a commit's time. */
const settledSpreads = 8
/** It needs more if the lag has changed by over half of the error. */
const leaningSpreads = 20
/** A lag that changes by no more than this share of the write rate is steady. */
const steadyShare = 0.01

const getTime = ({ at, spreadMs }: Mark): number => at - spreadMs / 2
const getEnd = ({ endMin, endMax }: Mark): number => (endMin + endMax) / 2

export const getLag = ({ endMax, offset }: Mark): number => endMax - offset

export function measureFlow(from: Mark, to: Mark): Flow {
  const seconds = (getTime(to) - getTime(from)) / 1000
  if (seconds <= 0) return { written: 0, read: 0, error: 0 }
  const written = Math.max(0, getEnd(to) - getEnd(from)) / seconds
  const spread = (from.endMax - from.endMin + to.endMax - to.endMin) / 2
  // Offsets are whole numbers, which adds an error of one record.
  const error = 1 + Math.max(spreadMargin * spread, (written * inFlightMs) / 1000)
  return { written, read: Math.max(0, to.offset - from.offset) / seconds, error: error / seconds }
}

/** The marks of one reader, oldest first. Null if there are too few. */
export function measureCourse(marks: readonly Mark[]): Course | null {
  const [first, last] = [marks[0], marks.at(-1)]
  if (first === undefined || last === undefined) return null
  const spanMs = getTime(last) - getTime(first)
  if (spanMs < spanMinMs) return null
  const recent = measureFlow(marks.findLast(({ at }) => at <= last.at - recentMs) ?? first, last)
  // A consumer that has reached the end of the log reads whatever is written.
  if (last.endMin <= last.offset) {
    const rate = Math.min(recent.written, recent.read)
    return buildEvenCourse(rate, rate)
  }
  const middle = marks.findLast(({ at }) => at <= (first.at + last.at) / 2)!
  const whole = measureFlow(first, last)
  const spreads = Math.abs(getGrowth(whole)) > whole.error / 2 ? leaningSpreads : settledSpreads
  return {
    recent,
    whole,
    halves: [measureFlow(first, middle), measureFlow(middle, last)],
    isSettled: spanMs >= spreads * Math.max(first.spreadMs, last.spreadMs, inFlightMs),
  }
}

export const buildCourse = (flow: Flow, isSettled: boolean): Course => ({
  recent: flow,
  whole: flow,
  halves: [flow, flow],
  isSettled,
})

export const buildEvenCourse = (written: number, read: number): Course =>
  buildCourse({ written, read, error: 0 }, true)

export function sumCourses(courses: readonly Course[]): Course {
  const sum = (getFlow: (course: Course) => Flow): Flow =>
    courses.map(getFlow).reduce(
      (a, b) => ({
        written: a.written + b.written,
        read: a.read + b.read,
        error: a.error + b.error,
      }),
      { written: 0, read: 0, error: 0 },
    )
  return {
    recent: sum(({ recent }) => recent),
    whole: sum(({ whole }) => whole),
    halves: [sum(({ halves }) => halves[0]), sum(({ halves }) => halves[1])],
    isSettled: courses.every(({ isSettled }) => isSettled),
  }
}

export const getGrowth = ({ written, read }: Flow): number => written - read

const hasDirection = (flow: Flow): boolean =>
  Math.abs(getGrowth(flow)) > Math.max(flow.error, steadyShare * flow.written)

export const isRising = (flow: Flow): boolean => hasDirection(flow) && getGrowth(flow) > 0
export const isFalling = (flow: Flow): boolean => hasDirection(flow) && getGrowth(flow) < 0

/** Whether the lag has moved the same way throughout. A burst moves it in one half only. */
export const isSustained = ({ whole, halves }: Course): boolean =>
  hasDirection(whole) && halves.every((half) => getGrowth(half) / getGrowth(whole) >= 1 / 3)

export const isGrowing = (course: Course | undefined): boolean =>
  course !== undefined && judgeCourse(course)?.trend === 'growing'

/** The trend, and the rates that it rests on. Null while it's undecided. */
export function judgeCourse(course: Course): { trend: Trend; flow: Flow } | null {
  const { recent, whole, isSettled } = course
  const flow = hasDirection(recent) ? recent : isSustained(course) ? whole : null
  if (flow !== null) return { trend: getGrowth(flow) > 0 ? 'growing' : 'draining', flow }
  return isSettled ? { trend: 'steady', flow: recent } : null
}
