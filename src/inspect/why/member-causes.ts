/** Causes in a group's membership: members that are missing, idle, or keep leaving. */
import {
  findFamily,
  pickFor,
  remedies,
  sendsPollInterval,
  settingNames,
} from '../../client/libraries.ts'
import { keyOf } from '../../client/topic-partition.ts'
import { memberReasons } from '../../protocol/reasons.ts'
import { churnOf, isDeparture, lastDeparture, type MemberEvent } from '../groups/churn.ts'
import type { GroupView } from '../types.ts'
import { type Candidate, type Finding, removalText, secondsText, timesText } from './cause.ts'
import {
  describeClient,
  describeCodec,
  findAppendTime,
  isOpen,
  type Membership,
} from './clients.ts'
import { selectCandidates } from './explanation.ts'
import { listNames } from './gaps.ts'
import {
  findGroupFamily,
  findTakeoverTime,
  type GroupCase,
  isToolExit,
  isUnheard,
  listDeliveries,
  listSubscriptions,
  type PartitionCase,
  sumWaiting,
} from './group-case.ts'
import { explainEmptyAssignment } from './owner-causes.ts'
import { noticeMs, stallUnknownMs } from './progress.ts'
import { findSuccessor } from './repeats.ts'
import { countPending } from './share-causes.ts'
import { findSimilarName } from './similar-name.ts'
import { describeErrors } from './stages.ts'
import { describeSkips, describeWaiting, explainStart, startsAtEnd } from './start-position.ts'
import { churnText, namesOf } from './why-lag.ts'

/** A program that exits closes its connections within this time after it leaves. */
const exitMs = 1500
/** A rebalance that takes longer is waiting for a member. */
const rebalanceMs = 10_000
const recentMs = 5 * 60_000

type Departure = MemberEvent & { readonly membership: Membership; readonly stayedMs: number }

/** The recent departures of members whose process kept running. */
function listLiveDepartures({ id, events, clients, facts: { now } }: GroupCase): Departure[] {
  return events.flatMap((event, index) => {
    const membership = isDeparture(event) ? clients?.findMembership(id, event.memberId) : undefined
    if (membership === undefined) return []
    const { connection } = membership
    if ((isOpen(connection) ? now : connection.closedAt) < event.at + exitMs) return []
    const joined = events
      .slice(0, index)
      .findLast(({ kind, memberId }) => kind === 'joined' && memberId === event.memberId)
    return { ...event, membership, stayedMs: event.at - (joined?.at ?? membership.joinedAt) }
  })
}

const saysPollTimeout = ({ reason }: MemberEvent): boolean =>
  /poll[ .](timeout|interval)/i.test(reason ?? '')

/** aiokafka has a poll interval, but doesn't tell the broker. Some libraries have none. */
function mayHaveMissedPoll({
  membership: { connection, rebalanceTimeoutMs },
  stayedMs,
}: Departure) {
  const family = findFamily([connection])
  if (family === 'aiokafka') return true
  const mayHaveInterval = sendsPollInterval(family) || family === 'other'
  return mayHaveInterval && rebalanceTimeoutMs > 0 && stayedMs >= rebalanceTimeoutMs
}

const vagueReasons = new Set([
  '',
  memberReasons.notProvided,
  memberReasons.left,
  memberReasons.leftTemporarily,
])

