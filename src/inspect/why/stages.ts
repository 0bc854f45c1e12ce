/**
 * Accounts for a group's waiting records: each partition gets exactly one stage. The checks go in
 * the order in which a record travels, and only proof leads to `keeping-up`.
 */

import { groupBy } from '../../base/group-by.ts'
import { keyOf } from '../../client/topic-partition.ts'
import { isErrorIn } from '../../protocol/errors.ts'
import { type Finding, type Kind, type Stage, secondsText, timesText } from './cause.ts'
import { type Activity, describeClient, findAppendTime, isAppendTimeExact } from './clients.ts'
import { findLog } from './facts.ts'
import {
  findAssignmentTime,
  type GroupCase,
  isUnrecorded,
  type PartitionCase,
  sumWaiting,
} from './group-case.ts'
import { findEnd, measureGrowth, measureRhythm, noticeMs, type Rhythm } from './progress.ts'
import { judgeReach, type Reach } from './reach.ts'
import { describeWaiting, explainStart } from './start-position.ts'
import { namesOf } from './why-lag.ts'

/** `reach` is null unless the timeline shows that the owner fetches from some partition. */
type Reached = PartitionCase & { readonly reach: Reach | null }
export type Account = Reached & { readonly stage: Stage }

/** `isBlocked`: the broker rejects or throttles the requests of the group's members. */
export function accountFor(group: GroupCase, isBlocked: boolean): Account[] {
  const rhythm = group.clients === null ? null : measureRhythm(group)
  const logs = new Map(
    group.facts.topics.flatMap(({ name: topic, partitions }) =>
      partitions.map((log) => [keyOf({ topic, partition: log.partition }), log]),
    ),
  )
  return addReach(group).map((at) => {
    const log = logs.get(keyOf(at))
    if (log?.leader === null) return { ...at, stage: 'no-leader' }
    if (at.waiting === 0) {
      const isHeld = (at.lag ?? 0n) > 0n && (log?.stable ?? 0n) < (log?.end ?? 0n)
      return { ...at, stage: isHeld ? 'not-readable' : 'keeping-up' }
    }
    if (!hasReader(group, at)) {
      const isEmpty = group.detail.members.length + group.manualClients.length === 0
      return { ...at, stage: isEmpty ? 'no-member' : 'no-owner' }
    }
    if (isBlocked) return { ...at, stage: 'requests-fail' }
    const isShared = group.group.type === 'share'
    return {
      ...at,
      stage: isShared ? findShareStage(group, at) : findOwnedStage(group, at, rhythm),
    }
  })
}

function addReach(group: GroupCase): Reached[] {
  const { clients, evidence, facts } = group
  const reaches = new Map<PartitionCase, Reach>()
  for (const [memberId, owned] of groupBy(evidence, (at) => at.memberId)) {
    if (memberId === null || !clients?.isComplete) continue
    // The fetches from a broker that didn't respond are unknown.
    const known = owned.filter((at) => clients.covers([findLeader(group, at) ?? -1], facts.now))
    const fetches = known.map((at) => listOwnFetches(group, at))
    for (const [index, reach] of (judgeReach(fetches, facts.now) ?? []).entries())
      reaches.set(known[index]!, reach)
  }
  return evidence.map((at) => ({ ...at, reach: reaches.get(at) ?? null }))
}

export const findLeader = (group: GroupCase, at: PartitionCase): number | null =>
  findLog(group.facts, at)?.leader ?? null

export const isUnreached = ({ reach }: Reached): boolean => reach !== null && reach !== 'fetched'

/** Without a timeline, only a moving offset reveals a consumer that uses `assign()`. */
const hasReader = ({ clients }: GroupCase, at: PartitionCase): boolean =>
  at.owner !== null ||
  (at.shared?.memberCount ?? 0) > 0 ||
  (clients === null && at.commits.length > 1)

