/**
 * Compares how fast a group consumes with how fast records are produced. Lag rises between any two
 * commits, so it's measured only at the moments when a member commits.
 */

import { countText, plural, rateText } from '../../base/format.ts'
import { groupBy } from '../../base/group-by.ts'
import { findFamily, pickFor, settingNames } from '../../client/libraries.ts'
import { judgeCourse } from '../lag/trend.ts'
import { type Finding, secondsText } from './cause.ts'
import { findAssignmentTime, type GroupCase, type PartitionCase, sumWaiting } from './group-case.ts'
import { findEnd, findSetbacks, lagMinSeconds, measureGrowth, measureProgress } from './progress.ts'
import { type Account, isUnreached } from './stages.ts'
import { describeWaiting } from './start-position.ts'
import { namesOf } from './why-lag.ts'

const windowMs = 30_000
const spanMinMs = 8000
/** A member is too slow if it consumes less than this share of what is produced. */
const slowShare = 0.9
const slowWatchedShare = 0.6
/** A backlog that takes less time to consume isn't worth mentioning. */
const backlogMinSeconds = 10
const hotShare = 0.8

type Rates = { readonly read: number; readonly written: number }

type Pace = Rates & {
  readonly partitions: readonly PartitionCase[]
  readonly from: number
  readonly to: number
  /** At the last commit. */
  readonly lag: number
  readonly isFallingBehind: boolean
}

function measureWritten(partitions: readonly PartitionCase[], from: number, to: number): number {
  const count = partitions.reduce((sum, at) => sum + findEnd(at, to) - findEnd(at, from), 0)
  return (1000 * Math.max(0, count)) / (to - from)
}

/** Null until the member has committed often enough. */
function measurePace(group: GroupCase, partitions: readonly PartitionCase[]): Pace | null {
  const { now } = group.facts
  const times = partitions
    .flatMap(({ commits }) => commits.map(({ at }) => at))
    .sort((a, b) => a - b)
  // A member that commits rarely needs a longer window.
  const start = times.findLast((at) => at <= times.at(-1)! - windowMs) ?? 0
  const since = Math.max(start - 1, findAssignmentTime(group, now))
  const progress = measureProgress(group, partitions, since)
  if (progress === null) return null
  const { course, from, to, lagTo: lag } = progress
  if (now - to > Math.max(windowMs, to - from)) return null
  const { read, written } = course.whole
  // A single burst makes the lag grow in one half only.
  const isSlowTwice =
    to - from >= spanMinMs && course.halves.every((half) => half.read < slowShare * half.written)
  // A few seconds of watching may catch only two commits, each up to a second late.
  const middle = (group.watchedSince + now) / 2
  const isSlowWhileWatched =
    group.clients === null &&
    read < slowWatchedShare * measureWritten(partitions, group.watchedSince, middle) &&
    read < slowWatchedShare * measureWritten(partitions, middle, now)
  const isFallingBehind =
    judgeCourse(course)?.trend === 'growing' &&
    (isSlowTwice || isSlowWhileWatched) &&
    lag > lagMinSeconds * Math.max(written, partitions.length)
  return { read, written, partitions, from, to, lag, isFallingBehind }
}

const sumRates = (paces: readonly Rates[]): Rates =>
  paces.reduce((a, b) => ({ read: a.read + b.read, written: a.written + b.written }))

