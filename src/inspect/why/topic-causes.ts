/** Causes in a topic's transactions and producers. */
import { groupBy } from '../../base/group-by.ts'
import { keyOf, type TopicPartition } from '../../client/topic-partition.ts'
import { describeTopicConfigs, type Finding, recordsText, secondsText, waitText } from './cause.ts'
import { type Clients, describeClient, findAppendTime, isOpen } from './clients.ts'
import { selectCandidates } from './explanation.ts'
import type { Facts, OpenTransaction, TopicFacts } from './facts.ts'
import { findSimilarName } from './similar-name.ts'
import { namesOf } from './why-lag.ts'

/** Records that are older than this do not arrive "now". */
const quietMs = 10_000
/** Most transactions are shorter. */
const transactionMs = 10_000
const longTransactionMs = 75_000
/** A healthy producer aborts now and then, but not this often in a row. */
const abortsMin = 3
const recentMs = 5 * 60_000

export function findTopicCauses(
  topic: TopicFacts,
  facts: Facts,
  clients: Clients | null,
): Finding[] {
  return [...findOpenTransactions(topic, facts, clients), ...findAborts(topic, facts, clients)]
}

const listReaders = (topic: string, clients: Clients | null) =>
  clients?.list('fetch').filter((fetch) => fetch.topic === topic && isOpen(fetch.connection)) ?? []

/** Transactions make no difference to `read_uncommitted` consumers. */
function describeIsolation(topic: string, clients: Clients | null, isUncommitted = false) {
  const readers = listReaders(topic, clients)
  const isNote =
    isUncommitted ||
    (readers.length > 0 && readers.every(({ connection }) => !connection.isReadCommitted))
  return {
    isNote,
    evidence: isNote
      ? ["The connected consumers use read_uncommitted, so they aren't affected."]
      : [],
  }
}

/** Some producers, such as Flink's, keep each transaction open for a long time on purpose. */
function isRoutine(
  { transactionalId, since, writtenAt }: OpenTransaction & { readonly since: number },
  now: number,
  clients: Clients | null,
): boolean {
  if (now - since > longTransactionMs) return false
  // Without a timeline, the producer's earlier transactions are unknown.
  if (now - writtenAt < (clients === null ? 3 * transactionMs : transactionMs)) return true
  const times = [
    ...(clients?.list('init-producer') ?? []),
    ...(clients?.list('end-transaction') ?? []),
  ]
    .flatMap(({ name, steps }) => (name === transactionalId ? steps : []))
    .map(({ lastAt }) => lastAt)
    .sort((a, b) => a - b)
  return times.length > 1 && now - since < 2 * (times.at(-1)! - times.at(-2)!)
}

