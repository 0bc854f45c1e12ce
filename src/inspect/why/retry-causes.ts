/** Finds a group that fetches the same records again and again. */
import { groupBy } from '../../base/group-by.ts'
import { pickFor, remedies } from '../../client/libraries.ts'
import { isDeparture } from '../groups/churn.ts'
import { type Finding, kcatAdvice, secondsText, timesText } from './cause.ts'
import {
  describeClient,
  describeCodec,
  type Fetcher,
  isConsoleTool,
  isOpen,
  type Step,
} from './clients.ts'
import { selectCandidates } from './explanation.ts'
import {
  findGroupFamily,
  type GroupCase,
  listDeliveries,
  type PartitionCase,
} from './group-case.ts'
import { describeWaiting } from './start-position.ts'
import { namesOf } from './why-lag.ts'

/** A rebalance or a restart explains a second delivery. */
const attemptsMin = 3
/**
 * A program that fails and is restarted is back within this time, or within a few of its cycles.
 */
const backMs = 30_000
/** A consumer that resumes from its committed offset fetches within this time. */
const resumeMs = 3000

/** A handler with a few retries and a short back-off is done within this time. */
const retryingMs = 8000

type Delivery = Step & { readonly fetcher: Fetcher }

type Loop = {
  readonly at: PartitionCase
  readonly attempts: readonly Delivery[]
  /** How often the clients that made the attempts have left. 0: they seek back instead. */
  readonly departures: number
  /** The most attempts after which the group has got past an earlier record. */
  readonly survived: number
}

function findLoop(group: GroupCase, at: PartitionCase): Loop | null {
  const { id, events, clients, facts } = group
  if (at.waiting === 0) return null
  const deliveries = at.fetchers
    .flatMap((fetcher) => fetcher.steps.map((step) => ({ ...step, fetcher })))
    .filter(
      ({ from, to, fetcher }) =>
        to > from && (fetcher.isCertain || from === Number(at.committed ?? Number.NaN)),
    )
    .sort((a, b) => a.firstAt - b.firstAt)
  let [reached, offset] = [-1, -1]
  for (const { from, to } of deliveries) {
    if (from < reached) offset = from
    reached = Math.max(reached, to)
  }
  if (offset < Number(at.committed ?? 0)) return null
  // Attempts before the last change of the offset were followed by progress, or by a reset.
  const movedAt = at.commits.findLast((commit) => commit.offset > offset)?.at ?? 0
  const attempts = deliveries.filter(({ from, firstAt }) => from === offset && firstAt > movedAt)
  if (attempts.length < attemptsMin) return null
  const [firstAt, lastAt] = [attempts[0]!.firstAt, attempts.at(-1)!.firstAt]
  if (facts.now - lastAt > Math.max(backMs, 3 * (lastAt - attempts.at(-2)!.firstAt))) return null

  const resumes = clients!
    .list('resume', at)
    .flatMap(({ name, steps }) => (name === id ? steps : []))
  const seeks = attempts.filter(
    (attempt, index) =>
      attempt.fetcher === attempts[index - 1]?.fetcher &&
      !resumes.some(
        ({ lastAt: at }) =>
          at <= attempt.firstAt &&
          at > Math.max(attempts[index - 1]!.firstAt, attempt.firstAt - resumeMs),
      ),
  )
  const since = events.filter((event) => event.at > firstAt)
  const clientIds = new Set(attempts.map(({ fetcher }) => fetcher.connection.clientId))
  const departures = since.filter(
    (event) =>
      isDeparture(event) &&
      clientIds.has(
        clients!.findMembership(id, event.memberId)?.connection.clientId ?? event.name ?? '',
      ),
  )
  // In a rolling restart, the members that replace the old ones stay.
  const hasReplacementLeft = departures.some(({ memberId }) =>
    since.some((event) => event.kind === 'joined' && event.memberId === memberId),
  )
  const isSeeking = seeks.length >= attemptsMin - 1
  const survivorSince = findSurvivorSince(group, attempts)
  if (!isSeeking && (!hasReplacementLeft || survivorSince < Infinity)) return null
  // Without a commit, the consumer may have skipped the earlier records instead.
  const passed = deliveries.filter(({ from }) => from < Math.min(offset, Number(at.committed ?? 0)))
  const counts = [...groupBy(passed, ({ from }) => from).values()].map(({ length }) => length)
  return {
    at,
    attempts: isSeeking ? attempts.filter(isOfLastClient) : attempts,
    // Whoever left while it was a member only shares its client ID.
    departures: departures.filter((event) => event.at <= survivorSince).length,
    survived: isSeeking ? Math.max(0, ...counts) : 0,
  }
}

