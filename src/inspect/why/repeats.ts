/** Finds records that one reader has been sent twice, from the fetches in the timeline. */
import { groupBy } from '../../base/group-by.ts'
import type { TopicPartition } from '../../client/topic-partition.ts'
import {
  type Activity,
  type Clients,
  type Connection,
  firstFetchMs,
  identifyClient,
  isConsoleTool,
  isDefaultId,
  isOpen,
  isSameClient,
  type Membership,
  mayBeKcat,
} from './clients.ts'
import { isConsoleGroup, type TopicFacts } from './facts.ts'
import { findAssignmentTime, type GroupCase, type PartitionCase } from './group-case.ts'

/** A fetch at `from`, although the reader had been sent everything before `reached`. */
export type Replay = TopicPartition & {
  readonly at: number
  readonly from: number
  readonly reached: number
  readonly connection: Connection
  /** Whether this connection itself had been further. */
  readonly isSeek: boolean
}

/** Every fetch that goes back, oldest first. The fetches are those of one reader and partition. */
export function listReplays(fetches: readonly Activity[]): Replay[] {
  const deliveries = fetches
    .flatMap((fetch) => fetch.steps.map((step, index) => ({ fetch, step, index })))
    .sort((a, b) => a.step.firstAt - b.step.firstAt)
  let reached = -1
  return deliveries.flatMap(({ fetch, step: { from, to, firstAt: at }, index }) => {
    const { topic, partition, connection, steps } = fetch
    const own = steps[index - 1]?.to
    const before = reached
    if (to > from) reached = Math.max(reached, to)
    // A fetch that continues a replay isn't another one.
    if (to === from || from >= before || from === own) return []
    const isSeek = own !== undefined && from < own
    return { topic, partition, at, from, reached: before, connection, isSeek }
  })
}

/** The requests that tie a connection to a group in this partition. */
const listTies = (clients: Clients, at: TopicPartition): Activity[] => [
  ...clients.list('resume', at),
  ...clients.list('commit', at),
  ...clients.list('commit-in-transaction', at),
]

/** Whether a consumer of the group had just got the partition, or looked up its offset. */
function followsStart(group: GroupCase, at: TopicPartition, time: number): boolean {
  const isJustBefore = (start: number) => start <= time && start >= time - firstFetchMs
  return (
    isJustBefore(findAssignmentTime(group, time)) ||
    listTies(group.clients!, at).some(
      ({ name, kind, steps, connection }) =>
        name === group.id &&
        (isJustBefore(connection.openedAt) ||
          (kind === 'resume' && steps.some(({ firstAt }) => isJustBefore(firstAt)))),
    )
  )
}

/** Includes the consumers that don't start at the group's offset, if they have no other group. */
function listGroupFetches(group: GroupCase, at: PartitionCase): Activity[] {
  const others = listTies(group.clients!, at).filter(({ name }) => name !== group.id)
  return at.fetchers.filter(
    ({ isCertain, connection, firstAt }) =>
      isCertain ||
      (!others.some((tie) => isSameClient(tie.connection, connection)) &&
        (!isDefaultId(connection.clientId) || followsStart(group, at, firstAt))),
  )
}

/** A commit and another member's fetch may cross. */
const crossingMs = 1000

/**
 * A client discards what it has fetched ahead after a rebalance or a pause, and fetches it again.
 * It never goes back behind a commit for that, so only those fetches count.
 */
export function listGroupReplays(group: GroupCase, at: PartitionCase): Replay[] {
  const fetches = listGroupFetches(group, at)
  const replays = listReplays(fetches).filter(
    (replay) => replay.isSeek || followsStart(group, at, replay.at),
  )
  if (replays.length === 0) return []
  if (at.hasOwnOffsets) return selectRestarts(replays, fetches)
  if (at.committed === null) {
    // A group that commits elsewhere hasn't reached this partition, and has only fetched ahead.
    const isCommitting = group.evidence.some(({ committed }) => committed !== null)
    return selectRestarts(replays, fetches).flatMap((replay) => {
      if (!followsStart(group, at, replay.at)) return replay
      return isCommitting ? [] : { ...replay, isSeek: false }
    })
  }
  // A commit in a transaction may have been aborted.
  const commits = listTies(group.clients!, at)
    .filter(({ name, kind }) => name === group.id && kind !== 'commit-in-transaction')
    .flatMap(({ steps }) => steps)
  return replays.filter(({ at: time, from }) =>
    commits.some(({ lastAt, to }) => lastAt < time - crossingMs && to > from),
  )
}

/** Without commits, only going back to where it has been sent from before proves a replay. */
export function selectRestarts(replays: readonly Replay[], fetches: readonly Activity[]): Replay[] {
  let start = Math.min(...fetches.flatMap(({ steps }) => steps[0]?.from ?? []))
  return replays.filter(({ from }) => {
    const isRestart = from <= start
    start = Math.max(start, from)
    return isRestart
  })
}

export type Overlap = TopicPartition & {
  readonly connections: readonly [Connection, Connection]
  readonly from: number
  readonly to: number
}

/** A partition's former owner stops fetching well within this time. */
const activeMs = 10_000

