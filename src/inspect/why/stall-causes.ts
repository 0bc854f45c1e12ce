/**
 * Finds partitions whose committed offset stands still while records wait. A broker can't see the
 * handler, so a hang and a consumer that commits rarely look alike. The group's own rhythm of
 * commits decides how long is too long.
 */
import { groupBy } from '../../base/group-by.ts'
import { type Candidate, type Finding, secondsText, waitText } from './cause.ts'
import { describeClient, findAppendTime, isOpen } from './clients.ts'
import {
  findAssignmentTime,
  findOffset,
  type GroupCase,
  type PartitionCase,
  sumWaiting,
} from './group-case.ts'
import { printRecord } from './retry-causes.ts'
import { namesOf } from './why-lag.ts'

/** Two periods of the default auto-commit. A shorter wait isn't worth mentioning. */
const noticeMs = 10_000
/** The shortest stall that is a cause, however often the group usually commits. */
const stallMinMs = 20_000
/** Applies until the commit interval is known. Some consumers commit only once a minute. */
const stallUnknownMs = 75_000
/** Without a timeline: the default `max.poll.interval.ms`, compared with the record's timestamp. */
const stallRemoteMs = 5 * 60_000
/** Consumers fetch and send heartbeats more often than this. */
const silentMs = 10_000
/** Records that are younger than this at a commit aren't a backlog. */
const inFlightMs = 2000
const rhythmCommits = 10
const establishedCommits = 3

type Rhythm = {
  /** The longest that a record has waited for its commit. */
  readonly waitedMs: number
  /** The stall from which on the group is behaving unlike itself. */
  readonly limitMs: number
}

/** Null if the timeline has too few of the group's commits. */
function measureRhythm(group: GroupCase): Rhythm | null {
  const startedAt = Math.max(group.readsSince ?? 0, group.clients!.since)
  const intervals = group.evidence.flatMap(({ commits, ends, memberId, fetchers }) =>
    commits
      .map(({ at }, index) => {
        const before = commits[index - 1]
        const fetchedAt = memberId === null ? (fetchers[0]?.firstAt ?? 0) : 0
        const from = before?.at ?? Math.min(at, Math.max(startedAt, fetchedAt))
        // While no record is waiting, or nobody owns the partition, there is nothing to commit.
        const appendedAt = findAppendTime(ends, before?.offset ?? ends[0]?.offset ?? 0)
        const waitedMs = at - Math.max(from, appendedAt, findAssignmentTime(group, at))
        return { gapMs: at - Math.max(from, Math.min(at, startedAt)), waitedMs }
      })
      .slice(-rhythmCommits),
  )
  const gapMs = intervals.reduce((most, interval) => Math.max(most, interval.gapMs), 0)
  const waitedMs = intervals.reduce((most, interval) => Math.max(most, interval.waitedMs), 0)
  const countMax = group.evidence.reduce((most, { commits }) => Math.max(most, commits.length), 0)
  // A timer often fires once right at the start, which says nothing about its period.
  if (countMax === 0 || (countMax === 1 && gapMs < inFlightMs)) return null
  const minMs = countMax >= establishedCommits ? stallMinMs : 2 * stallMinMs
  // A long gap may be a timer's period, or just an idle topic.
  const timerMs = Math.min(stallUnknownMs, 2 * gapMs)
  return { waitedMs, limitMs: Math.max(minMs, 2 * waitedMs + noticeMs / 2, timerMs) }
}

/** A consumer may work through one partition's backlog before it turns to the next. */
function findLastBacklogCommit(partitions: readonly PartitionCase[]): number {
  const times = partitions.map(
    ({ commits, ends, end }) =>
      commits.findLast(
        ({ at, offset }) => (findOffset(ends, at - inFlightMs) ?? Number(end)) > offset + 1,
      )?.at ?? 0,
  )
  return Math.max(0, ...times)
}

type Stall = PartitionCase & { readonly forMs: number }