function findShareStage({ detail: { deliveries } }: GroupCase, at: PartitionCase): Stage {
  if ((at.read ?? 0) > 0) {
    if (at.waiting <= (at.shared?.acquiredCount ?? 0)) return 'keeping-up'
    const isRecent = at.waiting <= ((at.written ?? 0) * noticeMs) / 1000
    return isRecent && at.trend !== 'growing' ? 'keeping-up' : 'behind'
  }
  const isIdle =
    deliveries?.isKnown && !deliveries.inFlight.some((range) => keyOf(range) === keyOf(at))
  return isIdle ? 'not-fetched' : 'not-committed'
}

function findOwnedStage(group: GroupCase, at: Reached, rhythm: Rhythm | null): Stage {
  const { clients, facts } = group
  const { now } = facts
  if (clients === null) {
    if (at.commits.length < 2) return 'not-committed'
    const isRecent = at.waiting <= ((at.written ?? 0) * noticeMs) / 1000
    return isRecent && at.trend !== 'growing' ? 'keeping-up' : 'behind'
  }
  if (isUnrecorded(group, at)) return 'not-committed'
  const ageMs = now - findAppendTime(at.ends, at.nextOffset)
  const last = at.commits.at(-1)
  // How long other partitions have waited for their turn says nothing about one that gets none.
  const usualMs = Math.max(noticeMs, isUnreached(at) ? 0 : 1.5 * (rhythm?.waitedMs ?? 0))
  // Its last commit covered all but the newest records, and the next one isn't overdue.
  const isOnTime =
    last !== undefined &&
    ageMs <= usualMs + noticeMs &&
    findEnd(at, last.at - noticeMs) <= last.offset
  if (isOnTime || (ageMs < noticeMs && rhythm !== null)) return 'keeping-up'
  if (last !== undefined && now - last.at <= usualMs) return 'behind'
  return isKnownUnfetched(group, at) ? 'not-fetched' : 'not-committed'
}

/** Every fetch that may be the owner's, including those of other clients with its client ID. */
export const listOwnFetches = ({ clients }: GroupCase, at: PartitionCase): Activity[] =>
  (clients?.list('fetch', at) ?? []).filter(
    ({ connection }) =>
      connection.clientId === at.clientId ||
      at.fetchers.some((known) => known.connection === connection),
  )

function isKnownUnfetched(group: GroupCase, at: PartitionCase): boolean {
  const { id, clients, facts } = group
  const membership = clients!.findMembership(id, at.memberId)
  if (membership === undefined) return false
  const log = findLog(facts, at)
  const assignedAt = Math.max(membership.joinedAt, findAssignmentTime(group, facts.now))
  if (log === undefined || !clients!.covers(log.replicas, assignedAt)) return false
  return !listOwnFetches(group, at).some(({ steps }) =>
    steps.some(({ to, lastAt }) => to > at.nextOffset && lastAt >= membership.joinedAt),
  )
}

/** Whether every waiting record has a reader, and the lag isn't growing. */
export function isProven(group: GroupCase, accounts: readonly Account[]): boolean {
  if (group.clients?.isComplete === false && sumWaiting(accounts) > 0) return false
  const hasUnconfirmed = group.partitions.some(({ isUnconfirmed }) => isUnconfirmed)
  if (accounts.some(({ lag, end }) => lag === null && (end === null || hasUnconfirmed)))
    return false
  const open = accounts.filter(({ stage }) => stage !== 'keeping-up' && stage !== 'not-readable')
  if (open.length === 0) return true
  if (open.some(({ stage }) => stage !== 'behind')) return false
  const growth = measureGrowth(group, open)
  return growth === null
    ? open.every(({ trend }) => trend === 'draining')
    : growth.direction === 'shrinking'
}

const wording: { readonly [stage in Stage]?: readonly [Kind, string] } = {
  'no-leader': ['no-leader', 'but there is no leader'],
  'no-member': ['no-member', 'which has no active members'],
  'no-owner': ['no-partition', 'but no member is assigned to read there'],
  'requests-fail': ['refused', 'whose requests are being rejected or throttled'],
  'not-fetched': ['stuck', "which hasn't received them"],
  'not-committed': ['stuck', "which hasn't committed them"],
  behind: ['behind', 'which is consuming but behind'],
}

