/** Explains in plain sentences why a group lags, for people who do not know Kafka. */
import { joinWords, listSome, plural, rateText, timeText } from '../../base/format.ts'
import type { Churn } from '../groups/churn.ts'
import { type Deliveries, type InFlight, offsetsText, workerText } from '../groups/deliveries.ts'
import { explainNoPartitions } from '../hidden.ts'
import { hasLostRecords } from '../lag/compute.ts'
import type { GroupDetail, GroupPartitionView, GroupView } from '../types.ts'

/** Records that were read within this time may not be committed yet. */
const commitIntervalSeconds = 5

/** If one partition has this share of the lag, a sentence says so. */
const skewedShare = 0.8

export interface LagReason {
  readonly kind:
    | 'nothing-read'
    | 'unknown'
    | 'no-lag'
    | 'keeps-up'
    | 'no-members'
    | 'rebalancing'
    | 'churn'
    | 'unowned'
    | 'stuck'
    | 'too-slow'
    | 'catches-up'
    | 'deleted'
    | 'skewed'
    | 'idle-members'
    | 'not-ready'
    | 'held'
    | 'redelivered'
    | 'given-up'
  readonly text: string
}

/** The most important sentence comes first. */
export const whyLag = (group: GroupView, detail: GroupDetail): string[] =>
  lagReasons(group, detail).map(({ text }) => text)

/** `subject` starts the sentences about the group's pace. */
export function lagReasons(group: GroupView, detail: GroupDetail, subject = 'It'): LagReason[] {
  if (group.state === 'NotReady') return [{ kind: 'not-ready', text: describeNotReady(subject) }]
  const ofRecords = detail.deliveries === undefined ? [] : deliveryReasons(detail.deliveries)
  const isHeld = ofRecords.some(({ kind }) => kind === 'held')
  // A record that is held says more than the rates do.
  const ofPace = paceReasons(group, detail, subject).filter(
    ({ kind }) => !isHeld || (kind !== 'stuck' && kind !== 'unknown'),
  )
  return isHeld ? [...ofRecords, ...ofPace] : [...ofPace, ...ofRecords]
}

/** Without members, nothing reveals a group's offsets in topics that the user may not describe. */
export function describeCaughtUp(topics: readonly string[], mayHaveOthers: boolean): string {
  if (!mayHaveOthers) return 'is caught up'
  const names = [...new Set(topics)].sort()
  return `is caught up on ${names.length > namesMax ? plural(names.length, 'topic') : joinWords(names)}`
}

export const describeNotReady = (subject: string): string =>
  `${subject} has no tasks: a topic in its topology is missing or has the wrong number of partitions.`

/** A member that has a record for longer than this is named. */
const heldLongMs = 10_000

function deliveryReasons(deliveries: Deliveries): LagReason[] {
  const { inFlight, partitions, givenUpCount, deliveryCountMax } = deliveries
  const reasons: LagReason[] = []
  const placeOf = (at: InFlight) => `${at.topic} ${at.partition}:${offsetsText(at)}`
  const [longest] = [...inFlight].sort((a, b) => (b.heldMs ?? 0) - (a.heldMs ?? 0))
  if (longest !== undefined && (longest.heldMs ?? 0) >= heldLongMs) {
    const time = timeText(Math.round(longest.heldMs! / 1000) * 1000)
    const full = partitions.filter(({ isAtLimit }) => isAtLimit)
    const blocked =
      full.length === 0
        ? ''
        : ` No new records from ${namesOf(full)} are delivered until the oldest ones are acknowledged (share.partition.max.record.locks).`
    reasons.push({
      kind: 'held',
      text: `Member ${workerText(longest)} has held ${placeOf(longest)} for ${time}.${blocked}`,
    })
  }
  const [most] = inFlight
  if (most !== undefined && most.deliveryCount > 1) {
    reasons.push({
      kind: 'redelivered',
      text: `Records are being redelivered: ${placeOf(most)} has used ${most.deliveryCount} of ${deliveryCountMax} delivery attempts.`,
    })
  }
  if (givenUpCount > 0) {
    reasons.push({ kind: 'given-up', text: `It has archived ${plural(givenUpCount, 'record')}.` })
  }
  return reasons
}

