/** Looks up offsets in partitions, and deletes records before an offset. */
import { deleteRecords as deleteRecordsApi } from '../../protocol/apis/delete-records.ts'
import { listOffsets as listOffsetsApi } from '../../protocol/apis/list-offsets.ts'
import { debuggingConsumer } from '../../protocol/replica-ids.ts'
import { unsupportedVersion } from '../../protocol/versions.ts'
import type { Connection } from '../../wire/connection.ts'
import type { Cluster } from '../cluster.ts'
import { PartitionMap } from '../partition-map.ts'
import { failed, type Result, resultOf } from '../result.ts'
import type { Progress } from '../retry.ts'
import {
  partitionKey,
  requestTopics,
  type TopicPartition,
  withoutRepeats,
} from '../topic-partition.ts'
import { requestAtLeaders } from './at-leaders.ts'
import type { TimeoutOption } from './topics.ts'

/** A timestamp in milliseconds, or a special offset. */
export type OffsetSpec =
  | bigint
  | 'earliest'
  | 'latest'
  | 'max-timestamp'
  | 'earliest-local'
  | 'latest-tiered'
  | 'earliest-pending-upload'

/** The spec for a time in milliseconds. Negative timestamps stand for the special offsets. */
export const toTimeSpec = (time: number): bigint => BigInt(Math.max(0, Math.floor(time)))

/** The timestamps in ListOffsets, and its first version with them (KIP-734, 405, 1005, 1023). */
const specialOffsets = {
  latest: { timestamp: -1n, since: 0 },
  earliest: { timestamp: -2n, since: 0 },
  'max-timestamp': { timestamp: -3n, since: 7 },
  'earliest-local': { timestamp: -4n, since: 8 },
  'latest-tiered': { timestamp: -5n, since: 9 },
  'earliest-pending-upload': { timestamp: -6n, since: 11 },
} as const

export type OffsetFound = {
  /** −1 if all records are older than the timestamp. */
  offset: bigint
  /** −1 for special offsets other than `max-timestamp`. */
  timestamp: bigint
  leaderEpoch: number | null
}

export type IsolationLevel = 'read_uncommitted' | 'read_committed'

export type PartitionOffsetSpec = TopicPartition & { readonly spec: OffsetSpec }

/** Retries partitions that do not exist until the timeout, as Kafka's admin client does. */
export async function listOffsets<P extends PartitionOffsetSpec>(
  cluster: Cluster,
  partitions: readonly P[],
  {
    timeoutMs,
    isolationLevel = 'read_uncommitted',
    onResult,
    onRetry,
  }: TimeoutOption & { isolationLevel?: IsolationLevel } & Progress<P, OffsetFound> = {},
): Promise<Map<P, Result<OffsetFound>>> {
  const call = { callName: 'listOffsets', api: 'LIST_OFFSETS', timeoutMs, onResult, onRetry }
  return requestAtLeaders(cluster, call, partitions, async (connection, some, attempt) => {
    const results = new Map<P, Result<OffsetFound>>()
    const supported: P[] = []
    for (const each of some) {
      const usable = { lowest: typeof each.spec === 'bigint' ? 0 : specialOffsets[each.spec].since }
      if (connection.version(listOffsetsApi, usable) !== null) supported.push(each)
      else {
        const error = unsupportedVersion(listOffsetsApi, connection.supported, usable)
        results.set(each, failed(error))
      }
    }
    if (supported.length === 0) return results
    const found = await sendListOffsets(connection, supported, {
      isolationLevel: isolationLevel === 'read_committed' ? 1 : 0,
      timeoutMs: Math.ceil(attempt.leftMs),
      cluster,
    })
    return results.size === 0 ? found : new Map([...results, ...found])
  })
}

