/**
 * Decides whether a producer may append a batch. The rules for epochs and sequence numbers (KIP-98,
 * KIP-360) and the error messages are Kafka's.
 */
import * as layout from '../../protocol/batch/layout.ts'
import type { ErrorName } from '../../protocol/errors.ts'
import type { ProducerEntry } from './entry.ts'

const epochMax = 0x7fff

export type Origin = 'client' | 'coordinator' | 'raft' | 'replication'

export interface Fault {
  readonly error: ErrorName
  readonly message: string
}

export interface Place {
  readonly topicPartition: string
  readonly offset: bigint
  readonly origin: Origin
}

/**
 * The batches of a producer that wait until the transaction coordinator has verified the
 * transaction. None of them is in the log yet.
 */
export interface HeldBatches {
  epoch: number
  lowestSequence: number
  /** The producer gets a new epoch for each transaction, so its sequence starts at 0. */
  readonly isFromZero: boolean
  readonly since: number
}

/**
 * Checks a data batch. An unknown producer may start with any sequence number: retention may have
 * removed its earlier records.
 */
export function checkBatch(
  { entry, held }: { entry: ProducerEntry | undefined; held: HeldBatches | undefined },
  batch: Uint8Array,
  at: number,
  place: Place,
): Fault | null {
  const fault =
    entry === undefined ? null : checkEpoch(entry, layout.producerEpochOf(batch, at), place)
  if (fault !== null) return fault
  if (place.origin === 'client' && held !== undefined) {
    const isKnown = entry !== undefined && entry.batches.length > 0
    const highest = held.isFromZero && !isKnown ? 0 : held.lowestSequence
    const first = layout.baseSequenceOf(batch, at)
    if (first > highest) return overtakes(batch, at, highest, place)
  }
  if (entry === undefined) return null
  return (
    (place.origin === 'client' ? checkSequence(entry, batch, at, place) : null) ??
    checkTransaction(entry, batch, at, place)
  )
}

/** Checks a commit or abort marker. */
export function checkMarker(
  entry: ProducerEntry | undefined,
  {
    epoch,
    coordinatorEpoch,
    transactionVersion,
  }: { epoch: number; coordinatorEpoch: number; transactionVersion: number },
  place: Place,
): Fault | null {
  if (entry === undefined) return null
  const fault = checkEpoch(entry, epoch, place)
  if (fault !== null) return fault
  if (place.origin === 'replication') return null
  // With transaction version 2 a marker has a higher epoch than its transaction (KIP-890). A marker
  // with the epoch of the open transaction is a late one, of the transaction before it. The highest
  // epoch is an exception: nothing is above it, and the marker must be able to end the transaction.
  const isLate =
    transactionVersion >= 2 &&
    epoch === entry.epoch &&
    epoch < epochMax &&
    entry.transactionStart !== null
  if (isLate) return oldEpoch(entry, epoch, place)
  if (entry.coordinatorEpoch <= coordinatorEpoch) return null
  return {
    error: 'TRANSACTION_COORDINATOR_FENCED',
    message:
      `Invalid coordinator epoch for producerId ${entry.producerId} at offset ${place.offset} in partition ${place.topicPartition}: ` +
      `${coordinatorEpoch} (zombie), ${entry.coordinatorEpoch} (current)`,
  }
}

function checkEpoch(entry: ProducerEntry, epoch: number, place: Place): Fault | null {
  // Followers accept whatever their leader has accepted.
  if (epoch >= entry.epoch || place.origin === 'replication') return null
  return oldEpoch(entry, epoch, place)
}

function oldEpoch(entry: ProducerEntry, epoch: number, place: Place): Fault {
  return {
    error: 'INVALID_PRODUCER_EPOCH',
    message:
      `Epoch of producer ${entry.producerId} at offset ${place.offset} in ${place.topicPartition} is ${epoch}, ` +
      `which is smaller than the last seen epoch ${entry.epoch}`,
  }
}

function checkSequence(
  entry: ProducerEntry,
  batch: Uint8Array,
  at: number,
  { offset, topicPartition }: Place,
): Fault | null {
  const epoch = layout.producerEpochOf(batch, at)
  const first = layout.baseSequenceOf(batch, at)
  if (epoch !== entry.epoch) {
    if (first === 0 || entry.epoch === -1) return null
    return outOfOrder(
      // Kafka's message lacks this space too.
      `Invalid sequence number for new epoch of producer ${entry.producerId}at offset ${offset} in partition ${topicPartition}: ` +
        `${epoch} (request epoch), ${first} (seq. number), ${entry.epoch} (current producer epoch)`,
    )
  }
  const last = entry.batches.at(-1)?.lastSequence ?? -1
  if (first === last + 1 || (first === 0 && last === 0x7fffffff)) return null
  return outOfOrder(
    `Out of order sequence number for producer ${entry.producerId} at offset ${offset} in partition ${topicPartition}: ` +
      `${first} (incoming seq. number), ${last} (current end sequence number)`,
  )
}

/**
 * The error for a batch that would get ahead of one that waits for the coordinator. If that one is
 * refused, the client sends it again, and it must still be the next in sequence (KIP-890).
 * Otherwise it would be out of order for ever.
 */
function overtakes(
  batch: Uint8Array,
  at: number,
  highest: number,
  { offset, topicPartition }: Place,
): Fault {
  return outOfOrder(
    `Out of order sequence number for producer ${layout.producerIdOf(batch, at)} at offset ${offset} in partition ${topicPartition}: ` +
      `${layout.baseSequenceOf(batch, at)} (incoming seq. number), ${highest} (the first one of the transaction)`,
  )
}

function checkTransaction(
  entry: ProducerEntry,
  batch: Uint8Array,
  at: number,
  { offset, topicPartition }: Place,
): Fault | null {
  if (entry.transactionStart === null || layout.isTransactional(batch, at)) return null
  return {
    error: 'INVALID_TXN_STATE',
    message: `Expected transactional write from producer ${entry.producerId} at offset ${offset} in partition ${topicPartition}`,
  }
}

function outOfOrder(message: string): Fault {
  return { error: 'OUT_OF_ORDER_SEQUENCE_NUMBER', message }
}
