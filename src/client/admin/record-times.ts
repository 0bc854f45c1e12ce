/** Finds the first record at or after an offset, to measure a group's lag and time lag. */

import { fetch } from '../../protocol/apis/fetch.ts'
import { RecordCursor } from '../../protocol/batch/cursor.ts'
import type { Connection } from '../../wire/connection.ts'
import type { Cluster } from '../cluster.ts'
import { AbortedTransactions } from '../consumer/aborted-transactions.ts'
import { fetchRequest, responsesByPartition } from '../consumer/fetch-request.ts'
import { RecordRun } from '../consumer/record-run.ts'
import { done, type Results, resultOf } from '../result.ts'
import type { Progress } from '../retry.ts'
import { partitionKey, type TopicPartition, withoutRepeats } from '../topic-partition.ts'
import { requestAtLeaders } from './at-leaders.ts'
import type { IsolationLevel } from './offsets.ts'
import { inPortions } from './portions.ts'
import type { TimeoutOption } from './topics.ts'

export type RecordPosition = TopicPartition & { readonly offset: bigint }

/** One batch of each partition is enough. The limit grows if a batch is larger. */
const partitionBytesFirst = 16 * 1024
const partitionBytesMax = 1024 * 1024
const responseBytesMax = 16 * 1024 * 1024

/** Limits the search through a long run of aborted records. */
const fetchesMax = 64

/** Without a record, `timestamp` is null and `offset` is where the search ended. */
export type FirstRecord = {
  readonly offset: bigint
  readonly timestamp: bigint | null
  /** Set if a transaction wrote the record, so that a marker follows it. */
  readonly isTransactional?: boolean
}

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
  return requestAtLeaders(cluster, call, positions, async (connection, ofLeader) => {
    // A request may name each partition only once, but several groups can read it.
    const rounds = [...withoutRepeats(ofLeader)]
    return inPortions(rounds, 1, ([some]) =>
      fetchFirstRecords(cluster, connection, some!, isolationLevel),
    )
  })
}

async function fetchFirstRecords<P extends RecordPosition>(
  cluster: Cluster,
  connection: Connection,
  positions: readonly P[],
  isolationLevel: IsolationLevel,
): Promise<Results<P, FirstRecord>> {
  const results: Results<P, FirstRecord> = new Map()
  /** The next offset to read for each position without a result. */
  const left = new Map(positions.map((position) => [position, position.offset]))
  let partitionBytes = partitionBytesFirst
  let emptyFetches = 0
  while (left.size > 0) {
    const partitions = [...left].map(([{ topic, partition }, fetchOffset]) => ({
      topic,
      partition,
      fetchOffset,
    }))
    const { request, highest } = fetchRequest(cluster, partitions, {
      fetchMaxWaitMs: 0,
      fetchMinBytes: 0,
      fetchMaxBytes: responseBytesMax,
      maxPartitionFetchBytes: partitionBytes,
      isolationLevel,
      clientRack: '',
    })
    const response = await connection.call(fetch, request, { highest })
    const responses = responsesByPartition(cluster, response)
    let hasProgress = false
    for (const [position, offset] of left) {
      const ofPartition = responses.get(partitionKey(position.topic, position.partition))
      if (ofPartition === undefined) continue
      const { errorCode, records, abortedTransactions } = ofPartition
      const isCommitted = isolationLevel === 'read_committed'
      const aborted = isCommitted ? new AbortedTransactions(abortedTransactions ?? []) : null
      const result = resultOf(errorCode, null, () =>
        readFirst({ ...position, offset }, records ?? new Uint8Array(), aborted),
      )
      if (!result.ok || result.value.timestamp !== null) {
        results.set(position, result)
        left.delete(position)
        emptyFetches = 0
      } else if (result.value.offset > offset) {
        // The response had nothing for a consumer, so the next request starts after it.
        left.set(position, result.value.offset)
      } else continue
      hasProgress = true
    }
    // An empty response means that all remaining positions are at the end of their logs.
    if (!hasProgress || ++emptyFetches > fetchesMax) {
      for (const [at, offset] of left) results.set(at, done({ offset, timestamp: null }))
      break
    }
    partitionBytes = Math.min(partitionBytes * 4, partitionBytesMax)
  }
  return results
}

function readFirst(
  { topic, partition, offset: startOffset }: RecordPosition,
  bytes: Uint8Array,
  aborted: AbortedTransactions | null,
): FirstRecord {
  const run = new RecordRun(
    { topic, partition, bytes, startOffset, aborted, checkCrcs: false },
    new RecordCursor(),
  )
  return run.next()
    ? { timestamp: run.timestamp(), offset: run.offset(), isTransactional: run.isTransactional }
    : { timestamp: null, offset: run.position }
}
