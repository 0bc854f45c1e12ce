import { alterPartitionReassignments as alterReassignmentsApi } from '../../protocol/apis/alter-partition-reassignments.ts'
import { describeCluster as describeClusterApi } from '../../protocol/apis/describe-cluster.ts'
import { listPartitionReassignments as listReassignmentsApi } from '../../protocol/apis/list-partition-reassignments.ts'
import { unregisterBroker as unregisterBrokerApi } from '../../protocol/apis/unregister-broker.ts'
import { unregisterController as unregisterControllerApi } from '../../protocol/apis/unregister-controller.ts'
import type { Cluster } from '../cluster.ts'
import { endpointTypes } from '../controllers.ts'
import { ensureNone, orThrow, type Result, resultOf } from '../result.ts'
import { partitionKey, requestTopics, type TopicPartition } from '../topic-partition.ts'
import { describeQuorum } from './quorum.ts'
import type { TimeoutOption } from './topics.ts'

export type Node = { id: number; host: string; port: number; rack: string | null }

export type ClusterDescription = {
  clusterId: string | null
  /** Null if the broker names none. */
  controllerId: number | null
  nodes: (Node & { isFenced: boolean })[]
}

/** Sends DescribeCluster (KIP-700), or Metadata to a broker before Kafka 2.8. */
export async function describeCluster(
  cluster: Cluster,
  { timeoutMs, includeFenced = false }: TimeoutOption & { includeFenced?: boolean } = {},
): Promise<ClusterDescription> {
  return cluster.atAny({ callName: 'describeCluster', timeoutMs }, async (connection) => {
    const version = connection.version(describeClusterApi)
    const { viaControllers } = cluster.settings
    if (version === null) {
      await cluster.metadata([], { on: connection })
      const { clusterId, controllerId, brokers } = cluster.cache
      return {
        clusterId,
        controllerId: controllerId < 0 ? null : controllerId,
        nodes: [...brokers.values()].map((each) => ({ ...each, isFenced: false })),
      }
    }
    const response = await connection.call(describeClusterApi, {
      includeClusterAuthorizedOperations: false,
      ...(viaControllers ? { endpointType: endpointTypes.controller } : {}),
      ...(version >= 2 ? { includeFencedBrokers: includeFenced } : {}),
    })
    ensureNone(response.errorCode, response.errorMessage)
    return {
      clusterId: response.clusterId,
      controllerId: response.controllerId < 0 ? null : response.controllerId,
      nodes: response.brokers.map(({ brokerId, host, port, rack, isFenced }) => ({
        id: brokerId,
        host,
        port,
        rack,
        isFenced,
      })),
    }
  })
}

/** The leader of the metadata quorum (KIP-595). */
export async function activeController(
  cluster: Cluster,
  { timeoutMs }: TimeoutOption = {},
): Promise<number | null> {
  const { leaderId } = await describeQuorum(cluster, { timeoutMs })
  return leaderId < 0 ? null : leaderId
}

/** Moves partitions to other replicas (KIP-455). Throws the first error. */
export async function alterPartitionReassignments(
  cluster: Cluster,
  moves: readonly Move[],
  options: TimeoutOption = {},
): Promise<void> {
  for (const result of (await movePartitions(cluster, moves, options)).values()) orThrow(result)
}

/** The new replicas of a partition. Null cancels a running reassignment. */
export type Move = TopicPartition & { readonly replicas: readonly number[] | null }

/** Like `alterPartitionReassignments`, but returns a result for each partition. */
export async function movePartitions<M extends Move>(
  cluster: Cluster,
  moves: readonly M[],
  {
    timeoutMs,
    allowsOtherCounts = true,
  }: TimeoutOption & {
    /** Whether a partition may have more or fewer replicas afterwards. */
    allowsOtherCounts?: boolean
  } = {},
): Promise<Map<M, Result<null>>> {
  if (moves.length === 0) return new Map()
  const topics = requestTopics(moves, ({ partition, replicas }) => ({
    partitionIndex: partition,
    replicas,
  }))
  const callName = 'alterPartitionReassignments'
  return cluster.atController({ callName, timeoutMs }, async (connection) => {
    const hasCounts = (connection.version(alterReassignmentsApi) ?? 0) >= 1
    const response = await connection.call(alterReassignmentsApi, {
      topics,
      ...(hasCounts ? { allowReplicationFactorChange: allowsOtherCounts } : {}),
    })
    ensureNone(response.errorCode, response.errorMessage)
    const found = new Map(
      response.responses.flatMap(({ name, partitions }) =>
        partitions.map((each) => [partitionKey(name, each.partitionIndex), each] as const),
      ),
    )
    return new Map(
      moves.map((move) => {
        const each = found.get(partitionKey(move.topic, move.partition))
        return [move, resultOf(each?.errorCode ?? 0, each?.errorMessage, () => null)]
      }),
    )
  })
}

/** Removes a broker that does not run from the metadata (KIP-631). */
export async function unregisterBroker(
  cluster: Cluster,
  brokerId: number,
  { timeoutMs }: TimeoutOption = {},
): Promise<void> {
  await cluster.atController({ callName: 'unregisterBroker', timeoutMs }, async (connection) => {
    const response = await connection.call(unregisterBrokerApi, { brokerId })
    ensureNone(response.errorCode, response.errorMessage)
  })
}

/** Removes a controller that has left the quorum from the metadata (KIP-1312). */
export async function unregisterController(cluster: Cluster, controllerId: number): Promise<void> {
  await cluster.atController({ callName: 'unregisterController' }, async (connection) => {
    const response = await connection.call(unregisterControllerApi, { controllerId })
    ensureNone(response.errorCode, response.errorMessage)
  })
}

export type Reassignment = TopicPartition & {
  replicas: number[]
  addingReplicas: number[]
  removingReplicas: number[]
}

/** The running reassignments of these partitions, or of all (KIP-455). Empty before Kafka 2.4. */
export async function listPartitionReassignments(
  cluster: Cluster,
  topics: ReadonlyMap<string, readonly number[]> | null = null,
  {
    timeoutMs,
    signal,
    isAside = false,
  }: TimeoutOption & {
    signal?: AbortSignal
    /** Whether to use a connection of its own. Without a controller, a broker holds the request. */
    isAside?: boolean
  } = {},
): Promise<Reassignment[]> {
  return cluster.withConnection(
    { callName: 'listPartitionReassignments', timeoutMs },
    () => (isAside ? cluster.controllerFor('reassignments') : cluster.controller()),
    async (connection) => {
      signal?.throwIfAborted()
      if (connection.version(listReassignmentsApi) === null) return []
      // A broker answers in order, so the requests behind this one need a new connection.
      if (signal) signal.onabort = () => connection.close()
      const response = await connection.call(listReassignmentsApi, {
        topics:
          topics === null
            ? null
            : [...topics].map(([name, partitionIndexes]) => ({ name, partitionIndexes })),
      })
      ensureNone(response.errorCode, response.errorMessage)
      return response.topics.flatMap(({ name, partitions }) =>
        partitions.map(({ partitionIndex, replicas, addingReplicas, removingReplicas }) => ({
          topic: name,
          partition: partitionIndex,
          replicas,
          addingReplicas,
          removingReplicas,
        })),
      )
    },
  )
}
