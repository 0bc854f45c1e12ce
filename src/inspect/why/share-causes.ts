/** The causes that only a share group has: records that come back, are held, or were given up. */
import { plural } from '../../base/format.ts'
import { reasonText, workerText } from '../groups/deliveries.ts'
import type { GroupPartitionView } from '../types.ts'
import { type Candidate, type Finding, recordsText, secondsText, waitText } from './cause.ts'
import { countRecords, type GroupCase } from './group-case.ts'
import { resetToEarliest } from './offset-causes.ts'
import { type LagReason, lagReasons } from './why-lag.ts'

/** If somebody asks for everything, older given-up records do not matter. */
const recentMs = 5 * 60_000
/** From this delivery on, a record counts as failing. */
const failingCount = 3
/** Clients need some time from the assignment to the first fetch. */
const firstFetchMs = 2000
const backlogMs = 10_000

const handlerCandidates: readonly Candidate[] = [
  {
    text: 'The handler fails and releases the records.',
    check: 'Their delivery counts rise, and its log shows errors.',
  },
  {
    text: 'The handler hangs or is slow.',
    check: 'The same member holds the records until their locks expire.',
  },
]

export function findShareCauses(group: GroupCase): Finding[] {
  const findings = findDeliveryCauses(group)
  const isExplained = findings.some(({ kind }) => kind === 'fails-on-record')
  return [
    ...findings,
    ...checkDeadLetterTopic(group),
    ...findShareStart(group),
    ...(isExplained ? [] : findSharePace(group)),
  ]
}

function checkDeadLetterTopic({ id, about, deadLetterTopic }: GroupCase): Finding[] {
  if (deadLetterTopic?.fault == null) return []
  const { name, fault, fix } = deadLetterTopic
  return [
    {
      ...about,
      kind: 'no-dead-letters',
      text: `The broker can't write to ${name}, the dead-letter topic of group ${id}, because ${fault}.`,
      evidence: [
        'Records that the group rejects or fails to process are archived without a dead letter.',
      ],
      command: fix,
    },
  ]
}

function findDeliveryCauses({
  about,
  group,
  detail,
  deadLetterTopic,
  facts: { asked },
}: GroupCase): Finding[] {
  const causes: Finding[] = []
  if (detail.deliveries === undefined) return causes
  const { inFlight, partitions, givenUp, givenUpCount, deliveryCountMax } = detail.deliveries
  // In a queue, some work takes long, and some records need a second delivery.
  const isHeld = asked !== null || partitions.some(({ isAtLimit }) => isAtLimit)
  const isFailing =
    (inFlight[0]?.deliveryCount ?? 0) >= Math.min(failingCount, deliveryCountMax ?? 0)
  const evidence = lagReasons(group, detail)
    .filter(({ kind }) => (kind === 'held' && isHeld) || (kind === 'redelivered' && isFailing))
    .map(({ text }) => text)
  if (evidence.length > 0 && group.members > 0) {
    causes.push({
      ...about,
      kind: 'fails-on-record',
      text: `Group ${group.id} can't finish processing some records.`,
      evidence,
      candidates: handlerCandidates,
      command: ['share-groups', 'deliveries', group.id],
    })
  }
  const [last] = givenUp
  if (last !== undefined && (asked !== null || last.agoMs < recentMs)) {
    const worker = workerText(last)
    causes.push({
      ...about,
      kind: 'given-up',
      text: `Group ${group.id} has archived ${plural(givenUpCount, 'record')}, which won't be delivered again.`,
      evidence: [
        `The most recent, ${last.topic} ${last.partition}:${last.offset + BigInt(last.count - 1)}, was archived ${secondsText(last.agoMs)} ago: ${reasonText(last)}${worker === null ? '' : ` (${worker})`}.`,
        deadLetterTopic?.fault === null
          ? `Its dead-letter topic is ${deadLetterTopic.name}. This command prints the original records.`
          : 'This command prints the records. Add --send-to TOPIC to send them to a dead-letter topic.',
      ],
      command: ['share-groups', 'archived', group.id],
    })
  }
  return causes
}

/** A share group has no commits in the timeline, so its sampled progress is the evidence. */
function findSharePace({ id, about, group, detail, showHistory }: GroupCase): Finding[] {
  const reasons = lagReasons(group, detail)
  const listTexts = (kind: LagReason['kind']) =>
    reasons.filter((reason) => reason.kind === kind).map(({ text }) => text)
  const name = (text: string) => `Group ${id}${text.slice('It'.length)}`
  const command = ['lag', id, '--watch']
  const waiting = detail.partitions.find(({ lag }) => (lag ?? 0n) > 0n)
  if (waiting !== undefined && listTexts('stuck').length > 0) {
    return [
      {
        ...about,
        kind: 'stuck',
        text: `Group ${id} isn't acknowledging records in ${waiting.topic} ${waiting.partition}.`,
        evidence: [`${waitText(waiting.lag!)}.`, ...(detail.deliveries?.missing ?? [])],
        candidates: handlerCandidates,
        command: detail.deliveries?.isKnown ? ['share-groups', 'deliveries', id] : showHistory,
      },
    ]
  }
  const [slow, ...advice] = listTexts('too-slow')
  if (slow !== undefined) {
    const isNote = group.trend !== 'growing'
    return [
      {
        ...about,
        kind: isNote ? 'behind' : 'too-slow',
        text: name(slow),
        evidence: advice,
        command,
        isNote,
      },
    ]
  }
  const [catchesUp] = listTexts('catches-up')
  if (catchesUp === undefined || (group.drainedInMs ?? Infinity) <= backlogMs) return []
  const evidence = ['New records are delivered after the backlog.']
  return [{ ...about, kind: 'behind', text: name(catchesUp), evidence, command, isNote: true }]
}

/** A new share group at the end of older records has either consumed them or skipped them. */
function findShareStart({
  id,
  about,
  group,
  evidence,
  facts,
  isNew,
  readsSince,
}: GroupCase): Finding[] {
  const filled = evidence.filter((at) => countRecords(at, at.end ?? 0n) > 0n)
  const isOlder = ({ topic, partition }: GroupPartitionView) => {
    const log = facts.topics
      .find(({ name }) => name === topic)
      ?.partitions.find((known) => known.partition === partition)
    return (log?.writtenAt ?? Infinity) < readsSince! + firstFetchMs
  }
  const isAtEnd = isNew && group.lag === 0n && group.members > 0 && filled.length > 0
  if (facts.asked === null || !isAtEnd || !filled.every(isOlder)) return []
  const count = filled.reduce((sum, at) => sum + countRecords(at, at.end!), 0n)
  return [
    {
      ...about,
      kind: 'started-at-end',
      text: `Nothing has been produced since group ${id} started. If it started at the end, it skipped the ${recordsText(count)} already there.`,
      evidence: [
        'A new share group starts at the end (share.auto.offset.reset=latest). To consume the earlier records, stop its members and run:',
      ],
      command: resetToEarliest(group, filled[0]!.topic),
      isNote: true,
    },
  ]
}