function findOpenTransactions(
  { name, transactions, partitions }: TopicFacts,
  { now, groups, gaps }: Facts,
  clients: Clients | null,
): Finding[] {
  const long = transactions
    .map((transaction) => {
      const appendedAt = findAppendTime(
        clients?.traceEnd(transaction) ?? [],
        Number(transaction.firstOffset),
      )
      return {
        ...transaction,
        since: Number.isFinite(appendedAt) ? appendedAt : transaction.writtenAt,
      }
    })
    .filter(({ since }) => since < now - transactionMs)
  if (long.length === 0) return []
  const oldest = long.reduce((a, b) => (b.since < a.since ? b : a))
  const { partition, producerId, transactionalId, firstOffset, writtenAt, since, isHanging } =
    oldest
  const end = partitions.find((candidate) => candidate.partition === partition)!.end ?? firstOffset
  // Without a timeline, only a commit past the transaction reveals the isolation level.
  const offsets = groups.flatMap(({ detail }) =>
    detail.partitions.filter((at) => keyOf(at) === keyOf(oldest)),
  )
  const isPassed =
    offsets.length > 0 && offsets.every(({ committed }) => (committed ?? 0n) > firstOffset)
  const { isNote, evidence } = describeIsolation(name, clients, clients === null && isPassed)
  const producers =
    clients?.connections.filter((connection) => connection.transactionalId === transactionalId) ??
    []
  const isGone = transactionalId !== null && producers.length > 0 && !producers.some(isOpen)
  return [
    {
      topic: name,
      group: null,
      kind: 'open-transaction',
      stage: 'not-readable',
      text: `An open transaction from ${transactionalId ?? `a producer (id ${producerId})`} ${isNote ? 'would block' : 'is blocking'} read_committed consumers on ${namesOf(long.filter((other) => other.producerId === producerId))}.`,
      evidence: [
        `${waitText(end - firstOffset, '', true)} in ${name} ${partition}, starting at offset ${firstOffset}. The transaction has been open for at least ${secondsText(now - since)}, and the producer last wrote there ${secondsText(now - writtenAt)} ago.`,
        ...(isHanging
          ? [
              'Its coordinator has already ended it, but the marker is missing here, so it will never time out. It may have been committed.',
            ]
          : isGone
            ? [
                'The producer has disconnected. The broker aborts the transaction after transaction.timeout.ms.',
              ]
            : []),
        ...evidence,
      ],
      // Only a transaction that its coordinator is done with may be aborted behind its back.
      command: gaps?.some(({ subject }) => subject === 'transactional-ids')
        ? ['transactions', 'list']
        : transactionalId === null || isHanging
          ? [
              'transactions',
              'abort',
              ...listPlaceOptions(oldest),
              '--start-offset',
              `${firstOffset}`,
            ]
          : ['transactions', 'forceTerminateTransaction', '--transactionalId', transactionalId],
      isNote: isNote || (!isGone && !isHanging && isRoutine(oldest, now, clients)),
    },
  ]
}

const listPlaceOptions = ({ topic, partition }: TopicPartition) => [
  '--topic',
  topic,
  '--partition',
  String(partition),
]

function findAborts(
  { name, hasOnlyAborted }: TopicFacts,
  { now, asked }: Facts,
  clients: Clients | null,
): Finding[] {
  // Writes that were rolled back have no steps.
  const writes =
    clients?.list('produce').filter(({ topic, steps }) => topic === name && steps.length > 0) ?? []
  const writers = new Set(writes.map(({ connection }) => connection.transactionalId))
  const ended =
    clients?.list('end-transaction').filter((activity) => writers.has(activity.name)) ?? []
  const runs = [...groupBy(ended, (activity) => activity.name)].flatMap(([id, activities]) => {
    const steps = activities
      .flatMap((activity) => activity.steps)
      .sort((a, b) => a.lastAt - b.lastAt)
    const aborts = steps.slice(steps.findLastIndex(({ from, to }) => from === 1 || to === 1) + 1)
    const count = aborts.reduce((sum, step) => sum + step.count, 0)
    const isRecent = asked !== null || now - (aborts.at(-1)?.lastAt ?? 0) < recentMs
    if (count < (hasOnlyAborted ? 1 : abortsMin) || !isRecent) return []
    const own = writes.filter(({ connection }) => connection.transactionalId === id)
    const committedAt = steps.at(-aborts.length - 1)?.lastAt ?? 0
    // The aborted transactions may have been about other topics only.
    if (own.every(({ lastAt }) => lastAt <= committedAt)) return []
    const isReplaced =
      !own.some(({ connection }) => isOpen(connection)) &&
      writes.some((write) => !own.includes(write) && write.firstAt > aborts.at(-1)!.lastAt)
    if (isReplaced && !hasOnlyAborted) return []
    return {
      id,
      count,
      isAll: aborts.length === steps.length,
      connection: activities.at(-1)!.connection,
    }
  })
  const [run] = runs
  if (run === undefined && !hasOnlyAborted) return []
  const { isNote, evidence } = describeIsolation(name, clients)
  return [
    {
      topic: name,
      group: null,
      kind: 'aborted',
      stage: 'aborted',
      text:
        run === undefined
          ? `All records in ${name} belong to aborted transactions, so read_committed consumers get none of them.`
          : `${run.isAll ? 'All' : `The last ${run.count}`} transactions of producer ${run.id} were aborted, so read_committed consumers don't get their records from ${name}.`,
      evidence: [
        ...(run === undefined
          ? [
              'A producer aborts a transaction after an error, and the broker aborts one that times out.',
            ]
          : [
              `${describeClient(run.connection)} requested ${run.count} ${run.count === 1 ? 'abort' : 'aborts'} itself. Check its log for the reason.`,
            ]),
        ...evidence,
      ],
      command:
        run === undefined
          ? ['transactions', 'list']
          : ['transactions', 'describe', '--transactional-id', run.id],
      isNote,
    },
  ]
}

