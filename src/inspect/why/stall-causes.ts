/**
 * Finds partitions whose committed offset stands still while records wait. A broker can't see the
 * handler, so a hang and a consumer that commits rarely look alike. The group's own rhythm of
 * commits decides how long is too long.
 */
import { bytesText } from '../../base/format.ts'
import { groupBy } from '../../base/group-by.ts'
import {
  type Family,
  pickFor,
  remedies,
  sendsPollInterval,
  settingNames,
} from '../../client/libraries.ts'
import { type Candidate, type Finding, recordsText, secondsText } from './cause.ts'
import { describeClient, exactMs, findAppendTime, isAppendTimeExact, isOpen } from './clients.ts'
import { describeExpired } from './expiry-causes.ts'
import { selectCandidates } from './explanation.ts'
import type { Facts } from './facts.ts'
import {
  findAssignmentTime,
  findContactTime,
  findGroupFamily,
  findOffset,
  type GroupCase,
  type PartitionCase,
} from './group-case.ts'
import { inFlightMs, measureRhythm, noticeMs, stallMinMs, stallUnknownMs } from './progress.ts'
import { commitsLastOffset, printRecord } from './retry-causes.ts'
import { keepsFetching, measureOpenBatch, measureReplay } from './signs-of-work.ts'
import { type Account, findLeader, listOwnFetches } from './stages.ts'
import { describeWaiting } from './start-position.ts'
import { namesOf } from './why-lag.ts'

const defaultPollIntervalMs = 5 * 60_000
/** Without a timeline: the default `max.poll.interval.ms`, compared with the record's timestamp. */
const stallRemoteMs = defaultPollIntervalMs
/** Consumers fetch and send heartbeats more often than this. */
const silentMs = 10_000
/** A fetch that may wait this long for more data delays records noticeably. */
const longWaitMs = 5000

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

/** The partition's leader, if the owner has no connection to it. */
function findUnconnectedLeader(group: GroupCase, at: Account): number | null {
  if (at.reach === null || at.stage !== 'not-fetched') return null
  const leader = findLeader(group, at)
  const isConnected = group.clients!.connections.some(
    (known) => known.brokerId === leader && known.clientId === at.clientId && isOpen(known),
  )
  return isConnected ? null : leader
}

/** Whether its turn won't come. Kafka Streams pauses partitions to keep their times aligned. */
const isLeftOut = (group: GroupCase, at: Account): boolean =>
  (at.reach === 'passed-over' || findUnconnectedLeader(group, at) !== null) &&
  findGroupFamily(group, at.clientId) !== 'streams'

/** Unless `isExact`, the stall may have begun earlier. */
type Stall = Account & { readonly forMs: number; readonly isExact: boolean }

function listStalls(group: GroupCase, partitions: readonly Account[]): Stall[] {
  const { clients, facts, watchedSince } = group
  const knownSince = Math.max(clients?.since ?? watchedSince, findAssignmentTime(group, facts.now))
  return [...groupBy(partitions, ({ owner }) => owner).values()].flatMap((owned) => {
    const contactAt = findContactTime(group, owned[0]!.memberId)
    const busyUntil = findLastBacklogCommit(owned)
    return owned
      .filter(({ waiting }) => waiting > 0)
      .map((at) => {
        // A consumer that uses assign() has no assignment in the history.
        const startedAt =
          at.memberId === null
            ? Math.max(0, ...at.fetchers.map(({ firstAt }) => firstAt))
            : contactAt
        const appendedAt = findAppendTime(at.ends, at.nextOffset)
        // A transaction or slow replication can keep a record from consumers long after its append.
        const deliveries = at.fetchers
          .flatMap(({ steps }) => steps)
          .filter(({ from, to }) => from <= at.nextOffset && at.nextOffset < to)
        const [delivery] = deliveries.sort((a, b) => a.firstAt - b.firstAt)
        const availableAt = Math.min(
          delivery?.lastAt ?? Number.POSITIVE_INFINITY,
          Math.max(delivery?.firstAt ?? 0, appendedAt),
        )
        const turnAt = isLeftOut(group, at) ? 0 : busyUntil
        const idleSince = Math.max(knownSince, startedAt, turnAt, at.commits.at(-1)?.at ?? 0)
        const isExact =
          clients !== null &&
          (availableAt <= idleSince + exactMs ||
            isAppendTimeExact(at.ends, at.nextOffset) ||
            (delivery !== undefined && delivery.lastAt - delivery.firstAt <= exactMs))
        return { ...at, forMs: facts.now - Math.max(idleSince, availableAt), isExact }
      })
      .filter(({ forMs }) => forMs >= noticeMs)
  })
}