/** A consumer leaves its group when the application doesn't poll for `max.poll.interval.ms`. */
export function findPollTimeouts(group: GroupCase): Finding[] {
  const { id, about, detail, evidence, facts } = group
  const timeouts = listLiveDepartures(group).filter(
    (left) =>
      saysPollTimeout(left) ||
      (left.kind === 'left' && vagueReasons.has(left.reason ?? '') && mayHaveMissedPoll(left)),
  )
  const last = timeouts.at(-1)
  if (last === undefined) return []
  const { connection, rebalanceTimeoutMs } = last.membership
  const recent = timeouts.filter(
    ({ at, membership }) =>
      membership.connection.clientId === connection.clientId &&
      at > last.at - Math.max(recentMs, 4 * rebalanceTimeoutMs),
  )
  const isGone =
    !connection.memberships.some(({ heardAt }) => heardAt > last.at) &&
    isOpen(connection) &&
    !detail.members.some(({ clientId }) => clientId === connection.clientId)
  const isRepeating = recent.length > 1 && facts.now - last.at < 2 * last.stayedMs + rebalanceMs
  const isCause = isRepeating || (isGone && detail.members.length === 0 && sumWaiting(evidence) > 0)
  const isCertain = saysPollTimeout(last)
  if (!isCause && (!isCertain || facts.now - last.at > recentMs)) return []
  const who = describeClient(connection)
  const family = findFamily([connection])
  const isLimitKnown = sendsPollInterval(family) && rebalanceTimeoutMs >= 0
  const limit = `${pickFor(family, settingNames.pollInterval)}${isLimitKnown ? ` (${secondsText(rebalanceTimeoutMs)})` : ''}`
  const remedy = pickFor(family, remedies.pollInTime)
  const hasCommitted = group
    .clients!.listCommits(id)
    .some(({ lastAt }) => lastAt > recent[0]!.at - recent[0]!.stayedMs)
  const slow: Candidate = {
    text: `Processing takes longer than ${limit}, or hangs, so the client leaves the group.`,
    check: `The client's log mentions the poll interval. ${remedy}`,
  }
  const unsubscribes: Candidate = {
    text: 'The application unsubscribes.',
    check: 'Look for calls to unsubscribe(), or for a framework that stops the listener.',
  }
  return [
    {
      ...about,
      kind: 'poll-timeout',
      text: isCertain
        ? `A member of group ${id} left because it didn't poll within ${limit}.`
        : `A member of group ${id} ${isRepeating ? 'keeps leaving' : 'left'} without closing its connection${isLimitKnown ? `, after more than ${limit} in the group` : ''}.`,
      evidence: [
        `${who} left ${timesText(recent.length)}, ${recent
          .slice(-3)
          .map(({ stayedMs }) => secondsText(stayedMs))
          .join(
            ', ',
          )} after joining, most recently ${secondsText(facts.now - last.at)} ago.${isGone ? " It's still connected, but hasn't rejoined." : ''}`,
        ...(hasCommitted
          ? []
          : [`The group committed nothing in that time. ${describeWaiting(group, evidence)}.`]),
        ...(isCertain ? [remedy] : []),
      ],
      candidates: isCertain ? [] : [slow, unsubscribes],
      command: group.showHistory,
      isNote: !isCause,
    },
  ]
}

/** A client that sends heartbeats only between records is removed during a slow one. */
export function findMissedHeartbeats(group: GroupCase): Finding[] {
  const { id, about, facts } = group
  const removals = listLiveDepartures(group).filter(
    ({ kind, at, reason }) =>
      kind === 'timed-out' &&
      at > facts.now - recentMs &&
      reason?.startsWith(memberReasons.noHeartbeat),
  )
  const last = removals.at(-1)
  if (last === undefined || removals.length < 2) return []
  if (facts.now - last.at > 3 * (last.at - removals.at(-2)!.at)) return []
  return [
    {
      ...about,
      kind: 'rebalances',
      text: `The broker keeps removing members from group ${id} because they miss their heartbeats.`,
      evidence: [
        `${describeClient(last.membership.connection)} was still connected when it was removed: ${last.reason}. This happened to the group's members ${timesText(removals.length)}, most recently ${secondsText(facts.now - last.at)} ago.`,
      ],
      candidates: [
        {
          text: 'The handler takes longer than the session timeout and blocks heartbeats, as it can in KafkaJS and aiokafka.',
          check: `Time the handler. Raise ${pickFor(findFamily([last.membership.connection]), settingNames.sessionTimeout)}, or let heartbeats through while it runs.`,
        },
        {
          text: 'The whole process stalls, in a debugger, a GC pause or a blocked event loop.',
          check: 'Its log has gaps at the times of the removals.',
        },
      ],
      command: group.showHistory,
    },
  ]
}

const visitsMin = 3

