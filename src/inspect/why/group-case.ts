/** A group's evidence, arranged by partition, for the functions that look for causes in it. */
import { type Family, findFamily } from '../../client/libraries.ts'
import { keyOf, type TopicPartition } from '../../client/topic-partition.ts'
import { lastDeparture, type MemberEvent } from '../groups/churn.ts'
import { countOffsets } from '../lag/compute.ts'
import { countReverted } from '../lag/reverted.ts'
import type { GroupPartitionView } from '../types.ts'
import {
  type Clients,
  type Connection,
  type Fetcher,
  isConsoleTool,
  isOpen,
  isOwnTool,
  isSameClient,
  mayBeKcat,
} from './clients.ts'
import type { Facts, GroupFacts, Point, WatchedPartition } from './facts.ts'
import { traceMoves } from './positions.ts'

export interface GroupCase extends GroupFacts {
  readonly id: string
  readonly facts: Facts
  /** Null without a timeline. */
  readonly clients: Clients | null
  readonly about: { readonly topic: null; readonly group: string }
  readonly evidence: readonly PartitionCase[]
  /** The client ids of running consumers that commit without having joined the group. */
  readonly manualClients: readonly string[]
  /** The command that shows what the group has done. */
  readonly showHistory: readonly string[]
}

export interface PartitionCase
  extends GroupPartitionView,
    Pick<WatchedPartition, 'oldestAt' | 'reverted'> {
  /** A member id, or the client id of a consumer that has assigned itself the partition. */
  readonly owner: string | null
  /** The first record that the group hasn't committed. */
  readonly nextOffset: number
  /** How many records its consumer could get now. Not those behind an open transaction. */
  readonly waiting: number
  /** From the timeline if there is one, or else from `why`'s own looks. */
  readonly commits: readonly Point[]
  readonly ends: readonly Point[]
  readonly fetchers: readonly Fetcher[]
  /** Its owner ignores the group's offsets, so its fetches stand in for commits. */
  readonly hasOwnOffsets: boolean
}

export function buildGroupCase(
  group: GroupFacts,
  facts: Facts,
  clients: Clients | null,
): GroupCase {
  const { id, type } = group.group
  const watched = new Map(group.partitions.map((partition) => [keyOf(partition), partition]))
  const manualClients = new Set<string>()
  const views = [...group.detail.partitions, ...listAbandoned(group, facts, clients)]
  const evidence = views.map((view): PartitionCase => {
    const {
      commits = [],
      ends = [],
      nextRecord = null,
      oldestAt = null,
      reverted,
    } = watched.get(keyOf(view)) ?? {}
    const fetchers = clients === null ? [] : listDeliveries(group, view, clients)
    const manualClient =
      view.memberId === null
        ? (findManualClient(id, view, clients) ?? findCommitter(group, view, facts, clients))
        : null
    if (manualClient !== null) manualClients.add(manualClient)
    const isReadUncommitted =
      fetchers.length > 0 && fetchers.every(({ connection }) => !connection.isReadCommitted)
    const lag = Number(view.lag ?? 0)
    const isHeldBack = nextRecord === 'none' && !isReadUncommitted
    const nextOffset =
      typeof nextRecord === 'bigint' ? Number(nextRecord) : Number(view.end ?? 0) - lag
    // Markers and aborted records before the next record aren't waiting for anybody.
    const waiting = isReadUncommitted ? lag : Math.min(lag, Number(view.end ?? 0) - nextOffset)
    const at: PartitionCase = {
      ...view,
      clientId: view.clientId ?? manualClient,
      owner: view.memberId ?? manualClient,
      nextOffset,
      waiting: isHeldBack ? 0 : Math.max(0, waiting),
      commits: clients?.traceCommits(id, view) ?? commits,
      ends: clients?.traceEnd(view) ?? ends,
      fetchers,
      oldestAt,
      reverted,
      hasOwnOffsets: false,
    }
    return ignoresOffsets(group, at, facts, clients) ? followFetches(at, facts) : at
  })
  const showMembers =
    type === 'share' || type === 'streams'
      ? ['lag', id, '--members']
      : ['consumer-groups', '--describe', '--group', id, '--members']
  return {
    ...group,
    id,
    facts,
    clients,
    about: { topic: null, group: id },
    evidence,
    manualClients: [...manualClients],
    showHistory: clients === null ? showMembers : ['why', id, '--timeline'],
  }
}

const mayBeTool = (connection: Connection): boolean =>
  isConsoleTool(connection) || mayBeKcat(connection)

/** Whether a console tool has left the group, which is how each of its runs ends. */
export function isToolExit(group: string, event: MemberEvent, clients: Clients | null): boolean {
  const member = event.kind === 'left' ? clients?.findMembership(group, event.memberId) : undefined
  return member !== undefined && mayBeTool(member.connection)
}

