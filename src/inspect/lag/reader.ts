/**
 * The partitions that one member reads. It may take them in turn, so only their sum has a rate.
 * It can't help another member, so only their sum has a time to drain.
 */
import type { OffsetPoint } from '../../client/admin/history.ts'
import { jitterFactor } from './commit-period.ts'
import type { Outlook } from './outlook.ts'
import { offsetAt } from './past-lag.ts'
import type { LagRow } from './sampler.ts'
import { Stalls } from './stalls.ts'
import { type Observation, Trail } from './trail.ts'
import { isGrowing, sumCourses } from './trend.ts'

/** A partition with its last sample. */
export type Part = { readonly trail: Trail; readonly row: LagRow }
export type PartHistory = {
  readonly commits: readonly OffsetPoint[]
  readonly ends: readonly OffsetPoint[]
}

export type ReaderOutlook = {
  readonly outlook: Outlook | null
  /** Whether each partition is read all the time, so that its own rate predicts something. */
  readonly isParallel: boolean
}

export class Reader {
  readonly parts: readonly Part[]
  /** A single partition's own trail serves as the sum. */
  readonly #sum: Trail | null
  readonly #stalls: Stalls | null
  /** The brokers and topics from which the current member has been seen to get records. */
  #reached = {
    memberId: null as string | null,
    brokerIds: new Set<number | null>(),
    topics: new Set<string>(),
  }

  constructor(parts: readonly Part[]) {
    this.parts = parts
    this.#sum = parts.length > 1 ? new Trail() : null
    this.#stalls =
      this.#sum &&
      new Stalls(
        this.#sum,
        parts.map(({ trail }) => trail),
      )
  }

  /** Call it after the partitions' trails have got the sample. */
  add(at: number, hasMembers: boolean, coordinatorId: number | null): void {
    if (this.#sum === null) return
    this.#addReached(at, coordinatorId)
    const sum = { at, committed: 0, end: 0, lag: 0, hasMembers, isReset: false }
    for (const { trail } of this.parts) {
      const { committed, end, lag }: Observation = trail.last!
      sum.committed += committed ?? end - lag
      sum.end += end
      sum.lag += lag
      sum.isReset ||= trail.resetAt === at
    }
    this.#sum.add(sum)
    this.#stalls!.judge({ isMember: this.#isMember })
  }

  get #isMember(): boolean {
    const { consumerId, position } = this.parts[0]!.row
    return consumerId !== null || position !== undefined
  }

  #addReached(at: number, coordinatorId: number | null): void {
    const memberId = this.parts[0]!.row.consumerId
    if (memberId !== this.#reached.memberId) {
      // A commit in this sample may be that of the previous owner.
      this.#reached = { memberId, brokerIds: new Set(), topics: new Set() }
      return
    }
    const { brokerIds, topics } = this.#reached
    for (const { row, trail } of this.parts) {
      if (trail.committedAt !== at) continue
      brokerIds.add(row.leaderId).add(coordinatorId)
      topics.add(row.topic)
    }
  }

  /** Call it after the partitions' trails have got their history. */
  addHistory(findHistory: (row: LagRow) => PartHistory | undefined, since: number): void {
    if (this.#sum === null) return
    const histories = this.parts.map(({ row, trail }) => {
      const { committed, end, lag } = trail.last!
      const { commits = [], ends = [] } = findHistory(row) ?? {}
      return { commits, ends, position: committed ?? end - lag, end }
    })
    // Without the past of a partition that has lag, the sum would show changes that never were.
    if (histories.some(({ ends, position, end }) => ends.length === 0 && position < end)) return
    this.#sum.addHistory(
      sumPoints(histories.map(({ commits, position }) => [commits, position])),
      sumPoints(histories.map(({ ends, end }) => [ends, end])),
      since,
    )
    this.#stalls!.judge({ isMember: this.#isMember })
  }

  /** `outlooks` are those of the partitions, in their order. */
  measure(periodMs: number, outlooks: readonly (Outlook | null)[]): ReaderOutlook {
    if (this.#sum === null) return { outlook: outlooks[0] ?? null, isParallel: true }
    const isMember = this.#isMember
    const sum = this.#sum.measure(periodMs)
    if (this.#isParallel()) {
      if (outlooks.includes(null)) return { outlook: null, isParallel: true }
      const ofParts = sumCourses(outlooks.map((outlook) => outlook!.course))
      // Short turns give each partition an uneven share of the commits, which can look like growth.
      const isDoubtful = isMember && isGrowing(ofParts) && this.#commitsTogether()
      const course = isDoubtful ? (sum?.course ?? ofParts) : ofParts
      const slowestMs = findLongestMs(outlooks)
      // Just after a turn, the old rate of one partition and the new rate of the next add up.
      if (isMember && slowestMs && isGrowing(sum?.course)) {
        const course = this.#commitsTogether() ? sum!.course : ofParts
        return { outlook: { course, drainedInMs: null }, isParallel: false }
      }
      // A member spends the time that one partition no longer needs on the others.
      const drainedInMs = isMember && slowestMs ? (sum?.drainedInMs ?? slowestMs) : slowestMs
      return { outlook: { course, drainedInMs }, isParallel: true }
    }
    // Partitions without a member may have several readers, which only a few commits reveal.
    const isEarly =
      !isMember &&
      outlooks.some((outlook) => outlook?.course.recent.read !== 0) &&
      this.parts.every(({ trail }) => trail.gapsMs.length < 2)
    if (sum === null || isEarly) return { outlook: null, isParallel: false }
    const drainedInMs = isMember
      ? this.#passesOver(outlooks) || !this.#reachesAll(outlooks)
        ? null
        : sum.drainedInMs
      : findLongestMs(outlooks)
    return { outlook: { course: sum.course, drainedInMs }, isParallel: false }
  }

  /** Whether all partitions that have lag are committed at one steady interval. */
  #isParallel(): boolean {
    const trails = this.parts.map(({ trail }) => trail).filter(({ last }) => last!.lag > 0)
    if (trails.some(({ gapsMs }) => gapsMs.length === 0)) return false
    let [shortestMs, longestMs] = [Number.POSITIVE_INFINITY, 0]
    for (const { gapsMs, waitedMs, spreadMs } of trails) {
      shortestMs = Math.min(shortestMs, Math.min(...gapsMs) + spreadMs)
      longestMs = Math.max(longestMs, Math.max(waitedMs, ...gapsMs) - spreadMs)
    }
    return longestMs <= jitterFactor * shortestMs
  }

  /** Whether a commit usually covers all partitions that have lag, so that their sum is exact. */
  #commitsTogether(): boolean {
    const periodMs = this.#sum!.periodMs ?? 0
    return this.parts.every(({ trail }) => trail.last!.lag === 0 || trail.periodMs! <= periodMs)
  }

  /** Whether there is evidence that the member gets the records of each partition with lag. */
  #reachesAll(outlooks: readonly (Outlook | null)[]): boolean {
    const { brokerIds, topics } = this.#reached
    return this.parts.every(({ row }, index) => {
      if (row.unread === 0n || (outlooks[index]?.course.recent.read ?? 0) > 0) return true
      return row.isFetched ?? (brokerIds.has(row.leaderId) && topics.has(row.topic))
    })
  }

  /** Whether a partition that stands still waits for more than its turn. */
  #passesOver(outlooks: readonly (Outlook | null)[]): boolean {
    const isStanding = this.parts.some(
      ({ row }, index) => row.unread !== 0n && outlooks[index]?.course.recent.read === 0,
    )
    // A partition that was worked off once, and has had no records since, says nothing.
    const hasTimeToSpare = this.parts.some(({ trail }, index) => {
      const { gapsMs, committedAt, last, spreadMs } = trail
      const isKeptUp = gapsMs.length > 1 && last!.at - committedAt! <= gapsMs.at(-1)! + spreadMs
      const outlook = outlooks[index]
      return isKeptUp && outlook?.drainedInMs === 0 && outlook.course.recent.written > 0
    })
    return isStanding && hasTimeToSpare
  }
}

/** The time until all of them have drained. Null if one of them won't. */
export function findLongestMs(
  outlooks: readonly (Pick<Outlook, 'drainedInMs'> | null)[],
): number | null {
  let longestMs = 0
  for (const outlook of outlooks) {
    if (outlook?.drainedInMs == null) return null
    longestMs = Math.max(longestMs, outlook.drainedInMs)
  }
  return longestMs
}

/** Brokers record the partitions of one moment at slightly different times. */
const momentMs = 1000

/** Adds offsets over time. One without points has had its current value all along. */
function sumPoints(series: readonly [readonly OffsetPoint[], number][]): OffsetPoint[] {
  const from = series.reduce((latest, [points]) => Math.max(latest, points[0]?.at ?? 0), 0)
  const times = [...new Set(series.flatMap(([points]) => points.map(({ at }) => at)))]
    .filter((at) => at >= from)
    .sort((a, b) => a - b)
  return times
    .filter((at, index) => (times[index + 1] ?? Number.POSITIVE_INFINITY) - at > momentMs)
    .map((at) => ({
      at,
      offset: series.reduce(
        (sum, [points, now]) => sum + (offsetAt(points, at) ?? BigInt(now)),
        0n,
      ),
    }))
}