function paceReasons(group: GroupView, detail: GroupDetail, subject: string): LagReason[] {
  const { members, churn } = detail
  // Offsets in a topic that no member reads say nothing about the members' pace.
  const readTopics = new Set(members.flatMap(({ assigned }) => assigned.map(({ topic }) => topic)))
  const partitions = detail.partitions.filter(
    ({ topic }) => readTopics.size === 0 || readTopics.has(topic),
  )
  if (partitions.length < detail.partitions.length) {
    const others = detail.partitions.filter(
      ({ topic, lag }) => !readTopics.has(topic) && (lag ?? 0n) > 0n,
    )
    if (others.length > 0)
      return [{ kind: 'unowned', text: `No member is assigned to ${namesOf(others)}.` }]
  }
  const { lag, trend, drainedInMs } = group
  const isShared = group.type === 'share'
  const only = (kind: LagReason['kind'], text: string) => [{ kind, text }]
  if (partitions.length === 0 && members.length === 0) {
    return only('nothing-read', explainNoPartitions(group) ?? "It hasn't consumed anything yet.")
  }
  if (lag === null) return only('unknown', "Its lag isn't known yet.")
  const lost = detail.partitions.filter(({ committed, start }) =>
    hasLostRecords({ currentOffset: committed, logStartOffset: start }),
  )
  const deletion = `Records were deleted from ${namesOf(lost)} before they were committed.`
  if (lag === 0n && group.hasDeleted) return only('deleted', deletion)
  if (lag === 0n)
    return only(
      'no-lag',
      `It ${describeCaughtUp(group.topics, group.mayHide === true && members.length === 0)}.`,
    )
  const reasons: LagReason[] = []
  const add = (kind: LagReason['kind'], text: string) => void reasons.push({ kind, text })
  const written = sumOf(partitions, (each) => each.written)
  const read = sumOf(partitions, (each) => each.read)
  const isReadKnown = partitions.some((each) => each.read !== null)
  if (churn !== null) add('churn', churnText(churn))
  const isClose = read > 0 && Number(lag) <= written * commitIntervalSeconds
  if (trend === 'steady' && isClose && !group.hasDeleted) {
    add(
      'keeps-up',
      `It is keeping up: records arrive at ${rateText(written)} and are consumed within seconds.`,
    )
    return reasons
  }
  const waiting = partitions.filter((each) => each.lag !== null && each.lag > 0n)
  const [worst] = waiting
  const isSkewed =
    !isShared &&
    !group.isLagLowerBound &&
    !partitions.some(({ isUpperBound }) => isUpperBound) &&
    partitions.length > 1 &&
    Number(worst?.lag ?? 0) > skewedShare * Number(lag)
  const unowned = waiting.filter(({ memberId }) => memberId === null)
  const held = members.reduce((sum, { assigned }) => sum + assigned.length, 0)
  if (members.length === 0) {
    add('no-members', 'It has no active members.')
  } else if (held === 0) {
    add('rebalancing', 'It is rebalancing.')
  } else if (unowned.length > 0) {
    add('unowned', `No member is assigned to ${namesOf(unowned)}.`)
  }
  const stuck = waiting.filter((each) => each.memberId !== null && each.read === 0)
  if (stuck.length > 0 && read === 0) {
    add(
      'stuck',
      isShared
        ? "Its members haven't acknowledged any records recently."
        : `Its members own partitions but haven't committed recently (${stuck[0]!.clientId}).`,
    )
  } else if (trend === 'growing' && members.length > 0 && isReadKnown) {
    add(
      'too-slow',
      `${subject} is consuming ${rateText(read)}, but producers are writing ${rateText(written)}.`,
    )
    if (isShared)
      add('too-slow', 'Adding consumers would help, because they can share a partition.')
    else if (!isSkewed && churn === null) {
      add(
        'too-slow',
        members.length < partitions.length
          ? `Adding consumers would help: it has ${plural(members.length, 'member')} for ${plural(partitions.length, 'partition')}.`
          : "Adding consumers won't help, because every partition already has its own. Add partitions or speed up processing.",
      )
    }
  } else if (trend === 'draining') {
    const rates = isReadKnown ? `: ${rateText(read)} consumed, ${rateText(written)} produced` : ''
    // Nobody can tell how long it takes while the members change.
    const rest =
      churn === null && drainedInMs !== null
        ? ` Estimated time remaining: ${timeText(drainedInMs)}.`
        : ''
    add('catches-up', `${subject} is catching up${rates}.${rest}`)
  } else if (trend === 'steady' && read > 0) {
    add(
      'too-slow',
      `${subject} is consuming at the produce rate (${rateText(read)}), so the lag isn't shrinking.`,
    )
  }
  if (lost.length > 0) add('deleted', deletion)
  if (isSkewed) {
    const share = Math.round((100 * Number(worst!.lag)) / Number(lag))
    // Lag alone proves no hot key: a consumer may work through one partition after the other.
    const isHot = (worst!.written ?? 0) > skewedShare * written
    const advice = isHot ? ' It also gets most of the records, so check for a hot key.' : ''
    add(
      'skewed',
      `${share}% of the lag is in ${worst!.topic} ${worst!.partition}, which only one member can consume.${advice}`,
    )
  }
  const idle = members.filter(({ assigned }) => assigned.length === 0).length
  if (idle > 0 && held > 0) {
    add(
      'idle-members',
      `No partitions are assigned to ${plural(idle, 'member')} out of ${members.length}.`,
    )
  }
  return reasons.length === 0
    ? only(
        'unknown',
        isReadKnown
          ? 'Its trend will be known after its next commits.'
          : 'Its consume rate will be available in a few seconds.',
      )
    : reasons
}

export function churnText(
  { rebalances, overMs, pausedShare, left }: Churn,
  subject = 'It',
): string {
  const paused = Math.round(100 * pausedShare)
  const pause = paused > 0 ? `, and was paused for ${paused}% of that time` : ''
  const times = rebalances === 1 ? 'once' : `${rebalances} times`
  return `${subject} rebalanced ${times} in the last ${timeText(Math.round(overMs / 1000) * 1000)}${pause}: members keep joining and leaving (${listSome(left, namesMax)}).`
}

function sumOf(
  partitions: readonly GroupPartitionView[],
  of: (partition: GroupPartitionView) => number | null,
): number {
  return partitions.reduce((sum, each) => sum + (of(each) ?? 0), 0)
}

const namesMax = 3

export function namesOf(
  partitions: readonly { readonly topic: string; readonly partition: number }[],
  separator = ' ',
): string {
  const names = partitions
    .slice(0, namesMax)
    .map(({ topic, partition }) => topic + separator + partition)
  const more = partitions.length - names.length
  return more > 0 ? `${names.join(', ')} and ${more} more` : names.join(', ')
}