/** Whether the group has always committed after the same number of records, and fewer are left. */
function awaitsFullBatch({ commits, waiting }: PartitionCase): boolean {
  const sizes = commits.slice(1).map(({ offset }, index) => offset - commits[index]!.offset)
  return sizes.length >= 2 && sizes.every((size) => size === sizes[0] && size > waiting)
}

/**
 * Producers choose the timestamps, and an event's time says nothing about its wait. They count only
 * if the broker sets them, or if new records carry the current time and the backlog is as long.
 */
function hasWaitedLong(at: PartitionCase, { now, topics }: Facts): boolean {
  if (now - (at.oldestAt ?? now) <= stallRemoteMs) return false
  const topic = topics.find(({ name }) => name === at.topic)
  if (topic?.hasAppendTimes) return true
  const newestAt = topic?.partitions.find(({ partition }) => partition === at.partition)?.writtenAt
  return (
    Math.abs(now - (newestAt ?? 0)) < stallUnknownMs &&
    at.waiting > ((at.written ?? 0) * stallUnknownMs) / 1000
  )
}

/** `partitions` are the owned ones whose lag nothing else explains. */
export function findStalls(group: GroupCase, partitions: readonly Account[]): Finding[] {
  // Without its commit, all of a partition counts as lag, however far its consumer has got.
  const findExpired = ({ topic, committed }: Account) =>
    group.facts.expiry?.offsets.findLast(
      (expired) =>
        committed === null && expired.group === group.id && expired.topics.includes(topic),
    )
  return [...groupBy(partitions, findExpired)].flatMap(([expired, own]) => {
    if (expired === undefined) return describeStalls(group, own)
    const idle = listStalls(group, own)
    return idle.length === 0 ? [] : describeExpired(expired, `, so it has none in ${namesOf(idle)}`)
  })
}

