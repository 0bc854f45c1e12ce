/**
 * The common part of the clients that use transactions. They send each request themselves, so that
 * the simulation sees the errors that a producer library would hide.
 */
import { Cluster } from '../../../src/client/cluster.ts'
import { coordinatorOf } from '../../../src/client/coordinators.ts'
import { pause } from '../../../src/host/clock.ts'
import { addOffsetsToTxn } from '../../../src/protocol/apis/add-offsets-to-txn.ts'
import { endTxn } from '../../../src/protocol/apis/end-txn.ts'
import { initProducerId } from '../../../src/protocol/apis/init-producer-id.ts'
import { txnOffsetCommit } from '../../../src/protocol/apis/txn-offset-commit.ts'
import { type ErrorName, errorName, KafkaError } from '../../../src/protocol/errors.ts'
import type { AnyApi, ResponseOf, SentRequestOf } from '../../../src/protocol/schema.ts'
import type { Connection } from '../../../src/wire/connection.ts'
import { SeededRandom } from '../random.ts'
import { bootstrapOf } from './broker.ts'
import { Machine } from './machine.ts'
import type { SimNet } from './net.ts'
import type { WorldTime } from './time.ts'

export interface ClientOptions {
  readonly name: string
  /** Clients with the same id fence each other. */
  readonly transactionalId: string
  /** True if the producer epoch grows with every transaction (KIP-890). */
  readonly raises: boolean
  readonly transactionTimeoutMs: number
  /** The attempts of one request. After them the client starts again with InitProducerId. */
  readonly triesMax?: number
  readonly brokers: readonly number[]
  readonly time: WorldTime
  readonly net: SimNet
  readonly random: SeededRandom
}

export const timeoutMs = 1000
export const againMs = 40

export abstract class TransactionalClient {
  readonly machine: Machine
  readonly group: string
  /** The errors after which the client started again. */
  readonly setbacks: ErrorName[] = []
  protected readonly options: ClientOptions
  protected readonly random: SeededRandom
  protected readonly cluster: Cluster
  protected identity = { producerId: -1n, producerEpoch: -1 }
  /**
   * The response to a request was lost, so the request may be done later, in another transaction.
   */
  protected mayBeLate = false

  constructor(options: ClientOptions) {
    const { name, brokers, time, net, random } = options
    this.options = options
    this.group = `group-${options.transactionalId}`
    this.machine = new Machine(name, time)
    this.random = new SeededRandom(random.below(2 ** 31))
    const host = { clock: this.machine, net: net.of(this.machine), random: this.random }
    const bootstrap = bootstrapOf(brokers)
    const settings = { requestTimeoutMs: timeoutMs, socketConnectionSetupTimeoutMs: 500 }
    this.cluster = new Cluster({ bootstrap, host, metadataMaxAgeMs: 2000, ...settings })
  }

  /** With `keepsIdentity`, the client goes on after an error instead of restarting (KIP-360). */
  protected async init({ keepsIdentity = false } = {}): Promise<void> {
    const { transactionalId, transactionTimeoutMs } = this.options
    const request = { transactionalId, transactionTimeoutMs, ...(keepsIdentity && this.identity) }
    const find = () => this.coordinator('transaction', transactionalId)
    this.take(await this.ask(find, initProducerId, request, (each) => each.errorCode))
  }

  protected async commitOffset(topic: string, committedOffset: bigint): Promise<void> {
    const { transactionalId, raises } = this.options
    const common = { transactionalId, groupId: this.group, ...this.identity }
    if (!raises) {
      const find = () => this.coordinator('transaction', transactionalId)
      await this.ask(find, addOffsetsToTxn, common, ({ errorCode }) => errorCode)
    }
    const position = { partitionIndex: 0, committedOffset, committedMetadata: '' }
    await this.ask(
      () => this.coordinator('group', this.group),
      txnOffsetCommit,
      { ...common, memberId: '', topics: [{ name: topic, partitions: [position] }] },
      ({ topics }) => topics[0]!.partitions[0]!.errorCode,
      raises ? 5 : 3,
    )
  }

  protected async endTransaction(committed: boolean): Promise<void> {
    const { transactionalId, raises } = this.options
    const answer = await this.ask(
      () => this.coordinator('transaction', transactionalId),
      endTxn,
      { transactionalId, ...this.identity, committed },
      ({ errorCode }) => errorCode,
      raises ? 5 : 3,
    )
    if (raises) this.take(answer)
  }

  protected take({ producerId, producerEpoch }: { producerId: bigint; producerEpoch: number }) {
    this.identity = { producerId, producerEpoch }
    this.mayBeLate = false
  }

  protected async coordinator(kind: 'group' | 'transaction', key: string): Promise<Connection> {
    return this.cluster.broker((await coordinatorOf(this.cluster, kind, key)).id)
  }

  /** Sends a request, and repeats it after errors that may pass. */
  protected async ask<A extends AnyApi>(
    find: () => Promise<Connection>,
    api: A,
    request: SentRequestOf<A> | (() => SentRequestOf<A>),
    codeOf: (answer: ResponseOf<A>) => number,
    version?: number,
  ): Promise<ResponseOf<A>> {
    const { triesMax = 12 } = this.options
    for (let tries = 1; ; tries++) {
      const error = await this.#try(async () => {
        const connection = await find()
        const sent = typeof request === 'function' ? request() : request
        const answer = await connection.call(api, sent, version === undefined ? {} : { version })
        const code = codeOf(answer)
        return code === 0 ? { answer } : new KafkaError(errorName(code))
      })
      if (!(error instanceof KafkaError)) return error.answer
      if (isLost(error)) this.mayBeLate = true
      this.cluster.markStale()
      // CONCURRENT_TRANSACTIONS is part of every start, so even an impatient client waits for it.
      const isBusy = error.error === 'CONCURRENT_TRANSACTIONS' && tries < 12
      if (error.fate === 'final' || (tries >= triesMax && !isBusy)) throw error
      await pause(this.machine, againMs)
    }
  }

  async #try<T>(attempt: () => Promise<T>): Promise<T | KafkaError> {
    try {
      return await attempt()
    } catch (error) {
      if (error instanceof KafkaError) return error
      throw error
    }
  }
}

const isLost = ({ error }: KafkaError): boolean =>
  error === 'NETWORK_EXCEPTION' || error === 'REQUEST_TIMED_OUT'