/** Members that leave before they have asked for a record, again and again. */
export function findEarlyExits(group: GroupCase): Finding[] {
  const { id, about, events, clients, facts } = group
  const departures = events.filter((event) => isDeparture(event) && event.at > facts.now - recentMs)
  if (clients === null || !clients.isComplete || departures.length < visitsMin) return []
  const partitions = new Map(clients.list('fetch').map((fetch) => [keyOf(fetch), fetch]))
  const fetchedAt = [...partitions.values()]
    .flatMap((at) => clients.listFetchers(id, at))
    .reduce((last, { lastAt }) => Math.max(last, lastAt), clients.since)
  const visits = departures.flatMap(({ at, memberId, name }) => {
    const joined = events.find((event) => event.kind === 'joined' && event.memberId === memberId)
    // Only the timeline can show that a member didn't fetch.
    const isSeen = clients.findMembership(id, memberId) !== undefined
    return isSeen && joined && joined.at > fetchedAt ? { at, name, ms: at - joined.at } : []
  })
  const last = visits.at(-1)
  if (last === undefined || visits.length < visitsMin) return []
  const cycleMs = (last.at - visits[0]!.at) / (visits.length - 1)
  const isOver = facts.now - last.at > Math.max(2 * rebalanceMs, 3 * cycleMs)
  if (isOver || findMissingSubscriptions(group).length > 0) return []
  return [
    {
      ...about,
      kind: 'rebalances',
      text: `The members of group ${id} keep leaving before they fetch anything.`,
      evidence: [
        `A member has joined and left ${timesText(visits.length)} without a fetch, most recently ${last.name}, which stayed for ${secondsText(last.ms)}.`,
        ...describeErrors(group),
      ],
      candidates: [
        {
          text: 'The program polls once and closes its consumer. A first poll often ends before the member has partitions.',
          check: 'Keep one consumer open, and poll it in a loop.',
        },
        {
          text: 'The program fails while it starts.',
          check: 'Its log ends with the same error each time.',
        },
      ],
      command: group.showHistory,
    },
  ]
}

export const isRebalancing = ({ state }: GroupView): boolean =>
  ['PreparingRebalance', 'CompletingRebalance', 'Assigning'].includes(state)

/** A job that runs now and then empties its group each time, having committed what was there. */
function runsInBatches({ events, evidence, facts: { now } }: GroupCase): boolean {
  const ends = events.filter(({ kind }) => kind === 'emptied').slice(-3)
  if (ends.length < 2 || events.some(({ kind, at }) => kind === 'timed-out' && at >= ends[0]!.at))
    return false
  const periodMs = (ends.at(-1)!.at - ends[0]!.at) / (ends.length - 1)
  if (periodMs < rebalanceMs || now - ends.at(-1)!.at > 2 * periodMs) return false
  const [before, last] = ends.slice(-2) as [MemberEvent, MemberEvent]
  return (
    evidence.some(({ commits }) => commits.some(({ at }) => at <= before.at)) &&
    evidence.some(({ commits }) => commits.some(({ at }) => at > before.at)) &&
    evidence.every(
      ({ ends: appends, nextOffset, waiting }) =>
        waiting === 0 || findAppendTime(appends, nextOffset) > (before.at + last.at) / 2,
    )
  )
}

/** A cooperative assignor takes a second round after each change of members. */
const loopRoundsMin = 4

/** Rebalances that no change of members accounts for. */
function findRejoinLoop(group: GroupCase): Finding[] {
  const { id, about, events, facts } = group
  const recent = events.filter(({ at }) => at > facts.now - recentMs)
  const changed = recent.findLastIndex((event) => event.kind === 'joined' || isDeparture(event))
  const since = recent.slice(changed + 1)
  const rounds = since.filter(({ kind }) => kind === 'assigned')
  if (rounds.length <= loopRoundsMin) return []
  const [first, last] = [rounds[0]!, rounds.at(-1)!]
  const cycleMs = (last.at - first.at) / (rounds.length - 1)
  if (last.at - first.at < rebalanceMs || facts.now - last.at > Math.max(rebalanceMs, 3 * cycleMs))
    return []
  const reason = since.findLast(({ kind }) => kind === 'rebalance-began')?.reason
  const family = findGroupFamily(group)
  return [
    {
      ...about,
      kind: 'rebalances',
      text: `Group ${id} rebalanced ${rounds.length} times in the last ${secondsText(facts.now - first.at)}, although its members stayed the same.`,
      evidence: reason ? [`The last reason was: ${reason}.`] : [],
      candidates: [
        {
          text: 'The application keeps ending its session and joining again.',
          check: pickFor(family, remedies.stayInGroup),
        },
        {
          text: 'Its subscription keeps changing, or the topics that match its pattern do.',
          check: 'The timeline shows the reason for each rebalance.',
        },
      ],
      command: group.showHistory,
    },
  ]
}

