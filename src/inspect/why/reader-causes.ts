/** Finds how far the records get for clients that fetch a topic without a group. */
import { groupBy } from '../../base/group-by.ts'
import { type Finding, type Stage, secondsText } from './cause.ts'
import {
  type Activity,
  type Clients,
  type Connection,
  describeClient,
  findAppendTime,
  identifyClient,
  isOpen,
  isOwnTool,
  type Refusal,
} from './clients.ts'
import type { Facts, TopicFacts } from './facts.ts'
import type { GroupCase } from './group-case.ts'
import { describeRewinds, listRewinds, type Move, traceMoves } from './positions.ts'
import { noticeMs, stallMinMs } from './progress.ts'
import { isRoutine } from './stages.ts'
import { namesOf } from './why-lag.ts'

/** A reader that has been disconnected for longer is no longer worth a line. */
const recentMs = 15 * 60_000
const readersMax = 3

interface Position {
  readonly topic: string
  readonly partition: number
  readonly moves: readonly Move[]
  readonly offset: number
  readonly start: number
  /** How long the next record has been in the log. 0 if there is none. */
  readonly waitedMs: number
}

interface Reader {
  readonly name: string
  readonly stage: Stage
  readonly positions: readonly Position[]
  readonly isConnected: boolean
  /** Its last fetch, whether or not that succeeded. */
  readonly lastAt: number
  /** Only if no fetch has succeeded since. */
  readonly error: Refusal | undefined
}

function findPositions(
  fetches: readonly Activity[],
  { name: topic, partitions }: TopicFacts,
  { now }: Facts,
  clients: Clients,
): Position[] {
  const byPartition = groupBy(fetches, ({ partition }) => partition)
  return partitions.flatMap(({ partition, start, end, stable }) => {
    const moves = traceMoves(byPartition.get(partition) ?? [])
    const last = moves.at(-1)
    if (last === undefined || end === null) return []
    const { offset, connection } = last
    const readable = connection.isReadCommitted ? (stable ?? end) : end
    const appendedAt = findAppendTime(clients.traceEnd({ topic, partition }), offset)
    const waitedMs = offset < readable ? now - Math.max(appendedAt, clients.since) : 0
    return { topic, partition, moves, offset, start: Number(start ?? 0n), waitedMs }
  })
}

/** A reader's own pauses between connections are the measure of whether it has stopped. */
function findLongestPauseMs(fetches: readonly Activity[]): number {
  let [longestMs, until] = [0, Number.POSITIVE_INFINITY]
  for (const { firstAt, lastAt } of fetches.toSorted((a, b) => a.firstAt - b.firstAt)) {
    longestMs = Math.max(longestMs, firstAt - until)
    until = Number.isFinite(until) ? Math.max(until, lastAt) : lastAt
  }
  return longestMs
}

function listReaders(
  topic: TopicFacts,
  facts: Facts,
  clients: Clients,
  groups: readonly GroupCase[],
): Reader[] {
  const ofGroups = new Set([
    ...clients.memberships.flatMap(({ connection, topics }) =>
      topics.includes(topic.name) ? connection.clientId : [],
    ),
    ...groups.flatMap(({ id, evidence }) => [
      ...clients.listClientIds(id),
      ...evidence.flatMap(({ clientId, fetchers }) => [
        clientId,
        ...fetchers.map(({ connection }) => connection.clientId),
      ]),
    ]),
  ])
  const allFetches = clients.list('fetch').filter((fetch) => fetch.topic === topic.name)
  const errors = clients.refusals.filter(
    ({ api, error, topic: name }) => api === 'Fetch' && name === topic.name && !isRoutine(error),
  )
  const connections = [...allFetches, ...errors].flatMap(({ connection }): Connection[] =>
    connection && !isOwnTool(connection) && !ofGroups.has(connection.clientId) ? [connection] : [],
  )
  return [...groupBy(new Set(connections), identifyClient).values()].flatMap((own) => {
    const fetches = allFetches.filter(({ connection }) => own.includes(connection))
    const fetchedAt = fetches.reduce((last, { lastAt }) => Math.max(last, lastAt), 0)
    const error = errors.find((got) => own.includes(got.connection!) && got.lastAt > fetchedAt)
    const lastAt = error?.lastAt ?? fetchedAt
    const isConnected = own.some(isOpen)
    if (!isConnected && facts.now - lastAt > recentMs) return []
    const positions = findPositions(fetches, topic, facts, clients)
    const pauseMs = findLongestPauseMs(fetches)
    const waitMs = own.reduce((most, known) => Math.max(most, known.fetchMaxWaitMs || 0), 0)
    const limitMs = Math.max(isConnected ? stallMinMs + waitMs : 0, 2 * pauseMs)
    const isOverdue = facts.now - lastAt > limitMs
    const waiting = positions.filter(({ waitedMs }) => waitedMs > Math.max(noticeMs, limitMs))
    const findStage = (): Stage => {
      if (error !== undefined) return 'requests-fail'
      if (isOverdue && !isConnected) return 'no-member'
      if (waiting.length === 0) return 'keeping-up'
      return isOverdue ? 'not-fetched' : 'behind'
    }
    const name = describeClient(own.at(-1)!)
    return { name, stage: findStage(), positions, isConnected, lastAt, error }
  })
}

const hasReceived = ({ moves }: Position): boolean =>
  moves.some(({ from, offset }) => offset > from || offset !== moves[0]!.from)

