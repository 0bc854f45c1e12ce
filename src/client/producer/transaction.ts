/**
 * Producer ids and transactions (KIP-98). With `transaction.version` 2 (KIP-890), brokers add
 * partitions to a transaction by themselves and every end raises the epoch. Before that version
 * the application has to add each partition.
 */
import { addPartitionsToTxn } from '../../protocol/apis/add-partitions-to-txn.ts'
import { endTxn } from '../../protocol/apis/end-txn.ts'
import { initProducerId } from '../../protocol/apis/init-producer-id.ts'
import { KafkaError } from '../../protocol/errors.ts'
import type { Connection } from '../../wire/connection.ts'
import type { Cluster } from '../cluster.ts'
import { coordinatorOf } from '../coordinators.ts'
import { ensureNone } from '../result.ts'
import { keyOf, type TopicPartition } from '../topic-partition.ts'
import type { ProducerIdentity } from './partition-queue.ts'

const featureName = 'transaction.version'
const levelNeeded = 2
/** The last versions before KIP-890. Later ones of AddPartitionsToTxn are for brokers. */
export const beforeVersion2 = { produce: 11, endTxn: 4, addPartitionsToTxn: 3 } as const

const noTransactionTimeoutMs = 2 ** 31 - 1

/** Gets a producer id without a transactional id, which any broker gives. */
export function requestIdentity(cluster: Cluster): Promise<ProducerIdentity> {
  return cluster.atAny({ callName: 'initProducerId' }, async (connection) => {
    const { errorCode, producerId, producerEpoch } = await connection.call(initProducerId, {
      transactionalId: null,
      transactionTimeoutMs: noTransactionTimeoutMs,
    })
    ensureNone(errorCode)
    return { id: producerId, epoch: producerEpoch }
  })
}

type IdentityResponse = { errorCode: number; producerId: bigint; producerEpoch: number }

export type TransactionOptions = {
  readonly transactionalId: string
  readonly transactionTimeoutMs: number
  readonly maxBlockMs: number
  readonly addsPartitions: boolean
}

export class Transaction {
  readonly #cluster: Cluster
  readonly #options: TransactionOptions
  #identity: ProducerIdentity | null = null
  #isBeforeVersion2 = false
  /** The partitions that were added to the open transaction. */
  readonly #added = new Set<string>()

  constructor(cluster: Cluster, options: TransactionOptions) {
    this.#cluster = cluster
    this.#options = options
  }

  /** Fences an earlier producer with the same transactional id and aborts its transaction. */
  begin(): Promise<ProducerIdentity> {
    const { transactionalId, transactionTimeoutMs, addsPartitions } = this.#options
    return this.#request('initProducerId', (coordinator) => {
      const level = transactionVersionOf(coordinator)
      this.#isBeforeVersion2 = level < levelNeeded
      if (this.#isBeforeVersion2 && !addsPartitions) throw versionError(level)
      return coordinator.call(initProducerId, { transactionalId, transactionTimeoutMs })
    })
  }

  /** Sends a request only before `transaction.version` 2, and once for each transaction. */
  async add(at: TopicPartition): Promise<void> {
    if (!this.#isBeforeVersion2 || this.#added.has(keyOf(at))) return
    const { id: producerId, epoch: producerEpoch } = this.#identity!
    const request = {
      v3AndBelowTransactionalId: this.#options.transactionalId,
      v3AndBelowProducerId: producerId,
      v3AndBelowProducerEpoch: producerEpoch,
      v3AndBelowTopics: [{ name: at.topic, partitions: [at.partition] }],
    }
    await this.#request('addPartitionsToTxn', async (coordinator) => {
      const highest = beforeVersion2.addPartitionsToTxn
      const response = await coordinator.call(addPartitionsToTxn, request, { highest })
      const result = response.resultsByTopicV3AndBelow[0]?.resultsByPartition[0]
      return { errorCode: result?.partitionErrorCode ?? -1, producerId, producerEpoch }
    })
    this.#added.add(keyOf(at))
  }

  /** Commits or aborts, and returns the identity for the next transaction. */
  async end(committed: boolean): Promise<ProducerIdentity> {
    const { transactionalId } = this.#options
    const { id, epoch } = this.#identity ?? (await this.begin())
    const request = { transactionalId, producerId: id, producerEpoch: epoch, committed }
    this.#added.clear()
    return this.#request('endTxn', async (coordinator) => {
      if (!this.#isBeforeVersion2) return coordinator.call(endTxn, request)
      const highest = beforeVersion2.endTxn
      const { errorCode } = await coordinator.call(endTxn, request, { highest })
      return { ...request, errorCode }
    })
  }

  #request(
    callName: string,
    send: (coordinator: Connection) => Promise<IdentityResponse>,
  ): Promise<ProducerIdentity> {
    const { transactionalId, maxBlockMs: timeoutMs } = this.#options
    const findCoordinator = async () =>
      this.#cluster.broker((await coordinatorOf(this.#cluster, 'transaction', transactionalId)).id)
    return this.#cluster.withConnection(
      { callName, timeoutMs },
      findCoordinator,
      async (coordinator) => {
        const { errorCode, producerId, producerEpoch } = await send(coordinator)
        ensureNone(errorCode)
        this.#identity = {
          id: producerId,
          epoch: producerEpoch,
          isTransactional: true,
          isBeforeVersion2: this.#isBeforeVersion2,
        }
        return this.#identity
      },
    )
  }
}

function transactionVersionOf({ answer }: Connection): number {
  return answer?.finalizedFeatures.find(({ name }) => name === featureName)?.maxVersionLevel ?? 0
}

function versionError(level: number): KafkaError {
  return new KafkaError(
    'UNSUPPORTED_VERSION',
    `Transactions in these tools require ${featureName}=${levelNeeded}; the cluster has ${level}`,
  )
}

/** Whether another producer has taken the transactional id, or the transaction has timed out. */
export const isFenced = (error: unknown): boolean =>
  error instanceof KafkaError &&
  [
    'PRODUCER_FENCED',
    'INVALID_PRODUCER_EPOCH',
    'INVALID_TXN_STATE',
    'INVALID_PRODUCER_ID_MAPPING',
    'TRANSACTION_ABORTABLE',
  ].includes(error.error)