/** Reports the stage that all of these partitions are at, without a reason. */
export function describeStage(group: GroupCase, accounts: readonly Account[]): Finding | null {
  const { id, about, facts } = group
  const { stage } = accounts[0]!
  const [kind, clause] = wording[stage] ?? []
  const waiting = sumWaiting(accounts)
  if (kind === undefined || waiting === 0) return null
  const verb = group.group.type === 'share' ? 'acknowledged' : 'committed'
  const appendedAt = Math.min(
    ...accounts.map(({ ends, nextOffset }) => findAppendTime(ends, nextOffset)),
  )
  const committedAt = Math.max(...group.evidence.map(({ commits }) => commits.at(-1)?.at ?? 0))
  const isExact = accounts.every(({ ends, nextOffset }) => isAppendTimeExact(ends, nextOffset))
  const isTimed = group.clients !== null
  // A later commit may have gone to a broker that has stopped or restarted since.
  const brokerIds = facts.brokers.map((broker) => broker.id)
  const isLastKnown = committedAt > 0 && group.clients?.covers(brokerIds, committedAt)
  const end = clause!.replace('committed', verb)
  return {
    ...about,
    kind,
    stage,
    text: `${describeWaiting(group, accounts, ` in ${namesOf(accounts)}`)} for group ${id}, ${end}.`,
    evidence: [
      ...(isTimed && Number.isFinite(appendedAt) && verb === 'committed'
        ? [
            `The oldest was written ${isExact ? 'about' : 'at least'} ${secondsText(facts.now - appendedAt)} ago.`,
          ]
        : []),
      ...(isLastKnown && !accounts.some(({ hasOwnOffsets }) => hasOwnOffsets)
        ? [`The group's offsets last changed ${secondsText(facts.now - committedAt)} ago.`]
        : []),
      ...explainStart(group, accounts),
      ...describeErrors(group),
    ],
    command: group.showHistory,
    isNote: true,
  }
}

/** Clients get these in the normal course of things. */
export const isRoutine = (error: string): boolean =>
  ['NONE', 'TOPIC_ALREADY_EXISTS'].includes(error) ||
  isErrorIn(error, 'coordinatorChange', 'leaderChange', 'lostSession') ||
  isErrorIn(error, 'rebalance', 'staleMember', 'pendingTransaction')

const errorsMax = 2
const errorsMs = 5 * 60_000

/** The latest errors of the group's clients, as nearby events that claim no connection. */
export function describeErrors({ id, clients, facts, events, group }: GroupCase): string[] {
  const clientIds = clients?.listClientIds(id)
  const since =
    Math.min(facts.now, group.members === 0 ? (events.at(-1)?.at ?? facts.now) : facts.now) -
    errorsMs
  return (clients?.refusals ?? [])
    .filter(
      ({ error, lastAt, api }) =>
        !isRoutine(error) && lastAt > since && !/Describe|List[GT]/.test(api),
    )
    .filter(({ group: name, clientId, topic, api }) =>
      name === ''
        ? (clientIds!.has(clientId) && group.topics.includes(topic) && api !== 'Produce') ||
          // Kafka Streams names its internal topics after the group.
          (api === 'CreateTopics' && topic.startsWith(`${id}-`))
        : name === id && clientIds!.has(clientId),
    )
    .slice(0, errorsMax)
    .map(
      (refusal) =>
        `${describeClient(refusal.connection ?? refusal)} got ${refusal.error} from ${refusal.api}${refusal.topic && ` for ${refusal.topic}`} ${timesText(refusal.count)}, most recently ${secondsText(facts.now - refusal.lastAt)} ago.${refusal.api.endsWith('GroupHeartbeat') && refusal.reason ? ` ${refusal.reason}` : ''}`,
    )
}
