/**
 * Looks up what the lag computation can't derive from offsets. A lookup that fails gives no hint,
 * which can only make the lag too high, so a gate never passes because of it.
 */
import {
  type FetchStart,
  fetchStarts,
  groupHistories,
  type HistoryEvent,
} from '../../client/admin/history.ts'
import { findFirstRecords, type RecordPosition } from '../../client/admin/record-times.ts'
import { keyOf, type TopicPartition } from '../../client/topic-partition.ts'
import { KafkaError } from '../../protocol/errors.ts'
import { computeLag, findResumeOffset, type LagHints, type LagOffsets } from './compute.ts'
import { DistinctPositions } from './distinct-positions.ts'
import type { LagSource } from './offsets.ts'

/** A partition of a consumer group or streams group, with its owner and any earlier hints. */
export type HintRequest = TopicPartition &
  LagOffsets & {
    readonly group: string
    readonly consumerId: string | null
    readonly clientId: string | null
    readonly host: string | null
  }

/** Returns the hints in the order of the requests. */
export async function readLagHints(
  source: LagSource,
  requests: readonly HintRequest[],
): Promise<LagHints[]> {
  const starts = await readStarts(source, requests.filter(needsStart))
  const started = requests.map((request) => {
    const startedAt = starts.get(request)
    return startedAt === request.startedAt ? request : { ...request, startedAt }
  })
  const gaps = await readGaps(source, started)
  return started.map(({ startedAt, gap }, index) => ({ startedAt, gap: gaps[index] ?? gap }))
}

export const needsStart = (row: HintRequest): boolean =>
  row.currentOffset === null &&
  row.consumerId !== null &&
  (row.logEndOffset ?? 0n) > (row.logStartOffset ?? 0n)

/** Whether the partition lags, and no record is known to be waiting. */
export function needsGap(row: LagOffsets): boolean {
  if (!computeLag(row)) return false
  const { gap } = row
  const offset = findResumeOffset(row)
  return !(gap?.isBounded && gap.from <= offset && offset <= gap.to)
}

/** Returns the gaps in the order of the rows. */
async function readGaps(
  { cluster, timeoutMs }: LagSource,
  rows: readonly HintRequest[],
): Promise<LagHints['gap'][]> {
  const positions = new DistinctPositions()
  const wanted = rows.map((row) =>
    needsGap(row) ? positions.add(row, findResumeOffset(row)) : null,
  )
  if (positions.all.length === 0) return []
  const results = await findFirstRecords(cluster, positions.all, {
    timeoutMs,
    isolationLevel: 'read_committed',
  }).catch(ignoreKafkaError)
  const gaps = new Map<RecordPosition | null, LagHints['gap']>()
  for (const [position, result] of results ?? []) {
    if (!result.ok) continue
    const { offset, timestamp } = result.value
    gaps.set(position, { from: position.offset, to: offset, isBounded: timestamp !== null })
  }
  return wanted.map((position) => gaps.get(position))
}

/** Only local Jackdaw brokers report where consumers started. */
async function readStarts(
  { cluster, timeoutMs }: LagSource,
  rows: readonly HintRequest[],
): Promise<Map<HintRequest, bigint>> {
  const offsets = new Map<HintRequest, bigint>()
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
  { consumerId, clientId, host }: Pick<HintRequest, 'consumerId' | 'clientId' | 'host'>,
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
