/** Checks a group's offsets against the log and against its current assignment. */

import { groupBy } from '../../base/group-by.ts'
import { pickFor, remedies } from '../../client/libraries.ts'
import { deleteOffsets, resetToEarliest } from '../groups/reset-command.ts'
import { isUnsubscribed } from '../groups/unsubscribed.ts'
import { countDeleted } from '../lag/compute.ts'
import { describeTopicConfigs, type Finding, recordsText, secondsText } from './cause.ts'
import { describeClient, type Fetcher, isDefaultId, isOpen, isOwnTool } from './clients.ts'
import { describeEarlyDeletion } from './expiry-causes.ts'
import { findLog } from './facts.ts'
import {
  countRecords,
  findGroupFamily,
  type GroupCase,
  mayHaveGaps,
  type PartitionCase,
} from './group-case.ts'
import { describeRewinds, listRewinds, type Rewind, traceMoves } from './positions.ts'
import { describeWaiting, findFirstFetch } from './start-position.ts'
import { namesOf } from './why-lag.ts'

export const isPastEnd = ({ committed, end }: PartitionCase): boolean =>
  committed !== null && end !== null && committed > end

/** A consumer that commits rarely may have fetched the records before they were deleted. */
export function hasLostRecords({ committed, start, reverted, fetchers }: PartitionCase): boolean {
  if (committed === null) return false
  let reached = Number(committed)
  const steps = fetchers.flatMap((fetcher) =>
    fetcher.connection.closedAt < 0 ? fetcher.steps : [],
  )
  for (const { from, to } of steps) if (from <= reached) reached = Math.max(reached, to)
  return countDeleted({ currentOffset: BigInt(reached), logStartOffset: start, reverted }) > 0n
}

/** The error that the partition's owner got for fetching outside the log. */
const findRangeError = ({ clients }: GroupCase, at: PartitionCase) =>
  clients?.refusals.find(
    ({ error, topic, clientId }) =>
      error === 'OFFSET_OUT_OF_RANGE' && topic === at.topic && clientId === at.clientId,
  )

/**
 * Whether the owner couldn't resume at a commit before the log's start, and didn't go on at the
 * start either. One offset is enough for that, although it may only have been a marker.
 */
export function hasMissedStart(group: GroupCase, at: PartitionCase): boolean {
  const { committed, start, fetchers } = at
  if (committed === null || start === null || committed >= start) return false
  if (findRangeError(group, at) === undefined) return false
  const readers = fetchers.filter(
    ({ connection, steps }) => isOpen(connection) && steps.some(({ from }) => from <= start),
  )
  // An uncertain fetch may be the group's own, unless another group accounts for it.
  return (
    !readers.some(({ isCertain }) => isCertain) &&
    readers.length <= countOtherReaders(group, at, readers)
  )
}

/** Counts the other groups with a commit that only one of these fetchers can have led to. */
function countOtherReaders(
  { id, clients }: GroupCase,
  at: PartitionCase,
  readers: readonly Fetcher[],
): number {
  const isReader = (fetcher: Fetcher) =>
    readers.some(({ connection }) => connection === fetcher.connection)
  const commits = clients!.list('commit', at).filter(({ name, steps }) =>
    steps.some(({ from: offset, firstAt }) => {
      const sources = clients!
        .listFetchers(name, at)
        .filter(({ steps: [first] }) => first && first.from < offset && first.firstAt <= firstAt)
      return name !== id && sources.length > 0 && sources.every(isReader)
    }),
  )
  return new Set(commits.map(({ name }) => name)).size
}