export function findRebalances(group: GroupCase): Finding[] {
  const { id, about, detail, events, clients, facts } = group
  const { churn } = detail
  const command = group.showHistory
  // Running a console tool a few times is no instability.
  const others = events.filter((event) => !isToolExit(id, event, clients))
  if (churn !== null && (others.length === events.length || churnOf(others, facts.now) !== null)) {
    const { removedBecause } = churn
    const evidence = [
      ...(removedBecause === null
        ? []
        : [`The broker removed a member: ${removalText(removedBecause)}.`]),
      ...describeSkips(group),
      ...describeErrors(group),
    ]
    const text = churnText(churn, `Group ${id}`)
    return [{ ...about, kind: 'rebalances', text, evidence, command, isNote: runsInBatches(group) }]
  }
  const loop = findRejoinLoop(group)
  if (loop.length > 0) return loop
  if (!isRebalancing(group.group) || detail.members.length === 0) return []
  const settled = events.findLastIndex(({ kind }) => kind === 'assigned' || kind === 'emptied')
  const began = events.slice(settled + 1).find(({ kind }) => kind === 'rebalance-began')
  const since = began?.at ?? Math.max(group.watchedSince, events[settled]?.at ?? 0)
  // Members that have rejoined wait for their response, and send no heartbeats meanwhile.
  const late = detail.members.flatMap(({ id: memberId }) => {
    const connection = clients?.findMembership(id, memberId)?.connection
    if (connection === undefined || isUnheard(group, memberId)) return []
    if (!isOpen(connection))
      return `${describeClient(connection)} has disconnected without leaving the group.`
    const isTold = clients!.refusals.some(
      (refusal) =>
        refusal.connection === connection &&
        refusal.error === 'REBALANCE_IN_PROGRESS' &&
        refusal.times.filter((at) => at > since).length > 1,
    )
    return isTold
      ? `${describeClient(connection)} is sending heartbeats, but hasn't rejoined. Its handler or a rebalance callback may be busy.`
      : []
  })
  return [
    {
      ...about,
      kind: 'rebalances',
      text: `Group ${id} has been rebalancing for ${began ? '' : 'at least '}${secondsText(facts.now - since)}.`,
      evidence: [...late, 'The rebalance ends once every member has rejoined or timed out.'],
      command,
      isNote: facts.now - since < rebalanceMs,
    },
  ]
}

/** Whether the lag is no more than a consumer has between two rare commits. */
const mayAwaitCommit = ({ lag, written }: PartitionCase): boolean =>
  (lag ?? 0n) <= ((written ?? 0) * stallUnknownMs) / 1000

export function findNoMember(group: GroupCase): Finding[] {
  const { id, about, detail, evidence, facts, clients } = group
  if (detail.members.length > 0 || group.manualClients.length > 0) return []
  // Archived records that await their dead letter aren't waiting for a consumer.
  const pending = BigInt(countPending(group))
  const skipped = evidence.filter((at) => startsAtEnd(group, at))
  const awaited = evidence.filter((at) => !skipped.includes(at))
  const total = awaited.reduce((sum, at) => sum + (BigInt(at.waiting) || (at.lag ?? 0n)), 0n)
  const lag = total > pending ? total - pending : 0n
  if (lag === 0n && skipped.length === 0 && facts.asked === null) return []
  const missing = findMissingSubscriptions(group)
  if (missing.length > 0) return missing
  const isBatchJob = runsInBatches(group)
  const successor = findSuccessor(group)
  const exit = observeLastMember(group)
  // Without a timeline, only a moving offset reveals a consumer that uses assign().
  if (clients === null && evidence.some(({ commits }) => commits.length > 1)) return []
  const { topics } = group.group
  const others = [...facts.groups.map((other) => other.group), ...(facts.otherGroups ?? [])].filter(
    (other) =>
      other.id !== id && other.members > 0 && other.topics.some((name) => topics.includes(name)),
  )
  const behind = [...new Set(awaited.flatMap((at) => (at.lag ? at.topic : [])))]
  const last = lastDeparture(group.events)
  // A consumer that uses assign() may be waiting for the broker whose timeline is missing.
  const lacksTimeline = facts.brokers.some((at) => clients?.covers([at.id], facts.now) === false)
  // A group that has ever had a member has a protocol type.
  const mayBeManual = (clients === null || lacksTimeline) && group.hasNeverJoined
  return [
    {
      ...about,
      kind: 'no-member',
      stage: 'no-member',
      text: `Group ${id} has no active members.`,
      evidence: [
        ...(lag === 0n
          ? []
          : [`${describeWaiting(group, awaited, ` in ${behind.join(', ')}`, lag)}.`]),
        ...explainStart(group, awaited),
        ...describeSkips(group),
        ...(last === undefined
          ? []
          : [
              `The last member, ${last.name}, ${last.kind === 'left' ? 'left' : 'was removed'} ${secondsText(facts.now - last.at)} ago${last.kind !== 'left' && last.reason ? `: ${removalText(last.reason)}` : ''}.`,
            ]),
        ...exit.evidence,
        ...describeErrors(group),
        ...(isBatchJob ? ['It has come and gone before, like a job that runs periodically.'] : []),
        ...(successor === null
          ? []
          : [
              `Its client takes a new group ID on each start, and now reads in group ${successor}.`,
            ]),
        ...(others.length === 0 || successor !== null
          ? []
          : [
              `Other active groups consume the same topics: ${others.map((other) => other.id).join(', ')}.`,
            ]),
        ...(mayBeManual
          ? ["It has never had one. A consumer that uses assign() doesn't appear as a member."]
          : []),
      ],
      candidates: isBatchJob || successor !== null ? [] : exit.candidates,
      command: group.showHistory,
      isNote:
        isBatchJob ||
        successor !== null ||
        (mayBeManual && (lacksTimeline || awaited.every(mayAwaitCommit))),
    },
  ]
}