async function sendListOffsets<P extends PartitionOffsetSpec>(
  connection: Connection,
  partitions: readonly P[],
  {
    isolationLevel,
    timeoutMs,
    cluster,
  }: { isolationLevel: number; timeoutMs: number; cluster: Cluster },
): Promise<Map<P, Result<OffsetFound>>> {
  const byPartition = new PartitionMap<Result<OffsetFound>[]>()
  // A request may name each partition only once.
  const requests = [...withoutRepeats(partitions)].map((group) =>
    connection.call(listOffsetsApi, {
      replicaId: -1,
      isolationLevel,
      topics: requestTopics(group, ({ topic, partition, spec }) => ({
        partitionIndex: partition,
        currentLeaderEpoch: cluster.leaderOf(topic, partition)?.epoch ?? -1,
        timestamp: typeof spec === 'bigint' ? spec : specialOffsets[spec].timestamp,
      })),
      timeoutMs,
    }),
  )
  for (const response of await Promise.all(requests)) {
    for (const { name, partitions: list } of response.topics) {
      for (const { partitionIndex, errorCode, offset, timestamp, leaderEpoch } of list) {
        const at = { topic: name, partition: partitionIndex }
        const result = resultOf(errorCode, null, () => ({
          offset,
          timestamp,
          leaderEpoch: leaderEpoch < 0 ? null : leaderEpoch,
        }))
        byPartition.set(at, [...(byPartition.get(at) ?? []), result])
      }
    }
  }
  const results = new Map<P, Result<OffsetFound>>()
  for (const each of partitions) {
    const result = byPartition.get(each)?.shift()
    if (result !== undefined) results.set(each, result)
  }
  return results
}

/**
 * The log end offsets of the replicas on one broker, by `partitionKey`. Partitions without a
 * replica there are left out. With the replica id of the debugging consumer, Kafka's followers
 * answer too.
 */
export async function replicaEnds(
  cluster: Cluster,
  brokerId: number,
  partitions: readonly TopicPartition[],
  { timeoutMs }: TimeoutOption = {},
): Promise<Map<string, bigint>> {
  const call = { callName: 'replicaEnds', timeoutMs }
  const latest = { timestamp: specialOffsets.latest.timestamp }
  const find = () => cluster.requireBroker(brokerId)
  const { topics } = await cluster.request(call, find, listOffsetsApi, {
    replicaId: debuggingConsumer,
    isolationLevel: 0,
    topics: requestTopics(partitions, ({ partition }) => ({
      partitionIndex: partition,
      ...latest,
    })),
  })
  return new Map(
    topics.flatMap(({ name, partitions: list }) =>
      list
        .filter(({ errorCode }) => errorCode === 0)
        .map(({ partitionIndex, offset }) => [partitionKey(name, partitionIndex), offset]),
    ),
  )
}

/** Deletes the records before the offsets, or all with −1. Returns the new log start offsets. */
export async function deleteRecords<P extends TopicPartition & { readonly beforeOffset: bigint }>(
  cluster: Cluster,
  partitions: readonly P[],
): Promise<Map<P, Result<{ lowWatermark: bigint }>>> {
  const call = { callName: 'deleteRecords', api: 'DELETE_RECORDS' }
  return requestAtLeaders(cluster, call, partitions, async (connection, some, attempt) => {
    const response = await connection.call(deleteRecordsApi, {
      topics: requestTopics(some, ({ partition, beforeOffset }) => ({
        partitionIndex: partition,
        offset: beforeOffset,
      })),
      timeoutMs: Math.ceil(attempt.leftMs),
    })
    const requested = new Map(some.map((each) => [partitionKey(each.topic, each.partition), each]))
    const results = new Map<P, Result<{ lowWatermark: bigint }>>()
    for (const { name, partitions: list } of response.topics) {
      for (const { partitionIndex, errorCode, lowWatermark } of list) {
        const found = requested.get(partitionKey(name, partitionIndex))
        const result = resultOf(errorCode, null, () => ({ lowWatermark }))
        if (found !== undefined) results.set(found, result)
      }
    }
    return results
  })
}
