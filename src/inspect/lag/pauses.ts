/**
 * Finds out whether a reader that keeps pausing, as under a rate limit, gains ground. Its lag falls
 * during every run, so only the same moments of successive pauses can be compared.
 */
import { jitterFactor } from './commit-period.ts'
import {
  buildCourse,
  type Course,
  getGrowth,
  getLag,
  isFalling,
  isRising,
  type Mark,
  measureFlow,
  wholeMs,
} from './trend.ts'

/** Pauses that are further apart than this are unrelated. */
export const pauseCycleMaxMs = 300_000

/**
 * A rise of the lag while the reader was slower than afterwards. It needs no gap between commits,
 * because a timer's period can hide a short pause.
 */
type Pause = {
  readonly start: Mark
  readonly end: Mark
  /** The time between two commits of the next run, by which the start and the end may be off. */
  readonly commitGapMs: number
}

/** The course over the recent pauses, and when the first of them started. */
export type Setback = { readonly course: Course; readonly since: number }

export class Pauses {
  /** Oldest first, since the reader last caught up. */
  #pauses: Pause[] = []
  #last: Mark | null = null
  /** The commit with the lowest lag since the last rise, and that with the highest since then. */
  #low: Mark | null = null
  #high: { readonly commit: Mark; readonly before: Mark } | null = null

  /** Takes a commit, or a moment without lag. */
  add(mark: Mark): void {
    const [before, low, high] = [this.#last, this.#low, this.#high]
    this.#last = mark
    // A reader that commits all that was waiting at its previous commit has no backlog.
    if (before === null || low === null || mark.offset >= before.endMin) {
      this.#pauses = []
      this.#beginRun(mark)
    } else if (high !== null && isFalling(measureFlow(high.commit, mark))) {
      const [rise, fall] = [measureFlow(low, high.commit), measureFlow(high.commit, mark)]
      if (isRising(rise) && jitterFactor * rise.read < fall.read) {
        // The lag just before that commit depends less on how far the reader had got by then.
        const end = { ...high.commit, offset: high.before.offset }
        this.#addPause({ start: low, end, commitGapMs: mark.at - before.at })
      }
      this.#beginRun(mark)
    } else if (getLag(mark) <= getLag(low)) this.#beginRun(mark)
    else if (getLag(mark) >= getLag(high?.commit ?? low)) this.#high = { commit: mark, before }
  }

  #beginRun(mark: Mark): void {
    this.#low = mark
    this.#high = null
  }

  #addPause(pause: Pause): void {
    const { at } = pause.end
    if (at - (this.#pauses.at(-1)?.end.at ?? at) > pauseCycleMaxMs) this.#pauses = []
    this.#pauses.push(pause)
    while (this.#pauses.length > 2 && this.#pauses[1]!.end.at <= at - wholeMs) this.#pauses.shift()
  }

  /** Null if the reader has gained ground, has stopped pausing, or it's too early to tell. */
  findSetback(): Setback | null {
    const pauses = this.#pauses
    if (pauses.length < 2) return null
    const [first, latest, low] = [pauses[0]!, pauses.at(-1)!, this.#low!]
    const cyclesMs = pauses.slice(1).map(({ end }, index) => end.at - pauses[index]!.end.at)
    const runMs = this.#last!.at - latest.end.at
    if (runMs > jitterFactor * Math.max(...cyclesMs) + this.#last!.spreadMs) return null
    // One long pause, such as a deploy, raises only the starts if it's the first, and only the ends
    // if it's the latest. The current run counts as soon as it has regained more than the last one.
    const starts = measureFlow(first.start, getLag(low) < getLag(latest.start) ? low : latest.start)
    const ends = measureFlow(first.end, latest.end)
    const least = getGrowth(starts) < getGrowth(ends) ? starts : ends
    if (isFalling(least)) return null
    const spanMs = latest.end.at - first.end.at
    const commitGapMs = Math.min(...pauses.map((pause) => pause.commitGapMs))
    const flow = { ...least, error: least.error + (least.written * commitGapMs) / spanMs }
    if (!isRising(flow) && spanMs < wholeMs) return null
    return { course: buildCourse(flow, true), since: first.start.at }
  }
}
