/**
 * Finds where a member started to fetch in a partition without a committed offset. A lookup that
 * fails can only make the lag too high, so a gate never passes because of it.
 */

import {
  type FetchStart,
  fetchStarts,
  groupHistories,
  type HistoryEvent,
} from '../../client/admin/history.ts'
import { keyOf, type TopicPartition } from '../../client/topic-partition.ts'
import { ignoreKafkaError } from '../../protocol/errors.ts'
import type { LagOffsets } from './compute.ts'
import type { LagSource } from './offsets.ts'

/** A partition of a consumer group or streams group, with its owner. */
type OwnedPartition = TopicPartition &
  LagOffsets & {
    readonly group: string
    readonly consumerId: string | null
    readonly clientId: string | null
    readonly host: string | null
  }

const needsStart = (row: OwnedPartition): boolean =>
  row.currentOffset === null && (row.logEndOffset ?? 0n) > (row.logStartOffset ?? 0n)

/** The starts in partitions without an owner, which only a new member can change. */
export type PastStarts = Map<string, Start | null>

type Start = Required<Pick<LagOffsets, 'startedAt' | 'isStartShared'>>

/** Only local Jackdaw brokers report where consumers started. */
export async function readMemberStarts<Row extends OwnedPartition>(
  { cluster, timeoutMs }: LagSource,
  all: readonly Row[],
  past: PastStarts,
): Promise<Map<Row, Start>> {
  const offsets = new Map<Row, Start>()
  const rows: Row[] = []
  for (const row of all.filter(needsStart)) {
    if (row.consumerId !== null) past.delete(identify(row))
    const known = past.get(identify(row))
    if (known === undefined) rows.push(row)
    else if (known !== null) offsets.set(row, known)
  }
  if (rows.length === 0) return offsets
  const groups = [...new Set(rows.map(({ group }) => group))]
  const partitions = [...new Map(rows.map((row) => [keyOf(row), row])).values()]
  const [histories, starts] = await Promise.all([
    groupHistories(cluster, groups, { since: 0, timeoutMs }).catch(ignoreKafkaError),
    fetchStarts(cluster, partitions, { timeoutMs }).catch(ignoreKafkaError),
  ])
  const now = cluster.settings.host.clock.now()
  for (const row of rows) {
    const history = histories?.get(row.group)
    const events = history?.ok ? history.value.events : []
    const evidence = { events, fetches: starts?.get(keyOf(row)) ?? [], now }
    const isOwned = row.consumerId !== null
    const offset = isOwned ? findMemberStart(row, evidence) : findPastStart(evidence)
    const start =
      offset === null ? null : { startedAt: offset, isStartShared: mayBeStranger(offset, evidence) }
    if (!isOwned) past.set(identify(row), start)
    if (start !== null) offsets.set(row, start)
  }
  return offsets
}

const identify = (row: OwnedPartition): string => `${keyOf(row)} ${row.group}`

/** Right after an assignment, the member may not have fetched yet. */
const settleMs = 1000
/** A connection that first fetches later than this is a reconnect, and resumes mid-partition. */
const firstFetchMs = 10_000

type Evidence = {
  readonly events: readonly Pick<
    HistoryEvent,
    'kind' | 'memberId' | 'timestamp' | 'clientId' | 'clientHost'
  >[]
  readonly fetches: readonly FetchStart[]
  readonly now: number
}

/**
 * A fetch carries no member ID, and several consumers can share a client ID and a host. So this
 * takes the lowest offset of all the connections that could be the member's.
 */
export function findMemberStart(
  { consumerId, clientId, host }: Pick<OwnedPartition, 'consumerId' | 'clientId' | 'host'>,
  { events, fetches, now }: Evidence,
): bigint | null {
  const joined = events.find(({ kind, memberId }) => kind === 'joined' && memberId === consumerId)
  if (joined === undefined) return null
  const assignedAt = events
    .filter(({ kind, timestamp }) => kind === 'assigned' && timestamp >= joined.timestamp)
    .map(({ timestamp }) => Number(timestamp))
  if (assignedAt.some((at) => now < at + settleMs)) return null
  const candidates = fetches.filter(
    (fetch) =>
      fetch.clientId === clientId &&
      fetch.clientHost === host?.replace(/^\//, '') &&
      fetch.timestamp >= joined.timestamp,
  )
  const followsAssignment = ({ timestamp }: FetchStart) =>
    assignedAt.some((at) => timestamp >= at && timestamp <= at + firstFetchMs)
  if (!candidates.some(followsAssignment)) return null
  return candidates.map(({ offset }) => offset).reduce((a, b) => (b < a ? b : a))
}

/**
 * A member that reconnects resumes where it was, or later. So a connection that starts further back
 * than an earlier one may be another reader with the same client ID, such as a second kcat.
 */
export function mayBeStranger(offset: bigint, { events, fetches }: Evidence): boolean {
  const joined = events.findLast(({ kind }) => kind === 'joined')
  const recent = fetches.filter(
    ({ clientId, timestamp }) => clientId === joined?.clientId && timestamp >= joined.timestamp,
  )
  const lowest = recent.find((fetch) => fetch.offset === offset)
  return (
    lowest !== undefined &&
    recent.some((fetch) => fetch.timestamp < lowest.timestamp && fetch.offset > offset)
  )
}

/** The lowest start of the members that the group has had since it was last empty. */
export function findPastStart(evidence: Evidence): bigint | null {
  const { events } = evidence
  const joined = events.findLastIndex(({ kind }) => kind === 'joined')
  const emptied = events
    .slice(0, Math.max(0, joined))
    .findLastIndex(({ kind }) => kind === 'emptied')
  const starts = events
    .slice(emptied + 1)
    .filter(({ kind }) => kind === 'joined')
    .flatMap(
      ({ memberId: consumerId, clientId, clientHost: host }) =>
        findMemberStart({ consumerId, clientId, host }, evidence) ?? [],
    )
  return starts.length === 0 ? null : starts.reduce((a, b) => (b < a ? b : a))
}
