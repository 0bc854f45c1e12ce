/**
 * Turns the observations of `jackdaw why` into findings. It's a pure function, so recorded
 * observations test it.
 */

import { joinWords, nameBrokers, plural, rateText } from '../../base/format.ts'
import { groupBy } from '../../base/group-by.ts'
import { nearest } from '../../base/nearest.ts'
import { coordinatorPartition } from '../../protocol/names.ts'
import { withSafeAdvice } from './advice.ts'
import { type Finding, type Kind, kinds } from './cause.ts'
import { Clients, describeClient, isDefaultId, isOpen, type Refusal } from './clients.ts'
import { diagnoseCluster } from './cluster-causes.ts'
import { findExpiry } from './expiry-causes.ts'
import type { Facts, Gap } from './facts.ts'
import { findFetchCauses } from './fetch-causes.ts'
import { describeGaps, listGaps, listNames } from './gaps.ts'
import { buildGroupCase, listSubscriptions } from './group-case.ts'
import { diagnoseGroup, type GroupDiagnosis } from './group-causes.ts'
import { findListenerCauses } from './listener-causes.ts'
import { listEarlierGroups } from './offset-causes.ts'
import { findReaderCauses } from './reader-causes.ts'
import { findRefusals, type RefusalFinding } from './refusal-causes.ts'
import {
  isConnectionRefusal,
  isJoinRefusal,
  isMembershipError,
  isOldConsumer,
  isProducerRefusal,
  isTooOld,
} from './refusals.ts'
import { findRepeats } from './repeat-causes.ts'
import { findSilence, findTopicCauses, isWrittenTo } from './topic-causes.ts'
import { doubtLags } from './unconfirmed.ts'

export interface Diagnosis {
  readonly faults: readonly Finding[]
  /** The most likely one comes first. */
  readonly causes: readonly Finding[]
  readonly notes: readonly Finding[]
  /** A sentence for the case that there is no cause. */
  readonly news: string
  /** With an all-clear, a sentence that says what was checked. */
  readonly checked?: string
  readonly gaps: readonly Gap[]
  readonly limits: readonly string[]
}

export function diagnose(facts: Facts): Diagnosis {
  const clients = facts.timelines === null ? null : new Clients(facts.timelines)
  const diagnosis = drawConclusions(facts, clients)
  // An unconfirmed lag is an upper bound, so it can support an all-clear, but not a cause.
  if (diagnosis.checked !== undefined && diagnosis.causes.length === 0) return diagnosis
  const doubted = doubtLags(facts, clients)
  return doubted === null ? diagnosis : drawConclusions(doubted, clients)
}

