/** Concludes from the facts why no records arrive. The most likely cause comes first. */

import { countText, plural, rateText, timeText } from '../../base/format.ts'
import { keyOf, type TopicPartition } from '../../client/topic-partition.ts'
import { lastDeparture, returningClient } from '../groups/churn.ts'
import type { GroupDetail, GroupPartitionView, GroupView } from '../types.ts'
import { alterTopic, type Cause, kinds, roundedMs } from './cause.ts'
import type { Facts, GroupFacts, TopicFacts } from './facts.ts'
import { refusalCauses } from './refusal-causes.ts'
import { shareCauses } from './share-causes.ts'
import { churnText, type LagReason, lagReasons, namesOf } from './why-lag.ts'

/** Records that are older than this do not arrive "now". */
const quietMs = 10_000
/** Most transactions are shorter. */
const transactionMs = 10_000
/** After this time at one offset, a partition with unread records stands still. */
const standsMs = 30_000
/** A program that fails and starts again is back within this time. */
const goneMs = 90_000
/** Clients need some time from the assignment to the first fetch. */
const firstFetchMs = 2000

export function causesOf(facts: Facts): Cause[] {
  const found = [
    ...missing(facts),
    ...facts.topics.flatMap((topic) => topicCauses(topic, facts)),
    ...fullDisks(facts),
    ...refusalCauses(facts),
    ...facts.silentGroups.map(
      (group): Cause => ({
        kind: 'no-coordinator',
        topic: null,
        group,
        text: `The coordinator of group ${group} is unavailable, so its members can't consume.`,
        evidence: [],
        command: ['topics', '--describe', '--topic', '__consumer_offsets'],
      }),
    ),
    ...facts.groups.flatMap((group) => groupCauses(group, facts)),
  ]
  found.push(...quiet(facts, found.length > 0))
  const rank = ({ kind }: Cause) => kinds.indexOf(kind)
  return found.sort((a, b) => rank(a) - rank(b))
}

function missing({ asked, similar, topics, groups, silentGroups, refusals }: Facts): Cause[] {
  const isThere =
    asked === null ||
    topics.some(({ name }) => name === asked) ||
    groups.some(({ group }) => group.id === asked) ||
    silentGroups.includes(asked)
  if (isThere) return []
  const clients = refusals.filter(({ topic }) => topic === asked).map(({ clientId }) => clientId)
  return [
    {
      kind: 'missing',
      topic: null,
      group: null,
      text: `No topic or group is named ${asked}${similar === null ? '' : `; did you mean ${similar}?`}`,
      evidence: [
        ...(clients.length > 0
          ? [`${[...new Set(clients)].join(', ')} requested a topic with this name.`]
          : []),
        'A group is created when the first consumer with that group.id joins it.',
      ],
      command: similar === null ? ['topics', '--list'] : ['why', similar],
    },
  ]
}