const listAppends = (name: string, clients: Clients | null) =>
  clients?.list('produce').filter(({ topic }) => topic === name) ?? []

const hasAppends = (name: string, clients: Clients | null): boolean =>
  listAppends(name, clients).length > 0

/** Producers choose the timestamps, so the append's time is better evidence. 0 if unknown. */
function findLastWrite({ name, partitions }: TopicFacts, clients: Clients | null): number {
  const appends = listAppends(name, clients).map(({ lastAt }) => lastAt)
  return Math.max(
    0,
    ...(appends.length > 0 ? appends : partitions.map(({ writtenAt }) => writtenAt ?? 0)),
  )
}

/** A producer that writes rarely hasn't stopped. */
function isUsualPause(name: string, pauseMs: number, clients: Clients): boolean {
  const times = listAppends(name, clients)
    .flatMap(({ steps }) => steps.map(({ lastAt }) => lastAt))
    .sort((a, b) => a - b)
  return (
    pauseMs < 2 * quietMs ||
    times.some((at, index) => pauseMs < 2 * (at - (times[index - 1] ?? at)))
  )
}

/** Fewer writes are a test or a batch, which is expected to end. */
const streamWritesMin = 10

function hasStreamStopped(name: string, pauseMs: number, clients: Clients | null): boolean {
  const steps = listAppends(name, clients).flatMap((append) => append.steps)
  const count = steps.reduce((sum, step) => sum + step.count, 0)
  return count >= streamWritesMin && !isUsualPause(name, pauseMs, clients!)
}

export const isWrittenTo = (topic: TopicFacts, { now }: Facts, clients: Clients | null): boolean =>
  Math.abs(now - findLastWrite(topic, clients)) < quietMs

/** A log whose records are all gone. Null if somebody fetched one, or if that is unknown. */
function describeEmptied(
  topic: TopicFacts,
  { now }: Facts,
  clients: Clients | null,
): Finding | null {
  const { name, partitions, retentionMs = -1 } = topic
  const fetches = clients?.list('fetch').filter((fetch) => fetch.topic === name) ?? []
  const isFetched = fetches.some(({ steps }) => steps.some(({ from, to }) => to > from))
  if (partitions.some(({ end }) => end === null) || isFetched) return null
  // A revert also empties a log, and leaves the writes before it without steps.
  if (!listAppends(name, clients).some(({ steps }) => steps.length > 0)) return null
  const count = partitions.reduce((sum, { end }) => sum + end!, 0n)
  const agoMs = now - findLastWrite(topic, clients)
  const isUnread =
    clients!.isComplete &&
    partitions.every(
      ({ partition, end }) =>
        end === 0n || clients!.traceEnd({ topic: name, partition })[0]?.offset === 0,
    )
  const signs = { isEarly: agoMs < retentionMs, isUnlimited: retentionMs < 0 }
  return {
    kind: 'deleted',
    topic: name,
    group: null,
    text: `${name} is empty: ${count === 1n ? 'its only record was' : `all of its ${recordsText(count)} were`} deleted${isUnread ? ' before any consumer fetched one' : ''}.`,
    evidence: [
      `The last write was ${secondsText(agoMs)} ago.`,
      ...(retentionMs < 0
        ? []
        : [
            `Its retention.ms is ${secondsText(retentionMs)}, counted from the records' timestamps.`,
          ]),
    ],
    candidates: selectCandidates(signs, [
      {
        requires: ['isEarly'],
        text: 'Retention deleted them because their timestamps were old, for example in seconds instead of milliseconds.',
        check:
          'Check the timestamps that the producer sets, or set message.timestamp.type=LogAppendTime.',
      },
      {
        refutedBy: ['isEarly', 'isUnlimited'],
        text: 'They were older than retention.ms.',
        check: 'Increase it.',
      },
      {
        text: 'Somebody deleted them, or retention.bytes did.',
        check: "The broker's log shows each deletion.",
      },
    ]),
    command: describeTopicConfigs(name),
    isNote: !isUnread,
  }
}