/** What it fetched, when, and its last error. */
function describeReader(reader: Reader, now: number): string[] {
  const { name, positions, isConnected, lastAt, error } = reader
  const ago = `${secondsText(now - lastAt)} ago`
  const [at] = positions.toSorted((a, b) => b.waitedMs - a.waitedMs)
  const rewound = positions.find(({ moves }) => listRewinds(moves).length > 0)
  const reached =
    at === undefined
      ? 'has fetched no records'
      : at.waitedMs > 0
        ? `has reached offset ${at.offset} of ${namesOf([at])}, where more records follow`
        : `has reached the end of ${namesOf(positions)}`
  return [
    `${name} ${reached}. Its last fetch ${error ? `failed with ${error.error}` : 'was'} ${ago}${isConnected ? '' : ', and it has disconnected'}.`,
    ...(rewound === undefined
      ? []
      : [
          `Its position in ${namesOf([rewound])} has ${describeRewinds(listRewinds(rewound.moves))}.`,
        ]),
  ]
}

function findReaderCause(
  reader: Reader,
  { name: topic, partitions }: TopicFacts,
  { now }: Facts,
  clients: Clients,
): Finding | null {
  const { name, stage, positions, lastAt } = reader
  const about = { topic, group: null, stage, evidence: describeReader(reader, now) }
  const command = ['get-offsets', '--topic', topic]
  if (stage === 'requests-fail' && now - lastAt > stallMinMs) {
    const text = `${name} reads ${topic} without a group, and has stopped fetching after an error.`
    return { ...about, kind: 'stuck', text, command }
  }
  if (stage === 'not-fetched') {
    const text = `${name} reads ${topic} without a group, and has stopped fetching while records are waiting.`
    return { ...about, kind: 'stuck', text, command }
  }
  if (stage === 'behind') {
    const text = `${name} reads ${topic} without a group, and is fetching but behind.`
    return { ...about, kind: 'behind', text, command, isNote: true }
  }
  const skipped = positions.filter(({ moves, start }) => moves[0]!.from > start)
  // The first fetch may have gone to a broker that has restarted, or on a forgotten connection.
  const isFirst = skipped.every((at) => {
    const replicas = partitions.find(({ partition }) => partition === at.partition)!.replicas
    return clients.covers(replicas, clients.traceEnd(at)[0]?.at ?? Number.NEGATIVE_INFINITY)
  })
  if (stage !== 'keeping-up' || skipped.length === 0 || positions.some(hasReceived)) return null
  return {
    ...about,
    kind: 'started-at-end',
    stage: 'not-fetched',
    text: `${name} reads ${topic} without a group. It started at the end of ${namesOf(skipped)}, after the records that were already there.`,
    evidence: [
      ...about.evidence,
      'To get those records, it must seek to the beginning, or use auto.offset.reset=earliest.',
    ],
    command,
    isNote: !isFirst,
  }
}

/** Only for the topic that was asked about. */
export function findReaderCauses(
  facts: Facts,
  clients: Clients | null,
  groups: readonly GroupCase[],
): Finding[] {
  const { asked, silentGroups, mayLackGroups, now } = facts
  const topic = facts.topics.find(({ name }) => name === asked)
  if (topic === undefined) return []
  const readers = (clients === null ? [] : listReaders(topic, facts, clients, groups)).sort(
    (a, b) => b.lastAt - a.lastAt,
  )
  const findings = readers
    .flatMap((reader) => findReaderCause(reader, topic, facts, clients!) ?? [])
    .slice(0, readersMax)
  // Beside a group, a reader without one may be somebody's forgotten terminal.
  if (groups.length + silentGroups.length > 0 || mayLackGroups) {
    return findings.map((finding) => ({ ...finding, isNote: true }))
  }
  if (findings.some(({ isNote }) => !isNote)) return findings
  const { name } = topic
  const subscribers = (clients?.memberships ?? []).filter(
    ({ topics, connection, heardAt }) =>
      topics.includes(name) && isOpen(connection) && heardAt > now - noticeMs,
  )
  const active = readers.filter(({ stage }) => stage !== 'no-member')
  const isFetched = clients
    ?.list('fetch')
    .some((fetch) => fetch.topic === name && isOpen(fetch.connection))
  const isRead = isFetched || active.length > 0
  const mayBeUnseen = clients === null || (!clients.isComplete && !isRead)
  return [
    ...findings,
    {
      kind: 'no-group',
      stage: subscribers.length > 0 ? 'no-owner' : 'no-member',
      topic: name,
      group: null,
      text:
        active.length === 0
          ? `No consumer group is consuming ${name}.`
          : `No consumer group is consuming ${name}, but ${active.length === 1 ? `${active[0]!.name} reads` : `${active.length} clients read`} it without one.`,
      evidence: [
        ...(mayBeUnseen
          ? [
              "A consumer that uses assign() and doesn't commit can't be seen from here, nor can a group that you may not describe.",
            ]
          : isRead
            ? []
            : ['No client is fetching from it either.']),
        ...readers.slice(0, readersMax).flatMap((reader) => describeReader(reader, now)),
        ...new Set(
          subscribers.map(
            ({ connection, group }) =>
              `${describeClient(connection)} subscribes to it in group ${group}, but none of its partitions is assigned. The members of a group may need to have the same subscription.`,
          ),
        ),
      ],
      command:
        subscribers.length > 0 ? ['why', subscribers[0]!.group] : ['consumer-groups', '--list'],
      isNote: mayBeUnseen || isRead,
    },
  ]
}