function drawConclusions(facts: Facts, clients: Clients | null): Diagnosis {
  const allGaps = listGaps(facts)
  const gaps = allGaps.filter(({ isDetail }) => !isDetail)
  const missing = describeGaps(gaps)
  const isComplete = missing.length === 0
  const headline = `The diagnosis is incomplete. ${missing[0]}`
  const cluster = diagnoseCluster(facts)
  const { faults } = cluster
  if (facts.brokers.length === 0) {
    const causes = [...cluster.findings, ...findListenerCauses(facts.listeners, null)]
    const news = isComplete ? '' : headline
    return { faults, causes, notes: cluster.asides, news, gaps, limits: missing }
  }
  const allRefusals = (clients === null ? [] : findRefusals(facts, clients)).map((finding) =>
    mayBeStrangersTypo(finding.refusal, facts, clients!) ? { ...finding, isNote: true } : finding,
  )
  const refusals = allRefusals.filter(({ refusal }) => concernsAsked(refusal, facts, clients!))
  const cases = facts.groups.map((group) => buildGroupCase(group, facts, clients))
  // A program that has a new group ID for each run leaves empty groups behind.
  const abandoned = new Set(cases.flatMap(listEarlierGroups))
  const repeats = findRepeats(facts, clients, cases)
  const groups = cases
    .filter(
      ({ id, group }) => !repeats.former.includes(id) || group.members > 0 || id === facts.asked,
    )
    .filter(
      ({ id, group }) =>
        !abandoned.has(id) || group.members > 0 || id === facts.asked || (group.lag ?? 0n) > 0n,
    )
    .map((group) =>
      diagnoseGroup(
        group,
        refusals.some(({ refusal, isNote }) => !isNote && blocksGroup(refusal, group, clients!)),
      ),
    )
  const found = [
    ...findListenerCauses(facts.listeners, clients),
    ...findMissing(facts, clients),
    ...cluster.findings,
    ...mergeTopics(facts.topics.flatMap((topic) => findTopicCauses(topic, facts, clients))),
    ...findExpiry(facts, clients),
    ...refusals,
    ...findNoCoordinator(facts.silentGroups, facts),
    ...groups.flatMap(({ findings }) => findings),
    ...repeats.findings,
    ...findFetchCauses(facts, clients, cases),
    ...findSilence(facts, clients),
    ...findReaderCauses(facts, clients, cases),
  ]
  const causes = found.filter(({ isNote }) => !isNote)
  const strangers = allRefusals.filter((finding) => !refusals.includes(finding) && !finding.isNote)
  const findings = found
    .filter(
      (finding) => !causes.some((cause) => cause !== finding && explains(cause, finding, clients)),
    )
    .map((finding) => addLockedOutClient(finding, strangers, facts, clients))
    .map(withSafeAdvice)
    .sort((a, b) => kinds.indexOf(a.kind) - kinds.indexOf(b.kind))
  // An idle topic is worth a note only if nothing else is.
  const isIdle = ({ kind }: Finding) => kind === 'not-written'
  const notes = findings.filter(
    (finding) => finding.isNote && (!isIdle(finding) || findings.every(isIdle)),
  )
  const verdict = cluster.allowsAllClear ? summarize(facts, findings, groups, clients) : null
  const news = isComplete
    ? `${verdict ?? 'No definite problem found.'}${cluster.reservations}`
    : headline
  const isAllClear = isComplete && verdict !== null
  return {
    faults,
    causes: findings.filter(({ isNote }) => !isNote),
    notes: [...cluster.asides, ...notes],
    news,
    ...(isAllClear && { checked: describeChecks(facts) }),
    gaps,
    limits: [
      ...missing,
      ...listLimits(facts),
      ...describeGaps(allGaps.filter(({ isDetail }) => isDetail)),
    ],
  }
}

/** A producer's transactions are one cause in all the topics that it writes to. */
function mergeTopics(findings: readonly Finding[]): Finding[] {
  const keyOf = ({ kind, isNote, command, topic }: Finding) =>
    [kind, isNote, ...(command.includes('list') ? [topic] : command)].join('\n')
  return [...groupBy(findings, keyOf).values()].map(([first, ...others]) => {
    if (others.length === 0) return first!
    const topics = others.map(({ topic }) => topic!)
    const evidence = [...first!.evidence, `It also affects ${topics.join(', ')}.`]
    return { ...first!, topics: [first!.topic!, ...topics], evidence }
  })
}

function concernsAsked(
  refusal: Refusal,
  { asked, topics, groups }: Facts,
  clients: Clients,
): boolean {
  const { topic, group, clientId, error, connection } = refusal
  if (asked === null || asked === topic || asked === group) return true
  if (group !== '') return groups.some((known) => known.group.id === group)
  const ids = [asked, ...groups.map((known) => known.group.id)]
  if (isOldConsumer(refusal)) return ids.some((id) => clients.isClientOf(id, connection))
  const isOfGroup = ids.some((id) => clients.listClientIds(id).has(clientId))
  const isShown = (name: string) => topics.some((known) => known.name === name && !known.isInternal)
  if (isShown(topic)) return isOfGroup || isShown(asked) || refusal.api !== 'Fetch'
  if (topic === '') {
    const hasUsedTopic = topics.some(({ name }) => clients.hasWritten(connection, name))
    return hasUsedTopic || (error === 'NONE' && isOfGroup)
  }
  const sought = listSoughtGroups(refusal)
  const isOfOtherGroup = !isShown(asked) && sought.length > 0 && !sought.includes(asked)
  const isTypo =
    error === 'UNKNOWN_TOPIC_OR_PARTITION' &&
    !isOfOtherGroup &&
    nearest(
      topic,
      topics.map(({ name }) => name),
    ) !== null
  // Some libraries don't join their group until they can see a topic.
  const hasTriedToJoin = clients.refusals.some(
    (other) => other.group === asked && other.api === 'JoinGroup',
  )
  const isWaitingToJoin =
    groups.length === 0 && !hasTriedToJoin && isOfGroup && !isProducerRefusal(refusal)
  return isTypo || isWaitingToJoin
}

