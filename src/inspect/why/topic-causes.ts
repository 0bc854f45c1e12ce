/** Causes in a topic's replicas, transactions and producers. */
import { groupBy } from '../../base/group-by.ts'
import { keyOf, type TopicPartition } from '../../client/topic-partition.ts'
import { alterTopic, type Finding, secondsText, waitText } from './cause.ts'
import { type Clients, describeClient, findAppendTime, isOpen } from './clients.ts'
import type { Facts, OpenTransaction, PartitionFacts, TopicFacts } from './facts.ts'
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
  return [
    ...findReplicaCauses(topic, facts),
    ...findOpenTransactions(topic, facts, clients),
    ...findAborts(topic, facts, clients),
  ]
}

function findReplicaCauses(
  { name, partitions, inSyncMin }: TopicFacts,
  { brokers, timelines }: Facts,
): Finding[] {
  const about = { topic: name, group: null }
  const describe = (some: readonly PartitionFacts[]) =>
    `${namesOf(some.map(({ partition }) => ({ topic: name, partition })))} ${some.length === 1 ? 'has' : 'have'}`
  const isDown = (id: number) => !brokers.some((broker) => broker.id === id && broker.isRunning)
  const listDown = (some: readonly PartitionFacts[]) =>
    [...new Set(some.flatMap(({ replicas }) => replicas.filter(isDown)))].sort((a, b) => a - b)
  const suggestFix = (down: readonly number[]) =>
    down.length > 0 ? ['start', ...down.map(String)] : ['topics', '--describe', '--topic', name]
  const describeDown = (down: readonly number[]) =>
    down.length === 0
      ? []
      : [
          `Broker ${down.join(' and ')}, which ${down.length === 1 ? 'has' : 'have'} a replica, ${down.length === 1 ? 'is' : 'are'} not running.`,
        ]
  const findings: Finding[] = []
  const leaderless = partitions.filter(({ leader }) => leader === null)
  if (leaderless.length > 0) {
    const down = listDown(leaderless)
    findings.push({
      ...about,
      kind: 'no-leader',
      text: `${describe(leaderless)} no leader, so clients can't produce or consume there.`,
      evidence: describeDown(down),
      command: suggestFix(down),
    })
  }
  const belowMin = partitions.filter(({ leader, isr }) => leader !== null && isr.length < inSyncMin)
  // Brokers cap min.insync.replicas at the replication factor.
  const few = belowMin.filter(({ isr, replicas }) => isr.length < replicas.length)
  if (few.length > 0) {
    const { isr, replicas } = few[0]!
    const down = listDown(few)
    findings.push({
      ...about,
      kind: 'too-few-in-sync',
      text: `${describe(few)} too few in-sync replicas, so writes with acks=all are rejected.`,
      evidence: [
        `${isr.length} of ${replicas.length} replicas ${isr.length === 1 ? 'is' : 'are'} in sync, and min.insync.replicas is ${inSyncMin}.`,
        ...describeDown(down),
      ],
      command: suggestFix(down),
    })
  } else if (belowMin.length > 0 && timelines === null) {
    findings.push({
      ...about,
      kind: 'too-few-in-sync',
      text: `${describe(belowMin)} fewer replicas than min.insync.replicas, which is ${inSyncMin}.`,
      evidence: ['Kafka 4 accepts writes with acks=all anyway, but older versions may not.'],
      command: alterTopic(name, `min.insync.replicas=${belowMin[0]!.replicas.length}`),
      isNote: true,
    })
  }
  return findings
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
  { now, groups }: Facts,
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
  const { partition, producerId, transactionalId, firstOffset, writtenAt, since } = oldest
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
      text: `An open transaction from ${transactionalId ?? `a producer (id ${producerId})`} is blocking read_committed consumers on ${namesOf(long)}.`,
      evidence: [
        `${waitText(end - firstOffset)} in ${name} ${partition}, starting at offset ${firstOffset}. The transaction has been open for at least ${secondsText(now - since)}, and the producer last wrote there ${secondsText(now - writtenAt)} ago.`,
        ...(isGone
          ? [
              'The producer has disconnected. The broker aborts the transaction after transaction.timeout.ms.',
            ]
          : []),
        ...evidence,
      ],
      command:
        transactionalId === null
          ? [
              'transactions',
              'abort',
              ...listPlaceOptions(oldest),
              '--start-offset',
              `${firstOffset}`,
            ]
          : ['transactions', 'forceTerminateTransaction', '--transactionalId', transactionalId],
      isNote: isNote || (!isGone && isRoutine(oldest, now, clients)),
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

export const findFullDisks = ({ brokers }: Facts): Finding[] =>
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

/** Reports that nobody produces or consumes, which only matters to someone who passes a name. */
export function findSilence(
  { asked, topics, groups, silentGroups, mayLackGroups, now }: Facts,
  clients: Clients | null,
): Finding[] {
  if (asked === null) return []
  const shown = topics.filter(({ isInternal, name }) => !isInternal || name === asked)
  const isEmpty = ({ partitions }: TopicFacts) => partitions.every(({ end }) => end === 0n)
  const findings = shown.flatMap((topic): Finding[] => {
    const { name, partitions } = topic
    const about = { topic: name, group: null }
    if (partitions.some(({ leader }) => leader === null)) return []
    if (isEmpty(topic)) {
      // A group may read other topics.
      if (name !== asked && !shown.every(isEmpty)) return []
      const text = `No records have ever been produced to ${name}.`
      const evidence = ['The producer may be using a different topic or cluster.']
      return [{ ...about, kind: 'never-written', text, evidence, command: ['top'] }]
    }
    // Producers choose the timestamps, so the time of the append is the better evidence.
    const appends =
      clients
        ?.list('produce')
        .flatMap((produce) => (produce.topic === name ? produce.lastAt : [])) ?? []
    const newest = Math.max(
      ...(appends.length > 0 ? appends : partitions.map(({ writtenAt }) => writtenAt ?? 0)),
    )
    if (newest === 0 || newest > now - quietMs) return []
    return [
      {
        ...about,
        kind: 'not-written',
        text: `Nothing is being produced to ${name}: the newest record is ${secondsText(now - newest)} old.`,
        evidence: [
          'By default, a consumer without a committed offset starts at the end and skips older records.',
        ],
        command: ['find', name, '--limit', '1'],
        isNote: true,
      },
    ]
  })
  if (
    topics.some(({ name }) => name === asked) &&
    groups.length + silentGroups.length === 0 &&
    !mayLackGroups
  ) {
    const readers = [
      ...new Set(listReaders(asked, clients).map(({ connection }) => describeClient(connection))),
    ]
    const mayBeUnseen = clients === null || (!clients.isComplete && readers.length === 0)
    findings.push({
      kind: 'no-group',
      topic: asked,
      group: null,
      text: `No consumer group is consuming ${asked}.`,
      evidence: [
        mayBeUnseen
          ? "A consumer that uses assign() and doesn't commit can't be seen from here."
          : readers.length === 0
            ? 'No client is fetching from it either.'
            : `${readers.join(', ')} ${readers.length === 1 ? 'is' : 'are'} fetching from it without a group.`,
      ],
      command: ['consumer-groups', '--list'],
      isNote: mayBeUnseen || readers.length > 0,
    })
  }
  return findings
}
