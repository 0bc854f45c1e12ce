/** Records and committed offsets that have expired, or are about to. */
import { describeDeleted, describeDue, describeKept, type Expiry, formatMoment } from '../expiry.ts'
import { describeTopicConfigs, type Finding, secondsText } from './cause.ts'
import type { Clients } from './clients.ts'
import type { Facts } from './facts.ts'

const hourMs = 3_600_000

/** Retention goes by the records' timestamps. Empty unless records go sooner than it promises. */
export function describeEarlyDeletion(
  name: string,
  { topics, now }: Facts,
  clients: Clients | null,
): string[] {
  const {
    partitions = [],
    retentionMs = -1,
    isCompacted,
  } = topics.find((topic) => topic.name === name) ?? {}
  if (clients === null || retentionMs < 0 || isCompacted) return []
  const fix =
    'Check the timestamps that the producer sets, for example for seconds instead of milliseconds, or set message.timestamp.type=LogAppendTime.'
  const logs = partitions.map((log) => {
    const ends = clients.traceEnd({ topic: name, partition: log.partition })
    /** The record before this offset was appended at this time or later. */
    const findEarliest = (next: bigint | null = null) =>
      ends.findLast(({ offset }) => offset < (next ?? 0n))?.at ?? Number.NEGATIVE_INFINITY
    return { ...log, lastAt: findEarliest(log.end), deletedAt: findEarliest(log.start) }
  })
  const old = logs.find(
    ({ writtenAt, lastAt }) => writtenAt !== null && lastAt - writtenAt > retentionMs + hourMs,
  )
  if (old !== undefined) {
    return [
      `The latest timestamp in ${name} ${old.partition} is ${formatMoment(old.writtenAt!)}, so its newest record was already older than retention.ms when it was written. ${fix}`,
    ]
  }
  if (!logs.some(({ writtenAt, deletedAt }) => writtenAt === null && now - deletedAt < retentionMs))
    return []
  return [
    `Records of ${name} were deleted less than retention.ms (${secondsText(retentionMs)}) after they were written. Old timestamps, retention.bytes or a request to delete them can do that. ${fix}`,
  ]
}

export function findExpiry(facts: Facts, clients: Clients | null): Finding[] {
  const { expiry, asked, topics, groups, mayLackGroups } = facts
  if (expiry === undefined) return []
  if (asked === null) return [...findDue(expiry), ...findKept(expiry, () => true)]
  const isShown = (name: string) =>
    topics.some((topic) => topic.name === name && (!topic.isInternal || name === asked))
  const isListed = (id: string) => groups.some(({ group }) => group.id === id)
  return [
    ...findDue(expiry),
    ...findKept(expiry, isShown),
    ...expiry.offsets
      .filter(({ group, topics }) => group === asked || topics.includes(asked))
      .map((expired): Finding => {
        const isGone = expired.group === asked && !isListed(asked) && !mayLackGroups
        const outcome = isGone ? ', and the group no longer exists' : ''
        return { ...describeExpired(expired, outcome), isNote: !isGone || isShown(asked) }
      }),
    ...expiry.records
      .filter(({ topic }) => isShown(topic))
      .map(
        (deleted): Finding => ({
          kind: 'expired',
          topic: deleted.topic,
          group: null,
          text: `Retention ${describeDeleted(deleted)}.`,
          evidence: [
            ...describeEarlyDeletion(deleted.topic, facts, clients),
            `To keep the topic's records from now on, set ${deleted.configs.map((name) => `${name}=-1`).join(' and ')}.`,
          ],
          command: describeTopicConfigs(deleted.topic),
          isNote: true,
        }),
      ),
  ]
}

/** `outcome` continues the first sentence. */
export const describeExpired = (
  { group, at, reason }: Expiry['offsets'][number],
  outcome: string,
): Finding => ({
  kind: 'expired',
  topic: null,
  group,
  text: `Committed offsets of group ${group} expired at ${formatMoment(at)}${outcome}.`,
  evidence: [
    `${reason}.`,
    'A consumer without a committed offset starts where auto.offset.reset says, by default at the end.',
  ],
  command: ['consumer-groups', '--describe', '--history', '--group', group],
})

function findDue({ due }: Expiry): Finding[] {
  if (due === null) return []
  return [
    {
      kind: 'expiring',
      topic: null,
      group: null,
      text: `After a break, ${describeDue(due)}.`,
      evidence: ['This command shows how to keep everything:'],
      command: ['status'],
      isNote: true,
    },
  ]
}

function findKept({ kept }: Expiry, isShown: (topic: string) => boolean): Finding[] {
  if (!kept?.topics.some(isShown)) return []
  return [
    {
      kind: 'expiring',
      topic: null,
      group: null,
      text: `${describeKept(kept)}.`,
      evidence: ['This command shows how to let them expire:'],
      command: ['status'],
      isNote: true,
    },
  ]
}