/** Unread records that vanished are a loss, unless somebody has just emptied the topic. */
const listRecentlyEmptied = (facts: Facts, clients: Clients | null): Finding[] =>
  facts.topics.flatMap((topic) => {
    const isEmptied = topic.partitions.every(({ start, end }) => start === end)
    const isRecent = facts.now - findLastWrite(topic, clients) < recentMs
    if (topic.isInternal || !isEmptied || !isRecent) return []
    const finding = describeEmptied(topic, facts, clients)
    return finding === null || finding.isNote ? [] : [{ ...finding, isNote: true }]
  })

/** Reports that nobody produces, which mostly matters to someone who passes a name. */
export function findSilence(facts: Facts, clients: Clients | null): Finding[] {
  const { asked, topics, groups, now } = facts
  if (asked === null) return listRecentlyEmptied(facts, clients)
  const shown = topics.filter(({ isInternal, name }) => !isInternal || name === asked)
  const isEmpty = ({ partitions }: TopicFacts) => partitions.every(({ end }) => end === 0n)
  return shown.flatMap((topic): Finding[] => {
    const { name, partitions } = topic
    const about = { topic: name, group: null }
    if (partitions.some(({ leader }) => leader === null)) return []
    if (isEmpty(topic)) {
      // A group may read other topics.
      if (name !== asked && !shown.every(isEmpty)) return []
      const text = `No records have ever been produced to ${name}.`
      const evidence = ['The producer may be using a different topic or cluster.']
      const similar = findSimilarName(
        name,
        facts.topicNames.filter((other) => other !== name),
      )
      const candidates = selectCandidates({ hasSimilar: similar !== null }, [
        {
          text: "The producer isn't running, or exits before it has flushed its records.",
          check: 'It must wait for each send, or flush before it exits.',
        },
        {
          text: 'The producer fails before it sends, for example on its own size limit, a serializer or a partition number.',
          check: "Check the result of each send. A broker doesn't see these errors.",
        },
        {
          requires: ['hasSimilar'],
          text: `It writes to ${similar} instead.`,
          check: 'Compare the names.',
        },
      ])
      return [
        {
          ...about,
          kind: 'never-written',
          stage: 'not-sent',
          text,
          evidence,
          candidates,
          command: ['top'],
        },
      ]
    }
    const newest = findLastWrite(topic, clients)
    if (partitions.every(({ start, end }) => start === end)) {
      const emptied = describeEmptied(topic, facts, clients)
      if (emptied !== null) return [emptied]
    }
    if (newest === 0 || newest > now - quietMs) return []
    return [
      {
        ...about,
        kind: 'not-written',
        stage: 'not-sent',
        text: hasAppends(name, clients)
          ? isUsualPause(name, now - newest, clients!)
            ? `Nothing has been produced to ${name} for ${secondsText(now - newest)}.`
            : `Nothing is being produced to ${name}: the last write was ${secondsText(now - newest)} ago.`
          : clients === null
            ? `The newest record in ${name} has a timestamp from ${secondsText(now - newest)} ago.`
            : `Nothing is being produced to ${name}: the newest record is ${secondsText(now - newest)} old.`,
        evidence: groups.some(({ detail }) =>
          detail.partitions.some(({ committed }) => committed !== null),
        )
          ? []
          : [
              'In most libraries, a consumer without a committed offset starts at the end and skips older records.',
            ],
        command: ['find', name, '--limit', '1'],
        leavesDoubt: hasStreamStopped(name, now - newest, clients),
        isNote: true,
      },
    ]
  })
}