/** What the last member fetched and didn't commit. The group may have no offsets to show it. */
function observeLastMember(group: GroupCase): { evidence: string[]; candidates: Candidate[] } {
  const { id, clients, events, evidence: partitions } = group
  const last = lastDeparture(events)
  const membership = clients?.findMembership(id, last?.memberId)
  if (last === undefined || membership === undefined) return { evidence: [], candidates: [] }
  const resumed = clients!.list('resume').filter(({ name }) => name === id)
  const [unfinished] = [...new Map(resumed.map((at) => [keyOf(at), at])).values()].flatMap((at) => {
    const known = partitions.find((partition) => keyOf(partition) === keyOf(at))
    // The offset may have been reset since the member committed.
    const committed = known?.commits.findLast((commit) => commit.at <= last.at)?.offset ?? 0
    const next = known?.committed == null ? 0 : Math.max(known.nextOffset, committed)
    return listDeliveries(group, at, clients!).flatMap(({ isCertain, connection, steps }) => {
      const own = steps.filter(
        ({ from, to, firstAt }) =>
          to > Math.max(from, next) && firstAt >= membership.joinedAt && firstAt <= last.at,
      )
      const isOwn = isCertain && connection.clientId === membership.connection.clientId
      return isOwn && own.length > 0
        ? { at, connection, from: Math.max(next, own[0]!.from), to: own.at(-1)!.to - 1 }
        : []
    })
  })
  if (unfinished === undefined) return { evidence: [], candidates: [] }
  const { at, connection, from, to } = unfinished
  const codec = describeCodec(connection)
  const signs = {
    isCompressed: codec !== null,
    hasCommitted: clients!.listCommits(id).length > 0,
    wasRemoved: last.kind === 'timed-out' && isOpen(membership.connection),
  }
  return {
    evidence: [
      `It had fetched ${from === to ? `offset ${from}` : `offsets ${from} to ${to}`} of ${namesOf([at])}, which the group hasn't committed.`,
    ],
    candidates: selectCandidates(signs, [
      {
        requires: ['isCompressed'],
        text: `The client can't decompress ${codec}, which the last batch that it fetched uses.`,
        check: 'Its log names the codec. Some libraries need an extra package for it.',
      },
      {
        requires: ['wasRemoved'],
        text: 'Its handler blocks the client, or the process is suspended.',
        check: "It's still connected. A thread dump shows what it's doing.",
      },
      {
        text: `It failed on the record at offset ${from} or a later one.`,
        check: 'Its log ends with an error from the handler or the deserializer.',
      },
      {
        refutedBy: ['hasCommitted'],
        text: 'It never commits, or exits before its first commit.',
        check: pickFor(findFamily([membership.connection]), remedies.commit),
      },
      { text: 'It was stopped before it had finished.', check: 'Start it again.' },
    ]),
  }
}

function findMissingSubscriptions(group: GroupCase): Finding[] {
  const { id, about, detail, facts } = group
  const missing = listSubscriptions(group).filter(
    (topic) => !facts.topicNames.includes(topic) && !topic.startsWith('^'),
  )
  if (missing.length === 0) return []
  const similar = findSimilarName(missing[0]!, facts.topicNames)
  const isEmpty = detail.members.length === 0
  const who = isEmpty
    ? `Group ${id} has no active members. Its last one subscribed`
    : `Group ${id} subscribes`
  return [
    {
      ...about,
      kind: 'no-partition',
      topics: missing,
      ...(isEmpty && { stage: 'no-member' }),
      text: `${who} to ${missing.join(', ')}, which ${missing.length === 1 ? "doesn't" : "don't"} exist${similar === null ? '.' : `; did you mean ${similar}?`}`,
      evidence: describeErrors(group),
      command: ['topics', '--list'],
    },
  ]
}

