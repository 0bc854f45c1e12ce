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
import { KafkaError } from '../../protocol/errors.ts'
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
  row.currentOffset === null &&
  row.consumerId !== null &&
  (row.logEndOffset ?? 0n) > (row.logStartOffset ?? 0n)

/** Only local Jackdaw brokers report where consumers started. */
export async function readMemberStarts<Row extends OwnedPartition>(
  { cluster, timeoutMs }: LagSource,
  all: readonly Row[],
): Promise<Map<Row, bigint>> {
  const offsets = new Map<Row, bigint>()
  const rows = all.filter(needsStart)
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
    if (!history?.ok) continue
    const fetches = starts?.get(keyOf(row)) ?? []
    const offset = findMemberStart(row, { events: history.value.events, fetches, now })
    if (offset !== null) offsets.set(row, offset)
  }
  return offsets
}

/** Right after an assignment, the member may not have fetched yet. */
const settleMs = 1000
/** A connection that first fetches later than this is a reconnect, and resumes mid-partition. */
const firstFetchMs = 10_000

type Evidence = {
  readonly events: readonly Pick<HistoryEvent, 'kind' | 'memberId' | 'timestamp'>[]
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

function ignoreKafkaError(error: unknown): null {
  if (error instanceof KafkaError) return null
  throw error
}
