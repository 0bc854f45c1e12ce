/**
 * EndTxn. The coordinator first writes the decision (PrepareCommit or PrepareAbort), then sends a
 * marker to every partition, and last writes the end (CompleteCommit or CompleteAbort). For clients
 * since KIP-890, the decision also raises the producer epoch. So a late record of this transaction
 * cannot get into the next one.
 */
import type { ErrorName } from '../protocol/errors.ts'
import { persist, refusedProducerId, reply, type Step } from './effects.ts'
import type { MarkersWrittenEvent, ProducerIdAndEpoch, TransactionRequest } from './events.ts'
import {
  bumpsEpoch,
  isClientEpoch,
  isEnding,
  isEpochExhausted,
  maxProducerEpoch,
  noEpoch,
  noPartitions,
  noProducerId,
  type TransactionMetadata,
  transition,
} from './state.ts'

/** Either the error to reply (NONE for a repeated request), or the way to end the transaction. */
type Verdict = ErrorName | 'NONE' | 'end' | 'end empty'

export function end(step: Step, event: TransactionRequest<'end'>): void {
  const { metadata } = step.transaction
  if (metadata === null)
    return reply(step, event.requestId, refusedProducerId('INVALID_PRODUCER_ID_MAPPING'))
  const verdict = bumpsEpoch(event.clientTransactionVersion)
    ? verdictWithEpochBump(metadata, event)
    : verdictWithoutEpochBump(metadata, event)
  switch (verdict) {
    case 'end':
    case 'end empty':
      return prepare(step, event, metadata, { isEmpty: verdict === 'end empty' })
    case 'NONE':
      return confirm(step, event, metadata)
    default:
      return reply(step, event.requestId, refusedProducerId(verdict))
  }
}

/** For clients before KIP-890. Their epoch does not change when a transaction ends. */
function verdictWithoutEpochBump(
  metadata: TransactionMetadata,
  { producerId, producerEpoch, commit }: TransactionRequest<'end'>,
): Verdict {
  if (metadata.producerId !== producerId) return 'INVALID_PRODUCER_ID_MAPPING'
  if (metadata.producerEpoch !== producerEpoch || !isClientEpoch(producerEpoch)) {
    return 'PRODUCER_FENCED'
  }
  switch (metadata.state) {
    case 'Ongoing':
      return 'end'
    case 'PrepareCommit':
    case 'PrepareAbort':
      return 'CONCURRENT_TRANSACTIONS'
    case 'CompleteCommit':
    case 'CompleteAbort':
      return isOf(metadata, commit) ? 'NONE' : 'INVALID_TXN_STATE'
    default:
      return 'INVALID_TXN_STATE'
  }
}

/**
 * For clients since KIP-890. A request with the current epoch is about the present transaction. One
 * with the previous epoch repeats an EndTxn whose response was lost.
 */
function verdictWithEpochBump(
  metadata: TransactionMetadata,
  event: TransactionRequest<'end'>,
): Verdict {
  const { state } = metadata
  const { producerId, producerEpoch, commit } = event
  if (isEnding(metadata)) return 'CONCURRENT_TRANSACTIONS'
  const isRetry = isRepeated(metadata, event)
  if (metadata.producerId !== producerId && !isRetry) return 'INVALID_PRODUCER_ID_MAPPING'
  const hasEnded = state === 'CompleteCommit' || state === 'CompleteAbort'
  const isCurrent = metadata.producerEpoch === producerEpoch && isClientEpoch(producerEpoch)
  if (!isCurrent && !(hasEnded && isRetry)) return 'PRODUCER_FENCED'
  if (state === 'Ongoing') return 'end'
  if (hasEnded && isRetry) {
    if (isOf(metadata, commit)) return 'NONE'
    // The coordinator has aborted the transaction. Kafka Streams recovers only from this error,
    // which older clients get too (KAFKA-20785).
    return commit ? 'PRODUCER_FENCED' : 'INVALID_TXN_STATE'
  }
  return commit ? 'INVALID_TXN_STATE' : 'end empty'
}

function isRepeated(
  metadata: TransactionMetadata,
  { producerId, producerEpoch }: ProducerIdAndEpoch,
): boolean {
  if (metadata.producerId === producerId) return metadata.producerEpoch === producerEpoch + 1
  return (
    metadata.previousProducerId === producerId &&
    producerEpoch === maxProducerEpoch - 1 &&
    metadata.producerEpoch === 0
  )
}

const isOf = ({ state }: TransactionMetadata, commit: boolean): boolean =>
  state === (commit ? 'CompleteCommit' : 'CompleteAbort')

/**
 * Answers a request for what has already happened. If the coordinator's abort has used up the last
 * epoch, the client needs a new producer id for its next transaction (KAFKA-20090).
 */
function confirm(
  step: Step,
  event: TransactionRequest<'end'>,
  metadata: TransactionMetadata,
): void {
  const { requestId, newProducerId } = event
  if (isClientEpoch(metadata.producerEpoch)) return reply(step, requestId, outcomeOf(metadata))
  if (newProducerId === null) {
    step.effects.push({ kind: 'need-producer-id', event })
    return
  }
  const previousProducerId = metadata.producerId
  const rotated = { ...metadata, previousProducerId, producerId: newProducerId, producerEpoch: 0 }
  persist(step, rotated)
  reply(step, requestId, outcomeOf(rotated))
}