function listStalls(group: GroupCase, partitions: readonly PartitionCase[]): Stall[] {
  const { clients, facts, watchedSince } = group
  const knownSince = Math.max(clients?.since ?? watchedSince, findAssignmentTime(group, facts.now))
  return [...groupBy(partitions, ({ owner }) => owner).values()].flatMap((owned) => {
    const busyUntil = findLastBacklogCommit(owned)
    return owned
      .filter(({ waiting }) => waiting > 0)
      .map((at) => {
        // A consumer that uses assign() has no assignment in the history.
        const startedAt =
          at.memberId === null ? Math.max(0, ...at.fetchers.map(({ firstAt }) => firstAt)) : 0
        const appendedAt = findAppendTime(at.ends, at.nextOffset)
        // A transaction or slow replication can keep a record from consumers long after its append.
        const deliveries = at.fetchers
          .flatMap(({ steps }) => steps)
          .filter(({ from, to }) => from <= at.nextOffset && at.nextOffset < to)
        const deliveredAt =
          deliveries.length === 0 ? 0 : Math.min(...deliveries.map(({ firstAt }) => firstAt))
        const since = Math.max(
          deliveredAt,
          knownSince,
          startedAt,
          busyUntil,
          appendedAt,
          at.commits.at(-1)?.at ?? 0,
        )
        return { ...at, forMs: facts.now - since }
      })
      .filter(({ forMs }) => forMs >= noticeMs)
  })
}

/** Whether the group has always committed after the same number of records, and fewer are left. */
function awaitsFullBatch({ commits, waiting }: PartitionCase): boolean {
  const sizes = commits.slice(1).map(({ offset }, index) => offset - commits[index]!.offset)
  return sizes.length >= 2 && sizes.every((size) => size === sizes[0] && size > waiting)
}

/** `partitions` are the owned ones whose lag nothing else explains. */
export function findStalls(group: GroupCase, partitions: readonly PartitionCase[]): Finding[] {
  const { id, about, clients, facts } = group
  const stalls = listStalls(group, partitions).sort((a, b) => b.forMs - a.forMs)
  if (stalls.length === 0) return []
  const first = stalls[0]!
  const rhythm = clients === null ? null : measureRhythm(group)
  if (rhythm !== null && first.forMs < 1.5 * rhythm.waitedMs) return []
  const isBatching = stalls.every(awaitsFullBatch)
  const isCause =
    clients === null
      ? facts.now - (first.oldestAt ?? facts.now) > stallRemoteMs && first.committed !== null
      : first.forMs >= (rhythm?.limitMs ?? stallUnknownMs) && !isBatching
  const hasNoOffsets = group.evidence.every(({ committed }) => committed === null)
  const isOneBehind =
    !isBatching &&
    partitions.every(({ waiting }) => waiting <= 1) &&
    stalls.every(({ committed }) => committed !== null)
  const time = `${clients === null ? 'at least ' : ''}${secondsText(first.forMs)}`
  const client = observeClient(group, first)
  return [
    {
      ...about,
      kind: hasNoOffsets ? 'no-commits' : 'stuck',
      text: hasNoOffsets
        ? `Group ${id} has committed nothing, although it has had records to consume for ${time}.`
        : isOneBehind
          ? `Group ${id} has stayed exactly one record behind in ${namesOf(stalls)} for ${time}.`
          : `Group ${id} hasn't committed past offset ${first.nextOffset} of ${first.topic} ${first.partition} for ${time}.`,
      evidence: [
        `${waitText(sumWaiting(stalls), ` in ${namesOf(stalls)}`)} for a commit.${rhythm === null ? '' : ` Earlier commits came within ${secondsText(rhythm.waitedMs)}.`}`,
        ...client.evidence,
      ],
      candidates: listCandidates(first, {
        hasNoOffsets,
        isOneBehind,
        isBatching,
        ...client,
        isRemote: clients === null,
        hasRhythm: rhythm !== null,
        // Such as a member that a new coordinator knows only from the log.
        isUnheard:
          clients !== null &&
          first.memberId !== null &&
          !clients.findMembership(id, first.memberId),
      }),
      command: hasNoOffsets ? group.showHistory : printRecord(first, first.nextOffset),
      isNote: !isCause,
    },
  ]
}