function describeStalls(group: GroupCase, partitions: readonly Account[]): Finding[] {
  const { id, about, clients, facts } = group
  const all = listStalls(group, partitions).sort((a, b) => b.forMs - a.forMs)
  if (all.length === 0) return []
  const first = all[0]!
  const isUnfetched = first.stage === 'not-fetched'
  const stalls = all.filter(({ stage }) => (stage === 'not-fetched') === isUnfetched)
  const family = findGroupFamily(group, first.clientId)
  const client = observeClient(group, first, family)
  // The rhythm includes waits for a turn, which are no measure for a partition that gets none.
  const isSkipped = client.signs.commitsElsewhere && isLeftOut(group, first)
  const isIgnored = isSkipped && client.signs.hasNeverFetched
  const rhythm = clients === null || isIgnored ? null : measureRhythm(group)
  if (rhythm !== null && first.forMs < 1.5 * rhythm.waitedMs && !isSkipped) return []
  const isBatching = !isUnfetched && stalls.every(awaitsFullBatch)
  // Kafka Streams fetches nothing while it restores its state.
  const hasNeverAsked = client.signs.hasNeverFetched && family !== 'streams'
  const usualMs = rhythm?.limitMs ?? (hasNeverAsked ? stallMinMs : stallUnknownMs)
  const limitMs = Math.max(
    isSkipped ? Math.min(usualMs, stallUnknownMs) : usualMs,
    client.allowedMs,
  )
  const hasNoOffsets = group.evidence.every(({ committed }) => committed === null)
  const batchSize = measureOpenBatch(group, first, family)
  const isFollowing = hasNoOffsets && !client.signs.isSilent && keepsFetching(group, all)
  const replayed = client.signs.isSilent ? 0 : measureReplay(group, first)
  const isWorking = isBatching || batchSize > 0 || isFollowing || replayed > 0
  const isCause =
    clients === null
      ? hasWaitedLong(first, facts) && first.committed !== null
      : first.forMs >= limitMs && !isWorking
  const isOneBehind =
    !isBatching &&
    !isUnfetched &&
    partitions.every(({ waiting }) => waiting <= 1) &&
    stalls.every(({ committed }) => committed !== null)
  const time = `${first.isExact ? '' : 'at least '}${secondsText(first.forMs)}`
  const place = `offset ${first.nextOffset} of ${first.topic} ${first.partition}`
  const signs = {
    ...client.signs,
    ...{ hasNoOffsets, isOneBehind, isBatching, isUnfetched },
    hasOpenBatch: batchSize > 0,
    isReplaying: replayed > 0,
    lacksOffset: first.committed === null,
    isRemote: clients === null,
    hasRhythm: rhythm !== null,
    isStreams: family === 'streams',
  }
  return [
    {
      ...about,
      kind: hasNoOffsets && !isUnfetched ? 'no-commits' : 'stuck',
      stage: isUnfetched ? 'not-fetched' : 'not-committed',
      text: isUnfetched
        ? `Group ${id} hasn't received ${place} for ${time}, although ${first.clientId} owns the partition.`
        : hasNoOffsets
          ? `Group ${id} has committed nothing, although it has had records to consume for ${time}.`
          : isOneBehind
            ? `Group ${id} has stayed exactly one record behind in ${namesOf(stalls)} for ${time}.`
            : `Group ${id} hasn't committed past ${place} for ${time}.`,
      evidence: [
        `${describeWaiting(group, stalls, ` in ${namesOf(stalls)}`)}${isUnfetched ? '' : ' for a commit'}.${rhythm === null ? '' : ` Earlier commits came within ${secondsText(rhythm.waitedMs)}.`}`,
        ...client.evidence,
        ...(batchSize > 0
          ? [
              `It has fetched ${recordsText(batchSize)} that it hasn't committed, and keeps sending heartbeats${family === 'kafkajs' ? ', which KafkaJS does between records' : ''}.`,
            ]
          : []),
      ],
      candidates: listCandidates(first, family, signs),
      command:
        hasNoOffsets || isUnfetched ? group.showHistory : printRecord(first, first.nextOffset),
      isNote: !isCause,
    },
  ]
}

export function findOwnOffsets(
  { id, about, showHistory }: GroupCase,
  partitions: readonly Account[],
): Finding[] {
  const own = partitions.filter(({ hasOwnOffsets }) => hasOwnOffsets)
  if (own.length === 0) return []
  const hasAll = own.every(({ stage }) => stage === 'keeping-up')
  return [
    {
      ...about,
      kind: 'no-commits',
      text: `Group ${id} neither looks up nor commits its offsets in ${namesOf(own)}${hasAll ? ', and its fetches are keeping up' : ''}.`,
      evidence: [
        "It chooses its own positions, so the group's lag means nothing. A broker can't see whether it processes what it fetches.",
      ],
      command: showHistory,
      isNote: true,
    },
  ]
}

