/**
 * A client that runs transactions. Each writes one value to every partition and may commit an
 * offset. It is committed or aborted at random, and the client notes the outcome.
 */
import { pause } from '../../../src/host/clock.ts'
import { addPartitionsToTxn } from '../../../src/protocol/apis/add-partitions-to-txn.ts'
import { produce } from '../../../src/protocol/apis/produce.ts'
import { encodeBatch } from '../../../src/protocol/batch/encode.ts'
import { KafkaError } from '../../../src/protocol/errors.ts'
import type { Connection } from '../../../src/wire/connection.ts'
import { reached } from '../reach.ts'
import { partitions, topic } from './topics.ts'
import {
  againMs,
  type ClientOptions,
  TransactionalClient,
  timeoutMs,
} from './transactional-client.ts'

export const transactionTimeoutMs = 3000

export class Transactor extends TransactionalClient {
  readonly begun: string[] = []
  readonly committed = new Set<string>()
  readonly aborted = new Set<string>()
  #sequence = 0
  isOver = false
  isIdle = true

  constructor(options: Omit<ClientOptions, 'transactionTimeoutMs'>) {
    super({ ...options, transactionTimeoutMs })
    this.cluster.watch([topic])
  }

  async run(): Promise<void> {
    this.isIdle = false
    while (!this.isOver) {
      try {
        await this.#start()
        while (!this.isOver && !this.#mustBeginAnew) await this.#transaction()
      } catch (error) {
        if (!(error instanceof KafkaError)) throw error
        this.setbacks.push(error.error)
        await pause(this.machine, againMs)
      }
    }
    this.isIdle = true
  }

  async #start(): Promise<void> {
    const keepsIdentity = this.identity.producerId >= 0n && this.random.chance(0.3)
    await this.init({ keepsIdentity }).catch((error) => {
      if (error.error === 'PRODUCER_FENCED') reached.add("a producer's stale epoch was refused")
      throw error
    })
  }

  /** Before KIP-890, a request whose response was lost could still reach the next transaction. */
  get #mustBeginAnew(): boolean {
    return this.mayBeLate && !this.options.raises
  }

  async #transaction(): Promise<void> {
    const value = `${this.options.name}-${this.begun.length}`
    this.begun.push(value)
    for (let partition = 0; partition < partitions; partition++) {
      await this.#write(partition, value)
      await pause(this.machine, this.random.below(30))
    }
    if (this.random.chance(0.5)) await this.commitOffset(topic, BigInt(this.begun.length))
    // Sometimes a transaction exceeds its timeout.
    const isSlow = this.random.chance(0.05)
    if (isSlow) await pause(this.machine, transactionTimeoutMs * 2)
    const committed = this.random.chance(0.7)
    await this.endTransaction(committed).catch((error) => {
      if (error.fate !== 'final') reached.add('a producer gave up on the end of a transaction')
      else if (isSlow && committed)
        reached.add('a commit came after the timeout of its transaction')
      throw error
    })
    ;(committed ? this.committed : this.aborted).add(value)
    if (!this.options.raises && this.random.chance(0.1)) {
      // As if the response had been lost.
      await this.endTransaction(committed)
      reached.add('an older client repeated a finished EndTxn')
    }
    if (!this.options.raises) this.#sequence++
  }

  async #write(partition: number, value: string): Promise<void> {
    const { transactionalId, raises } = this.options
    if (!raises) await this.#add(partition)
    const baseTimestamp = BigInt(this.machine.now())
    const fields = { ...this.identity, transactional: true, baseTimestamp }
    const key = null
    await this.ask(
      () => this.#leader(partition),
      produce,
      () => ({
        transactionalId,
        acks: -1,
        timeoutMs,
        topicData: [
          {
            name: topic,
            partitionData: [
              {
                index: partition,
                records: encodeBatch({ ...fields, baseSequence: this.#sequence }, [
                  { key, value: Buffer.from(value) },
                ]),
              },
            ],
          },
        ],
      }),
      ({ responses }) => responses[0]!.partitionResponses[0]!.errorCode,
      raises ? 12 : 11,
    )
  }

  async #add(partition: number): Promise<void> {
    const { transactionalId } = this.options
    await this.ask(
      () => this.coordinator('transaction', transactionalId),
      addPartitionsToTxn,
      {
        v3AndBelowTransactionalId: transactionalId,
        v3AndBelowProducerId: this.identity.producerId,
        v3AndBelowProducerEpoch: this.identity.producerEpoch,
        v3AndBelowTopics: [{ name: topic, partitions: [partition] }],
        transactions: [],
      },
      (answer) => answer.resultsByTopicV3AndBelow[0]!.resultsByPartition[0]!.partitionErrorCode,
      3,
    )
  }

  protected override take(identity: { producerId: bigint; producerEpoch: number }): void {
    super.take(identity)
    this.#sequence = 0
  }

  async #leader(partition: number): Promise<Connection> {
    await this.cluster.ensureFresh()
    const leader = this.cluster.leaderOf(topic, partition)
    if (leader === null) throw new KafkaError('LEADER_NOT_AVAILABLE')
    return this.cluster.broker(leader.id)
  }
}
