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

/** `isCertain` is false if the fetches may be another consumer's with the same client id. */
export type Fetcher = Activity & { readonly isCertain: boolean }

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

  /** The ids of the clients that have joined the group, or tried to. */
  listClientIds(group: string): Set<string> {
    return new Set([
      ...this.memberships.flatMap((member) =>
        member.group === group ? member.connection.clientId : [],
      ),
      ...[...this.list('find-group'), ...this.listCommits(group)].flatMap((activity) =>
        activity.name === group ? activity.connection.clientId : [],
      ),
    ])
  }

  /**
   * The group's fetches from a partition. A Fetch request names no group, and many applications
   * keep their library's default client id. But a consumer looks up its group's offset right before
   * its first fetch, which ties the two connections together. One that never does is tied by its
   * subscription.
   */
  listFetchers(group: string, at: TopicPartition): Fetcher[] {
    return this.list('fetch', at).flatMap((fetch) => {
      const resumes = this.list('resume', at).filter(({ connection }) =>
        isSameClient(connection, fetch.connection),
      )
      if (resumes.length === 0) {
        const groups = this.#listSubscribedGroups(fetch)
        return groups.has(group) ? { ...fetch, isCertain: groups.size === 1 } : []
      }
      const firstOffset = fetch.steps[0]?.from
      const leadsToFetch = ({ firstAt, from }: Step) =>
        firstAt <= fetch.firstAt &&
        firstAt >= fetch.firstAt - firstFetchMs &&
        (from < 0 || from === firstOffset)
      const groups = new Set(
        resumes.flatMap(({ name, steps }) => (steps.some(leadsToFetch) ? name : [])),
      )
      if (groups.size > 0)
        return groups.has(group) ? { ...fetch, isCertain: groups.size === 1 } : []
      // A reconnect, a new leader or a seek.
      const isPossible = resumes.some(
        ({ name, firstAt, connection: { closedAt } }) =>
          name === group && firstAt <= fetch.firstAt && (closedAt < 0 || closedAt > fetch.firstAt),
      )
      return isPossible ? { ...fetch, isCertain: false } : []
    })
  }

  #listSubscribedGroups(fetch: Activity): Set<string> {
    const members = this.memberships.filter(
      ({ connection, topics, joinedAt }) =>
        isSameClient(connection, fetch.connection) &&
        topics.includes(fetch.topic) &&
        joinedAt <= fetch.firstAt &&
        (isOpen(connection) || connection.closedAt > fetch.firstAt),
    )
    return new Set(members.map(({ group }) => group))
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
  /^(|jackdaw|(console-)?producer(-\d+)?)$/.test(clientId) ||
  findFamily([{ clientId, library: '', libraryVersion: '' }]) !== 'other'

/** What a client's connections have in common. */
export const identifyClient = ({ clientId, host, library }: Connection): string =>
  `${clientId}\n${host}\n${library}`

const isSameClient = (a: Connection, b: Connection): boolean =>
  a.clientId === b.clientId && a.host === b.host && a.library === b.library

export const isOpen = ({ closedAt }: Connection): boolean => closedAt < 0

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
