import { alterReplicaLogDirs as alterApi } from '../../protocol/apis/alter-replica-log-dirs.ts'
import { describeLogDirs as describeApi } from '../../protocol/apis/describe-log-dirs.ts'
import { code, type KafkaError } from '../../protocol/errors.ts'
import type { Cluster } from '../cluster.ts'
import { ensureNone, type Result, resultOf } from '../result.ts'
import {
  listByTopic,
  partitionKey,
  requestTopics,
  type TopicPartition,
} from '../topic-partition.ts'
import type { TimeoutOption } from './topics.ts'

export type ReplicaInDir = TopicPartition & {
  readonly sizeBytes: bigint
  /** The lag behind the high watermark, or of a future replica behind the current one. */
  readonly offsetLag: bigint
  readonly isFuture: boolean
}

export type LogDir = {
  readonly path: string
  readonly error: KafkaError | null
  readonly replicas: readonly ReplicaInDir[]
  /** Null from a broker that does not send sizes. */
  readonly totalBytes: bigint | null
  readonly usableBytes: bigint | null
  /** It takes no new replicas (KIP-1066). */
  readonly isCordoned: boolean
}

/** Starts to move replicas to other log directories of their brokers (KIP-113). */
export async function alterReplicaLogDirs<
  M extends TopicPartition & { readonly brokerId: number; readonly path: string },
>(
  cluster: Cluster,
  moves: readonly M[],
  { timeoutMs }: TimeoutOption = {},
): Promise<Map<M, Result<null>>> {
  const ids = [...new Set(moves.map(({ brokerId }) => brokerId))]
  const results = await Promise.all(
    ids.map(async (id) => {
      const own = moves.filter(({ brokerId }) => brokerId === id)
      return alterOn(cluster, id, own, timeoutMs)
    }),
  )
  return new Map(results.flat())
}

async function alterOn<M extends TopicPartition & { readonly path: string }>(
  cluster: Cluster,
  brokerId: number,
  moves: readonly M[],
  timeoutMs: number | undefined,
): Promise<(readonly [M, Result<null>])[]> {
  const dirs = [...new Set(moves.map(({ path }) => path))].map((path) => {
    const own = moves.filter((move) => move.path === path)
    return { path, topics: requestTopics(own, ({ partition }) => partition) }
  })
  const call = { callName: 'alterReplicaLogDirs', timeoutMs }
  return cluster.withConnection(call, findBroker(cluster, brokerId), async (connection) => {
    const { results } = await connection.call(alterApi, { dirs })
    const codes = new Map(
      results.flatMap(({ topicName, partitions }) =>
        partitions.map((each) => [partitionKey(topicName, each.partitionIndex), each.errorCode]),
      ),
    )
    return moves.map((move) => {
      const errorCode = codes.get(partitionKey(move.topic, move.partition))
      return [move, resultOf(errorCode ?? code('UNKNOWN_SERVER_ERROR'), null, () => null)] as const
    })
  })
}

/** The log directories of a broker with all replicas, or those of some partitions (KIP-113). */
export async function describeLogDirs(
  cluster: Cluster,
  brokerId: number,
  { timeoutMs, of = null }: TimeoutOption & { of?: readonly TopicPartition[] | null } = {},
): Promise<LogDir[]> {
  const call = { callName: 'describeLogDirs', timeoutMs }
  return cluster.withConnection(call, findBroker(cluster, brokerId), async (connection) => {
    const topics = of && listByTopic(of)
    const response = await connection.call(describeApi, { topics })
    ensureNone(response.errorCode)
    return response.results.map((directory) => {
      const { logDir, errorCode, topics, totalBytes, usableBytes, isCordoned } = directory
      const result = resultOf(errorCode, null, () => null)
      return {
        path: logDir,
        error: result.ok ? null : result.error,
        replicas: topics.flatMap(({ name, partitions }) =>
          partitions.map(({ partitionIndex, partitionSize, offsetLag, isFutureKey }) => ({
            topic: name,
            partition: partitionIndex,
            sizeBytes: partitionSize,
            offsetLag,
            isFuture: isFutureKey,
          })),
        ),
        totalBytes: totalBytes < 0n ? null : totalBytes,
        usableBytes: usableBytes < 0n ? null : usableBytes,
        isCordoned,
      }
    })
  })
}

const findBroker = (cluster: Cluster, brokerId: number) => async () => {
  await cluster.ensureFresh()
  return cluster.requireBroker(brokerId)
}