/** The group's fetches, without what a console tool had only fetched ahead when it left. */
export function listDeliveries(
  { group: { id }, events }: GroupFacts,
  at: TopicPartition,
  clients: Clients,
  isTool = mayBeTool,
): Fetcher[] {
  return clients.listFetchers(id, at).map((fetcher) => {
    const { consumer, steps } = fetcher
    const hasLeft = ({ kind, memberId }: MemberEvent) =>
      kind === 'left' && memberId === consumer.memberships.at(-1)?.memberId
    if (!isTool(consumer) || !events.some(hasLeft)) return fetcher
    const commit = clients.listCommits(id, at).find(({ connection }) => connection === consumer)
    const read = commit?.steps.at(-1)?.to ?? 0
    const clipped = steps.map((step) => ({
      ...step,
      to: Math.min(step.to, Math.max(step.from, read)),
    }))
    return { ...fetcher, steps: clipped }
  })
}

/** Whether the owner is known to fetch without having looked up or committed the group's offset. */
function ignoresOffsets(
  { group: { id }, readsSince }: GroupFacts,
  at: PartitionCase,
  { brokers }: Facts,
  clients: Clients | null,
): boolean {
  const brokerIds = brokers.map((broker) => broker.id)
  return (
    at.memberId !== null &&
    at.committed === null &&
    at.end !== null &&
    at.fetchers.some(({ isCertain, steps }) => isCertain && steps.length > 0) &&
    clients!.covers(brokerIds, readsSince ?? 0) &&
    !clients!.list('resume', at).some(({ name }) => name === id) &&
    clients!.listCommits(id, at).length === 0
  )
}

function followFetches(at: PartitionCase, { topics }: Facts): PartitionCase {
  const moves = traceMoves(at.fetchers.filter(({ isCertain }) => isCertain))
  const { offset, connection } = moves.at(-1)!
  const stable = topics
    .find(({ name }) => name === at.topic)
    ?.partitions.find(({ partition }) => partition === at.partition)?.stable
  // The timeline is read after the end offsets, so a fetch may be ahead of them.
  const nextOffset = Math.min(offset, Number(at.end))
  const committed = BigInt(nextOffset)
  const readable =
    connection.isReadCommitted && stable != null && stable < at.end! ? stable : at.end!
  const waiting = Math.max(0, Number(readable) - nextOffset)
  const lag = at.end! - committed
  return { ...at, committed, lag, nextOffset, waiting, commits: moves, hasOwnOffsets: true }
}

/** A group that has never committed has no partitions once its members have left. */
function listAbandoned(
  group: GroupFacts,
  { asked, topics }: Facts,
  clients: Clients | null,
): GroupPartitionView[] {
  const { id, members, type } = group.group
  if (asked !== id || members > 0 || type === 'share' || group.detail.partitions.length > 0)
    return []
  const subscribed = listSubscriptions({ ...group, id, clients })
  const unknown = {
    committed: null,
    timeLagMs: null,
    written: null,
    read: null,
    trend: null,
    drainedInMs: null,
  }
  return topics
    .filter(({ name }) => subscribed.includes(name))
    .flatMap(({ name: topic, partitions }) =>
      partitions.flatMap(({ partition, start = null, end }) =>
        start === null || end === null
          ? []
          : {
              ...unknown,
              topic,
              partition,
              start,
              end,
              lag: end - start,
              memberId: null,
              clientId: null,
            },
      ),
    )
}

/** A consumer that uses `assign()` doesn't join, but looks up offsets, commits and fetches. */
function findManualClient(
  group: string,
  at: GroupPartitionView,
  clients: Clients | null,
): string | null {
  if (clients === null) return null
  const resumes = clients.list('resume', at).filter(({ name }) => name === group)
  const found = [...clients.listCommits(group, at), ...resumes].find(
    ({ connection }) =>
      isOpen(connection) &&
      !connection.memberships.some((membership) => membership.group === group) &&
      !isOtherConnectionOfMember(connection.clientId, group, clients) &&
      clients
        .list('fetch', at)
        .some(
          (fetch) => isOpen(fetch.connection) && fetch.connection.clientId === connection.clientId,
        ),
  )
  return found?.connection.clientId ?? null
}

/** Fewer rising commits may be resets. */
const risingCommitsMin = 3
const commitGraceMs = 10_000

/** An offset that keeps rising without a member has a reader, whichever connection fetches. */
function findCommitter(
  { group: { id }, events }: GroupFacts,
  at: GroupPartitionView,
  { now }: Facts,
  clients: Clients | null,
): string | null {
  if (clients === null) return null
  const since = events.findLast(({ kind }) => kind !== 'taken-over')?.at ?? 0
  const commits = clients
    .traceCommits(id, at)
    .filter((commit) => commit.at > since)
    .slice(-risingCommitsMin)
  const isRising = commits.every(({ offset }, index) => offset > (commits[index - 1]?.offset ?? -1))
  if (commits.length < risingCommitsMin || !isRising) return null
  const [first, last] = [commits[0]!, commits.at(-1)!]
  if (now - last.at > Math.max(commitGraceMs, last.at - first.at)) return null
  const { connection } = clients.listCommits(id, at).reduce((a, b) => (b.lastAt > a.lastAt ? b : a))
  return isOwnTool(connection) || connection.memberships.length > 0 ? null : connection.clientId
}