const isOfLastClient = ({ fetcher }: Delivery, _: number, all: readonly Delivery[]): boolean =>
  fetcher.connection.clientId === all.at(-1)!.fetcher.connection.clientId

/**
 * A member that has fetched the records twice and is still there wasn't brought down by them. Other
 * members' rebalances make it fetch them again. Returns when it joined, or ∞ if there is none.
 */
function findSurvivorSince(
  { id, detail, clients }: GroupCase,
  attempts: readonly Delivery[],
): number {
  const times = [...groupBy(attempts, ({ fetcher }) => fetcher)].flatMap(([{ connection }, own]) =>
    own.length < 2 || !isOpen(connection)
      ? []
      : detail.members
          .filter(({ clientId }) => clientId === connection.clientId)
          .map((member) => clients!.findMembership(id, member.id)?.joinedAt ?? Infinity)
          .filter((joinedAt) => joinedAt <= own[0]!.firstAt),
  )
  return Math.min(...times)
}

export const commitsLastOffset = {
  text: 'It commits the offset of the last record it processed, instead of that offset plus one.',
  check: 'It processes that record again after each restart.',
}

export function findRetryLoops(group: GroupCase): Finding[] {
  const { id, about, clients, events, evidence, facts } = group
  const isRoutine = ({ attempts, departures, survived }: Loop) =>
    departures === 0 &&
    (attempts.length <= survived + 1 || facts.now - attempts[0]!.firstAt < retryingMs)
  const loops = evidence
    .flatMap((at) => findLoop(group, at) ?? [])
    .sort(
      (a, b) =>
        Number(isRoutine(a)) - Number(isRoutine(b)) || b.attempts.length - a.attempts.length,
    )
  if (loops.length === 0) return findKcatOrLoop(group)
  const { at, attempts, departures, survived } = loops[0]!
  const isNote = isRoutine(loops[0]!)
  const { fetcher, to, from } = attempts.at(-1)!
  const { connection } = fetcher
  const offset = Math.max(from, at.nextOffset)
  const names = new Set(attempts.map((attempt) => attempt.fetcher.connection.clientId))
  const who =
    names.size === 1
      ? describeClient(connection)
      : `${names.size} clients, most recently ${describeClient(connection)},`
  const signs = {
    hasLeft: departures > 0,
    hasCommitted: evidence.some(({ committed }) => committed !== null),
    commitsElsewhere: evidence.some(
      (other) =>
        other !== at && (other.commits.at(-1)?.at ?? 0) > (attempts[1] ?? attempts[0]!).firstAt,
    ),
    isCompressed: describeCodec(connection) !== null,
    // The last record is the only one that it gets, and it commits that record's own offset.
    recommitsLast:
      Number(at.committed) === offset &&
      to === offset + 1 &&
      clients!
        .listCommits(id, at)
        .some(({ lastAt }) => lastAt > (attempts[1] ?? attempts[0]!).firstAt),
  }
  const candidates = selectCandidates(signs, [
    { requires: ['recommitsLast'], ...commitsLastOffset },
    {
      text: `The handler or the deserializer fails on the record at offset ${offset}${to > offset + 1 ? ', or on a later one before it commits' : ''}.`,
      check:
        "The consumer's log shows the same error each time. The command below prints the record.",
    },
    {
      refutedBy: ['commitsElsewhere'],
      text: 'The handler fails on every record, for example because a database is down.',
      check: "The error in its log has nothing to do with the record's content.",
    },
    {
      requires: ['isCompressed'],
      text: `The client can't decompress ${describeCodec(connection)}.`,
      check: 'Its log names the codec. Some libraries need an extra package for it.',
    },
    {
      refutedBy: ['hasCommitted'],
      text: 'The consumer never commits, so it starts over each time.',
      check: pickFor(findGroupFamily(group, connection.clientId), remedies.commit),
    },
    {
      refutedBy: ['hasLeft'],
      text: 'The application seeks back, or the client discards what it has fetched.',
      check:
        'Look for a seek, for pausing and resuming, or for a fetch size below that of the batch.',
    },
  ])
  // The timeline merges the oldest steps of a busy connection.
  const isFolded = attempts.some((attempt) => attempt.fetcher.steps.some(({ count }) => count > 1))
  // The history only keeps a group's latest events.
  const isCut = (events[0]?.at ?? 0) > attempts[0]!.firstAt
  const place = `offset ${offset} of ${at.topic} ${at.partition}`
  return [
    {
      ...about,
      kind: 'fails-on-record',
      stage: 'not-committed',
      text: isNote
        ? `Group ${id} has fetched ${place} repeatedly, and hasn't committed it yet.`
        : `Group ${id} is stuck at ${place}: it keeps fetching the same records without committing them.`,
      evidence: [
        `${who} fetched offset ${from} ${isFolded ? 'at least ' : attempts.length > 9 ? 'a total of ' : ''}${timesText(attempts.length)} in the last ${secondsText(facts.now - attempts[0]!.firstAt)}${departures > 0 ? ` and left the group ${isCut ? 'at least ' : ''}${timesText(departures)}` : ' without leaving the group'}. ${describeWaiting(group, evidence)}.`,
        ...(signs.recommitsLast ? [`The group keeps committing the same offset, ${offset}.`] : []),
        ...(survived >= attemptsMin
          ? [`It has got past an earlier record after fetching it ${timesText(survived)}.`]
          : []),
        ...(loops.length > 1
          ? [
              `The group also keeps refetching ${namesOf(loops.slice(1).map((loop) => loop.at))}, so the record may be there.`,
            ]
          : []),
      ],
      candidates: isNote ? [] : candidates,
      command: printRecord(at, offset),
      isNote,
    },
  ]
}