/** The groups that the refused connection has looked for or joined. */
const listSoughtGroups = ({ connection }: Refusal): string[] => [
  ...(connection?.activities ?? []).flatMap(({ kind, name }) =>
    kind === 'find-group' ? name : [],
  ),
  ...(connection?.memberships ?? []).map(({ group }) => group),
]

/** Whether a topic is missing, and nothing ties its client to the group that was asked about. */
function mayBeStrangersTypo(refusal: Refusal, facts: Facts, clients: Clients): boolean {
  const { error, topic, clientId } = refusal
  const { asked, topicNames } = facts
  const group = facts.groups.find(({ group }) => group.id === asked)
  if (group === undefined || topicNames.includes(asked!) || refusal.group !== '') return false
  if (error !== 'UNKNOWN_TOPIC_OR_PARTITION' || topicNames.includes(topic)) return false
  const { id } = group.group
  return (
    !listSoughtGroups(refusal).includes(id) &&
    !listSubscriptions({ ...group, id, clients }).includes(topic) &&
    (isDefaultId(clientId) || !clients.listClientIds(id).has(clientId))
  )
}

function blocksGroup(
  refusal: Refusal,
  { group, detail }: Facts['groups'][number],
  clients: Clients,
): boolean {
  if (isMembershipError(refusal)) return false
  if (isOldConsumer(refusal)) return clients.isClientOf(group.id, refusal.connection)
  if (refusal.group === group.id) {
    // A client that can't join, or isn't a member, doesn't hold up the members.
    const isMember = detail.members.some(({ clientId }) => clientId === refusal.clientId)
    return detail.members.length === 0 || (isMember && !isJoinRefusal(refusal))
  }
  if (refusal.group !== '' || !clients.listClientIds(group.id).has(refusal.clientId)) return false
  return (
    refusal.api.endsWith('Fetch') && (refusal.topic === '' || group.topics.includes(refusal.topic))
  )
}

const isNotProduced = (kind: Kind): boolean => kind === 'never-written' || kind === 'not-written'
const isNotConsumed = (kind: Kind): boolean => kind === 'no-member' || kind === 'no-group'
/** The name that was asked for, as opposed to one that a client uses. */
const isAskedMissing = ({ kind, topic }: Finding): boolean => kind === 'missing' && topic === null

const findRefusal = (finding: Finding): Refusal | undefined =>
  (finding as Partial<RefusalFinding>).refusal

