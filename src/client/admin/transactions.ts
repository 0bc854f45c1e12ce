/** Lists and describes transactions, and aborts hanging ones (KIP-664). */
import { describeProducers as describeProducersApi } from '../../protocol/apis/describe-producers.ts'
import { describeTransactions as describeTransactionsApi } from '../../protocol/apis/describe-transactions.ts'
import { initProducerId } from '../../protocol/apis/init-producer-id.ts'
import { listTransactions as listTransactionsApi } from '../../protocol/apis/list-transactions.ts'
import { writeTxnMarkers } from '../../protocol/apis/write-txn-markers.ts'
import { code, KafkaError } from '../../protocol/errors.ts'
import type { ResponseOf } from '../../protocol/schema.ts'
import type { Connection } from '../../wire/connection.ts'
import type { Cluster } from '../cluster.ts'
import { coordinatorOf } from '../coordinators.ts'
import { done, ensureNone, orThrow, resultOf } from '../result.ts'
import { partitionKey, type TopicPartition } from '../topic-partition.ts'
import { findOfflineCoordinators, requestAtAllCoordinators } from './at-all-coordinators.ts'
import { requestAtLeaders } from './at-leaders.ts'

export interface TransactionListing {
  readonly transactionalId: string
  readonly coordinator: number
  readonly producerId: bigint
  readonly state: string
}

export interface TransactionDescription {
  readonly coordinatorId: number
  readonly transactionalId: string
  readonly producerId: bigint
  readonly producerEpoch: number
  readonly state: string
  readonly timeoutMs: number
  /** Null without a running transaction. */
  readonly startTimeMs: number | null
  readonly partitions: readonly TopicPartition[]
}

export type ActiveProducer = ResponseOf<
  typeof describeProducersApi
>['topics'][number]['partitions'][number]['activeProducers'][number]

export interface HangingTransaction extends TopicPartition {
  readonly producerId: bigint
  readonly producerEpoch: number
  readonly coordinatorEpoch: number
}

const transactionsTopic = '__transaction_state'

/** Asks every broker, since each knows only the transactions that it coordinates. */
export async function listTransactions(
  cluster: Cluster,
  {
    durationMs = -1n,
    pattern = null,
    onError = rethrow,
  }: {
    durationMs?: bigint
    pattern?: string | null
    /** Receives the error of a broker, or of offline partitions (null). By default it's thrown. */
    onError?: (brokerId: number | null, error: KafkaError) => void
  } = {},
): Promise<TransactionListing[]> {
  const request = {
    stateFilters: [],
    producerIdFilters: [],
    ...(durationMs >= 0n && { durationFilter: durationMs }),
    ...(pattern !== null && { transactionalIdPattern: pattern }),
  }
  const list = async (connection: Connection, coordinator: number) => {
    const response = await connection.call(listTransactionsApi, request)
    ensureNone(response.errorCode)
    return response.transactionStates.map(({ transactionalId, producerId, transactionState }) => ({
      transactionalId,
      coordinator,
      producerId,
      state: transactionState,
    }))
  }
  const call = { callName: 'listTransactions' }
  const results = await requestAtAllCoordinators(cluster, call, transactionsTopic, list)
  for (const [id, result] of results) if (!result.ok) onError(id, result.error)
  const offline = findOfflineCoordinators(cluster, transactionsTopic)
  if (offline !== null) onError(null, offline)
  return [...results.values()].flatMap((result) => (result.ok ? result.value : []))
}

function rethrow(_: unknown, error: KafkaError): never {
  throw error
}

