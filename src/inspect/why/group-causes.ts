/**
 * Diagnoses one group: first the stage of each partition, then the explanations that fit. A stage
 * that nothing explains is reported as it is, so no waiting record goes unmentioned.
 */
import { groupBy } from '../../base/group-by.ts'
import type { Finding, Stage } from './cause.ts'
import { isConsoleGroup } from './facts.ts'
import { type GroupCase, isUnrecorded } from './group-case.ts'
import {
  findDisconnected,
  findEarlyExits,
  findIdleMembers,
  findMissedHeartbeats,
  findNoMember,
  findPollTimeouts,
  findRebalances,
  findUnheard,
} from './member-causes.ts'
import {
  findOutOfRange,
  findRewinds,
  findStartAtEnd,
  findUnsubscribed,
  hasLostRecords,
  hasMissedStart,
  isPastEnd,
} from './offset-causes.ts'
import { findMixedSubscriptions, findUnowned } from './owner-causes.ts'
import { findGrowth, findPace } from './pace-causes.ts'
import { findRetryLoops } from './retry-causes.ts'
import { findShareCauses } from './share-causes.ts'
import { type Account, accountFor, describeErrors, describeStage, isProven } from './stages.ts'
import { findFetchDelay, findOwnOffsets, findStalls } from './stall-causes.ts'
import { describeNotReady } from './why-lag.ts'

export interface GroupDiagnosis {
  readonly findings: readonly Finding[]
  readonly accounts: readonly Account[]
  /** Every waiting record has a reader, and the lag isn't growing. */
  readonly isProven: boolean
}

type Name = 'offsets' | 'subscriptions' | 'disruption' | 'stall'

interface Check {
  /** Later checks refer to it by this name. */
  readonly name?: Name
  /** It gets the partitions at these stages, and runs only if there is one. Absent: all. */
  readonly requires?: readonly Stage[]
  /** It's dropped if one of these has found a cause, or if the members' requests fail. */
  readonly refutedBy?: readonly (Name | 'blocked')[]
  find(group: GroupCase, partitions: readonly Account[]): Finding[]
}

const listConsumed = (group: GroupCase, partitions: readonly Account[]): Account[] =>
  partitions.filter(
    (at) =>
      at.owner !== null &&
      !isPastEnd(at) &&
      !hasLostRecords(at) &&
      !hasMissedStart(group, at) &&
      !isUnrecorded(group, at),
  )

/**
 * Each disruption also makes members leave, records repeat and offsets stand still, so only the
 * first one counts. A consumer that may not reset a wrong offset exits, and is restarted.
 */
const disturbed = ['blocked', 'offsets', 'disruption'] as const

const consumerChecks: readonly Check[] = [
  {
    name: 'offsets',
    find(group) {
      // Retention sooner or later overtakes the offsets in a topic that the group no longer reads.
      const dropped = findUnsubscribed(group).map(({ topic }) => topic)
      const evidence = group.evidence.filter(({ topic }) => !dropped.includes(topic))
      return findOutOfRange({ ...group, evidence })
    },
  },
  { name: 'subscriptions', find: findMixedSubscriptions },
  { refutedBy: ['subscriptions'], find: findUnsubscribed },
  { name: 'disruption', refutedBy: disturbed, find: findPollTimeouts },
  { name: 'disruption', refutedBy: disturbed, find: findMissedHeartbeats },
  { name: 'disruption', refutedBy: disturbed, find: findRetryLoops },
  { name: 'disruption', refutedBy: disturbed, find: findRewinds },
  { name: 'disruption', refutedBy: disturbed, find: findEarlyExits },
  { name: 'disruption', refutedBy: ['disruption'], find: findNoMember },
  {
    name: 'disruption',
    refutedBy: disturbed,
    find(group) {
      const found = findRebalances(group)
      return found.length === 0 ? [] : [...found, ...findGrowth(group, group.evidence)]
    },
  },
  { refutedBy: ['disruption'], find: findStartAtEnd },
  { refutedBy: ['disruption', 'subscriptions'], find: findIdleMembers },
  {
    requires: ['no-owner'],
    refutedBy: ['blocked', 'disruption', 'subscriptions'],
    find(group, partitions) {
      const dropped = findUnsubscribed(group).map(({ topic }) => topic)
      const unowned = partitions.filter(({ topic }) => !dropped.includes(topic))
      return unowned.length === 0 ? [] : findUnowned(group, unowned)
    },
  },
  {
    name: 'stall',
    refutedBy: ['blocked', 'disruption', 'subscriptions'],
    find(group, partitions) {
      const stalls = findStalls(group, listConsumed(group, partitions))
      return stalls.length > 0 ? stalls : findDisconnected(group)
    },
  },
  {
    refutedBy: ['blocked', 'disruption', 'subscriptions', 'stall'],
    find: (group, partitions) => findPace(group, listConsumed(group, partitions)),
  },
  { refutedBy: ['blocked', 'disruption', 'stall'], find: findFetchDelay },
  { find: findOwnOffsets },
  { refutedBy: ['blocked'], find: findUnheard },
]