/** Whether `symptom` follows from `cause`, and so would only distract. */
function explains(cause: Finding, symptom: Finding, clients: Clients | null): boolean {
  const { kind } = symptom
  const isSameTopic =
    symptom.topic !== null && (cause.topics ?? [cause.topic]).includes(symptom.topic)
  const error = findRefusal(symptom)
  if (error !== undefined && findRefusal(cause) === undefined) {
    const isOfGroup = cause.group !== null && cause.group === error.group
    if (isMembershipError(error))
      return isOfGroup && ['poll-timeout', 'rebalances', 'fails-on-record'].includes(cause.kind)
    if (error.error === 'OFFSET_OUT_OF_RANGE')
      return cause.kind === 'deleted' || cause.kind === 'offset-out-of-range'
  }
  const refusal = findRefusal(cause)
  if (refusal !== undefined && cause.kind !== 'throttled') {
    if (isAskedMissing(symptom)) return true
    if (kind === 'never-written') {
      return (
        refusal.group === '' &&
        (cause.kind === 'missing' ||
          isProducerRefusal(refusal) ||
          (isSameTopic && refusal.api === 'Metadata'))
      )
    }
    if (kind === 'aborted') {
      return (
        isProducerRefusal(refusal) &&
        (isSameTopic || clients!.hasWritten(refusal.connection, symptom.topic))
      )
    }
    if (kind === 'read-twice') return symptom.group === refusal.group
    if (isOldConsumer(refusal) && symptom.group !== null)
      return clients!.isClientOf(symptom.group, refusal.connection) && error === undefined
    if (kind === 'no-group') return !isProducerRefusal(refusal)
    const isOfGroup =
      symptom.group !== null &&
      (symptom.group === refusal.group ||
        clients!.listClientIds(symptom.group).has(refusal.clientId))
    return (
      isOfGroup &&
      (kind === 'no-partition'
        ? refusal.api === 'Metadata' && cause.kind === 'refused'
        : kind === 'no-member' && symptom.group === refusal.group && !isMembershipError(refusal))
    )
  }
  const isSameGroup = cause.group !== null && cause.group === symptom.group
  switch (cause.kind) {
    case 'advertised-address':
      return (
        isAskedMissing(symptom) ||
        isNotProduced(kind) ||
        isNotConsumed(kind) ||
        kind === 'no-coordinator'
      )
    case 'no-leader':
    case 'too-few-in-sync':
      // With several topics, the user has asked about more than one group's coordinator.
      if (kind === 'no-coordinator')
        return (
          cause.kind === 'no-leader' &&
          cause.topic === null &&
          cause.topics!.includes('__consumer_offsets')
        )
      return (
        isSameTopic &&
        (isNotProduced(kind) ||
          /^NOT_(ENOUGH|LEADER)|^LEADER_NOT/.test(findRefusal(symptom)?.error ?? ''))
      )
    case 'read-twice':
      return (
        isSameGroup && (kind === 'too-slow' || (symptom.isNote === true && kind !== 'rebalances'))
      )
    case 'poll-timeout':
    case 'fails-on-record':
    case 'rewound':
    case 'offset-out-of-range':
      return isSameGroup && kind === 'read-twice'
    case 'expired':
      return (
        isAskedMissing(symptom) || (isSameGroup && kind === 'expired' && symptom.isNote === true)
      )
    case 'data-lost':
      return isSameTopic && isNotProduced(kind)
    case 'disk-full':
      return isNotProduced(kind) || findRefusal(symptom)?.error === 'KAFKA_STORAGE_ERROR'
    case 'no-partition':
      return kind === 'missing' && isSameTopic
    default:
      return false
  }
}

/**
 * A client that is rejected before it names a topic or group may be the one that is missing. The
 * broker can't know, so both facts are reported together, with the link as a candidate.
 */
function addLockedOutClient(
  finding: Finding,
  strangers: readonly RefusalFinding[],
  { asked }: Facts,
  clients: Clients | null,
): Finding {
  const hasWritten = ({ clientId }: Refusal) =>
    clients!
      .list('produce')
      .some(({ topic, connection }) => topic === finding.topic && connection.clientId === clientId)
  const { kind } = finding
  const lacksConsumer = isNotConsumed(kind) || isAskedMissing(finding)
  if ((!lacksConsumer && !isNotProduced(kind)) || (finding.isNote && lacksConsumer)) return finding
  if (finding.stage === 'no-owner') return finding
  const names = [finding.topic, finding.group, asked]
  const possible = strangers.filter(({ refusal, kind }) => {
    if (kind !== 'refused' || clients!.isTiedElsewhere(refusal, names)) return false
    const id = refusal.connection?.transactionalId
    if (id && clients!.list('produce').some(({ connection }) => connection.transactionalId === id))
      return false
    if (isTooOld(refusal)) return (lacksConsumer ? isOldConsumer : isProducerRefusal)(refusal)
    if (isConnectionRefusal(refusal) || refusal.error === 'CONNECTION_CLOSED')
      return lacksConsumer ? !isProducerRefusal(refusal) : true
    return !lacksConsumer && isProducerRefusal(refusal) && (!finding.isNote || hasWritten(refusal))
  })
  const stranger = possible.find(({ refusal }) => hasWritten(refusal)) ?? possible[0]
  if (stranger === undefined) return finding
  const role = lacksConsumer ? 'consumer' : 'producer'
  const { clientId, clientHost } = stranger.refusal
  return {
    ...finding,
    kind: 'refused',
    text: `${finding.text} ${stranger.text}`,
    evidence: [
      ...stranger.evidence.slice(0, 1),
      ...possible
        .filter((other) => other !== stranger)
        .slice(0, 2)
        .map(({ text }) => `Another client: ${text}`),
    ],
    candidates: [
      {
        text: `The rejected client is the ${role} that you're missing.`,
        check: `Yours runs on ${clientHost}${clientId === '' ? '' : ` with client.id ${clientId}`}, and its log shows the error.`,
      },
      {
        text: `The two are unrelated, and your ${role} isn't running or uses another name or cluster.`,
        check: 'Its log shows no such error.',
      },
    ],
    command: stranger.command,
  }
}