/** Two consumers of the group that are both fetching the partition, and got the same offsets. */
export function findOverlap(group: GroupCase, at: PartitionCase): Overlap | null {
  const { id, clients, facts } = group
  if (clients!.list('fetch', at).length < 2) return null
  const tied = listTies(clients!, at).filter((tie) => tie.name === id && isOpen(tie.connection))
  if (new Set(tied.map(({ connection }) => connection)).size < 2) return null
  const assignedAt = findAssignmentTime(group, facts.now)
  const active = listGroupFetches(group, at).filter(
    ({ connection, lastAt }) =>
      isOpen(connection) && lastAt > Math.max(facts.now - activeMs, assignedAt + activeMs),
  )
  for (const [index, a] of active.entries()) {
    for (const b of active.slice(index + 1)) {
      const isSimultaneous =
        Math.min(a.lastAt, b.lastAt) - Math.max(a.firstAt, b.firstAt) >= activeMs / 2
      const from = Math.max(a.steps[0]?.from ?? 0, b.steps[0]?.from ?? 0)
      const to = Math.min(a.steps.at(-1)?.to ?? 0, b.steps.at(-1)?.to ?? 0)
      // A client that has moved to a new leader still has its connection to the old one.
      if (!isSimultaneous || to <= from || a.connection.brokerId !== b.connection.brokerId) continue
      const { topic, partition } = at
      return { topic, partition, connections: [a.connection, b.connection], from, to }
    }
  }
  return null
}

/** The groups that one client has used one after the other, reading the same records in each. */
export type Series = {
  readonly groups: readonly string[]
  readonly replays: readonly Replay[]
  /** How many of the groups can't have been kcat's. */
  readonly certainCount: number
}

/** Whether the ID contains a UUID or another long random part, rather than words and a number. */
export const isGeneratedId = (id: string): boolean =>
  /[\da-f]{8}([-_][\da-f]{4}){3}[-_][\da-f]{12}/i.test(id) ||
  id
    .split(/[^\da-z]/i)
    .some(
      (part) =>
        /^(?=.*[a-f])(?=.*\d)[\da-f]{12,}$/i.test(part) ||
        (part.length >= 16 && part.split(/\d+/).length > 3),
    )

/** The IDs of one program's groups are random, or have a common prefix and a number. */
const looksAlike = (a: string, b: string): boolean =>
  (isGeneratedId(a) && isGeneratedId(b)) ||
  (a.slice(0, 3) === b.slice(0, 3) && /\d/.test(a) && /\d/.test(b))

/** The group that has replaced an abandoned one, if its client takes a new ID on each start. */
export function findSuccessor({ id, group, clients }: GroupCase): string | null {
  if (clients === null || !isGeneratedId(id)) return null
  const own = clients.memberships.filter((member) => member.group === id).map(identifyMember)
  const successor = clients.memberships.find(
    (member) =>
      member.group !== id &&
      isOpen(member.connection) &&
      isGeneratedId(member.group) &&
      own.includes(identifyMember(member)) &&
      group.topics.every((topic) => member.topics.includes(topic)),
  )
  return successor?.group ?? null
}

/** The Java client's default ID contains the group's. */
const identifyMember = ({ group, connection }: Pick<Membership, 'group' | 'connection'>): string =>
  identifyClient({ ...connection, clientId: connection.clientId.replace(`-${group}-`, '') })

export function listSeries(clients: Clients, { name: topic, partitions }: TopicFacts): Series[] {
  const uses = [
    ...clients.memberships.flatMap((member) =>
      member.topics.includes(topic) ? { ...member, at: member.joinedAt } : [],
    ),
    ...clients
      .list('resume')
      .filter((resume) => resume.topic === topic)
      .map(({ name, connection, firstAt }) => ({ group: name, connection, at: firstAt })),
  ].filter(({ group, connection }) => !isConsoleGroup(group) && !isConsoleTool(connection))
  return [...groupBy(uses, identifyMember).values()].flatMap((own) => {
    const runs = [...groupBy(own, ({ group }) => group)]
      .map(([group, all]) => ({
        group,
        client: all[0]!.connection,
        isCertain: all.some(({ connection }) => !mayBeKcat(connection)),
        from: Math.min(...all.map(({ at }) => at)),
        to: Math.max(...all.map(({ connection: c }) => (isOpen(c) ? Infinity : c.closedAt))),
      }))
      .sort((a, b) => a.from - b.from)
    // A group that runs beside others, or comes back after them, is an application of its own.
    const overlaps = (a: (typeof runs)[number]) =>
      runs.some((b) => b !== a && a.from < b.from && a.to > Math.min(b.to, b.from + activeMs))
    const single = runs.filter((run) => !overlaps(run))
    const last = single.at(-1)
    const series = single.filter(
      ({ group, client }) =>
        group === last!.group ||
        looksAlike(group, last!.group) ||
        !(isDefaultId(client.clientId) || client.clientId.includes(group)),
    )
    if (series.length < 2) return []
    const replays = partitions
      .flatMap(({ partition }) =>
        listReplays(
          series.flatMap(({ group }) =>
            clients.listFetchers(group, { topic, partition }).filter(({ isCertain }) => isCertain),
          ),
        ),
      )
      .filter(({ isSeek, at }) => !isSeek && at >= series[1]!.from)
      .sort((a, b) => a.at - b.at)
    if (replays.length === 0) return []
    const certainCount = series.filter(({ isCertain }) => isCertain).length
    return { groups: series.map(({ group }) => group), replays, certainCount }
  })
}
