/** Turns the samples of one partition, or of several as a sum, into marks for `trend.ts`. */
import type { OffsetPoint } from '../../client/admin/history.ts'
import { findPeriodMs, findStallMs, gapsMax, repeats } from './commit-period.ts'
import { type Cycle, isBurst, type Outlook, predict, predictOverCycles } from './outlook.ts'
import { manualCommitsMin, offsetAt } from './past-lag.ts'
import { Pauses } from './pauses.ts'
import { buildEvenCourse, type Course, isGrowing, type Mark, recentMs, wholeMs } from './trend.ts'
import { WriteCycle } from './write-cycle.ts'

export type Observation = {
  readonly at: number
  /** Null if the group hasn't committed yet. */
  readonly committed: number | null
  readonly end: number
  readonly lag: number
  readonly hasMembers: boolean
  /** Set if an offset has moved back, which a sum of offsets may not show. */
  readonly isReset?: boolean
}

/** The longest commit period that is assumed until the group's own is known. */
export const periodMaxMs = 60_000
/** Marks and samples that are closer than this are thinned out, to limit memory. */
const spacingMs = 3000
/** A group that commits rarely keeps this many marks, even if they're older than `wholeMs`. */
const marksMin = 5
/** How often Jackdaw's brokers record offsets. */
const historyStepMs = 5000

export class Trail {
  /** Whether the last sample shows a stall, if the member's other partitions decide that. */
  stallVerdict: boolean | null = null
  #marks: Mark[] = []
  /** Outlasts the marks, which begin anew after each pause. */
  #pauses = new Pauses()
  #recent: Observation[] = []
  /** The last times between two commits. */
  #gapsMs: number[] = []
  #periodMs: number | null = null
  #committedAt: number | null = null
  /** When the partition was last seen to commit or to have no lag, or else first seen. */
  #progressAt = 0
  /** The commits in a row without members. A consumer that uses `assign()` is no member. */
  #manualCommits = 0
  #spreadMs = 0
  #resetAt: number | null = null
  /** The last time that records reached a reader without lag, whose position was thus known. */
  #arrival: Mark | null = null
  /** Null until records arrive, which they never do in most partitions of a large cluster. */
  #writes: WriteCycle | null = null

