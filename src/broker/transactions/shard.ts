/** The transactional ids of one partition of __transaction_state that this broker leads. */
import { unreachable } from '../../base/assert.ts'
import type { Clock } from '../../host/clock.ts'
import { KafkaError } from '../../protocol/errors.ts'
import { apply, type World } from '../../transactions/effects.ts'
import type {
  Markers,
  OutcomeOf,
  Outcomes,
  RequestEvent,
  TransactionEffect,
  TransactionEvent,
} from '../../transactions/events.ts'
import { decodeRecord, encodeRecord } from '../../transactions/records.ts'
import { refuse } from '../../transactions/refuse.ts'
import {
  isEnding,
  newTransaction,
  type Transaction,
  type TransactionMetadata,
} from '../../transactions/state.ts'
import { step } from '../../transactions/step.ts'
import { CoordinatorState } from '../coordinators/coordinator-state.ts'
import type { CoordinatorJournal } from '../coordinators/journal.ts'
import type { Logger } from '../logger.ts'
import type { Marked } from './marker-sender.ts'

export interface ShardOptions {
  readonly partition: number
  readonly journal: CoordinatorJournal
  readonly clock: Clock
  readonly logger: Logger
  readonly world: () => World
  /** @throws {KafkaError} if the controller gives no producer ids. */
  readonly producerId: () => Promise<bigint>
  /** Resolves when all markers are written. Null: this broker is no longer the coordinator. */
  readonly sendMarkers: (markers: Markers, isWanted: () => boolean) => Promise<Marked | null>
}

export class TransactionShard {
  readonly #options: ShardOptions
  readonly #state: CoordinatorState<RequestEvent, Outcomes[keyof Outcomes]>
  #transactions = new Map<string, Transaction>()

  constructor(options: ShardOptions) {
    this.#options = options
    this.#state = new CoordinatorState<RequestEvent, Outcomes[keyof Outcomes]>({
      ...options,
      what: 'transactions',
      onRecord: (key, value) => this.#replay(key, value),
      counts: () => ({ transactionalIds: this.#transactions.size }),
      onLoaded: () => {
        for (const id of [...this.#transactions.keys()]) this.#handleOwn(id, { kind: 'loaded' })
      },
      forget: () => {
        this.#transactions = new Map()
      },
      refuse,
      tooLarge: () => 'UNKNOWN_SERVER_ERROR',
      isRead: ({ kind }) => kind === 'describe',
    })
    this.#state.begin()
  }

  request<E extends RequestEvent>(id: string, event: E): Promise<OutcomeOf<E>> {
    const answered = this.#state.request(event, (requestId) => {
      this.#handle(id, Object.assign(event, { requestId }) as TransactionEvent)
    })
    return answered as Promise<OutcomeOf<E>>
  }

  /** Null while the transactions aren't loaded. */
  list(): Promise<[id: string, metadata: TransactionMetadata][] | null> {
    return this.#state.readReplicated(() =>
      [...this.#transactions.values()].flatMap(({ id, metadata }) =>
        metadata === null ? [] : [[id, metadata] as [string, TransactionMetadata]],
      ),
    )
  }

  checkAll(kind: 'check-timeout' | 'check-expiration'): void {
    for (const id of [...this.#transactions.keys()]) this.#handleOwn(id, { kind })
  }

  get isLoaded(): boolean {
    return this.#state.isLoaded
  }

  /** Whether no transaction is open or ending. */
  get isIdle(): boolean {
    if (!this.#state.isLoaded) return false
    return ![...this.#transactions.values()].some(
      ({ metadata }) => metadata !== null && (metadata.state === 'Ongoing' || isEnding(metadata)),
    )
  }

  /** Returns the number of transactions that it has begun to abort. */
  abortAll(): number {
    const open = [...this.#transactions].filter(([, { metadata }]) => metadata?.state === 'Ongoing')
    return open.filter(([id]) => this.#handle(id, { kind: 'abort' })).length
  }

  settled(): Promise<void> {
    return this.#state.writes.settled()
  }

  close(): void {
    this.#state.close()
  }

  /** Handles an event that nobody else would repeat. */
  #handleOwn(id: string, event: TransactionEvent): void {
    // An unreplicated state is loaded again before it's acted on, which finds this work again.
    if (!this.#state.isActive || this.#handle(id, event, { isOwn: true })) return
    this.#state.retryLater(`${event.kind} ${id}`, () => this.#handleOwn(id, event))
  }

  /** Returns false if the step has records that can't be written. Nothing has changed then. */
  #handle(id: string, event: TransactionEvent, { isOwn = false } = {}): boolean {
    if (!this.#state.isLoaded) return false
    // A step replaces the metadata, and never changes them in place.
    const transaction = { ...(this.#transactions.get(id) ?? newTransaction(id)) }
    const world = this.#options.world()
    const effects = step(transaction, event, world)
    const records = effects.flatMap((each) =>
      each.kind === 'persist'
        ? [encodeRecord({ id, metadata: each.metadata }, world.transactionVersion)]
        : [],
    )
    if (records.length > 0 && !this.#state.mayWrite({ isOwn })) {
      this.#state.refuseWrite('requestId' in event ? event.requestId : null)
      return false
    }
    this.#keep(transaction)
    if (records.length > 0) this.#state.writes.write(records)
    for (const effect of effects) this.#perform(id, effect)
    return true
  }

  #perform(id: string, effect: TransactionEffect): void {
    switch (effect.kind) {
      case 'persist':
        return
      case 'reply':
        return this.#state.writes.afterWrites(() =>
          this.#state.answer(effect.requestId, effect.outcome),
        )
      case 'send-markers':
        return this.#state.writes.afterWrites(() => void this.#sendMarkers(id, effect))
      case 'need-producer-id':
        return void this.#withProducerId(id, effect.event)
      default:
        return unreachable(effect)
    }
  }

  async #withProducerId(
    id: string,
    event: (TransactionEffect & { kind: 'need-producer-id' })['event'],
  ): Promise<void> {
    const isStillActive = this.#state.activeCheck()
    try {
      const newProducerId = await this.#options.producerId()
      if (isStillActive()) this.#handle(id, { ...event, newProducerId })
    } catch (error) {
      if (!(error instanceof KafkaError)) throw error
      if (isStillActive())
        this.#state.answer(event.requestId, refuse(event, 'COORDINATOR_LOAD_IN_PROGRESS'))
    }
  }

  async #sendMarkers(id: string, markers: Markers): Promise<void> {
    const isWanted = this.#state.activeCheck()
    const { producerId, producerEpoch } = markers
    const marked = await this.#options.sendMarkers(markers, isWanted)
    if (marked !== null && isWanted())
      this.#handleOwn(id, { kind: 'markers-written', producerId, producerEpoch, ...marked })
  }

  #keep(transaction: Transaction): void {
    if (transaction.metadata === null) this.#transactions.delete(transaction.id)
    else this.#transactions.set(transaction.id, transaction)
  }

  #replay(key: Uint8Array | null, value: Uint8Array | null): void {
    const record = key === null ? null : decodeRecord(key, value)
    if (record === null) return
    const transaction = this.#transactions.get(record.id) ?? newTransaction(record.id)
    apply(transaction, record.metadata)
    this.#keep(transaction)
  }
}