type ClientState = {
  readonly evidence: readonly string[]
  /** Its heartbeats have stopped. */
  readonly isSilent: boolean
  /** The application is known to call `poll`. */
  readonly isPolling: boolean
  /** Whether the client is known to still be fetching from the partition. */
  readonly isFetching: boolean
  /** It still sends heartbeats, but no fetches. */
  readonly hasStoppedFetching: boolean
}

function observeClient({ id, clients, facts: { now } }: GroupCase, at: PartitionCase): ClientState {
  const unknown = {
    evidence: [],
    isSilent: false,
    isPolling: false,
    isFetching: false,
    hasStoppedFetching: false,
  }
  const membership = clients?.findMembership(id, at.memberId)
  if (membership !== undefined && now - membership.heardAt > silentMs) {
    const who = describeClient(membership.connection)
    const state = isOpen(membership.connection) ? 'is still connected' : 'has disconnected'
    const evidence = [
      `${who} ${state}, and sent its last heartbeat ${secondsText(now - membership.heardAt)} ago.`,
    ]
    return { ...unknown, evidence, isSilent: true }
  }
  const open = at.fetchers.filter(({ connection }) => isOpen(connection))
  if (open.length !== 1 || !open[0]!.isCertain) return unknown
  const { connection, lastAt, steps } = open[0]!
  const who = describeClient(connection)
  const reached = steps.length === 0 ? '' : ` up to offset ${steps.at(-1)!.to - 1}`
  if (now - lastAt > silentMs) {
    const evidence = [
      `${who} fetched${reached}, and has sent no fetch for ${secondsText(now - lastAt)}.`,
    ]
    return { ...unknown, evidence, hasStoppedFetching: true }
  }
  // The Java client fetches only in poll(). Others fetch ahead in the background.
  const isPolling = connection.library === 'apache-kafka-java'
  const meaning = isPolling
    ? 'so the application is calling poll()'
    : 'but some libraries do that in the background even if the handler hangs'
  return {
    ...unknown,
    isPolling,
    isFetching: true,
    evidence: [`${who} has fetched${reached} and is still fetching, ${meaning}.`],
  }
}

type Signs = ClientState &
  Readonly<
    Record<
      'hasNoOffsets' | 'isOneBehind' | 'isBatching' | 'isRemote' | 'hasRhythm' | 'isUnheard',
      boolean
    >
  >

function listCandidates({ nextOffset }: PartitionCase, signs: Signs): Candidate[] {
  const {
    hasNoOffsets,
    isOneBehind,
    isBatching,
    isRemote,
    hasRhythm,
    isSilent,
    isPolling,
    isFetching,
    hasStoppedFetching,
  } = signs
  const table: readonly (readonly [applies: boolean, text: string, check: string])[] = [
    [
      isSilent || signs.isUnheard,
      'The process is suspended, blocked or gone.',
      'Check whether it runs. The broker removes it after session.timeout.ms.',
    ],
    [
      isOneBehind,
      'It commits the offset of the last record it processed, instead of that offset plus one.',
      'It processes that record again after each restart.',
    ],
    [
      !hasRhythm && !isOneBehind && !hasStoppedFetching && !isSilent,
      'It processes the records but never commits.',
      'Look for enable.auto.commit=false without a commit call.',
    ],
    [
      (!hasRhythm || isBatching) && !isSilent && !hasStoppedFetching,
      'It commits rarely, on a timer or after a number of records.',
      'Check auto.commit.interval.ms. If so, the offset moves with its next commit.',
    ],
    [
      isRemote && hasNoOffsets,
      'It started at the end and skipped these records.',
      'auto.offset.reset is latest, which is the default.',
    ],
    [
      !isPolling,
      `The handler hangs or is very slow, at offset ${nextOffset} or shortly after.`,
      'Its log stops at that record, and a thread dump shows where.',
    ],
    [
      !hasStoppedFetching && !isSilent && !hasNoOffsets,
      'The handler fails and retries, or skips the commit after an error.',
      "The consumer's log shows the errors.",
    ],
    [
      isPolling,
      'It hands records to worker threads, and those are stuck.',
      'A thread dump shows where.',
    ],
    [
      !isSilent && !isFetching,
      'The application has paused the partition.',
      'Look for pause() without resume().',
    ],
  ]
  return table.flatMap(([applies, text, check]) => (applies ? { text, check } : []))
}