/** Some libraries join on one connection and commit on another. */
const isOtherConnectionOfMember = (clientId: string, group: string, clients: Clients): boolean =>
  clients.memberships.some(
    (member) =>
      member.group === group &&
      member.connection.clientId === clientId &&
      isOpen(member.connection),
  )

/** The library of the group's client with this id, or of its clients in general. */
export function findGroupFamily({ id, clients }: GroupCase, clientId?: string | null): Family {
  const connections = [
    ...(clients?.memberships.filter(({ group }) => group === id) ?? []),
    ...(clients?.list('resume').filter(({ name }) => name === id) ?? []),
  ].map(({ connection }) => connection)
  return findFamily(connections.filter((known) => clientId == null || known.clientId === clientId))
}

/** What the members subscribe to, or what the last one did. Empty without a timeline. */
export function listSubscriptions({
  id,
  clients,
  detail,
  events,
}: Pick<GroupCase, 'id' | 'clients' | 'detail' | 'events'>): string[] {
  const ids =
    detail.members.length > 0
      ? detail.members.map((member) => member.id)
      : [lastDeparture(events)?.memberId]
  return [...new Set(ids.flatMap((member) => clients?.findMembership(id, member)?.topics ?? []))]
}

/** When the group's partitions were last assigned, at or before this time. −∞ if unknown. */
export const findAssignmentTime = ({ events }: GroupFacts, before: number): number =>
  events.findLast(({ kind, at }) => at <= before && (kind === 'assigned' || kind === 'taken-over'))
    ?.at ?? Number.NEGATIVE_INFINITY

/** When the present coordinator took over the group's members. −∞ if it has always had them. */
export const findTakeoverTime = ({ events }: GroupFacts): number =>
  events.findLast(({ kind }) => kind === 'taken-over')?.at ?? Number.NEGATIVE_INFINITY

/**
 * When a member first reached the coordinator that took it over, or ∞ if it hasn't yet. Until then,
 * it may be waiting for the former one, and can't commit. −∞ if that doesn't apply.
 */
export function findContactTime(group: GroupCase, memberId: string | null): number {
  const { id, clients, detail } = group
  const since = findTakeoverTime(group)
  if (clients === null || memberId === null || since < 0) return Number.NEGATIVE_INFINITY
  const times = clients.memberships.flatMap(({ connection, joinedAt, heardAt, ...member }) => {
    if (member.group !== id || member.memberId !== memberId) return []
    if (connection.brokerId !== detail.coordinator || heardAt < since) return []
    if (joinedAt >= since) return joinedAt
    // On a connection from the broker's earlier term, only the lookup dates the member's return.
    const lookups = clients
      .list('find-group')
      .filter((lookup) => lookup.name === id && isSameClient(lookup.connection, connection))
    return Math.min(heardAt, Math.max(since, ...lookups.map(({ lastAt }) => lastAt)))
  })
  return Math.min(...times)
}

/** Whether all that is known of a member is from before its coordinator took over. */
export const isUnheard = (group: GroupCase, memberId: string): boolean =>
  findContactTime(group, memberId) === Number.POSITIVE_INFINITY

/** Whether commits or appends may be missing, because a timeline is full or didn't arrive. */
export const isUnrecorded = (
  { clients, detail, facts }: GroupCase,
  { commits, ends }: PartitionCase,
): boolean =>
  clients?.covers([detail.coordinator ?? -1], facts.now) === false &&
  (commits.length === 0 || ends.length === 0)

/** Compaction and transactions leave offsets without a record. Only the timeline rules both out. */
export const mayHaveGaps = (
  { facts, clients }: GroupCase,
  at: PartitionCase,
  from: number,
): boolean =>
  clients === null ||
  facts.topics.some(({ name, isCompacted }) => name === at.topic && isCompacted) ||
  clients.mayHaveTransactions(at, from)

/** An upper bound on the partition's records before this offset. */
export const countRecords = ({ start, reverted }: PartitionCase, end: bigint): bigint =>
  countOffsets(start ?? 0n, end) - countReverted(reverted, start ?? 0n, end)

export const sumWaiting = (partitions: readonly PartitionCase[]): number =>
  partitions.reduce((sum, { waiting }) => sum + waiting, 0)

/** The offset at this time. Before the first point, that of the first. Null without points. */
export const findOffset = (points: readonly Point[], at: number): number | null =>
  (points.findLast((point) => point.at <= at) ?? points[0])?.offset ?? null