function topicCauses(topic: TopicFacts, { brokers, now }: Facts): Cause[] {
  const { name, partitions, inSyncMin, transactions } = topic
  const about = { topic: name, group: null }
  const at = (some: TopicFacts['partitions']) =>
    namesOf(some.map(({ partition }) => ({ topic: name, partition })))
  const stopped = brokers.filter(({ isRunning }) => !isRunning).map(({ id }) => id)
  const isDown = (id: number) => stopped.includes(id) || !brokers.some((each) => each.id === id)
  const downOf = (some: TopicFacts['partitions']) =>
    [...new Set(some.flatMap(({ replicas }) => replicas.filter(isDown)))].sort((a, b) => a - b)
  const mend = (down: readonly number[]) =>
    down.length > 0 ? ['start', ...down.map(String)] : ['topics', '--describe', '--topic', name]
  const stoppedText = (down: readonly number[]) =>
    down.length === 0
      ? []
      : [
          `Broker ${down.join(' and ')}, which ${down.length === 1 ? 'has' : 'have'} a replica, ${down.length === 1 ? 'is' : 'are'} not running.`,
        ]
  const causes: Cause[] = []
  const leaderless = partitions.filter(({ leader }) => leader === null)
  if (leaderless.length > 0) {
    const down = downOf(leaderless)
    causes.push({
      ...about,
      kind: 'no-leader',
      text: `${at(leaderless)} ${leaderless.length === 1 ? 'has' : 'have'} no leader, so clients can't produce or consume there.`,
      evidence: stoppedText(down),
      command: mend(down),
    })
  }
  const few = partitions.filter(({ leader, isr }) => leader !== null && isr.length < inSyncMin)
  if (few.length > 0) {
    const [first] = few
    const down = downOf(few)
    const isImpossible = first!.replicas.length < inSyncMin
    causes.push({
      ...about,
      kind: 'too-few-in-sync',
      text: `${at(few)} ${few.length === 1 ? 'has' : 'have'} too few in-sync replicas, so writes with acks=all are rejected.`,
      evidence: [
        `${first!.isr.length} of ${first!.replicas.length} replicas ${first!.isr.length === 1 ? 'is' : 'are'} in sync, and min.insync.replicas is ${inSyncMin}.`,
        ...stoppedText(down),
      ],
      command: isImpossible
        ? alterTopic(name, `min.insync.replicas=${first!.replicas.length}`)
        : mend(down),
    })
  }
  const long = transactions.filter(({ writtenAt }) => writtenAt < now - transactionMs)
  if (long.length > 0) {
    const oldest = long.reduce((a, b) => (b.writtenAt < a.writtenAt ? b : a))
    const { partition, producerId, transactionalId, firstOffset, writtenAt } = oldest
    const who = transactionalId ?? `a producer (id ${producerId})`
    const { end } = partitions.find((each) => each.partition === partition)!
    causes.push({
      ...about,
      kind: 'open-transaction',
      text: `An open transaction from ${who} is blocking read_committed consumers on ${namesOf(long)}.`,
      evidence: [
        `${waitText((end ?? firstOffset) - firstOffset)} in ${name} ${partition}, starting at offset ${firstOffset}. The producer last wrote there ${timeText(roundedMs(now - writtenAt))} ago.`,
      ],
      command:
        transactionalId === null
          ? ['transactions', 'abort', ...placeOptions(oldest), '--start-offset', `${firstOffset}`]
          : ['transactions', 'forceTerminateTransaction', '--transactionalId', transactionalId],
    })
  }
  return causes
}

const fullDisks = ({ brokers }: Facts): Cause[] =>
  brokers
    .filter(({ fullDirectories }) => fullDirectories.length > 0)
    .map(({ id, fullDirectories }) => ({
      kind: 'disk-full',
      topic: null,
      group: null,
      text: `The disk of broker ${id} is full or has failed, so the broker is rejecting writes.`,
      evidence: [`Its data is in ${fullDirectories.join(', ')}.`],
      command: ['log-dirs', '--describe', '--broker-list', String(id)],
    }))