function findMissing(facts: Facts, clients: Clients | null): Finding[] {
  const { asked, topics, groups, silentGroups } = facts
  const exists =
    asked === null ||
    topics.some(({ name }) => name === asked) ||
    groups.some(({ group }) => group.id === asked) ||
    silentGroups.includes(asked)
  if (exists) return []
  if (facts.otherProtocol !== undefined) {
    return [
      {
        kind: 'unsubscribed',
        topic: null,
        group: asked,
        text: `Group ${asked} reads no topics, so it has no offsets and no lag.`,
        evidence: [
          `Its protocol is ${facts.otherProtocol}, with which its members only coordinate their own work.`,
        ],
        command: ['why'],
        isNote: true,
      },
    ]
  }
  if (facts.mayLackGroups) return findNoCoordinator([asked], facts)
  if (facts.gaps?.some(({ name }) => name === asked)) return []
  const describeAll = (connections: readonly Parameters<typeof describeClient>[0][]) =>
    [...new Set(connections.map(describeClient))].join(', ')
  const askers = clients?.refusals.filter(({ topic }) => topic === asked) ?? []
  const readers = (clients?.list('resume') ?? []).filter(
    ({ name, connection }) => name === asked && isOpen(connection),
  )
  const seekers = (clients?.list('find-group') ?? []).flatMap(({ name, connection }) =>
    name === asked && isOpen(connection) ? connection : [],
  )
  if (readers.length > 0) {
    return [
      {
        kind: 'no-commits',
        topic: null,
        group: asked,
        text: `Group ${asked} doesn't exist yet, because its consumer hasn't joined it or committed an offset.`,
        evidence: [
          `${describeAll(readers.map(({ connection }) => connection))} looked up its offsets without joining, as a consumer that uses assign() does.`,
        ],
        command: ['why', readers[0]!.topic],
        isNote: true,
      },
    ]
  }
  // A name that an application uses isn't a slip of the person who asks.
  const isUsed = seekers.some(({ isUnixSocket }) => !isUnixSocket)
  const similar = isUsed ? null : facts.similar
  return [
    {
      kind: 'missing',
      topic: null,
      group: null,
      text: isUsed
        ? `Group ${asked} doesn't exist: a client has looked for it, but hasn't joined it.`
        : `No topic or group is named ${asked}${similar === null ? '' : `; did you mean ${similar}?`}`,
      evidence: [
        ...(askers.length > 0 ? [`${describeAll(askers)} requested a topic with this name.`] : []),
        ...(seekers.length > 0
          ? [
              `${describeAll(seekers)} looked for a group with this name, but hasn't joined it. Some libraries wait until their subscription matches a topic.`,
            ]
          : []),
        'A group is created when the first consumer with that group.id joins it.',
      ],
      command: similar === null ? ['topics', '--list'] : ['why', similar],
    },
  ]
}

/** Any other group that couldn't be read is a gap, because nothing is known about its members. */
function findNoCoordinator(ids: readonly string[], { topics }: Facts): Finding[] {
  const offsets = topics.find(({ name }) => name === '__consumer_offsets')?.partitions ?? []
  const orphans = ids.filter((id) =>
    offsets.some(
      ({ partition, leader }) =>
        leader === null && partition === coordinatorPartition(id, offsets.length),
    ),
  )
  if (orphans.length === 0) return []
  const isOne = orphans.length === 1
  return [
    {
      kind: 'no-coordinator',
      topic: null,
      group: isOne ? orphans[0]! : null,
      text: `The coordinator of ${isOne ? 'group' : 'groups'} ${listNames(orphans)} is unavailable, so ${isOne ? 'its' : 'their'} members can't consume.`,
      evidence: ['Its partition of __consumer_offsets has no leader.'],
      command: ['topics', '--describe', '--topic', '__consumer_offsets'],
    },
  ]
}