  add(now: Observation): void {
    let before = this.#recent.at(-1)
    // After an offset reset or a truncation, the earlier marks describe another lag.
    if (before && (now.isReset || hasJumped(before, now))) {
      this.#forgetPast()
      this.#recent = [{ ...before, committed: now.committed, end: Math.min(before.end, now.end) }]
      this.#resetAt = now.at
      this.#writes = null
      before = undefined
    }
    const { at, end, lag } = now
    if (before === undefined) this.#progressAt = at
    else this.#spreadMs = at - before.at
    if (before !== undefined && end > before.end) {
      this.#writes ??= new WriteCycle()
      this.#writes.add(before, now, this.rates?.written ?? Number.POSITIVE_INFINITY)
    }
    if (before !== undefined && now.committed !== before.committed) {
      this.#classifyCommit(before, now)
      const spreadMs = this.#spreadMs
      const mark = { at, spreadMs, offset: end - lag, endMin: before.end, endMax: end }
      const [idle, arrival] = [this.#marks.at(-1), this.#arrival]
      if (idle && arrival && idle.at < arrival.at && isBurst(idle, arrival, mark))
        this.#marks.push(arrival)
      this.#addCommit(mark)
    } else if (lag === 0) {
      this.#addMark({ at, spreadMs: 0, offset: end, endMin: end, endMax: end })
    } else if (before?.lag === 0) {
      const offset = before.end
      this.#arrival = { at, spreadMs: this.#spreadMs, offset, endMin: offset, endMax: end }
    }
    append(this.#recent, now, { keptMs: recentMs, countMin: 2 })
    this.stallVerdict = null
  }

  #forgetPast(): void {
    this.#marks = []
    this.#pauses = new Pauses()
  }

  /** Drops the past if this commit ends a pause, or may be a reset. */
  #classifyCommit(before: Observation, now: Observation): void {
    const endsPause = this.#isStalled(periodMaxMs)
    if (endsPause) this.#marks = []
    if (before.hasMembers || now.hasMembers) {
      this.#manualCommits = 0
      return
    }
    this.#manualCommits = endsPause ? 1 : this.#manualCommits + 1
    if (this.#manualCommits === 1) this.#marks = []
    if (this.#manualCommits >= manualCommitsMin) return
    this.#recent = this.#recent.map((seen) => ({ ...seen, committed: now.committed }))
  }

  /** Begins with the changes that the brokers have recorded before the first sample. */
  addHistory(commits: readonly OffsetPoint[], ends: readonly OffsetPoint[], since: number): void {
    const [first, last] = [this.#recent[0], this.#recent.at(-1)]
    if (first === undefined || last === undefined || first.committed === null) return
    const findEnd = (at: number) => Number(ends.find((end) => end.at >= at)?.offset ?? first.end)
    const [live, progressAt] = [this.#marks, this.#progressAt]
    this.#forgetPast()
    this.#committedAt = null
    // The first point is where the record begins, which need not be a commit.
    this.#progressAt = Math.max(since, commits[0]?.at ?? first.at)
    for (const [index, { at, offset }] of commits.entries()) {
      if (index === 0 || at <= since || at >= first.at) continue
      const endMin = offsetAt(ends, at - historyStepMs)
      if (endMin === null || offset < commits[index - 1]!.offset) this.#forgetPast()
      if (endMin === null) this.#progressAt = at
      else {
        const bounds = { endMin: Number(endMin), endMax: findEnd(at) }
        this.#addCommit({ at, spreadMs: historyStepMs, offset: Number(offset), ...bounds })
      }
    }
    // The time before its first unread record arrived wasn't spent waiting for a commit.
    const arrivedAt = ends.find(({ offset }) => offset > first.committed!)?.at ?? first.at
    const isUnchanged = live.length === 0 && Number(commits.at(-1)?.offset) === last.committed
    this.#progressAt = isUnchanged ? Math.max(this.#progressAt, arrivedAt) : progressAt
    if (first.committed < (this.#marks.at(-1)?.offset ?? 0)) this.#forgetPast()
    this.#marks.push(...live)
    for (const mark of live) this.#pauses.add(mark)
    const start = ends.findLast(({ at }) => at <= first.at - recentMs) ?? ends[0]
    if (start === undefined || start.at >= first.at) return
    const at = Math.max(start.at, first.at - recentMs)
    const committed = offsetAt(commits, at)
    if (committed === null || committed > first.committed || start.offset > first.end) return
    // Without members, what moved the offset may have been a reset.
    const position = first.hasMembers ? Number(committed) : first.committed
    this.#recent.unshift({ ...first, at, committed: position, end: Number(start.offset) })
  }

  #addCommit(mark: Mark): void {
    if (this.#committedAt !== null) {
      // A long gap is a period only as far as records were waiting. Otherwise the topic was idle.
      const waitedMs = mark.at - this.#progressAt
      const gapMs = Math.min(mark.at - this.#committedAt, Math.max(waitedMs, periodMaxMs))
      this.#gapsMs = [...this.#gapsMs, gapMs].slice(-gapsMax)
      this.#periodMs = findPeriodMs(this.#gapsMs, mark.spreadMs)
    }
    this.#committedAt = mark.at
    this.#addMark(mark)
    this.#dropBeforePause(mark)
  }

  /** A gap may only turn out to be a pause once the commits after it have shown the period. */
  #dropBeforePause({ at, spreadMs }: Mark): void {
    const sinceMs = this.#gapsMs.slice(-repeats)
    const stallMs = findStallMs(Math.max(this.#periodMs ?? 0, ...sinceMs), spreadMs)
    if ((this.#gapsMs.at(-repeats - 1) ?? 0) <= stallMs) return
    const resumedAt = sinceMs.reduce((from, ms) => from - ms, at)
    const index = this.#marks.findLastIndex((mark) => mark.at < resumedAt - spreadMs / 2)
    // A gap without lag has marks, and was no pause.
    if (index >= 0 && resumedAt - this.#marks[index]!.at > stallMs) this.#marks.splice(0, index + 1)
  }

  #addMark(mark: Mark): void {
    this.#progressAt = mark.at
    this.#pauses.add(mark)
    const [before, last] = [this.#marks.at(-2), this.#marks.at(-1)]
    const keepsLast = before !== undefined && isBurst(before, last!, mark)
    append(this.#marks, mark, { keptMs: wholeMs, countMin: marksMin, keepsLast })
  }

  get last(): Observation | undefined {
    return this.#recent.at(-1)
  }

  /** When the position was last seen to jump. */
  get resetAt(): number | null {
    return this.#resetAt
  }

  /** When the last commit was seen. */
  get committedAt(): number | null {
    return this.#committedAt
  }

  /** The last times between two commits. */
  get gapsMs(): readonly number[] {
    return this.#gapsMs.slice(-marksMin)
  }

  /** The time between the last two samples. */
  get spreadMs(): number {
    return this.#spreadMs
  }

  /** How long records have been waiting for the next commit. */
  get waitedMs(): number {
    return (this.last?.at ?? this.#progressAt) - this.#progressAt
  }

  /** The usual time between commits. Null before the second one. */
  get periodMs(): number | null {
    return this.#periodMs
  }

  /** Rates over the last seconds, which jump with each commit. Null before the second sample. */
  get rates(): { written: number; read: number | null; overMs: number } | null {
    const [first, last] = [this.#recent[0], this.#recent.at(-1)]
    if (first === undefined || last === undefined || last.at <= first.at) return null
    const overMs = last.at - first.at
    const perSecond = (count: number) => (1000 * count) / overMs
    const from = this.#recent.find(({ committed }) => committed !== null)?.committed ?? null
    const read = from === null || last.committed === null ? null : perSecond(last.committed - from)
    return { written: perSecond(last.end - first.end), read, overMs }
  }

  /** Null unless records arrive in repeated bursts. */
  get cycle(): Cycle | null {
    return this.#writes?.measure(this.last!) ?? null
  }

  /** Whether records have waited too long for a reader that commits with this period. */
  isOverdue(periodMs: number): boolean {
    return this.waitedMs > findStallMs(periodMs, this.#spreadMs)
  }

  #isStalled(groupPeriodMs: number): boolean {
    return this.stallVerdict ?? this.isOverdue(this.#periodMs ?? groupPeriodMs)
  }

  /** Whether records have waited so much longer than the marks span that their rates are stale. */
  #outlastsMarks(): boolean {
    const spanMs = this.#marks.at(-1)!.at - this.#marks[0]!.at
    return this.#periodMs !== null && this.isOverdue(spanMs)
  }

  /** `groupPeriodMs` applies until the partition has a period of its own. */
  measure(groupPeriodMs: number): Outlook | null {
    const { last, rates } = this
    if (last === undefined || rates === null) return null
    const isAbandoned = !last.hasMembers && this.#manualCommits < manualCommitsMin
    if (last.lag > 0 && (isAbandoned || this.#isStalled(groupPeriodMs))) {
      return { course: buildEvenCourse(rates.written, 0), drainedInMs: null }
    }
    // The period of a reader that wakes on a timer says nothing about the commits within a run.
    const commitGapMs = Math.min(this.#periodMs ?? 0, this.#gapsMs.at(-1) ?? 0)
    const outlook = predict(this.#marks, { now: last.at, commitGapMs })
    if (last.lag === 0) {
      const course = outlook?.course ?? buildEvenCourse(rates.written, rates.written)
      return { course, drainedInMs: 0 }
    }
    const isCurrent =
      outlook !== null &&
      !isOutdated(outlook.course, this.#marks.at(-1)!, last) &&
      !this.#outlastsMarks()
    const current = isCurrent ? outlook : null
    if (isGrowing(current?.course)) return current
    const setback = this.#pauses.findSetback()
    if (setback !== null) return setback.course && { course: setback.course, drainedInMs: null }
    const { cycle } = this
    if (cycle === null || current?.drainedInMs != null) return current
    return predictOverCycles(this.#marks, cycle, last) ?? current
  }
}

/** Whether an offset has moved back, or the start of a partition without commits has changed. */
const hasJumped = (before: Observation, now: Observation): boolean =>
  now.end < before.end ||
  (now.committed ?? -1) < (before.committed ?? -1) ||
  (now.committed === null && now.lag < before.lag)

/** Whether records have arrived far faster since the last mark than the marks can explain. */
function isOutdated({ recent, whole }: Course, mark: Mark, now: Observation): boolean {
  const seconds = 1 + (now.at - mark.at + mark.spreadMs) / 1000
  return now.end - mark.endMax > 1 + 3 * Math.max(recent.written, whole.written) * seconds
}

/** Keeps one point from before `keptMs`, so that the points span all of it. */
function append<T extends { readonly at: number }>(
  points: T[],
  point: T,
  { keptMs, countMin, keepsLast }: { keptMs: number; countMin: number; keepsLast?: boolean },
): void {
  const isClose = points.length >= 2 && points.at(-1)!.at - points.at(-2)!.at < spacingMs
  if (isClose && !keepsLast) points.pop()
  points.push(point)
  while (points.length > countMin && points[1]!.at <= point.at - keptMs) points.shift()
}
