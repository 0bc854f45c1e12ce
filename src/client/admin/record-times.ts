/** Finds the first record at or after an offset, to measure a group's lag and time lag. */
import type { Cluster } from '../cluster.ts'
import { done, type Results } from '../result.ts'
import type { Progress } from '../retry.ts'
import { requestAtLeaders } from './at-leaders.ts'
import type { IsolationLevel } from './offsets.ts'
import { type FirstRecord, type RecordPosition, searchRecords } from './record-search.ts'
import type { TimeoutOption } from './topics.ts'

/** The timestamp of the first record at or after each offset; null if there is none. */
export async function recordTimes<P extends RecordPosition>(
  cluster: Cluster,
  positions: readonly P[],
  { timeoutMs }: TimeoutOption = {},
): Promise<Results<P, bigint | null>> {
  const isolationLevel = 'read_uncommitted'
  const results = await findFirstRecords(cluster, positions, { timeoutMs, isolationLevel })
  return new Map(
    [...results].map(([at, result]) => [at, result.ok ? done(result.value.timestamp) : result]),
  )
}

/** The first record at or after each offset that a consumer with this isolation level gets. */
export function findFirstRecords<P extends RecordPosition>(
  cluster: Cluster,
  positions: readonly P[],
  {
    timeoutMs,
    isolationLevel,
    onResult,
  }: TimeoutOption &
    Pick<Progress<P, FirstRecord>, 'onResult'> & { readonly isolationLevel: IsolationLevel },
): Promise<Results<P, FirstRecord>> {
  const call = { callName: 'recordTimes', api: 'FETCH', timeoutMs, onResult }
  return requestAtLeaders(
    cluster,
    { ...call, purpose: 'records' },
    positions,
    (connection, some, attempt, brokerId) =>
      searchRecords(some, { cluster, connection, attempt, brokerId, isolationLevel }),
  )
}
