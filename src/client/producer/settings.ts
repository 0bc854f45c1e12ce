import type { Compression } from '../../protocol/batch/compression/codecs.ts'
import { KafkaError } from '../../protocol/errors.ts'

/** Names and defaults are those of Kafka's configurations, unless a comment says otherwise. */
export type ProducerSettings = {
  acks: 0 | 1 | -1
  /** Batches carry sequences, by which a broker recognises duplicates (KIP-98). Needs acks = −1. */
  idempotence: boolean
  batchSize: number
  /** Batches become up to this large while the leader answers soon. By default `batchSize`. */
  batchSizeMax: number
  /** Batches only grow after this much input. */
  smallInputBytes: number
  /** With idempotence, `batchSizeMax` and `bufferMemory` are multiplied by this on a long link. */
  longLinkScale: number
  /** Whether the brokers are those of a local cluster. Batches then grow as on a long link. */
  isLocal: boolean
  /** The sticky partition changes after so many bytes (KIP-794). In Kafka this is `batch.size`. */
  stickyBytes: number
  lingerMs: number
  bufferMemory: number
  /** Set for a `LiveFeed`: the size to which the buffer grows in an outage. Not one of Kafka's. */
  feedMemory: number | null
  maxRequestSize: number
  maxInFlight: number
  retries: number
  /**
   * Attempts that fail during a failover don't count towards `retries`, and neither do those that
   * `ReplicaShortage` or `LiveFeed` excuses. Not one of Kafka's.
   */
  awaitsFailover: boolean
  requestTimeoutMs: number
  deliveryTimeoutMs: number
  maxBlockMs: number
  compression: Compression
  compressionLevel: number | undefined
  ignoreKeys: boolean
  /** Partitions with longer queues get fewer of the records without a key (KIP-794). */
  isAdaptive: boolean
  /** As Kafka's RoundRobinPartitioner, which ignores keys. */
  roundRobin: boolean
  /** Replaces Kafka's hash of the key. */
  partitioner: KeyPartitioner | null
  /** Called for every batch that has failed, and for every record that is too large. */
  onFailure: (failure: DeliveryFailure) => void
  /** Called for every delivered batch. The offset is −1 with acks = 0 and for duplicates. */
  onDelivered: (delivery: Delivery) => void
  /** If set, all records belong to transactions, and `endTransaction` ends them (KIP-98). */
  transactionalId: string | null
  transactionTimeoutMs: number
  /** The application calls `addToTransaction`, so every `transaction.version` works. */
  addsPartitions: boolean
}

/** A record's number is its place among all records that were appended to this producer, from 0. */
export type RecordRange = { readonly first: number; readonly count: number }

/**
 * What is known of a record. It's `unknown` if any attempt may have stored it, and `refused` if
 * brokers have turned down every attempt.
 */
export type RecordFate = 'acknowledged' | 'refused' | 'unknown' | 'not sent'

/** A batch that is neither delivered nor failed, with its fate if the producer ended now. */
export type Unconfirmed = {
  readonly fate: Exclude<RecordFate, 'acknowledged'>
  readonly count: number
  /** Listing these takes an object for each keyed record. */
  listRanges(): RecordRange[]
}

export type Delivery = {
  readonly topic: string
  readonly partition: number
  readonly baseOffset: bigint
  /** With acks = 0, a batch counts as delivered once it's sent, whatever its fate. */
  readonly fate: RecordFate
  /** Whether a `LiveFeed` has waited so long that the leader may have appended the batch twice. */
  readonly mayRepeat: boolean
  readonly count: number
  /** The highest of its records' numbers. */
  readonly highestNumber: number
  /** Listing these takes an object for each keyed record. */
  readonly ranges: readonly RecordRange[]
}

export type FailedRecord = {
  readonly number: number
  /** In bytes; −1 for null. */
  readonly keySize: number
  readonly valueSize: number
  /** The record's own error if the broker names one, else that of the batch. */
  readonly error: KafkaError
  /** The record failed only because the broker rejected another record of the batch. */
  readonly isBystander: boolean
}

export type DeliveryFailure = {
  readonly topic: string
  readonly partition: number
  readonly ranges: readonly RecordRange[]
  readonly count: number
  readonly error: KafkaError
  readonly fate: Unconfirmed['fate']
  /** What ran out, if an outage has failed records that were fine themselves. */
  readonly exhausted?: 'time' | 'retries' | undefined
  records(): Iterable<FailedRecord>
}

export type ProducerOptions = Partial<ProducerSettings>

const inFlightForIdempotence = 5

export function producerSettings(
  options: ProducerOptions,
  { requestTimeoutMs, partitioning }: { requestTimeoutMs: number; partitioning?: ProducerOptions },
): ProducerSettings {
  const acks = options.acks ?? -1
  const batchSize = options.batchSize ?? 16_384
  const settings: ProducerSettings = {
    acks,
    idempotence: acks === -1 && (options.maxInFlight ?? 5) <= inFlightForIdempotence,
    batchSize,
    batchSizeMax: batchSize,
    smallInputBytes: 0,
    longLinkScale: 1,
    isLocal: false,
    stickyBytes: Math.max(batchSize, 1),
    lingerMs: 5,
    bufferMemory: 32 * 1024 * 1024,
    feedMemory: null,
    maxRequestSize: 1024 * 1024,
    maxInFlight: 5,
    retries: 2 ** 31 - 1,
    awaitsFailover: false,
    requestTimeoutMs,
    deliveryTimeoutMs: 120_000,
    maxBlockMs: 60_000,
    compression: 'none',
    compressionLevel: undefined,
    ignoreKeys: false,
    isAdaptive: true,
    roundRobin: false,
    partitioner: null,
    onFailure: () => {},
    onDelivered: () => {},
    transactionalId: null,
    transactionTimeoutMs: 60_000,
    addsPartitions: false,
    ...partitioning,
    ...options,
  }
  settings.batchSizeMax = Math.max(batchSize, Math.min(settings.batchSizeMax, sizeLimit(settings)))
  if (!settings.idempotence) settings.longLinkScale = 1
  ensureConsistent(settings)
  return settings
}

/**
 * Without sequences a large batch is the only one in flight, and no larger than all batches that
 * would be in flight otherwise. So a lost connection makes no more duplicates, and costs no more
 * records.
 */
function sizeLimit({ idempotence, batchSize, maxInFlight }: ProducerSettings): number {
  return idempotence ? Number.POSITIVE_INFINITY : maxInFlight * batchSize
}

function ensureConsistent(settings: ProducerSettings): void {
  const { idempotence, acks, maxInFlight, retries } = settings
  if (!idempotence) {
    if (settings.transactionalId === null) return
    throw invalid('Cannot set a transactional.id without also enabling idempotence.')
  }
  if (acks !== -1) {
    throw invalid(
      'Must set acks to all in order to use the idempotent producer. Otherwise we cannot guarantee idempotence.',
    )
  }
  if (maxInFlight > inFlightForIdempotence) {
    throw invalid(
      'Must set max.in.flight.requests.per.connection to at most 5 to use the idempotent producer.',
    )
  }
  if (retries === 0) {
    throw invalid('Must set retries to non-zero when using the idempotent producer.')
  }
}

function invalid(message: string): KafkaError {
  return new KafkaError('INVALID_CONFIG', message)
}

/** Returns null to leave the record to the sticky partition. */
export type KeyPartitioner = (key: Uint8Array | null, partitionCount: number) => number | null
