/** The events of a transactional id and the outcomes of its requests. */
import type { ErrorName } from '../protocol/errors.ts'
import type { Partitions, TransactionMetadata } from './state.ts'

/** Identifies a request that waits for its outcome. `K` is the kind of the request. */
export type RequestId<K extends keyof Outcomes = keyof Outcomes> = number & { readonly of?: K }

export interface ProducerIdAndEpoch {
  readonly producerId: bigint
  readonly producerEpoch: number
}

export interface InitEvent {
  readonly kind: 'init'
  readonly timeoutMs: number
  /**
   * The producer id and epoch that the client already has (KIP-360). Null: it is a new producer.
   */
  readonly expected: ProducerIdAndEpoch | null
  /** Null at first. Set when the event is repeated after a `need-producer-id` effect. */
  readonly newProducerId: bigint | null
}

export interface AddPartitionsEvent extends ProducerIdAndEpoch {
  readonly kind: 'add-partitions'
  readonly partitions: Partitions
  readonly clientTransactionVersion: number
}

/** A broker verifies partitions before it appends records of a transaction (KIP-890). */
export interface VerifyEvent extends ProducerIdAndEpoch {
  readonly kind: 'verify'
  readonly partitions: Partitions
}

export interface EndEvent extends ProducerIdAndEpoch {
  readonly kind: 'end'
  readonly commit: boolean
  readonly clientTransactionVersion: number
  /** As in `InitEvent`. */
  readonly newProducerId: bigint | null
}

export interface DescribeEvent {
  readonly kind: 'describe'
}

/** Every partition of the transaction has taken its marker, or needs none. */
export interface MarkersWrittenEvent extends ProducerIdAndEpoch {
  readonly kind: 'markers-written'
  /** A partition has refused its marker, because it has seen a later transaction. */
  readonly isPartitionAhead?: boolean
}

export type RequestEvent = InitEvent | AddPartitionsEvent | VerifyEvent | EndEvent | DescribeEvent

/** A request with the id that its reply needs. */
export type TransactionRequest<K extends keyof Outcomes> = Extract<
  RequestEvent,
  { readonly kind: K }
> & { readonly requestId: RequestId<K> }

export type TransactionEvent =
  | (RequestEvent & { readonly requestId: RequestId })
  | MarkersWrittenEvent
  /** The records of the id's partition have been replayed. */
  | { readonly kind: 'loaded' }
  /** Periodic: aborts the transaction if it exceeds its timeout. */
  | { readonly kind: 'check-timeout' }
  /** A rollback to a checkpoint. */
  | { readonly kind: 'abort' }
  /** Periodic: deletes the transactional id if it has not been used for long. */
  | { readonly kind: 'check-expiration' }

export interface ProducerIdOutcome extends ProducerIdAndEpoch {
  readonly error: ErrorName | 'NONE'
}

/** The outcome of each kind of request. */
export interface Outcomes {
  init: ProducerIdOutcome
  'add-partitions': { readonly error: ErrorName | 'NONE' }
  /** `missing`: the partitions that are not part of the transaction. */
  verify: { readonly error: ErrorName | 'NONE'; readonly missing: Partitions }
  end: ProducerIdOutcome
  describe: { readonly error: ErrorName | 'NONE'; readonly metadata: TransactionMetadata | null }
}

export type OutcomeOf<E extends RequestEvent> = Outcomes[E['kind']]

/** The markers that end a transaction, one for each partition. */
export interface Markers extends ProducerIdAndEpoch {
  readonly commit: boolean
  readonly partitions: Partitions
  readonly transactionVersion: number
}

export type TransactionEffect =
  | { readonly kind: 'persist'; readonly metadata: TransactionMetadata | null }
  | {
      readonly kind: 'reply'
      readonly requestId: RequestId
      readonly outcome: Outcomes[keyof Outcomes]
    }
  /** The event `markers-written` follows when all markers are written. */
  | ({ readonly kind: 'send-markers' } & Markers)
  /** The event has changed nothing. It must be repeated with a new producer id. */
  | {
      readonly kind: 'need-producer-id'
      readonly event: (InitEvent | EndEvent) & { readonly requestId: RequestId }
    }