/** `partitions` are the owned ones whose lag nothing else explains. */
export function findPace(group: GroupCase, partitions: readonly Account[]): Finding[] {
  const { id, about } = group
  const waiting = sumWaiting(partitions)
  if (waiting === 0) return []
  const known = partitions.filter(({ lag }) => lag !== null)
  const paces = [...groupBy(known, ({ owner }) => owner).values()].flatMap(
    (owned) => measurePace(group, owned) ?? [],
  )
  const command = ['consumer-groups', '--describe', '--group', id, '--watch']
  const slow = paces.filter(({ isFallingBehind }) => isFallingBehind)
  if (slow.length > 0) {
    const { read, written } = sumRates(slow)
    const isWhole = slow.flatMap((pace) => pace.partitions).length === known.length
    const names = [...new Set(slow.map((pace) => pace.partitions[0]!.clientId))].join(', ')
    return [
      {
        ...about,
        kind: 'too-slow',
        stage: 'behind',
        text: `${isWhole ? `Group ${id}` : `In group ${id}, ${names}`} is consuming ${rateText(read)}, but producers are writing ${rateText(written)}${isWhole ? '' : ' to its partitions'}.`,
        evidence: [
          `The lag has grown over the last ${secondsText(slow[0]!.to - slow[0]!.from)}. ${describeWaiting(group, partitions)}.`,
          adviseOnPace(group, known, slow[0]!),
        ],
        command,
      },
    ]
  }
  const growing = findGrowth(group, known)
  if (growing.length > 0) return growing
  if (!paces.some(({ lag, read }) => lag > Math.max(1, read) * backlogMinSeconds)) return []
  const unfetched = partitions.filter((at) => at.stage !== 'keeping-up' && isUnreached(at))
  // The rates of the last half minute may be those of one run between two pauses.
  const isSetBack = findSetbacks(group, known).some((setback) => setback !== null)
  // This is the estimate of `jackdaw lag`, and the rates must be those that it rests on.
  const leftMs = (unfetched.length === 0 && !isSetBack && group.group.drainedInMs) || null
  const { read, written } = sumRates(
    leftMs === null ? paces : known.map((at) => ({ read: at.read ?? 0, written: at.written ?? 0 })),
  )
  const rates = `${rateText(read)} consumed, ${rateText(written)} produced`
  return [
    {
      ...about,
      kind: 'behind',
      stage: 'behind',
      text:
        leftMs !== null || (!isSetBack && read * slowShare > written)
          ? `Group ${id} is catching up: ${rates}.${leftMs === null ? '' : ` Estimated time remaining: ${secondsText(leftMs)}.`}`
          : `Group ${id} is working through a backlog: ${rates}.`,
      evidence: [
        `${describeWaiting(group, partitions)}. New records are delivered after the backlog.`,
        ...(unfetched.length > 0
          ? [
              `No member is fetching from ${namesOf(unfetched)}, so that part of the lag may not drain.`,
            ]
          : []),
      ],
      command,
      isNote: true,
    },
  ]
}

/** Unlike the rates, this doesn't need a member to keep its partitions. */
export function findGrowth(group: GroupCase, partitions: readonly PartitionCase[]): Finding[] {
  const { id, about } = group
  const growth = measureGrowth(group, partitions)
  const waiting = sumWaiting(partitions)
  if (growth?.direction !== 'growing' || waiting <= growth.from) return []
  return [
    {
      ...about,
      kind: 'too-slow',
      stage: 'behind',
      text: `Group ${id} is committing records more slowly than they arrive.`,
      evidence: [
        `Its lag has grown from about ${countText(growth.from)} to ${countText(waiting)} in ${secondsText(growth.overMs)}.`,
      ],
      command: ['consumer-groups', '--describe', '--group', id, '--watch'],
    },
  ]
}

function adviseOnPace(
  group: GroupCase,
  partitions: readonly PartitionCase[],
  { from, to, partitions: [owned] }: Pace,
): string {
  const { detail } = group
  const limits = owned!.fetchers.at(-1)?.connection
  if (limits !== undefined && limits.fetchMinBytes > 1 && limits.fetchMaxWaitMs >= spanMinMs / 2) {
    const names = pickFor(findFamily([limits]), settingNames.fetchLimits)
    return `Its fetches may wait up to ${secondsText(limits.fetchMaxWaitMs)} for more data. Try lowering ${names}.`
  }
  const rates = partitions.map((at) => ({ at, written: measureWritten([at], from, to) }))
  const { at, written } = rates.reduce((a, b) => (b.written > a.written ? b : a))
  const siblings = rates.filter((rate) => rate.at.topic === at.topic)
  const share = written / siblings.reduce((sum, rate) => sum + rate.written, 0)
  if (siblings.length > 1 && share > hotShare) {
    return `${Math.round(100 * share)}% of the records in ${at.topic} go to partition ${at.partition}, which only one member can consume. Check for a hot key or a fixed partition in the producer.`
  }
  const members = Math.max(1, detail.members.length)
  return members < partitions.length
    ? `Adding consumers would help: it has ${plural(members, 'member')} for ${plural(partitions.length, 'partition')}.`
    : "Adding consumers won't help, because it has at least as many members as partitions. Add partitions or speed up processing."
}
