/**
 * Finds out whether a reader that keeps pausing, as under a rate limit, gains ground. Its lag falls
 * during every run, so only the same moments of successive pauses can be compared.
 */
import { jitterFactor } from './commit-period.ts'
import {
  buildCourse,
  type Course,
  type Flow,
  getGrowth,
  getLag,
  isFalling,
  isRising,
  type Mark,
  measureFlow,
  wholeMs,
} from './trend.ts'

/** Pauses that are further apart than this are unrelated. */
const pauseCycleMaxMs = 300_000
/** Two pauses that are further apart than this may be two deploys, until a third follows. */
const pairCycleMaxMs = 60_000
/** Over less time, a producer's batches look like a change of its rate. */
const changeMinMs = 10_000

/**
 * A period in which the lag rose, and the reader was slower than in the run that followed. A pause
 * is recognized by these rates, because a short one can fit between two periodic commits.
 */
type Pause = {
  readonly start: Mark
  /** The commit with the highest lag. */
  readonly peak: Mark
  /** The moment before that commit, whose lag depends less on how far the reader had got. */
  readonly end: Mark
  /** The time between two commits of the next run, by which the start and the end may be off. */
  readonly commitGapMs: number
  /** The highest read rate of the next run. */
  readMax: number
}

export type Setback = {
  /**
   * The course of the lag over the recent pauses. Null for two pauses that are so far apart that
   * they may be unrelated. The group then has no trend.
   */
  readonly course: Course | null
  /** When the first of them started. */
  readonly since: number
}

export class Pauses {
  /** The recent ones since the reader last caught up, oldest first. */
  #pauses: Pause[] = []
  /** Also counts those that are no longer recent. */
  #count = 0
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
      this.#setLow(mark)
    } else if (high !== null && isFalling(measureFlow(high.commit, mark))) {
      const peak = high.commit
      const [rise, fall] = [measureFlow(low, peak), measureFlow(peak, mark)]
      if (isRising(rise) && jitterFactor * rise.read < fall.read) {
        const end = { ...peak, offset: high.before.offset }
        this.#addPause({ start: low, peak, end, commitGapMs: mark.at - before.at, readMax: 0 })
      }
      this.#setLow(mark)
    } else if (getLag(mark) <= getLag(low)) this.#setLow(mark)
    else if (getLag(mark) >= getLag(high?.commit ?? low)) this.#high = { commit: mark, before }
  }

  #setLow(mark: Mark): void {
    this.#low = mark
    this.#high = null
    const latest = this.#pauses.at(-1)
    if (latest) latest.readMax = Math.max(latest.readMax, measureFlow(latest.peak, mark).read)
  }

  #addPause(pause: Pause): void {
    const { at } = pause.end
    if (at - (this.#pauses.at(-1)?.end.at ?? at) > pauseCycleMaxMs) this.#pauses = []
    this.#count = this.#pauses.length === 0 ? 1 : this.#count + 1
    this.#pauses.push(pause)
    while (this.#pauses.length > 2 && this.#pauses[1]!.end.at <= at - wholeMs) this.#pauses.shift()
  }

  /** Null if the reader gains ground, has stopped pausing, or it's too early to tell. */
  findSetback(): Setback | null {
    const pauses = this.#pauses
    if (pauses.length < 2) return null
    const [first, latest, low, last] = [pauses[0]!, pauses.at(-1)!, this.#low!, this.#last!]
    const spanMs = latest.end.at - first.end.at
    const isPair = this.#count === 2
    if (isPair && spanMs > wholeMs) return null
    const cyclesMs = pauses.slice(1).map(({ end }, index) => end.at - pauses[index]!.end.at)
    if (last.at - latest.end.at > jitterFactor * Math.max(...cyclesMs) + last.spreadMs) return null
    // One long pause, such as a deploy, raises only the starts if it's the first, and only the ends
    // if it's the latest. The current run counts as soon as it has regained more than the last one.
    const starts = measureFlow(first.start, getLag(low) < getLag(latest.start) ? low : latest.start)
    const ends = measureFlow(first.end, latest.end)
    const least = getGrowth(starts) < getGrowth(ends) ? starts : ends
    if (isFalling(least) || this.#hasTurned(least)) return null
    const commitGapMs = Math.min(...pauses.map((pause) => pause.commitGapMs))
    const flow = { ...least, error: least.error + (least.written * commitGapMs) / spanMs }
    if (!isRising(flow) && spanMs < wholeMs) return null
    const course = isPair && spanMs > pairCycleMaxMs ? null : buildCourse(flow, true)
    return { course, since: first.start.at }
  }

  /** Whether producers have slowed down, or the runs have sped up, enough to gain ground now. */
  #hasTurned(average: Flow): boolean {
    const { peak } = this.#pauses.at(-1)!
    if (this.#last!.at - peak.at < changeMinMs) return false
    const run = measureFlow(peak, this.#last!)
    const usualRead = Math.max(...this.#pauses.slice(0, -1).map(({ readMax }) => readMax))
    const read = average.read * Math.max(1, run.read / usualRead)
    return read > run.written + run.error + average.error
  }
}