/** A member that crashes, or a static one that exits, keeps its partitions until it times out. */
export function findDisconnected(group: GroupCase): Finding[] {
  const { id, about, detail, clients, facts, showHistory } = group
  const gone = detail.members.flatMap((member) => {
    if (isUnheard(group, member.id)) return []
    const connection = clients?.findMembership(id, member.id)?.connection
    if (connection === undefined || isOpen(connection) || member.assigned.length === 0) return []
    // A member that has reconnected may commit before its next heartbeat.
    const hasReturned = clients
      ?.listCommits(id)
      .some(
        (commit) =>
          isOpen(commit.connection) &&
          commit.connection.openedAt >= connection.closedAt &&
          member.assigned.some(
            ({ topic, partition }) => topic === commit.topic && partition === commit.partition,
          ),
      )
    if (hasReturned) return []
    return `${describeClient(connection)} owns ${namesOf(member.assigned)}, and disconnected ${secondsText(facts.now - connection.closedAt)} ago.`
  })
  if (gone.length === 0) return []
  return [
    {
      ...about,
      kind: 'no-member',
      text: `A member of group ${id} has disconnected from its coordinator without leaving.`,
      evidence: [...gone, 'Unless it comes back, the broker removes it after its session timeout.'],
      command: showHistory,
      isNote: true,
    },
  ]
}

/** A member may wait for a coordinator that hangs until its request times out. */
export function findUnheard(group: GroupCase): Finding[] {
  const { id, about, detail, clients, facts, showHistory } = group
  const since = findTakeoverTime(group)
  const unheard = detail.members.filter((member) => isUnheard(group, member.id))
  if (unheard.length === 0 || facts.now - since < noticeMs) return []
  // The timeline only has requests that succeeded, which they needn't in a rebalance.
  if (group.group.state !== 'Stable' || !clients!.covers([detail.coordinator ?? -1], since))
    return []
  return [
    {
      ...about,
      kind: 'no-member',
      text: `Broker ${detail.coordinator} became the coordinator of group ${id} ${secondsText(facts.now - since)} ago, and hasn't heard from ${listNames(unheard.map(({ clientId }) => clientId))} since.`,
      evidence: ["A member can't commit until it has found the new coordinator."],
      command: showHistory,
      isNote: true,
    },
  ]
}

export function findIdleMembers(groupCase: GroupCase): Finding[] {
  const { id, about, group, detail, facts, clients, events, showHistory } = groupCase
  const { members } = detail
  const missing = members.length === 0 ? [] : findMissingSubscriptions(groupCase)
  if (missing.length > 0) return missing
  const idle = members.filter(({ assigned }) => assigned.length === 0)
  const busy = members.filter(({ assigned }) => assigned.length > 0)
  // Incremental protocols take a heartbeat or a second round to give a new member its partitions.
  const hasJustChanged = events.some(({ at }) => at > facts.now - rebalanceMs)
  if (idle.length === 0 || group.state !== 'Stable') return []
  if (busy.length === 0) {
    return [
      {
        ...about,
        kind: 'no-partition',
        text: `The members of group ${id} have no partitions assigned.`,
        evidence: [],
        candidates: explainEmptyAssignment(groupCase),
        command: ['topics', '--list'],
        // A consumer of a pattern may be waiting for its first topic.
        isNote: hasJustChanged || facts.asked === null,
      },
    ]
  }
  if (facts.asked === null) return []
  const hasEnough = detail.partitions.length >= members.length
  if (hasEnough && (hasJustChanged || clients === null)) return []
  return [
    {
      ...about,
      kind: 'no-partition',
      text: `No partitions are assigned to ${idle.map(({ clientId }) => clientId).join(', ')}: only other members of group ${id} have any.`,
      evidence: [
        ...busy.map(
          ({ clientId, host, assigned }) => `${clientId} on ${host} owns ${namesOf(assigned)}.`,
        ),
        'A partition has one owner in a group, and a spare member takes over if that one leaves.',
      ],
      command: showHistory,
      // If the group doesn't keep up, that is a cause of its own.
      isNote: true,
    },
  ]
}