/** Records that the broker held back for a consumer that wants large responses. */
export function findFetchDelay(group: GroupCase, partitions: readonly Account[]): Finding[] {
  const { id, about, facts, showHistory } = group
  for (const at of partitions) {
    for (const { connection, steps } of at.fetchers) {
      const { fetchMinBytes, fetchMaxWaitMs } = connection
      if (!isOpen(connection) || !(fetchMinBytes > 1 && fetchMaxWaitMs >= longWaitMs)) continue
      const delays = steps
        .filter(
          ({ from, to, firstAt }) =>
            to > from && firstAt > facts.now - stallMinMs - 2 * fetchMaxWaitMs,
        )
        .map(
          ({ from, firstAt }) =>
            firstAt - Math.max(connection.openedAt, findAppendTime(at.ends, from)),
        )
      const delayMs = Math.max(0, ...delays)
      if (delayMs < inFlightMs) continue
      return [
        {
          ...about,
          kind: 'behind',
          stage: 'not-fetched',
          text: `Group ${id} received records of ${namesOf([at])} about ${secondsText(delayMs)} after they were available.`,
          evidence: [
            `Fetch requests from ${describeClient(connection)} ask the broker to wait up to ${secondsText(fetchMaxWaitMs)} for ${bytesText(fetchMinBytes)}.`,
            `If that is too long, lower ${pickFor(findGroupFamily(group, connection.clientId), settingNames.fetchLimits)}.`,
          ],
          command: showHistory,
          isNote: true,
        },
      ]
    }
  }
  return []
}

/** Each sentence and sign comes from the owner's own connections. */
function observeClient(group: GroupCase, at: Account, family: Family) {
  const { id, clients, evidence: partitions } = group
  const { now } = group.facts
  const membership = clients?.findMembership(id, at.memberId)
  const isSilent = membership !== undefined && now - membership.heardAt > silentMs
  const open = at.fetchers.filter(({ connection }) => isOpen(connection))
  const fetch = !isSilent && open.length === 1 && open[0]!.isCertain ? open[0] : undefined
  const limits =
    fetch?.connection ??
    clients?.connections.find(
      (known) => known.clientId === at.clientId && isOpen(known) && known.fetchMaxWaitMs > 0,
    )
  const waitMs = limits?.fetchMaxWaitMs ?? 0
  const isUnfetched = at.stage === 'not-fetched'
  const awaitsBytes = isUnfetched && waitMs >= longWaitMs && limits!.fetchMinBytes > 1
  const isFetching = fetch !== undefined && now - fetch.lastAt <= silentMs + waitMs
  // The Java client fetches only in poll(). Others fetch ahead in the background.
  const isPolling =
    isFetching && now - fetch.lastAt <= silentMs && (family === 'java' || family === 'streams')
  const hasNeverFetched =
    isUnfetched &&
    !awaitsBytes &&
    !listOwnFetches(group, at).some(({ connection }) => isOpen(connection))
  const commitsElsewhere = partitions.some(
    ({ owner, commits }) => owner === at.owner && (commits.at(-1)?.at ?? 0) > now - noticeMs,
  )
  const pollMs = sendsPollInterval(family) && !isSilent ? (membership?.rebalanceTimeoutMs ?? 0) : 0
  // An application that has raised the interval expects its work to take that long.
  const allowedMs =
    pollMs > defaultPollIntervalMs && !isPolling && !hasNeverFetched && !commitsElsewhere
      ? pollMs
      : 0
  const evidence: string[] = []
  if (isSilent) {
    const state = isOpen(membership.connection) ? 'is still connected' : 'has disconnected'
    evidence.push(
      `${describeClient(membership.connection)} ${state}, and sent its last heartbeat ${secondsText(now - membership.heardAt)} ago.`,
    )
  } else if (awaitsBytes) {
    evidence.push(
      `Fetch requests from ${describeClient(limits!)} ask the broker to wait up to ${secondsText(waitMs)} for ${bytesText(limits!.fetchMinBytes)}.`,
    )
  } else if (hasNeverFetched) {
    evidence.push(
      `${at.clientId} has no open connection that has fetched from the partition${at.committed === null ? ', and the group has no committed offset there' : ''}.`,
    )
  } else if (fetch !== undefined) {
    const who = describeClient(fetch.connection)
    const last = fetch.steps.findLast(({ from, to }) => to > from)
    const reached =
      last === undefined ? 'has received no records' : `has fetched up to offset ${last.to - 1}`
    evidence.push(
      isFetching
        ? `${who} ${reached} and is still fetching, ${isPolling ? 'so the application is calling poll()' : 'but some libraries do that in the background even if the handler hangs'}.`
        : `${who} ${reached}, and has sent no fetch for ${secondsText(now - fetch.lastAt)} for this partition.`,
    )
  }
  const unconnectedId = isSilent ? null : findUnconnectedLeader(group, at)
  if (unconnectedId !== null)
    evidence.push(`It has no connection to broker ${unconnectedId}, the partition's leader.`)
  if (commitsElsewhere) evidence.push(`${at.clientId} is committing in other partitions.`)
  if (allowedMs > 0) {
    evidence.push(
      `Its ${pickFor(family, settingNames.pollInterval)} allows ${secondsText(pollMs)} between polls.`,
    )
  }
  const recommits = (clients?.listCommits(id, at) ?? []).some(
    ({ kind, lastAt, steps }) =>
      kind === 'commit' &&
      lastAt > now - noticeMs &&
      lastAt > (steps.at(-1)?.lastAt ?? now) + inFlightMs,
  )
  if (recommits) evidence.push(`The group keeps committing the same offset, ${at.committed}.`)
  const [before, latest] = [at.commits.at(-2), at.commits.at(-1)]
  const highest = Math.max(-1, ...at.commits.map(({ offset }) => offset))
  const wentBack = before !== undefined && latest!.offset < before.offset
  if (wentBack)
    evidence.push(`Its committed offset has moved back from ${highest} to ${latest!.offset}.`)
  const joinedAt = membership?.joinedAt ?? 0
  const signs = {
    ...{ isSilent, isPolling, isFetching, awaitsBytes, hasNeverFetched, commitsElsewhere },
    recommits,
    wentBack,
    isUnconnected: unconnectedId !== null,
    hasStoppedFetching: fetch !== undefined && !isFetching,
    // Such as a member that a new coordinator knows only from the log.
    mayBeGone: isSilent || (clients !== null && at.memberId !== null && membership === undefined),
    hasCommitted: partitions.some(
      ({ owner, commits }) =>
        owner === at.owner &&
        commits.slice(clients === null ? 1 : 0).some(({ at }) => at > joinedAt),
    ),
  }
  return { evidence, signs, allowedMs }
}