export function findOutOfRange(group: GroupCase): Finding[] {
  const { id, about, evidence } = group
  const [beyond, lost] = [evidence.filter(isPastEnd), evidence.filter(hasLostRecords)]
  const findings: Finding[] = []
  if (beyond.length > 0) {
    const { topic, partition, committed, end } = beyond[0]!
    findings.push({
      ...about,
      kind: 'offset-out-of-range',
      text: `Group ${id} has committed an offset that is past the end of the log in ${namesOf(beyond)}.`,
      evidence: [
        `The committed offset in ${topic} ${partition} is ${committed}, but the log ends at ${end}.`,
        ...describeReset(group, beyond[0]!),
        'This happens when a log is truncated or a wrong offset is committed. To start over, stop the members and run:',
      ],
      command: suggestReset(group, beyond),
    })
  }
  if (lost.length > 0) {
    const { topic, partition, committed, start } = lost[0]!
    findings.push({
      ...about,
      kind: 'deleted',
      text: `Records were deleted from ${namesOf(lost)} before group ${id} committed them.`,
      evidence: [
        `The committed offset in ${topic} ${partition} is ${committed}, but the log starts at ${start}.`,
        ...describeReset(group, lost[0]!),
        ...adviseOnDeletion(group, topic),
        'Those records are no longer in the log. To continue with the rest, stop the members and run:',
      ],
      command: suggestReset(group, lost),
    })
  }
  const early = evidence.filter((at) => !lost.includes(at) && hasMissedStart(group, at))
  if (early.length > 0) {
    const { topic, partition, committed, start } = early[0]!
    findings.push({
      ...about,
      kind: 'offset-out-of-range',
      text: `The committed offset of group ${id} is before the start of the log in ${namesOf(early)}.`,
      evidence: [
        `The committed offset in ${topic} ${partition} is ${committed}, but the log starts at ${start}.`,
        ...describeReset(group, early[0]!),
        'To continue at the start of the log, stop the members and run:',
      ],
      command: suggestReset(group, early),
    })
  }
  return findings.length > 0 ? findings : findJumps(group)
}

function adviseOnDeletion(
  { facts, clients }: Pick<GroupCase, 'facts' | 'clients'>,
  topic: string,
): string[] {
  const early = describeEarlyDeletion(topic, facts, clients)
  return early.length > 0
    ? early
    : ['If retention deleted them, increase retention.ms or retention.bytes.']
}

const jumpMs = 5 * 60_000

/** After a reset, the offsets look healthy again, and only the fetches show what was skipped. */
function findJumps({ id, about, evidence, clients, facts }: GroupCase): Finding[] {
  const clientIds = new Set(
    evidence.flatMap(({ fetchers }) => fetchers.map(({ connection }) => connection.clientId)),
  )
  const jumps = evidence.flatMap((at) => {
    // Any fetch by one of the group's client IDs may be the group's.
    const steps = (clients?.list('fetch', at) ?? []).flatMap((fetch) =>
      clientIds.has(fetch.connection.clientId) ? fetch.steps : [],
    )
    const resumes = (clients?.list('resume', at) ?? []).flatMap(({ name, steps }) =>
      name === id ? steps : [],
    )
    const [resume] = resumes.sort((a, b) => a.firstAt - b.firstAt)
    const replicas = findLog(facts, at)?.replicas
    if (resume === undefined || !clients!.covers(replicas ?? [], resume.firstAt)) return []
    let reached = resume.from
    return steps
      .filter(({ firstAt }) => firstAt >= resume.firstAt)
      .sort((a, b) => a.firstAt - b.firstAt)
      .flatMap(({ from, to, firstAt }) => {
        const skipped = reached
        const isOwn = () =>
          at.fetchers.some((fetcher) =>
            fetcher.steps.some((step) => step.firstAt === firstAt && step.from === from),
          )
        reached = Math.max(reached, to)
        // A single offset may be a transaction marker.
        if (skipped < 0 || from <= skipped + 1 || facts.now - firstAt > jumpMs || !isOwn())
          return []
        const isReset = clients!.refusals.some(
          (refusal) =>
            refusal.error === 'OFFSET_OUT_OF_RANGE' &&
            refusal.topic === at.topic &&
            refusal.firstAt <= firstAt &&
            at.fetchers.some(({ connection }) => connection.clientId === refusal.clientId),
        )
        return { at, skipped, from, firstAt, isLost: isReset && skipped < (at.start ?? 0n) }
      })
  })
  const last = jumps.sort((a, b) => a.firstAt - b.firstAt).at(-1)
  if (last === undefined) return []
  const { at, skipped, from, firstAt, isLost } = last
  const text = `Group ${id} skipped offsets ${skipped} to ${from - 1} of ${namesOf([at])}, ${secondsText(facts.now - firstAt)} ago.`
  if (!isLost) {
    const evidence = [
      `Its next fetch was at offset ${from}. A seek, an offset reset or a commit of too high an offset does that.`,
    ]
    return [
      {
        ...about,
        kind: 'started-at-end',
        stage: 'not-fetched',
        text,
        evidence,
        command: ['why', id, '--timeline'],
        isNote: true,
      },
    ]
  }
  return [
    {
      ...about,
      kind: 'deleted',
      text,
      evidence: [
        `Its consumer got OFFSET_OUT_OF_RANGE and continued at offset ${from}. The log now starts at ${at.start}.`,
        ...adviseOnDeletion({ facts, clients }, at.topic),
      ],
      command: describeTopicConfigs(at.topic),
    },
  ]
}

const rewindMs = 2 * 60_000
/** A reset or a late commit moves the offset back once. */
const rewindsMin = 3

