/** Causes in a group's membership: members that are missing, idle, or keep leaving. */
import { nearest } from '../../base/nearest.ts'
import { isDeparture, lastDeparture, type MemberEvent } from '../groups/churn.ts'
import type { GroupView } from '../types.ts'
import { type Candidate, type Finding, secondsText, timesText, waitText } from './cause.ts'
import { describeClient, isOpen, type Membership } from './clients.ts'
import { type GroupCase, sumWaiting } from './group-case.ts'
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

/** A consumer leaves its group when the application doesn't poll for `max.poll.interval.ms`. */
export function findPollTimeouts(group: GroupCase): Finding[] {
  const { id, about, detail, evidence, facts } = group
  const timeouts = listLiveDepartures(group).filter(
    (left) =>
      saysPollTimeout(left) ||
      (left.kind === 'left' &&
        /^(not provided|it left|a static member left temporarily)?$/.test(left.reason ?? '') &&
        left.membership.rebalanceTimeoutMs > 0 &&
        left.stayedMs >= left.membership.rebalanceTimeoutMs),
  )
  const last = timeouts.at(-1)
  if (last === undefined) return []
  const { connection, rebalanceTimeoutMs } = last.membership
  const recent = timeouts.filter(
    ({ at }) => at > last.at - Math.max(recentMs, 4 * rebalanceTimeoutMs),
  )
  const isGone =
    !connection.memberships.some(({ heardAt }) => heardAt > last.at) && isOpen(connection)
  const isRepeating = recent.length > 1 && facts.now - last.at < 2 * last.stayedMs + rebalanceMs
  const isCause = isRepeating || (isGone && detail.members.length === 0 && sumWaiting(evidence) > 0)
  const isCertain = saysPollTimeout(last)
  if (!isCause && (!isCertain || facts.now - last.at > recentMs)) return []
  const who = describeClient(connection)
  const limit = `max.poll.interval.ms${rebalanceTimeoutMs < 0 ? '' : ` (${secondsText(rebalanceTimeoutMs)})`}`
  const hasCommitted = evidence.some(({ commits }) =>
    commits.some(({ at }) => at > recent[0]!.at - recent[0]!.stayedMs),
  )
  const slow: Candidate = {
    text: `Processing takes longer than ${limit}, or hangs, so the client leaves the group.`,
    check: "The client's log mentions the poll interval. Raise it, or lower max.poll.records.",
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
        : `A member of group ${id} ${isRepeating ? 'keeps leaving' : 'left'} while its process is still running, each time after more than ${limit}.`.replace(
            isRepeating ? '' : ' each time',
            '',
          ),
      evidence: [
        `${who} left ${timesText(recent.length)}, ${recent
          .slice(-3)
          .map(({ stayedMs }) => secondsText(stayedMs))
          .join(
            ', ',
          )} after joining, most recently ${secondsText(facts.now - last.at)} ago.${isGone ? " It's still connected, but hasn't rejoined." : ''}`,
        ...(hasCommitted
          ? []
          : [`The group committed nothing in that time. ${waitText(sumWaiting(evidence))}.`]),
        ...(isCertain
          ? ['Speed up the handler, lower max.poll.records, or raise max.poll.interval.ms.']
          : []),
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
      kind === 'timed-out' && at > facts.now - recentMs && /heartbeat/.test(reason ?? ''),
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
        `${describeClient(last.membership.connection)} was still connected when it was removed: ${last.reason}. This happened ${timesText(removals.length)}, most recently ${secondsText(facts.now - last.at)} ago.`,
      ],
      candidates: [
        {
          text: 'The handler takes longer than the session timeout and blocks heartbeats, as in KafkaJS.',
          check: 'Time the handler. Raise the session timeout, or send heartbeats while it runs.',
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

export const isRebalancing = ({ state }: GroupView): boolean =>
  ['PreparingRebalance', 'CompletingRebalance', 'Assigning'].includes(state)

export function findRebalances(group: GroupCase): Finding[] {
  const { id, about, detail, events, clients, facts } = group
  const { churn } = detail
  const command = group.showHistory
  if (churn !== null) {
    const { removedBecause } = churn
    const evidence =
      removedBecause === null ? [] : [`The broker removed a member: ${removedBecause}.`]
    const text = `Group ${id}${churnText(churn).slice('It'.length)}`
    return [{ ...about, kind: 'rebalances', text, evidence, command }]
  }
  if (!isRebalancing(group.group) || detail.members.length === 0) return []
  const settled = events.findLastIndex(({ kind }) => kind === 'assigned' || kind === 'emptied')
  const began = events.slice(settled + 1).find(({ kind }) => kind === 'rebalance-began')
  const since = began?.at ?? Math.max(group.watchedSince, events[settled]?.at ?? 0)
  // Members that have rejoined wait for their response, and send no heartbeats meanwhile.
  const late = detail.members.flatMap(({ id: memberId }) => {
    const connection = clients?.findMembership(id, memberId)?.connection
    if (connection === undefined) return []
    if (!isOpen(connection))
      return `${describeClient(connection)} has disconnected without leaving the group.`
    const isTold = clients!.refusals.some(
      (refusal) =>
        refusal.connection === connection &&
        refusal.error === 'REBALANCE_IN_PROGRESS' &&
        refusal.times.filter((at) => at > since).length > 1,
    )
    return isTold
      ? `${describeClient(connection)} is sending heartbeats, but hasn't rejoined, which it does when the application polls.`
      : []
  })
  return [
    {
      ...about,
      kind: 'rebalances',
      text: `Group ${id} has been rebalancing for ${began ? '' : 'at least '}${secondsText(facts.now - since)}.`,
      evidence: [...late, 'Consumption resumes once every member has rejoined or timed out.'],
      command,
      isNote: facts.now - since < rebalanceMs,
    },
  ]
}

export function findNoMember(group: GroupCase): Finding[] {
  const { id, about, detail, evidence, facts, clients } = group
  if (detail.members.length > 0 || group.manualClients.length > 0) return []
  const lag = group.group.lag ?? 0n
  if (lag === 0n && facts.asked === null) return []
  // Without a timeline, only a moving offset reveals a consumer that uses assign().
  if (clients === null && evidence.some(({ commits }) => commits.length > 1)) return []
  const { topics } = group.group
  const others = [...facts.groups.map((other) => other.group), ...(facts.otherGroups ?? [])].filter(
    (other) =>
      other.id !== id && other.members > 0 && other.topics.some((name) => topics.includes(name)),
  )
  const behind = topics.filter((name) =>
    detail.partitions.some((at) => at.topic === name && at.lag),
  )
  const last = lastDeparture(group.events)
  // A group that has ever had a member has a protocol type.
  const mayBeManual = clients === null && group.hasNeverJoined
  return [
    {
      ...about,
      kind: 'no-member',
      text: `Group ${id} has no active members.`,
      evidence: [
        ...(lag === 0n ? [] : [`${waitText(lag, ` in ${behind.join(', ')}`)}.`]),
        ...(last === undefined
          ? []
          : [
              `The last member, ${last.name}, ${last.kind === 'left' ? 'left' : 'was removed'} ${secondsText(facts.now - last.at)} ago.`,
            ]),
        ...(others.length === 0
          ? []
          : [
              `Other active groups consume the same topics: ${others.map((other) => other.id).join(', ')}.`,
            ]),
        ...(mayBeManual
          ? ["It has never had one. A consumer that uses assign() doesn't appear as a member."]
          : []),
      ],
      command: group.showHistory,
      isNote: mayBeManual && lag === 0n,
    },
  ]
}

/** A member that crashes, or a static one that exits, keeps its partitions until it times out. */
export function findDisconnected({
  id,
  about,
  detail,
  clients,
  facts,
  showHistory,
}: GroupCase): Finding[] {
  const gone = detail.members.flatMap((member) => {
    const connection = clients?.findMembership(id, member.id)?.connection
    if (connection === undefined || isOpen(connection) || member.assigned.length === 0) return []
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

export function findIdleMembers({
  id,
  about,
  group,
  detail,
  facts,
  clients,
  events,
  showHistory,
}: GroupCase): Finding[] {
  const { members } = detail
  const missing = [
    ...new Set(members.flatMap((member) => clients?.findMembership(id, member.id)?.topics ?? [])),
  ].filter((topic) => !facts.topicNames.includes(topic))
  if (missing.length > 0) {
    const similar = nearest(missing[0]!, facts.topicNames)
    return [
      {
        ...about,
        kind: 'no-partition',
        text: `Group ${id} subscribes to ${missing.join(', ')}, which ${missing.length === 1 ? "doesn't" : "don't"} exist${similar === null ? '.' : `; did you mean ${similar}?`}`,
        evidence: [],
        command: ['topics', '--list'],
      },
    ]
  }
  const idle = members.filter(({ assigned }) => assigned.length === 0)
  const busy = members.filter(({ assigned }) => assigned.length > 0)
  // Incremental protocols take a heartbeat or a second round to give a new member its partitions.
  const hasJustChanged = events.some(({ at }) => at > facts.now - rebalanceMs)
  if (facts.asked === null || idle.length === 0 || group.state !== 'Stable') return []
  if (busy.length === 0) {
    return [
      {
        ...about,
        kind: 'no-partition',
        text: `The members of group ${id} have no partitions assigned.`,
        evidence: [],
        candidates: [
          {
            text: "The topic that they subscribe to doesn't exist, or their pattern matches none.",
            check: 'Compare the subscription with the list of topics.',
          },
          { text: "They aren't authorized to see the topic.", check: 'Run "jackdaw acls --list".' },
        ],
        command: ['topics', '--list'],
        isNote: hasJustChanged,
      },
    ]
  }
  const hasEnough = detail.partitions.length >= members.length
  if (hasEnough && (hasJustChanged || clients === null)) return []
  const { topic } = busy[0]!.assigned[0]!
  // Kafka Streams fails if its source topics grow, and spare threads are standbys.
  const needsPartitions =
    group.type !== 'streams' &&
    detail.assignor !== 'stream' &&
    detail.partitions.filter((at) => at.topic === topic).length < members.length
  return [
    {
      ...about,
      kind: 'no-partition',
      text: `No partitions are assigned to ${idle.map(({ clientId }) => clientId).join(', ')}: other members of group ${id} own them all.`,
      evidence: busy.map(
        ({ clientId, host, assigned }) => `${clientId} on ${host} owns ${namesOf(assigned)}.`,
      ),
      command: needsPartitions
        ? ['topics', '--alter', '--topic', topic, '--partitions', String(members.length)]
        : showHistory,
    },
  ]
}