const shareChecks: readonly Check[] = [
  { find: findShareCauses },
  { find: findNoMember },
  { find: findIdleMembers },
]

/**
 * `isBlocked`: the broker rejects or throttles the group's requests, which explains a standstill.
 */
export function diagnoseGroup(group: GroupCase, isBlocked: boolean): GroupDiagnosis {
  const { id, about } = group
  const accounts = accountFor(group, isBlocked)
  if (group.group.state === 'NotReady') {
    const text = describeNotReady(`Group ${id}`)
    const evidence = [
      ...describeErrors(group),
      "Check the application's log for the name of the topic.",
    ]
    const command = ['topics', '--describe']
    const findings = [
      { ...about, kind: 'no-partition', stage: 'no-owner', text, evidence, command } as const,
    ]
    return { findings, accounts, isProven: false }
  }
  // The console consumer doesn't commit unless it's given a group.
  const isUncounted = isConsoleGroup(id) && accounts.every(({ committed }) => committed === null)
  const counted = isUncounted ? accounts.filter(({ owner }) => owner === null) : accounts
  const established = new Set<Name | 'blocked'>(isBlocked ? ['blocked'] : [])
  const findings: Finding[] = []
  for (const check of group.group.type === 'share' ? shareChecks : consumerChecks) {
    const { name, requires, refutedBy = [] } = check
    const partitions = counted.filter(({ stage }) => requires?.includes(stage) ?? true)
    if (requires !== undefined && partitions.length === 0) continue
    if (refutedBy.some((other) => established.has(other))) continue
    const found = check.find(group, partitions)
    findings.push(...found)
    if (name && found.some(({ isNote, kind }) => !isNote || kind === 'rebalances'))
      established.add(name)
  }
  const byStage = [...groupBy(counted, ({ stage }) => stage).values()]
  const stages = byStage.flatMap((partitions) => describeStage(group, partitions) ?? [])
  const hasProof = isProven(group, counted)
  const isExplained = isBlocked || findings.some(({ isNote }) => !isNote)
  const unexplained = stages.filter(
    ({ stage }) =>
      !isExplained &&
      !hasProof &&
      stage !== 'no-leader' &&
      !findings.some((finding) => finding.stage === stage || coversStages(finding, stage)),
  )
  return {
    findings: [...findings.map((finding) => leadWithStage(finding, stages)), ...unexplained],
    accounts,
    isProven: hasProof,
  }
}

/** A member may work through one partition's backlog before it turns to the next. */
const coversStages = ({ kind }: Finding, stage: Stage | undefined): boolean =>
  kind === 'rebalances' ||
  (kind === 'behind' && (stage === 'not-committed' || stage === 'not-fetched'))

/** A finding about the members starts with what that means for the records. */
function leadWithStage(finding: Finding, stages: readonly Finding[]): Finding {
  const [first] = stages
  const isAboutMembers = finding.kind === 'poll-timeout' || finding.kind === 'rebalances'
  if (first === undefined || !isAboutMembers) return finding
  return { ...finding, stage: first.stage!, text: `${first.text} ${finding.text}` }
}