/** A reset needs an empty group. That says nothing about a group that nobody has ever joined. */
function mayBeReset({ detail, events, hasNeverJoined }: GroupCase, rewind: Rewind): boolean {
  const before = events.findLast(
    ({ kind, at }) => at <= rewind.at && (kind === 'emptied' || kind === 'joined'),
  )
  const isEmptied = detail.members.length === 0 && !hasNeverJoined
  return isOwnTool(rewind.connection) || isEmptied || before?.kind === 'emptied'
}

export function findRewinds(group: GroupCase): Finding[] {
  const { id, about, evidence, clients, facts, showHistory } = group
  const [found] = evidence
    .map((at) => {
      // A commit in a transaction may have been aborted.
      const commits = clients?.listCommits(id, at).filter(({ kind }) => kind === 'commit') ?? []
      const rewinds = listRewinds(traceMoves(commits)).filter(
        (move) => move.at > facts.now - rewindMs,
      )
      const isPast = rewinds.every(({ before }) => (at.committed ?? -1) >= before)
      return { at, rewinds, isPast }
    })
    .sort((a, b) => b.rewinds.length - a.rewinds.length || Number(a.isPast) - Number(b.isPast))
  const last = found?.rewinds.at(-1)
  if (found === undefined || last === undefined) return []
  const { at, rewinds, isPast } = found
  const { connection, from } = last
  const repeats = rewinds.filter((move) => move.connection === connection && move.from === from)
  // A client that resets offsets doesn't fetch, but may share its client ID with one that does.
  const isReader = at.fetchers.some(
    ({ isCertain, consumer }) => isCertain && consumer === connection,
  )
  const isCause =
    repeats.length >= rewindsMin && isOpen(connection) && (isReader || !mayBeReset(group, last))
  const hasMovedOn = at.committed !== null && at.committed !== BigInt(from)
  const isStranger = at.clientId !== null && at.clientId !== connection.clientId
  return [
    {
      ...about,
      kind: 'rewound',
      text: `The committed offset of group ${id} in ${namesOf([at])} ${hasMovedOn ? `${describeRewinds(rewinds)}, and is now at ${at.committed}` : `has ${describeRewinds(rewinds)}`}.`,
      evidence: [
        `${describeClient(connection)} committed offset ${from}, ${secondsText(facts.now - last.at)} ago${isStranger ? `. The partition's owner is ${at.clientId}` : ''}.`,
        ...(isPast ? [] : ['A consumer that resumes there gets the later records again.']),
        ...(isCause
          ? [
              'A consumer must commit only its current partitions, and forget those that are revoked.',
            ]
          : []),
      ],
      command: showHistory,
      isNote: !isCause,
    },
  ]
}

/** What the consumer did about it shows its `auto.offset.reset`. */
function describeReset(group: GroupCase, at: PartitionCase): string[] {
  const refusal = findRangeError(group, at)
  if (refusal === undefined) return []
  const findNext = (fetchers: readonly Fetcher[]) =>
    fetchers.flatMap(({ steps }) => steps).find(({ firstAt }) => firstAt >= refusal.lastAt)
  const text = `${describeClient(refusal.connection ?? refusal)} got OFFSET_OUT_OF_RANGE`
  if (findNext(at.fetchers) === undefined) {
    return [
      `${text} and hasn't fetched from the partition since. It may be configured not to reset its offset.`,
    ]
  }
  // A fetch after a reset doesn't start at the commit, so its client ID is usually all that ties it.
  const next = findNext(
    at.fetchers.filter(
      ({ isCertain, isShared, connection }) =>
        isCertain || !(isShared || isDefaultId(connection.clientId)),
    ),
  )
  return [next === undefined ? `${text}.` : `${text} and continued at offset ${next.from}.`]
}