function groupCauses(facts: GroupFacts, all: Facts): Cause[] {
  const { group, detail } = facts
  const { now, asked, topics } = all
  const { members } = detail
  const about = { topic: null, group: group.id }
  const causes: Cause[] = []
  // Other brokers than Jackdaw's keep no history.
  const history =
    facts.events.length > 0
      ? ['consumer-groups', '--history', '--group', group.id]
      : isOfConsumers(group)
        ? ['consumer-groups', '--describe', '--group', group.id, '--members']
        : ['lag', group.id, '--members']
  const named = (text: string) =>
    text.startsWith('It ')
      ? `Group ${group.id}${text.slice('It'.length)}`
      : `Group ${group.id}: ${text[0]!.toLowerCase()}${text.slice(1)}`
  if (group.state === 'NotReady') {
    const text = named(lagReasons(group, detail)[0]!.text)
    const evidence = ["Check the application's log for the name of the topic."]
    return [{ ...about, kind: 'no-partition', text, evidence, command: ['topics', '--describe'] }]
  }
  const isShared = group.type === 'share'
  if (isShared) causes.push(...shareCauses(facts, all))

  const skipped = skippedBy(facts, all)
  const held = detail.partitions.filter(({ memberId }) => memberId !== null)
  if (skipped.length > 0 && held.every(({ committed }) => committed === null)) {
    causes.push({
      ...about,
      kind: 'started-at-end',
      text: `Group ${group.id} started at the end of ${namesOf(skipped)} and skipped the ${recordsOf(skipped)} already there.`,
      evidence: [startEvidence(group)],
      command: resetToEarliest(group, skipped[0]!.topic),
    })
  } else if (asked !== null && hasOnlyOlder(facts, all)) {
    causes.push({
      ...about,
      kind: 'started-at-end',
      text: `Nothing has been produced since group ${group.id} started. If it started at the end, it skipped the ${recordsOf(held)} already there.`,
      evidence: [startEvidence(group)],
      command: resetToEarliest(group, held[0]!.topic),
    })
  }

  const { view, rest } = without(skipped, facts)
  const waiting = rest.partitions.filter(({ lag }) => lag !== null && lag > 0n)
  const stableOf = ({ topic, partition }: TopicPartition) =>
    topics.find(({ name }) => name === topic)?.partitions.find((p) => p.partition === partition)
      ?.stable ?? null
  const isHeldBack = waiting.length > 0 && waiting.every((at) => at.committed === stableOf(at))
  // The cause of the topic says what there is to say.
  if (isHeldBack && topics.some(({ transactions }) => transactions.length > 0)) return causes

  const reasons = lagReasons(view, rest)
  const has = (kind: LagReason['kind']) => reasons.some((each) => each.kind === kind)
  const textsOf = (...wanted: LagReason['kind'][]) =>
    reasons.filter(({ kind }) => wanted.includes(kind)).map(({ text }) => text)
  const { churn } = detail

  // A member that reads several partitions may leave one of them for a while.
  const standsLongMs = rest.partitions.some(({ read }) => (read ?? 0) > 0) ? 4 * standsMs : standsMs
  const standing = waiting.filter((at) => {
    const since = facts.standsSince.get(keyOf(at)) ?? facts.readsSince
    const isWaiting = (at.timeLagMs ?? standsLongMs) >= standsLongMs
    return since !== null && since < now - standsLongMs && isWaiting && (at.read ?? 0) === 0
  })
  const [first] = standing.length > 0 ? standing : waiting
  const standsSince = first && (facts.standsSince.get(keyOf(first)) ?? facts.readsSince)
  const last = lastDeparture(facts.events)
  const isGone = members.length === 0 && (last === undefined || last.at < now - goneMs)
  const returning =
    standsSince == null || isGone || isShared ? null : returningClient(facts.events, standsSince)
  const isHeld = members.length > 0 && churn === null
  const isStuck = returning !== null || (isHeld && (has('stuck') || standing.length > 0))
  if (first !== undefined && isStuck && isShared) {
    // Where the brokers name the records, `shareCauses` has done so.
    if (!causes.some(({ kind }) => kind === 'fails-on-record')) {
      causes.push({
        ...about,
        kind: 'stuck',
        text: `Group ${group.id} isn't acknowledging records in ${first.topic} ${first.partition}: its consumers are stuck or slow.`,
        evidence: [`${waitText(first.lag)}.`, ...(detail.deliveries?.missing ?? [])],
        command: detail.deliveries?.isKnown ? ['deliveries', group.id] : history,
      })
    }
  } else if (first !== undefined && isStuck) {
    const offset = first.committed ?? first.start ?? 0n
    const sinceText = standsSince == null ? '' : ` for ${timeText(roundedMs(now - standsSince))}`
    const member = first.clientId ?? members[0]?.clientId
    causes.push({
      ...about,
      kind: 'fails-on-record',
      text: `Group ${group.id} is stuck at offset ${offset} of ${first.topic} ${first.partition}: its handler keeps failing on this record, or hangs.`,
      evidence: [
        returning === null
          ? `${member} owns the partition but hasn't committed a new offset${sinceText}. ${waitText(first.lag)}.`
          : `${returning} keeps leaving and rejoining the group, and hasn't committed a new offset${sinceText}. ${waitText(first.lag)}.`,
        "Check the consumer's log for the error. This command prints the record:",
      ],
      command: [
        'consume',
        first.topic,
        ...['--partition', String(first.partition), '--offset', String(offset)],
        ...['--max-messages', '1'],
      ],
    })
  } else if (churn !== null) {
    causes.push({
      ...about,
      kind: 'rebalances',
      text: named(churnText(churn)),
      evidence: [
        ...(churn.removedBecause === null
          ? []
          : [`The broker removed a member: ${churn.removedBecause}.`]),
        ...textsOf('stuck', 'too-slow', 'catches-up'),
      ],
      command: history,
    })
  } else if (!isShared && members.length > 0 && (has('rebalancing') || isDistributing(group))) {
    causes.push({
      ...about,
      kind: 'rebalances',
      text: named('It is rebalancing.'),
      evidence: ['Consumption resumes once every member has rejoined or timed out.'],
      command: history,
    })
  }

  if (
    !isStuck &&
    churn === null &&
    (has('no-members') || (members.length === 0 && asked !== null))
  ) {
    const others = [...all.groups.map((each) => each.group), ...(all.otherGroups ?? [])].filter(
      (other) =>
        other.id !== group.id &&
        other.members > 0 &&
        other.topics.some((name) => group.topics.includes(name)),
    )
    causes.push({
      ...about,
      kind: 'no-member',
      text: `Group ${group.id} has no active members.`,
      evidence: [
        ...(view.lag === null || view.lag === 0n
          ? []
          : [`${waitText(view.lag, ` in ${group.topics.join(', ')}`)}.`]),
        ...(last === undefined
          ? []
          : [`The last member, ${last.name}, left ${timeText(roundedMs(now - last.at))} ago.`]),
        ...(others.length === 0
          ? []
          : [
              `Other active groups consume the same topics: ${others.map(({ id }) => id).join(', ')}.`,
            ]),
      ],
      command: history,
    })
  }

  const idle = members.filter(({ assigned }) => assigned.length === 0)
  const busy = members.filter(({ assigned }) => assigned.length > 0)
  if (asked !== null && idle.length > 0 && !isDistributing(group) && churn === null) {
    const [topic = ''] = group.topics
    causes.push({
      ...about,
      kind: 'no-partition',
      text:
        busy.length === 0
          ? `The members of group ${group.id} have no partitions assigned: the topic they subscribe to doesn't exist${isShared ? ', or they are waiting for their second heartbeat' : ''}.`
          : `No partitions are assigned to ${idle.map(({ clientId }) => clientId).join(', ')}: other members of group ${group.id} own them all.`,
      evidence: busy.map(
        ({ clientId, host, assigned }) => `${clientId} on ${host} owns ${namesOf(assigned)}.`,
      ),
      command:
        busy.length === 0
          ? ['topics', '--list']
          : ['topics', '--alter', '--topic', topic, '--partitions', String(members.length)],
    })
  }

  if (churn === null && !isStuck && has('too-slow')) {
    const [text, ...more] = textsOf('too-slow')
    causes.push({
      ...about,
      kind: 'too-slow',
      text: named(text!),
      evidence: [...more, ...textsOf('skewed', 'idle-members')],
      command: ['consumer-groups', '--describe', '--group', group.id, '--watch'],
    })
  }
  if (churn === null && has('catches-up') && (view.drainedInMs ?? Infinity) > transactionMs) {
    causes.push({
      ...about,
      kind: 'behind',
      text: named(textsOf('catches-up')[0]!),
      evidence: ['New records are delivered after the backlog.', ...textsOf('skewed')],
      command: ['consumer-groups', '--describe', '--group', group.id, '--watch'],
    })
  }
  if (has('deleted')) {
    const [text] = textsOf('deleted')
    causes.push({
      ...about,
      kind: 'deleted',
      text: named(text!),
      evidence: [
        "Those records can't be recovered. Increase retention.ms to give the group more time.",
      ],
      command: ['configs', '--describe', '--all', '--topic', group.topics[0] ?? ''],
    })
  }
  return causes
}