export async function describeTransaction(
  cluster: Cluster,
  transactionalId: string,
): Promise<TransactionDescription> {
  let coordinatorId = -1
  const find = async () => {
    coordinatorId = (await coordinatorOf(cluster, 'transaction', transactionalId)).id
    if (!cluster.outages.isResponsive(coordinatorId) && cluster.settings.skipsOutages) {
      await cluster.metadata([transactionsTopic], { on: await cluster.any() })
    }
    const mayFailOver = cluster.outages.hasCoordinatorSuccessor(transactionsTopic, transactionalId)
    return cluster.requireBroker(coordinatorId, { mayFailOver })
  }
  return cluster.withConnection({ callName: 'describeTransactions' }, find, async (connection) => {
    const request = { transactionalIds: [transactionalId] }
    const { transactionStates } = await connection.call(describeTransactionsApi, request)
    const found = transactionStates[0]
    ensureNone(found?.errorCode ?? -1)
    const { producerId, producerEpoch, transactionState, transactionTimeoutMs, topics } = found!
    return {
      coordinatorId,
      transactionalId,
      producerId,
      producerEpoch,
      state: transactionState,
      timeoutMs: transactionTimeoutMs,
      startTimeMs:
        found!.transactionStartTimeMs < 0n ? null : Number(found!.transactionStartTimeMs),
      partitions: topics.flatMap(({ topic, partitions }) =>
        partitions.map((partition) => ({ topic, partition })),
      ),
    }
  })
}

/** The producers that the partition's leader knows, or another broker with a replica. */
export async function describeProducers(
  cluster: Cluster,
  { topic, partition }: TopicPartition,
  brokerId: number | null = null,
): Promise<ActiveProducer[]> {
  const at = { topic, partition }
  async function request(connection: Connection) {
    const request = { topics: [{ name: topic, partitionIndexes: [partition] }] }
    const { topics } = await connection.call(describeProducersApi, request)
    const { errorCode = -1, errorMessage, activeProducers } = topics[0]?.partitions[0] ?? {}
    const result = resultOf(errorCode, errorMessage, () => activeProducers!)
    // With a broker id, another attempt would ask the same broker. It may not know the topic yet.
    if (brokerId === null || errorCode === code('UNKNOWN_TOPIC_OR_PARTITION')) orThrow(result)
    return result
  }
  const call = { callName: 'describeProducers', api: 'DESCRIBE_PRODUCERS' }
  if (brokerId === null) return orThrow(await requestAtLeader(cluster, call, at, request))
  const find = async () => {
    await cluster.metadata([topic], { on: await cluster.any() })
    return cluster.requireBroker(brokerId)
  }
  const callName = `${call.callName}(api=${call.api})`
  const found = await cluster.withConnection({ callName }, find, request)
  if (found.ok || found.error.error !== 'NOT_LEADER_OR_FOLLOWER') return orThrow(found)
  const where = `partition ${partitionKey(topic, partition)} on brokerId ${brokerId}`
  throw new KafkaError('NOT_LEADER_OR_FOLLOWER', `Failed to describe active producers for ${where}`)
}

/** Writes an abort marker to the partition, which the coordinator will not do. */
export async function abortTransaction(
  cluster: Cluster,
  transaction: HangingTransaction,
): Promise<void> {
  const { topic, partition, producerId, producerEpoch, coordinatorEpoch } = transaction
  const call = { callName: 'abortTransaction', api: 'WRITE_TXN_MARKERS' }
  return requestAtLeader(cluster, call, { topic, partition }, async (connection) => {
    const topics = [{ name: topic, partitionIndexes: [partition] }]
    const identity = { producerId, producerEpoch, coordinatorEpoch }
    const response = await connection.call(writeTxnMarkers, {
      markers: [{ ...identity, transactionResult: false, topics }],
    })
    ensureNone(response.markers[0]?.topics[0]?.partitions[0]?.errorCode ?? -1)
  })
}

/** Fences the producer with this transactional id, which aborts its transaction. */
export function fenceProducer(cluster: Cluster, transactionalId: string): Promise<void> {
  const find = async () =>
    cluster.broker((await coordinatorOf(cluster, 'transaction', transactionalId)).id)
  return cluster.withConnection({ callName: 'fenceProducers' }, find, async (connection) => {
    const request = { transactionalId, transactionTimeoutMs: cluster.settings.requestTimeoutMs }
    ensureNone((await connection.call(initProducerId, request)).errorCode)
  })
}

async function requestAtLeader<V>(
  cluster: Cluster,
  call: { readonly callName: string; readonly api: string },
  at: TopicPartition,
  request: (connection: Connection) => Promise<V>,
): Promise<V> {
  const send = async (connection: Connection) => new Map([[at, done(await request(connection))]])
  return orThrow((await requestAtLeaders(cluster, call, [at], send)).get(at)!)
}
