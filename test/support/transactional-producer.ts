/**
 * A transactional producer that sends each request by hand, in the versions of KIP-890: brokers add
 * partitions, and the epoch grows with every transaction.
 */
import { createTopics } from '../../src/protocol/apis/create-topics.ts'
import { endTxn } from '../../src/protocol/apis/end-txn.ts'
import { fetch } from '../../src/protocol/apis/fetch.ts'
import { findCoordinator } from '../../src/protocol/apis/find-coordinator.ts'
import { initProducerId } from '../../src/protocol/apis/init-producer-id.ts'
import { listOffsets } from '../../src/protocol/apis/list-offsets.ts'
import { metadata } from '../../src/protocol/apis/metadata.ts'
import { produce } from '../../src/protocol/apis/produce.ts'
import { encodeBatch } from '../../src/protocol/batch/encode.ts'
import {
  batches,
  isControl,
  lastOffsetOf,
  producerIdOf,
  sizeOf,
} from '../../src/protocol/batch/layout.ts'
import { type BatchRecord, records } from '../../src/protocol/batch/reader.ts'
import { type BrokerOrCluster, retryUntilSuccess } from './retry-until.ts'

export class TransactionalProducer {
  readonly #connection: BrokerOrCluster
  readonly #id: string
  #identity = { producerId: -1n, producerEpoch: -1 }
  readonly #sequences = new Map<string, number>()

  constructor(connection: BrokerOrCluster, id: string) {
    this.#connection = connection
    this.#id = id
  }

  async init(transactionTimeoutMs = 60_000): Promise<void> {
    const find = { keyType: 1, coordinatorKeys: [this.#id] }
    await retryUntilSuccess(
      () => this.#connection.call(findCoordinator, find),
      ({ coordinators }) => coordinators.map((each) => each.errorCode),
    )
    const request = { transactionalId: this.#id, transactionTimeoutMs }
    const { producerId, producerEpoch } = await retryUntilSuccess(
      () => this.#connection.call(initProducerId, request),
      ({ errorCode }) => [errorCode],
    )
    this.#take({ producerId, producerEpoch })
  }

  async send(topic: string, partition: number, value: string, baseTimestamp = 0n): Promise<void> {
    const at = `${topic}-${partition}`
    const baseSequence = this.#sequences.get(at) ?? 0
    const topicId = await idOf(this.#connection, topic)
    await retryUntilSuccess(
      () =>
        this.#connection.call(produce, {
          transactionalId: this.#id,
          acks: -1,
          timeoutMs: 30_000,
          topicData: [
            {
              name: topic,
              topicId,
              partitionData: [
                {
                  index: partition,
                  records: encodeBatch(
                    { ...this.#identity, baseSequence, transactional: true, baseTimestamp },
                    [{ key: null, value: Buffer.from(value) }],
                  ),
                },
              ],
            },
          ],
        }),
      ({ responses }) => [responses[0]!.partitionResponses[0]!.errorCode],
    )
    this.#sequences.set(at, baseSequence + 1)
  }

  async end(committed: boolean): Promise<void> {
    const request = { transactionalId: this.#id, ...this.#identity, committed }
    const { producerId, producerEpoch } = await retryUntilSuccess(
      () => this.#connection.call(endTxn, request),
      ({ errorCode }) => [errorCode],
    )
    this.#take({ producerId, producerEpoch })
  }

  #take(identity: { producerId: bigint; producerEpoch: number }): void {
    this.#identity = identity
    this.#sequences.clear()
  }
}

export async function makeTopic(connection: BrokerOrCluster, name: string, numPartitions: number) {
  const topic = { name, numPartitions, replicationFactor: -1, assignments: [], configs: [] }
  const request = { topics: [topic], timeoutMs: 30_000, validateOnly: false }
  await retryUntilSuccess(
    () => connection.call(createTopics, request),
    ({ topics }) => topics.map(({ errorCode }) => errorCode),
  )
}

async function idOf(connection: BrokerOrCluster, name: string): Promise<string> {
  const { topics } = await retryUntilSuccess(
    () => connection.call(metadata, { topics: [{ name }], allowAutoTopicCreation: false }),
    (answer) => answer.topics.map(({ errorCode }) => errorCode),
  )
  return topics[0]!.topicId
}

/** The timestamp is −1 for the end of the log, and −2 for its start. */
export async function findOffset(
  connection: BrokerOrCluster,
  topic: string,
  partition: number,
  timestamp: bigint,
  isolationLevel = 0,
): Promise<bigint> {
  const partitions = [{ partitionIndex: partition, currentLeaderEpoch: -1, timestamp }]
  const request = { replicaId: -1, isolationLevel, topics: [{ name: topic, partitions }] }
  const { topics } = await retryUntilSuccess(
    () => connection.call(listOffsets, { ...request, timeoutMs: 10_000 }),
    (answer) => [answer.topics[0]!.partitions[0]!.errorCode],
  )
  return topics[0]!.partitions[0]!.offset
}

/** The last stable offset and the end offset. They are equal if no transaction is open. */
export async function ends(connection: BrokerOrCluster, topic: string, partition: number) {
  const [stable, end] = await Promise.all(
    [1, 0].map((isolationLevel) => findOffset(connection, topic, partition, -1n, isolationLevel)),
  )
  return { stable: stable!, end: end! }
}

/** The values that a reader with `read_committed` gets. */
export async function readCommitted(
  connection: BrokerOrCluster,
  topic: string,
  partition: number,
): Promise<string[]> {
  const found = await readCommittedRecords(connection, topic, partition)
  return found.map(({ value }) => Buffer.from(value!).toString())
}

export async function readCommittedRecords(
  connection: BrokerOrCluster,
  topic: string,
  partition: number,
): Promise<BatchRecord[]> {
  const found: BatchRecord[] = []
  const topicId = await idOf(connection, topic)
  const { stable } = await ends(connection, topic, partition)
  const start = await findOffset(connection, topic, partition, -2n)
  for (let fetchOffset = start; fetchOffset < stable; ) {
    const { responses } = await retryUntilSuccess(
      () =>
        connection.call(fetch, {
          maxWaitMs: 100,
          minBytes: 1,
          isolationLevel: 1,
          sessionId: 0,
          sessionEpoch: -1,
          topics: [
            {
              topic,
              topicId,
              partitions: [{ partition, fetchOffset, partitionMaxBytes: 1 << 22 }],
            },
          ],
          forgottenTopicsData: [],
          rackId: '',
        }),
      ({ errorCode, responses: [first] }) => [errorCode, first?.partitions[0]?.errorCode ?? 0],
    )
    const answer = responses[0]!.partitions[0]!
    const bytes = answer.records ?? new Uint8Array(0)
    const aborted = [...(answer.abortedTransactions ?? [])]
    const dropping = new Set<bigint>()
    for (const at of batches(bytes)) {
      const producerId = producerIdOf(bytes, at)
      fetchOffset = lastOffsetOf(bytes, at) + 1n
      const here = aborted.findIndex(
        (each) => each.producerId === producerId && each.firstOffset < fetchOffset,
      )
      if (here >= 0) {
        aborted.splice(here, 1)
        dropping.add(producerId)
      }
      // A fetch can start at the marker of an aborted transaction, which it then lists too.
      if (isControl(bytes, at)) {
        dropping.delete(producerId)
        continue
      }
      if (dropping.has(producerId)) continue
      found.push(...records(Uint8Array.from(bytes.subarray(at, at + sizeOf(bytes, at)))))
    }
  }
  return found
}