/** Notes that are compatible with records being consumed. Any other one leaves that open. */
const harmless: readonly Kind[] = [
  'not-written',
  'behind',
  'moving',
  'expiring',
  'expired',
  'advertised-address',
  'too-few-in-sync',
  'aborted',
  'open-transaction',
]

/** A broker that is down has taken its timeline with it. */
function describeChecks({ brokers, groups, timelines }: Facts): string {
  const ofCluster = [
    'leaders',
    'transactions',
    ...(groups.length > 0 ? ['members', 'commits', 'lag'] : []),
  ]
  const ofClients = ['errors', 'fetches', 'repeated reads']
  if (timelines === null) return `Checked: ${joinWords(ofCluster)}.`
  if (timelines.length >= brokers.length)
    return `Checked: ${joinWords([...ofCluster, ...ofClients])}.`
  const seen = nameBrokers(timelines.map(({ brokerId }) => brokerId).sort((a, b) => a - b))
  return `Checked: ${joinWords(ofCluster)}, and on ${seen} also ${joinWords(ofClients)}.`
}

/** "No problems found" needs proof for every group, and each of its clauses has its own. */
function summarize(
  facts: Facts,
  findings: readonly Finding[],
  diagnoses: readonly GroupDiagnosis[],
  clients: Clients | null,
): string | null {
  const { asked, topics, groups } = facts
  const isHeld =
    findings.some(({ kind }) => kind === 'open-transaction') &&
    diagnoses.some(({ accounts }) => accounts.some(({ stage }) => stage === 'not-readable'))
  const isProven =
    !isHeld &&
    diagnoses.every(
      ({ isProven, accounts }) => isProven && (asked === null || accounts.length > 0),
    ) &&
    findings.every(
      ({ kind, stage, leavesDoubt }) =>
        harmless.includes(kind) && stage !== 'not-fetched' && !leavesDoubt,
    )
  if (!isProven) return null
  const shown = topics.filter(({ isInternal }) => !isInternal)
  if (asked === null) {
    return `No problems found in ${plural(shown.length, 'topic')} and ${plural(groups.length, 'group')}.`
  }
  const partitions = groups.flatMap(({ detail }) => detail.partitions)
  const [topicNames, groupIds] = [
    shown.map(({ name }) => name).join(', '),
    groups.map(({ group }) => group.id).join(', '),
  ]
  const hasMarker = partitions.some(
    ({ lag, committed, end }) => lag === 0n && committed !== null && committed < (end ?? 0n),
  )
  const markers = hasMarker
    ? " The lag that Kafka's tools show is only transaction markers or aborted records."
    : ''
  if (!shown.every((topic) => isWrittenTo(topic, facts, clients))) {
    const isDone = groups.every(({ group }) => group.lag === 0n && !group.hasDeleted)
    return `No problems found: ${groupIds} ${groups.length === 1 ? 'is' : 'are'} ${isDone ? 'caught up on' : 'consuming'} ${topicNames}.${markers}`
  }
  const rate =
    partitions.reduce((sum, { written }) => sum + (written ?? 0), 0) /
    Math.max(1, shown.length === 1 ? groups.length : 1)
  return `No problems found: records are arriving in ${topicNames} and being consumed by ${groupIds}.${rate > 0 ? ` The produce rate is ${rateText(rate)}.` : ''}${markers}`
}

function listLimits({ timelines }: Facts): string[] {
  if (timelines === null) {
    return [
      "This cluster has no client timeline, so these can't be checked: failed logins, rejected and throttled requests, what consumers fetch, whether records are read twice, and why members leave. Only local Jackdaw brokers serve one, on their unix socket.",
    ]
  }
  return timelines.some(({ connections }) => connections.some(({ isComplete }) => !isComplete))
    ? [
        'Clients use more partitions than the timeline holds, so some of their requests are missing.',
      ]
    : []
}
