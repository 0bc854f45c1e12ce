/** The causes that only a share group has: records that come back, are held, or were given up. */

import { plural } from '../../base/format.ts'
import { keyOf } from '../../client/topic-partition.ts'
import { reasonText, workerText } from '../groups/deliveries.ts'
import type { GroupPartitionView } from '../types.ts'
import { type Finding, recordsText, secondsText, timesText, waitText } from './cause.ts'
import { selectCandidates } from './explanation.ts'
import { findLog } from './facts.ts'
import { countRecords, findOffset, type GroupCase, type PartitionCase } from './group-case.ts'
import { startNoteMs } from './offset-causes.ts'
import { type LagReason, lagReasons } from './why-lag.ts'

/** If somebody asks for everything, older given-up records do not matter. */
const recentMs = 5 * 60_000
/** From this delivery on, a record counts as failing. */
const failingCount = 3
/** Clients need some time from the assignment to the first fetch. */
const firstFetchMs = 2000
const backlogMs = 10_000

function listCandidates({ detail: { deliveries } }: Pick<GroupCase, 'detail'>) {
  const signs = {
    isIdle: deliveries?.isKnown === true && deliveries.inFlight.length === 0,
    isFirstDelivery:
      deliveries?.isKnown === true &&
      deliveries.inFlight.every(({ deliveryCount }) => deliveryCount <= 1),
  }
  return selectCandidates(signs, [
    {
      refutedBy: ['isIdle', 'isFirstDelivery'],
      text: 'The handler fails and releases the records.',
      check: 'Their delivery counts rise, and its log shows errors.',
    },
    {
      refutedBy: ['isIdle'],
      text: "The handler hangs, doesn't acknowledge, or takes longer than the lock lasts.",
      check:
        'The same member holds the records until their locks expire. Compare the time for a whole batch with share.record.lock.duration.ms.',
    },
    {
      requires: ['isIdle'],
      text: "The members aren't polling, or each poll fails.",
      check: 'Their logs or a thread dump show why.',
    },
  ])
}

export function findShareCauses(group: GroupCase): Finding[] {
  const findings = findDeliveryCauses(group)
  const isExplained = findings.some(({ kind, isNote }) => kind === 'fails-on-record' && !isNote)
  return [
    ...findings,
    ...checkDeadLetterTopic(group),
    ...findShareStart(group),
    ...(isExplained ? [] : findSharePace(group)),
  ]
}

/** Writing a dead letter takes a moment. */
const deadLetterMs = 5000

/** The topic has had fewer records than the group has archived, whoever else writes to it. */
function findMissingDeadLetters(group: GroupCase): Finding[] {
  const { id, about, detail, deadLetterTopic, deadLetterCount } = group
  if (
    deadLetterTopic === undefined ||
    deadLetterCount === undefined ||
    detail.deliveries === undefined
  )
    return []
  const { name } = deadLetterTopic
  const finding = { ...about, kind: 'no-dead-letters' } as const
  if (deadLetterCount === null) {
    const text = `A partition of ${name}, the dead-letter topic of group ${id}, is unavailable.`
    const evidence = ['Records that are archived in the meantime may get no dead letter.']
    return [{ ...finding, text, evidence, command: ['why', name] }]
  }
  const { givenUp, givenUpCount } = detail.deliveries
  const fresh = givenUp.reduce(
    (sum, { agoMs, count }) => sum + (agoMs < deadLetterMs ? count : 0),
    0,
  )
  const missing = givenUpCount - fresh - deadLetterCount
  if (missing <= 0) return []
  const mayBePending = countPending(group) > 0
  return [
    {
      ...finding,
      text: `At least ${recordsText(missing)} that group ${id} has archived ${missing === 1 ? 'has' : 'have'} no dead letter in ${name}${mayBePending ? ' yet' : ''}.`,
      evidence: [
        mayBePending
          ? 'Pending dead letters are written when a member next fetches. Until then, their records count as lag.'
          : "The broker drops a dead letter that it can't write, and writes none for records that were archived before the topic was configured.",
      ],
      command: ['share-groups', 'archived', id],
      isNote: mayBePending || (givenUp[0]?.agoMs ?? Infinity) > recentMs,
    },
  ]
}

/** Archived records that a group without members hasn't moved past. */
export const countPending = ({
  detail,
  evidence,
  deadLetterTopic,
  deadLetterCount,
}: GroupCase): number =>
  detail.members.length > 0 ||
  deadLetterTopic === undefined ||
  (deadLetterCount ?? 0) >= (detail.deliveries?.givenUpCount ?? 0)
    ? 0
    : (detail.deliveries?.givenUp ?? [])
        .filter((range) =>
          evidence.some(
            (at) =>
              keyOf(at) === keyOf(range) && at.waiting > 0 && range.offset >= (at.committed ?? 0n),
          ),
        )
        .reduce((sum, { count }) => sum + count, 0)

