/** The brokers' timelines as one picture: which client did what, and for which group. */
import { groupBy } from '../../base/group-by.ts'
import type { BrokerTimeline } from '../../client/admin/timeline.ts'
import { findFamily } from '../../client/libraries.ts'
import { keyOf, type TopicPartition } from '../../client/topic-partition.ts'
import type { ActivityKind } from '../../protocol/apis/describe-timeline.ts'
import type { Point } from './facts.ts'

export type Connection = BrokerTimeline['connections'][number] & { readonly brokerId: number }
export type Activity = Connection['activities'][number] & { readonly connection: Connection }
export type Membership = Connection['memberships'][number] & { readonly connection: Connection }
export type Step = Activity['steps'][number]
export type Refusal = BrokerTimeline['refusals'][number] & {
  /** That of the last occurrence, unless the broker has forgotten it. */
  readonly connection: Connection | undefined
}

/** A fetch that counts for a group. */
export type Fetcher = Activity & {
  /** False if it may be another consumer's with the same client ID. */
  readonly isCertain: boolean
  /** It counts for another group too. */
  readonly isShared: boolean
  /** The connection on which the consumer joined the group or looked up its offset. */
  readonly consumer: Connection
}

/** A connection's membership in a group, or its request for the group's offset. */
type Tie = { readonly name: string; readonly connection: Connection }

/** A consumer fetches within this time after it has looked up its committed offset. */
export const firstFetchMs = 10_000

export class Clients {
  /** Nothing is known of the time before. */
  readonly since: number
  /** False if a broker had no room for some of its clients' requests. */
  readonly isComplete: boolean
  readonly connections: readonly Connection[]
  readonly memberships: readonly Membership[]
  /** The most recent one comes first. */
  readonly refusals: readonly Refusal[]
  readonly #startTimes: Map<number, number>
  readonly #sameRefusals: Map<string, Refusal[]>
  readonly #byKind: Map<string, Activity[]>
  readonly #byPartition: Map<string, Activity[]>
  readonly #fetchers = new Map<string, Map<string, Fetcher[]>>()

  constructor(timelines: readonly BrokerTimeline[]) {
    this.since = Math.max(0, ...timelines.map(({ startedAt }) => startedAt))
    this.connections = timelines.flatMap(({ connections, brokerId }) =>
      connections.map((connection) => ({ ...connection, brokerId })),
    )
    this.#startTimes = new Map(timelines.map(({ brokerId, startedAt }) => [brokerId, startedAt]))
    this.isComplete = !this.connections.some(({ isComplete }) => isComplete === false)
    this.memberships = this.connections.flatMap((connection) =>
      connection.memberships.map((membership) => ({ ...membership, connection })),
    )
    this.refusals = timelines
      .flatMap(({ refusals, brokerId }) =>
        refusals.map((refusal) => ({
          ...refusal,
          connection: this.connections.find(
            (known) => known.id === refusal.connectionId && known.brokerId === brokerId,
          ),
        })),
      )
      .sort((a, b) => b.lastAt - a.lastAt)
    this.#sameRefusals = groupBy(this.refusals, identifyRefusal)
    const activities = this.connections.flatMap((connection) =>
      connection.activities
        .filter(({ kind }) => !isOwnTool(connection) || (kind !== 'fetch' && kind !== 'resume'))
        .map((activity) => ({ ...activity, connection })),
    )
    this.#byKind = groupBy(activities, ({ kind }) => kind)
    this.#byPartition = groupBy(activities, (activity) => `${activity.kind} ${keyOf(activity)}`)
  }