/** Offsets in a topic that the members no longer read make the lag grow forever. */
export function findUnsubscribed(groupCase: GroupCase): Finding[] {
  const { id, about, group, evidence, clients, detail, facts } = groupCase
  const read = [...new Set(evidence.flatMap((at) => (at.owner === null ? [] : at.topic)))]
  const subscribed = detail.members.flatMap(
    (member) => clients?.findMembership(id, member.id)?.topics ?? [],
  )
  return [...groupBy(evidence, ({ topic }) => topic)].flatMap(([topic, partitions]): Finding[] => {
    const lag = partitions.reduce((sum, partition) => sum + (partition.lag ?? 0n), 0n)
    if (!isUnsubscribed(topic, { state: group.state, assigned: read, subscribed })) return []
    if (lag === 0n && !partitions.some(hasLostRecords)) return []
    const effect =
      lag === 0n
        ? `Records were deleted from ${topic} before it read them, which fails its lag checks`
        : `${describeWaiting(groupCase, partitions, ` in ${topic}`, lag)}, which counts as lag`
    // They keep no records from somebody who asks about another topic.
    const isNote = facts.asked !== null && facts.asked !== id && facts.asked !== topic
    return [
      {
        ...about,
        topic,
        isNote,
        kind: 'unsubscribed',
        stage: 'no-owner',
        text: `Group ${id} has offsets for ${topic}, but ${subscribed.length === 0 ? 'none of its partitions is assigned to a member' : 'no member subscribes to it'}.`,
        evidence: [
          `Its members consume ${read.join(', ')}. ${effect}.`,
          'If it should read both, subscribe to all topics in one call: in most libraries, a second call replaces the first.',
          `If the group no longer needs ${topic}, delete those offsets${isNote ? '.' : ':'}`,
        ],
        command: deleteOffsets(group, [topic]),
      },
    ]
  })
}

/** The groups that a member's client ID has used and abandoned, if there is a series of them. */
export function listEarlierGroups({ id, clients, detail, readsSince }: GroupCase): string[] {
  const own = detail.members.flatMap((member) => clients?.findMembership(id, member.id) ?? [])
  const others = (clients?.memberships ?? []).filter(
    ({ group, connection, topics }) =>
      group !== id &&
      own.some(
        (member) =>
          // The Java client's default ID contains the group's.
          member.connection.clientId.replace(id, '') === connection.clientId.replace(group, '') &&
          member.topics.some((topic) => topics.includes(topic)),
      ),
  )
  const earlier = [...groupBy(others, ({ group }) => group)].flatMap(([group, members]) =>
    members.every(({ connection, heardAt }) => !isOpen(connection) && heardAt < (readsSince ?? 0))
      ? group
      : [],
  )
  return earlier.length > 1 ? earlier : []
}

/** For how long a skip is worth a note, once the group gets newer records. */
export const startNoteMs = 15 * 60_000

export function findStartAtEnd(group: GroupCase): Finding[] {
  const { id, about, evidence, facts } = group
  const owned = evidence.filter(({ owner }) => owner !== null)
  const skips = owned
    .map((at) => {
      const firstFetch = findFirstFetch(group, at)?.offset ?? 0
      return { ...at, firstFetch, count: Number(countRecords(at, BigInt(firstFetch))) }
    })
    .filter(({ count }) => count > 0)
  if (skips.length === 0) return []
  const hasRecords = owned.some(
    ({ fetchers, waiting }) =>
      waiting > 0 || fetchers.some(({ steps }) => steps.some(({ from, to }) => to > from)),
  )
  // Starting at the end is the default, and often intended once new records arrive.
  const isOld = facts.now - (group.readsSince ?? 0) > startNoteMs
  if (hasRecords && (facts.asked === null || isOld)) return []
  const count = skips.reduce((sum, skip) => sum + skip.count, 0)
  const first = skips[0]!
  const remedy = pickFor(findGroupFamily(group, first.clientId), remedies.startAtEarliest)
  const earlier = listEarlierGroups(group)
  const isExact = !skips.some((at) => mayHaveGaps(group, at, Number(at.start)))
  return [
    {
      ...about,
      kind: 'started-at-end',
      text: `Group ${id} started ${hasRecords ? 'in the middle' : 'at the end'} of ${namesOf(skips)} and skipped ${isExact ? 'the' : 'up to'} ${recordsText(count)} already there.`,
      evidence: [
        `It had no committed offset, and its first fetch from ${first.topic} ${first.partition} was at offset ${first.firstFetch}.${hasRecords ? ' It has been getting newer records since.' : ''}`,
        earlier.length > 0
          ? `Clients like this one were in ${earlier.length} other groups before, such as ${earlier.at(-1)}. If each run has a new group ID, use a fixed one, or start at the beginning. ${remedy}`
          : `A new group can start at the beginning instead. ${remedy} For this one to consume the earlier records, stop its members and ${hasRecords ? 'reset its offsets.' : 'run:'}`,
      ],
      command: earlier.length > 0 ? ['consumer-groups', '--list'] : suggestReset(group, skips),
      isNote: hasRecords,
    },
  ]
}

const suggestReset = ({ group, facts }: GroupCase, affected: readonly PartitionCase[]): string[] =>
  resetToEarliest(
    group,
    affected,
    (topic) => facts.topics.find(({ name }) => name === topic)?.partitions.length,
  )