function checkDeadLetterTopic(group: GroupCase): Finding[] {
  const { id, about, deadLetterTopic } = group
  if (deadLetterTopic?.fault == null) return findMissingDeadLetters(group)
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
  const reasons = lagReasons(group, detail)
  const isLong = isHeld && reasons.some(({ kind }) => kind === 'held')
  if ((isLong || isFailing) && inFlight.length > 0 && group.members > 0) {
    const { deliveryCount, lockLeftMs } = inFlight[0]!
    // Work that is within its first lock is what a queue is for.
    const isNote = deliveryCount <= 1 && !(isLong && partitions.some(({ isAtLimit }) => isAtLimit))
    causes.push({
      ...about,
      kind: 'fails-on-record',
      stage: 'not-committed',
      text: `Group ${group.id} has records that were delivered ${timesText(deliveryCount)} and aren't acknowledged${isNote ? ' yet' : ''}.`,
      evidence: [
        ...reasons
          .filter(({ kind }) => kind === 'held' || kind === 'redelivered')
          .map(({ text }) => text),
        ...(isNote && lockLeftMs !== null
          ? [`The lock lasts for another ${secondsText(lockLeftMs)}.`]
          : []),
      ],
      candidates: isNote ? [] : listCandidates({ detail }),
      command: ['share-groups', 'deliveries', group.id],
      isNote,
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
  const reasons = lagReasons(group, detail, `Group ${id}`)
  const listTexts = (kind: LagReason['kind']) =>
    reasons.filter((reason) => reason.kind === kind).map(({ text }) => text)
  const command = ['lag', id, '--watch']
  const waiting = detail.partitions.find(({ lag }) => (lag ?? 0n) > 0n)
  const { inFlight = [], acquiredCount = 0, isKnown = false } = detail.deliveries ?? {}
  // Between two long jobs, the rates say nothing.
  if (isKnown && (group.lag ?? 0n) <= acquiredCount) return []
  if (waiting !== undefined && listTexts('stuck').length > 0) {
    if (inFlight.some(({ deliveryCount, heldMs }) => deliveryCount <= 1 && heldMs !== null))
      return []
    return [
      {
        ...about,
        kind: 'stuck',
        stage: isKnown && inFlight.length === 0 ? 'not-fetched' : 'not-committed',
        text: `Group ${id} hasn't acknowledged any records in ${waiting.topic} ${waiting.partition} recently.`,
        evidence: [`${waitText(waiting.lag!, '', true)}.`, ...(detail.deliveries?.missing ?? [])],
        candidates: listCandidates({ detail }),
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
        stage: 'behind',
        text: slow,
        evidence: advice,
        command,
        isNote,
      },
    ]
  }
  const [catchesUp] = listTexts('catches-up')
  if (catchesUp === undefined || (group.drainedInMs ?? Infinity) <= backlogMs) return []
  const evidence = ['New records are delivered after the backlog.']
  return [
    {
      ...about,
      kind: 'behind',
      stage: 'behind',
      text: catchesUp,
      evidence,
      command,
      isNote: true,
    },
  ]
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
  clients,
  shareOffsetReset = 'latest',
}: GroupCase): Finding[] {
  if (shareOffsetReset !== 'latest' || facts.unanswered?.includes('DescribeConfigs')) return []
  const filled = evidence.filter((at) => countRecords(at, at.end ?? 0n) > 0n)
  const isOlder = ({ topic, partition }: GroupPartitionView) => {
    const log = findLog(facts, { topic, partition })
    return (log?.writtenAt ?? Infinity) < readsSince! + firstFetchMs
  }
  if (facts.asked === null || !isNew || group.members === 0) return []
  const isAtEnd = group.lag === 0n && filled.every(isOlder)
  // Once newer records arrive, only the timeline knows what was there at the start.
  const findStart = (at: PartitionCase) =>
    isAtEnd ? at.end! : BigInt(findOffset(at.ends, readsSince!) ?? 0)
  const count = filled.reduce((sum, at) => sum + countRecords(at, findStart(at)), 0n)
  const isRecent = clients !== null && facts.now - readsSince! < startNoteMs
  if (count <= 0n || (!isAtEnd && !isRecent)) return []
  return [
    {
      ...about,
      kind: 'started-at-end',
      text: `Group ${id} may have skipped the ${recordsText(count)} that ${count === 1n ? 'was' : 'were'} there when it started.`,
      evidence: [
        'By default, a new share group starts at the end (share.auto.offset.reset=latest). To consume the earlier records, stop its members and reset its offsets.',
      ],
      command: ['share-groups', '--describe', '--group', id],
      isNote: true,
    },
  ]
}