  /** Whether a request to one of these brokers, at this time or later, would be known. */
  covers(brokerIds: readonly number[], since: number): boolean {
    return (
      this.isComplete && brokerIds.every((id) => (this.#startTimes.get(id) ?? Infinity) <= since)
    )
  }

  list(kind: ActivityKind, at?: TopicPartition): readonly Activity[] {
    return (at ? this.#byPartition.get(`${kind} ${keyOf(at)}`) : this.#byKind.get(kind)) ?? []
  }

  listCommits(group: string, at?: TopicPartition): Activity[] {
    return [...this.list('commit', at), ...this.list('commit-in-transaction', at)].filter(
      ({ name }) => name === group,
    )
  }

  /** Each broker counts a client's errors on its own. This adds them up. */
  sumRefusals(refusal: Refusal): Pick<Refusal, 'count' | 'throttledMs' | 'firstAt'> {
    const same = this.#sameRefusals.get(identifyRefusal(refusal)) ?? [refusal]
    return {
      count: same.reduce((sum, { count }) => sum + count, 0),
      throttledMs: same.reduce((sum, { throttledMs }) => sum + throttledMs, 0),
      firstAt: Math.min(...same.map(({ firstAt }) => firstAt)),
    }
  }

  /** Whether this producer has written to the topic, on any of its connections. */
  hasWritten(producer: Connection | undefined, topic: string | null): boolean {
    const id = producer?.transactionalId
    return this.list('produce').some(
      ({ connection, ...produce }) =>
        produce.topic === topic &&
        (connection === producer || (id != null && connection.transactionalId === id)),
    )
  }

  /**
   * Whether the rejected client is known to work with a topic or group, and with none of these. A
   * timeline for one topic lacks the activities on others, but a connection's settings reveal them.
   */
  isTiedElsewhere(refusal: Refusal, names: readonly (string | null)[]): boolean {
    if (refusal.topic !== '' || refusal.group !== '') return true
    const id = refusal.connection?.transactionalId
    const own = this.connections.filter(
      (known) =>
        known === refusal.connection ||
        (id != null && known.transactionalId === id) ||
        (known.clientId === refusal.clientId &&
          known.host === refusal.clientHost &&
          !isDefaultId(known.clientId)),
    )
    const used = own.flatMap(({ activities, memberships }) => [
      ...activities.flatMap(({ topic, name }) => [topic, name]),
      ...memberships.flatMap(({ group, topics }) => [group, ...topics]),
    ])
    const hasWorked = own.some(
      ({ acks, fetchMaxWaitMs, memberships }) =>
        acks >= -1 || fetchMaxWaitMs > 0 || memberships.length > 0,
    )
    return hasWorked && !used.some((name) => names.includes(name))
  }

  /**
   * The member's latest connection. After a reconnect or a move of the coordinator, a member just
   * sends heartbeats, so its settings are those of the connection on which it joined.
   */
  findMembership(group: string, memberId: string | null | undefined): Membership | undefined {
    const all = this.memberships
      .filter((membership) => membership.group === group && membership.memberId === memberId)
      .sort((a, b) => b.heardAt - a.heardAt)
    const [latest] = all
    const joined = all.find(({ rebalanceTimeoutMs }) => rebalanceTimeoutMs >= 0)
    if (latest === undefined || joined === undefined) return latest
    const joinedAt = Math.min(...all.map((membership) => membership.joinedAt))
    return { ...joined, connection: latest.connection, heardAt: latest.heardAt, joinedAt }
  }

  /** The connections that have joined the group, tried to, or committed for it. */
  #listConnections(group: string): Connection[] {
    return [
      ...this.memberships.filter((member) => member.group === group),
      ...this.list('find-group').filter(({ name }) => name === group),
      ...this.listCommits(group),
    ].map(({ connection }) => connection)
  }

  isClientOf(group: string, client: Connection | undefined): boolean {
    return this.#listConnections(group).some((known) => client && isSameClient(known, client))
  }

  listClientIds(group: string): Set<string> {
    return new Set(this.#listConnections(group).map(({ clientId }) => clientId))
  }

  /** The group's fetches from a partition. */
  listFetchers(group: string, at: TopicPartition): Fetcher[] {
    if (!this.#fetchers.has(keyOf(at))) this.#fetchers.set(keyOf(at), this.#attributeFetches(at))
    return this.#fetchers.get(keyOf(at))!.get(group) ?? []
  }

  /**
   * Sorts a partition's fetches by group. A Fetch request names no group, and unrelated programs
   * share client IDs, so it also takes a consumer that was connected at the time. The best evidence
   * is its request for the group's offset, just before a first fetch at that offset.
   */
  #attributeFetches(at: TopicPartition): Map<string, Fetcher[]> {
    const byGroup = new Map<string, Fetcher[]>()
    const fetching = new Map<Connection, Connection>()
    for (const fetch of this.list('fetch', at).toSorted((a, b) => a.firstAt - b.firstAt)) {
      const { connection: own, firstAt: time } = fetch
      const isLive = ({ connection }: Tie) => isOpenAt(connection, time)
      // A consumer fetches a partition on one connection, so a second one is another program's.
      const isFree = ({ connection }: Tie) => {
        const other = isDefaultId(own.clientId) ? fetching.get(connection) : undefined
        return other?.brokerId !== own.brokerId || !isOpenAt(other, time)
      }
      const lookups = this.list('resume', at).filter(
        ({ connection, firstAt }) => isSameClient(connection, own) && firstAt <= time,
      )
      const leadsToFetch = (lookup: Activity) =>
        lookup.steps.some(
          ({ firstAt, from }) =>
            firstAt <= time &&
            firstAt >= time - firstFetchMs &&
            (from < 0 || from === fetch.steps[0]?.from) &&
            // A consumer that uses assign() may close the connection of its lookup at once.
            (isLive(lookup) || (from >= 0 && lookup.connection.memberships.length === 0)),
        )
      const matches = lookups.filter((lookup) => isFree(lookup) && leadsToFetch(lookup))
      const live = lookups.filter(isLive)
      const members = this.#listSubscribers(fetch).filter(
        (member) => !live.some(({ name }) => name === member.name),
      )
      // Without a match, it's a reconnect, a new leader or a seek.
      const ties: Tie[] = matches.length > 0 ? matches : [...live.filter(isFree), ...members]
      const groups = groupBy(ties, ({ name }) => name)
      const isCertain = groups.size === 1 && (matches.length > 0 || live.length === 0)
      if (matches.length === 1) fetching.set(matches[0]!.connection, own)
      for (const [group, consumers] of groups) {
        if (!byGroup.has(group)) byGroup.set(group, [])
        byGroup.get(group)!.push({
          ...fetch,
          isCertain,
          isShared: groups.size > 1,
          consumer: consumers.at(-1)!.connection,
        })
      }
    }
    return byGroup
  }

  #listSubscribers({ connection: own, topic, firstAt }: Activity): Tie[] {
    return this.memberships.flatMap(({ group: name, connection, topics, joinedAt }) =>
      isSameClient(connection, own) &&
      topics.includes(topic) &&
      joinedAt <= firstAt &&
      isOpenAt(connection, firstAt)
        ? { name, connection }
        : [],
    )
  }

  /** How the end of the log has moved, oldest first. Empty if nothing was produced. */
  traceEnd(at: TopicPartition): Point[] {
    return this.list('produce', at)
      .flatMap(({ steps }) => steps)
      .flatMap(({ firstAt, lastAt, from, to }) => [
        { at: firstAt, offset: from },
        { at: lastAt, offset: to },
      ])
      .sort((a, b) => a.offset - b.offset || a.at - b.at)
  }

  /** False if the timeline reaches back to this offset, and shows no transactional producer. */
  mayHaveTransactions(at: TopicPartition, from: number): boolean {
    const writes = this.list('produce', at)
    return (
      !writes.some(({ steps }) => steps.some((step) => step.from <= from)) ||
      writes.some(({ connection }) => connection.transactionalId)
    )
  }

  /** The commits that changed the group's offset, oldest first. */
  traceCommits(group: string, at: TopicPartition & { readonly committed: bigint | null }): Point[] {
    // A commit that is ahead of the group's offset belongs to an open or aborted transaction.
    const hasEffect = ({ to }: Step) => to <= (at.committed ?? -1)
    return this.listCommits(group, at)
      .flatMap(({ kind, steps }) => (kind === 'commit' ? steps : steps.filter(hasEffect)))
      .flatMap(({ firstAt, lastAt, from, to }) => [
        { at: firstAt, offset: from },
        { at: lastAt, offset: to },
      ])
      .sort((a, b) => a.at - b.at)
      .filter(({ offset }, index, points) => offset !== points[index - 1]?.offset)
  }
}

const refusalKeys = [
  'api',
  'error',
  'reason',
  'topic',
  'group',
  'clientId',
  'clientHost',
  'principal',
  'listener',
] as const

const identifyRefusal = (refusal: Refusal): string =>
  refusalKeys.map((key) => refusal[key]).join('\n')

/** `top`, the web UI and `find` read records and offsets, but aren't anybody's consumers. */
export const isOwnTool = ({ library, clientId }: Connection): boolean =>
  library === 'jackdaw' && /^(jackdaw(-test)?)?$/.test(clientId)

/** Unrelated applications share the ID that their library chooses. */
export const isDefaultId = (clientId: string): boolean =>
  /^(|jackdaw|kcat|console-consumer|(console-)?producer(-\d+)?)$/.test(clientId) ||
  findFamily([{ clientId, library: '', libraryVersion: '' }]) !== 'other'

/** The console consumer, or a kcat that says so. */
export const isConsoleTool = ({ clientId }: Connection): boolean =>
  /^(console-consumer|kcat)$/.test(clientId)

/**
 * kcat looks like any program that uses librdkafka directly. It commits what it prints, which a
 * program that fails on its first record doesn't.
 */
export const mayBeKcat = ({ clientId, library, activities }: Connection): boolean =>
  `${clientId} ${library}` === 'rdkafka librdkafka' &&
  activities.some(({ kind }) => kind === 'commit')

/** What a client's connections have in common. */
export const identifyClient = ({ clientId, host, library }: Connection): string =>
  `${clientId}\n${host}\n${library}`

export const isSameClient = (a: Connection, b: Connection): boolean =>
  a.clientId === b.clientId && a.host === b.host && a.library === b.library

export const isOpen = ({ closedAt }: Connection): boolean => closedAt < 0

const isOpenAt = ({ closedAt }: Connection, at: number): boolean => closedAt < 0 || closedAt >= at

/** Such as `billing-1 (librdkafka 2.16.1)`. */
export function describeClient(
  client: Pick<Connection, 'clientId'> & Partial<Pick<Connection, 'library' | 'libraryVersion'>>,
): string {
  const { clientId, library, libraryVersion } = client
  return `${clientId || 'a client'}${library ? ` (${`${library} ${libraryVersion}`.trim()})` : ''}`
}

const codecs = [null, 'gzip', 'Snappy', 'LZ4', 'Zstandard']

/** The codec of the last batch that it fetched. Null if that wasn't compressed. */
export const describeCodec = ({ fetchedCodec }: Connection): string | null =>
  codecs[fetchedCodec] ?? null

/** The timeline merges the requests of one second, and old ones over any length of time. */
export const exactMs = 1500

/** Whether `findAppendTime` is the time itself, rather than the end of a merged step. */
export function isAppendTimeExact(ends: readonly Point[], offset: number): boolean {
  const index = ends.findIndex((point) => point.offset > offset)
  return index <= 0 || ends[index]!.at - ends[index - 1]!.at <= exactMs
}

/** The latest time at which this offset can have been appended. −∞ before the first point. */
export function findAppendTime(ends: readonly Point[], offset: number): number {
  const index = ends.findIndex((point) => point.offset > offset)
  return index <= 0 ? Number.NEGATIVE_INFINITY : ends[index]!.at
}