const waitText = (count: bigint | null, of = ''): string =>
  count === 1n ? `1 record${of} is waiting` : `${countText(count)} records${of} are waiting`

const isDistributing = ({ state }: GroupView) =>
  ['PreparingRebalance', 'CompletingRebalance', 'Assigning'].includes(state)

/**
 * The partitions that the group reads from their end, with only older records. Without a history,
 * partitions without new records count as read from the end.
 */
function skippedBy({ detail, readsSince }: GroupFacts, all: Facts): GroupPartitionView[] {
  return detail.partitions.filter((at) => {
    const { memberId, committed, start, end, written } = at
    if (memberId === null || committed !== null || (end ?? 0n) <= (start ?? 0n)) return false
    const time = writtenAt(all, at)
    if (readsSince === null || time === null) return (written ?? 0) === 0
    return time < readsSince + firstFetchMs
  })
}

const isOfConsumers = ({ type }: GroupView) => type !== 'share' && type !== 'streams'

const startEvidence = ({ type }: GroupView) =>
  type === 'share'
    ? 'A new share group starts at the end (share.auto.offset.reset=latest). To consume the earlier records, stop its members and run:'
    : 'A group without committed offsets starts at the end (auto.offset.reset=latest). To consume the earlier records, stop its members and run:'

function recordsOf(partitions: readonly GroupPartitionView[]): string {
  const count = partitions.reduce((sum, { start, end }) => sum + (end ?? 0n) - (start ?? 0n), 0n)
  return `${countText(count)} ${count === 1n ? 'record' : 'records'}`
}