/** Writes the decision and sends the markers. */
function prepare(
  step: Step,
  event: TransactionRequest<'end'>,
  metadata: TransactionMetadata,
  { isEmpty }: { isEmpty: boolean },
): void {
  const { commit, clientTransactionVersion, newProducerId, requestId } = event
  const raises = bumpsEpoch(clientTransactionVersion)
  const rotates = raises && isEpochExhausted(metadata.producerEpoch)
  if (rotates && newProducerId === null) {
    step.effects.push({ kind: 'need-producer-id', event })
    return
  }
  const { now } = step.world
  const { producerEpoch } = metadata
  const prepared = transition(metadata, {
    state: commit ? 'PrepareCommit' : 'PrepareAbort',
    nextProducerId: rotates ? newProducerId! : noProducerId,
    ...(raises && { producerEpoch: producerEpoch + 1, lastProducerEpoch: producerEpoch }),
    partitions: isEmpty ? noPartitions : metadata.partitions,
    startedAt: isEmpty ? now : metadata.startedAt,
    updatedAt: now,
    clientTransactionVersion,
  })
  persist(step, prepared)
  reply(step, requestId, outcomeOf(completed(prepared, now)))
  sendMarkers(step)
}

/**
 * Fences the producer and aborts its transaction, because the transaction timed out or a new
 * producer has the same transactional id.
 */
export function fenceAndAbort(step: Step, metadata: TransactionMetadata): void {
  const { now, transactionVersion } = step.world
  const { producerEpoch } = metadata
  // There is no client request here, so the cluster's transaction.version decides.
  const raises = bumpsEpoch(transactionVersion)
  const fenced = transition(metadata, {
    state: 'PrepareEpochFence',
    producerEpoch: producerEpoch + 1,
    // A producer that sends this epoch with InitProducerId gets the new one (KIP-360).
    lastProducerEpoch: raises ? producerEpoch : noEpoch,
    clientTransactionVersion: raises ? transactionVersion : 0,
  })
  persist(step, transition(fenced, { state: 'PrepareAbort', updatedAt: now }))
  sendMarkers(step)
}

/**
 * Aborts an open transaction as its client would. The client is not fenced: its own request to
 * abort the transaction succeeds, and it can begin the next one.
 */
export function abort(step: Step): void {
  const { metadata } = step.transaction
  if (metadata?.state !== 'Ongoing') return
  const { producerEpoch, clientTransactionVersion } = metadata
  const raises = bumpsEpoch(clientTransactionVersion)
  if (raises && isEpochExhausted(producerEpoch)) return fenceAndAbort(step, metadata)
  persist(
    step,
    transition(metadata, {
      state: 'PrepareAbort',
      ...(raises && { producerEpoch: producerEpoch + 1, lastProducerEpoch: producerEpoch }),
      updatedAt: step.world.now,
    }),
  )
  sendMarkers(step)
}

/**
 * Sends the markers of a decided transaction. A transaction without partitions is complete at once.
 */
export function sendMarkers(step: Step): void {
  const { metadata } = step.transaction
  if (metadata === null || !isEnding(metadata)) return
  const { producerId, producerEpoch, partitions, clientTransactionVersion } = metadata
  if (partitions.size === 0) return persist(step, completed(metadata, step.world.now))
  step.effects.push({
    kind: 'send-markers',
    producerId,
    producerEpoch,
    commit: metadata.state === 'PrepareCommit',
    partitions,
    transactionVersion: clientTransactionVersion,
  })
}

export function completeTransaction(
  step: Step,
  { producerId, producerEpoch, isPartitionAhead }: MarkersWrittenEvent,
): void {
  const { metadata } = step.transaction
  if (metadata === null || !isEnding(metadata)) return
  if (metadata.producerId !== producerId || metadata.producerEpoch !== producerEpoch) return
  persist(step, completed(metadata, step.world.now))
  if (isPartitionAhead && isClientEpoch(producerEpoch)) retireProducerId(step, metadata)
}

/**
 * A partition is ahead if the coordinator's log has lost its end, as in a power failure, so it's
 * unknown which epochs were handed out. An abort with the highest epoch fences them all, ends what
 * they have left open in these partitions, and makes InitProducerId assign a new producer id.
 *
 * A replaced coordinator also finds partitions ahead. It can't replicate this record, so it never
 * sends these markers.
 */
function retireProducerId(step: Step, { partitions }: TransactionMetadata): void {
  persist(
    step,
    transition(step.transaction.metadata!, {
      state: 'PrepareAbort',
      producerEpoch: maxProducerEpoch,
      lastProducerEpoch: noEpoch,
      partitions,
    }),
  )
  sendMarkers(step)
}

function completed(metadata: TransactionMetadata, now: number): TransactionMetadata {
  const { nextProducerId } = metadata
  return transition(metadata, {
    state: metadata.state === 'PrepareCommit' ? 'CompleteCommit' : 'CompleteAbort',
    // The client got the new producer id with epoch 0 in the response to EndTxn.
    ...(nextProducerId !== noProducerId && { producerId: nextProducerId, producerEpoch: 0 }),
    nextProducerId: noProducerId,
    partitions: noPartitions,
    updatedAt: now,
  })
}

const outcomeOf = ({ producerId, producerEpoch }: TransactionMetadata) => ({
  error: 'NONE' as const,
  producerId,
  producerEpoch,
})