/** The loop that the fetches show if a client that may be kcat is an application. */
function findKcatOrLoop(group: GroupCase): Finding[] {
  const { id, about, clients, evidence, facts } = group
  if (clients === null) return []
  const [loop] = evidence
    .flatMap((at) => {
      const fetchers = listDeliveries(group, at, clients, isConsoleTool)
      return at.hasOwnOffsets ? [] : (findLoop(group, { ...at, fetchers }) ?? [])
    })
    .sort((a, b) => b.attempts.length - a.attempts.length)
  if (loop === undefined) return []
  const { at, attempts } = loop
  const { fetcher, from } = attempts.at(-1)!
  const offset = Math.max(from, at.nextOffset)
  return [
    {
      ...about,
      kind: 'fails-on-record',
      stage: 'not-committed',
      text: `Group ${id} keeps fetching offset ${offset} of ${at.topic} ${at.partition} without committing it.`,
      evidence: [
        `${describeClient(fetcher.connection)} fetched offset ${from} ${timesText(attempts.length)} in the last ${secondsText(facts.now - attempts[0]!.firstAt)}.`,
        `If that's an application, it's stuck at this record or soon after it. If it's kcat, it has only fetched ahead before it ended. ${kcatAdvice}`,
      ],
      command: printRecord(at, offset),
      isNote: true,
      leavesDoubt: true,
    },
  ]
}

export const printRecord = ({ topic, partition }: PartitionCase, offset: number): string[] => [
  ...['consume', topic, '--partition', String(partition)],
  ...['--offset', String(offset), '--max-messages', '1'],
]