const writtenAt = ({ topics }: Facts, { topic, partition }: TopicPartition): number | null =>
  topics.find(({ name }) => name === topic)?.partitions.find((p) => p.partition === partition)
    ?.writtenAt ?? null

/** Whether a new group is at the end of partitions in which all records are older than it. */
function hasOnlyOlder({ group, detail, isNew, readsSince }: GroupFacts, all: Facts): boolean {
  const filled = detail.partitions.filter(({ start, end }) => (end ?? 0n) > (start ?? 0n))
  return (
    isNew &&
    group.lag === 0n &&
    group.members > 0 &&
    filled.length > 0 &&
    filled.every((at) => (writtenAt(all, at) ?? Infinity) < readsSince! + firstFetchMs)
  )
}

/** The group as if it had read these partitions. */
function without(
  skipped: readonly TopicPartition[],
  { group, detail }: GroupFacts,
): { view: GroupView; rest: GroupDetail } {
  if (skipped.length === 0) return { view: group, rest: detail }
  const keys = new Set(skipped.map(keyOf))
  const partitions = detail.partitions.map((each) =>
    keys.has(keyOf(each)) ? { ...each, lag: 0n } : each,
  )
  const lag = partitions.reduce((sum, each) => sum + (each.lag ?? 0n), 0n)
  return { view: { ...group, lag }, rest: { ...detail, partitions } }
}

/** If somebody asks for a topic or a group, and nothing new is written, that is the answer. */
function quiet({ asked, topics, groups, now }: Facts, isExplained: boolean): Cause[] {
  if (asked === null) return []
  const shown = topics.filter(({ isInternal, name }) => !isInternal || name === asked)
  const isEmpty = ({ partitions }: TopicFacts) => partitions.every(({ end }) => end === 0n)
  const causes = shown.flatMap((topic): Cause[] => {
    const { name, partitions } = topic
    const about = { topic: name, group: null }
    if (partitions.some(({ leader }) => leader === null)) return []
    const check = ['find', name, '--limit', '1']
    if (isEmpty(topic)) {
      // A group may read other topics.
      if (name !== asked && !shown.every(isEmpty)) return []
      return [
        {
          ...about,
          kind: 'never-written',
          text: `No records have ever been produced to ${name}.`,
          evidence: ['The producer may be using a different topic or cluster.'],
          command: ['top'],
        },
      ]
    }
    const newest = Math.max(...partitions.map(({ writtenAt }) => writtenAt ?? 0))
    if (isExplained || newest === 0 || newest > now - quietMs) return []
    return [
      {
        ...about,
        kind: 'not-written',
        text: `Nothing is being produced to ${name}: the newest record is ${timeText(roundedMs(now - newest))} old.`,
        evidence: [
          'By default, a consumer without a committed offset starts at the end and skips older records.',
        ],
        command: check,
      },
    ]
  })
  const isTopic = topics.some(({ name }) => name === asked)
  if (isTopic && groups.length === 0) {
    causes.push({
      kind: 'no-group',
      topic: asked,
      group: null,
      text: `No consumer group is consuming ${asked}.`,
      evidence: ["Brokers don't track consumers that have no group.id."],
      command: ['consumer-groups', '--list'],
    })
  }
  return causes
}

const placeOptions = ({ topic, partition }: TopicPartition) => [
  '--topic',
  topic,
  '--partition',
  String(partition),
]

const resetToEarliest = (group: GroupView, topic: string): string[] => [
  isOfConsumers(group) ? 'consumer-groups' : `${group.type}-groups`,
  ...['--reset-offsets', '--group', group.id],
  ...[group.type === 'streams' ? '--input-topic' : '--topic', topic, '--to-earliest', '--execute'],
]

/** One sentence if there is no cause. */
export function goodNews({ asked, topics, groups }: Facts): string {
  const shown = topics.filter(({ isInternal }) => !isInternal)
  if (asked === null) {
    return `No problems found in ${plural(shown.length, 'topic')} and ${plural(groups.length, 'group')}.`
  }
  const written = groups.flatMap(({ detail }) => detail.partitions.map((each) => each.written ?? 0))
  const rate = written.reduce((sum, each) => sum + each, 0)
  const names = groups.map(({ group }) => group.id).join(', ')
  const rates = rate > 0 ? ` The produce rate is ${rateText(rate)}.` : ''
  return `No problems found: records are arriving in ${shown.map(({ name }) => name).join(', ')} and being consumed by ${names}.${rates}`
}