type Signs = ReturnType<typeof observeClient>['signs'] &
  Record<
    | 'hasNoOffsets'
    | 'lacksOffset'
    | 'isOneBehind'
    | 'isBatching'
    | 'hasOpenBatch'
    | 'isReplaying'
    | 'isUnfetched'
    | 'isRemote'
    | 'hasRhythm'
    | 'isStreams',
    boolean
  >

function listCandidates({ nextOffset }: PartitionCase, family: Family, signs: Signs): Candidate[] {
  const commitsRarely = {
    text: 'It commits rarely, on a timer or after a number of records.',
    check: `Check ${pickFor(family, settingNames.commitInterval)}. If so, the offset moves with its next commit.`,
  }
  return selectCandidates(signs, [
    {
      requires: ['mayBeGone'],
      text: 'The process is suspended, blocked or gone.',
      check: `Check whether it runs. The broker removes it after ${pickFor(family, settingNames.sessionTimeout)}.`,
    },
    {
      requires: ['isReplaying'],
      text: 'It has sought back, and is working through records that it had already committed.',
      check: 'Its log shows progress. The offset moves again once the replay has passed it.',
    },
    {
      requires: ['hasOpenBatch'],
      text: "It's still working through one large batch, and commits at the end of it.",
      check: `Its log shows progress. To commit sooner, see ${family === 'java' ? 'max.poll.records' : pickFor(family, settingNames.commitInterval)}.`,
    },
    {
      requires: ['awaitsBytes'],
      text: 'The broker is holding its fetch until enough data has arrived.',
      check: `Lower ${pickFor(family, settingNames.fetchLimits)}.`,
    },
    {
      requires: ['isUnconnected'],
      text: "It can't connect to the partition's leader.",
      check:
        "Its log shows the connection errors. Try the broker's advertised address from its host.",
    },
    {
      requires: ['hasNeverFetched', 'isStreams'],
      text: 'The task is still restoring its state, or is waiting for a lock on its state directory.',
      check: "The application's log shows the state of its tasks.",
    },
    {
      requires: ['hasNeverFetched', 'lacksOffset'],
      refutedBy: ['isSilent'],
      text: "It has no offset to start from, and isn't allowed to choose one.",
      check: `Look for ${pickFor(family, settingNames.noOffsetReset)}. ${pickFor(family, remedies.startAtEarliest)}`,
    },
    {
      requires: ['hasNeverFetched'],
      refutedBy: ['isSilent', 'commitsElsewhere'],
      text: "It's blocked in a rebalance callback, or hasn't polled since it joined.",
      check: 'A thread dump shows where.',
    },
    {
      requires: ['wentBack'],
      refutedBy: ['isUnfetched'],
      text: 'Workers commit in the order in which they finish, so an older offset has replaced a newer one.',
      check: 'Commit an offset only when all earlier records of its partition are finished.',
    },
    { requires: ['isOneBehind'], ...commitsLastOffset },
    {
      requires: ['recommits', 'isFetching'],
      refutedBy: ['isOneBehind', 'isUnfetched'],
      text: "The offset that it commits isn't being updated, or belongs to another partition.",
      check: 'Its log shows that it processes later records.',
    },
    {
      refutedBy: ['hasCommitted', 'isOneBehind', 'hasStoppedFetching', 'isSilent', 'isUnfetched'],
      text: 'It processes the records but never commits.',
      check: pickFor(family, remedies.commit),
    },
    {
      requires: ['hasNoOffsets'],
      refutedBy: ['hasStoppedFetching', 'isSilent', 'isUnfetched'],
      text: 'It stores its offsets elsewhere, such as in a database, or needs none.',
      check: "If so, the group's lag means nothing.",
    },
    {
      ...commitsRarely,
      refutedBy: [
        'hasRhythm',
        'recommits',
        'isBatching',
        'isSilent',
        'hasStoppedFetching',
        'isUnfetched',
      ],
    },
    { ...commitsRarely, requires: ['isBatching'], refutedBy: ['isSilent', 'hasStoppedFetching'] },
    {
      requires: ['isRemote', 'hasNoOffsets'],
      text: 'It started at the end and skipped these records.',
      check: 'Most libraries do that by default if the group has no committed offset.',
    },
    {
      refutedBy: ['isPolling', 'hasNeverFetched', 'awaitsBytes', 'isUnfetched'],
      text: `The handler hangs or is very slow, at offset ${nextOffset} or shortly after.`,
      check: 'Its log stops at that record, and a thread dump shows where.',
    },
    {
      requires: ['isUnfetched'],
      refutedBy: ['isPolling', 'hasNeverFetched', 'awaitsBytes', 'commitsElsewhere'],
      text: 'The handler hangs on an earlier record, or the application has stopped polling.',
      check: 'A thread dump shows where.',
    },
    {
      refutedBy: ['isSilent', 'isUnfetched', 'isFetching'],
      text: `It can't deserialize or decompress the record at offset ${nextOffset} or one shortly after.`,
      check: "The consumer's log shows the same error at each poll.",
    },
    {
      refutedBy: ['hasStoppedFetching', 'isSilent', 'hasNoOffsets', 'isUnfetched'],
      text: 'The handler fails and retries, or skips the commit after an error.',
      check: "The consumer's log shows the errors.",
    },
    {
      requires: ['isPolling'],
      refutedBy: ['isUnfetched'],
      text: 'It hands records to worker threads, and those are stuck.',
      check: 'A thread dump shows where.',
    },
    {
      refutedBy: ['isSilent', 'isFetching', 'awaitsBytes'],
      text: "The application has paused the partition, or doesn't read from it.",
      check: 'Look for a pause without a resume.',
    },
  ])
}
