/**
 * The journal of a coordinator: it writes its records to a partition of an internal topic and reads
 * them again after a restart. A coordinator may only reply when all in-sync replicas have the
 * records that the reply depends on.
 */
import type { Cancel, Clock } from '../../host/clock.ts'
import { endTxnMarkerOf } from '../../log/producers/marker.ts'
import type { Compression } from '../../protocol/batch/compression/codecs.ts'
import { encodeBatch } from '../../protocol/batch/encode.ts'
import { batches, isControl, isTransactional, producerIdOf } from '../../protocol/batch/layout.ts'
import { records } from '../../protocol/batch/reader.ts'
import { KafkaError } from '../../protocol/errors.ts'
import type { Replicas, TopicPartition } from '../replication/replicas.ts'
import { readJournal } from './read-journal.ts'

export interface JournalRecord {
  readonly key: Uint8Array
  /** Null is a tombstone. */
  readonly value: Uint8Array | null
}

export interface CoordinatorJournal {
  /** How long a write waits for the followers. */
  readonly replicationTimeoutMs: number
  /**
   * Resolves when all in-sync replicas have the records, or rejects with a KafkaError. The order of
   * calls is the order in the log.
   */
  append(
    partition: number,
    entries: readonly JournalRecord[],
    producer?: JournalProducer,
  ): Promise<void>
  /**
   * Reads all records of the partition in order, and resolves with the end of the log. The last
   * ones may not be replicated yet.
   */
  replay(
    partition: number,
    onRecord: RecordListener,
    onMarker?: (marker: JournalMarker) => void,
  ): Promise<bigint>
  /** Whether the high watermark has reached the offset. */
  isReplicated(partition: number, offset: bigint): boolean
  /** Whether too few replicas are in sync, which refuses writes and holds the high watermark. */
  lacksReplicas(partition: number): boolean
  /** Calls the listener whenever one of these two answers may have changed. */
  onChange(partition: number, listener: () => void): Cancel
  /** Whether the partition has records of the same producer with a higher epoch. */
  isFenced(partition: number, producer: JournalProducer): boolean
}

/** `producerId`: the producer whose transaction the record is part of; null if there is none. */
export type RecordListener = (
  key: Uint8Array | null,
  value: Uint8Array | null,
  offset: bigint,
  producerId: bigint | null,
) => void

export interface JournalProducer {
  readonly producerId: bigint
  readonly producerEpoch: number
}

export interface JournalMarker {
  readonly producerId: bigint
  readonly committed: boolean
}

export interface JournalOptions {
  readonly topic: string
  /** Kafka's coordinators write -1 into __transaction_state, and 0 into the other topics. */
  readonly baseSequence: number
  readonly compression?: Compression
  /** The time limit for the replication of a batch. */
  readonly replicationTimeoutMs?: number
}

/** A replay pauses after this time, so that other work is not delayed. */
const replayPauseEveryMs = 10

export function coordinatorJournal(
  { replicas, clock }: { readonly replicas: Replicas; readonly clock: Clock },
  { topic, baseSequence, compression = 'none', replicationTimeoutMs = 5000 }: JournalOptions,
): CoordinatorJournal {
  // A broker that starts, or becomes the leader of many partitions, has tens of them to replay.
  // One after the other, the first ones are ready early.
  let replaying: Promise<unknown> = Promise.resolve()
  const pauseIfDue = regularPauses(clock)
  return {
    replicationTimeoutMs,

    async append(partition, entries, producer) {
      const baseTimestamp = BigInt(clock.now())
      const identity = producer === undefined ? {} : { ...producer, transactional: true }
      const batch = encodeBatch({ baseSequence, baseTimestamp, compression, ...identity }, entries)
      const at = { topic, partition }
      const outcome = replicas.append(at, batch, { acks: -1, origin: 'coordinator' })
      if (!outcome.ok) throw new KafkaError(outcome.error, outcome.message)
      const { hosted, appended } = outcome
      const end = appended.lastOffset + 1n
      const error = await replicas.waitForReplication(hosted, end, replicationTimeoutMs)
      if (error !== 'NONE') throw new KafkaError(error)
    },

    replay(partition, onRecord, onMarker = () => {}) {
      const replayed = replaying.then(() =>
        replay(replicas, { topic, partition }, { onRecord, onMarker, pauseIfDue }),
      )
      replaying = replayed.catch(() => {})
      return replayed
    },

    isReplicated(partition, offset) {
      const hosted = replicas.get(topic, partition)
      return hosted?.leading === true && hosted.state.highWatermark >= offset
    },

    lacksReplicas(partition) {
      const hosted = replicas.get(topic, partition)
      return hosted?.leading === true && hosted.state.inSync.length < hosted.state.minInSync
    },

    onChange: (partition, listener) =>
      replicas.get(topic, partition)?.onChange(listener) ?? (() => {}),

    isFenced(partition, { producerId, producerEpoch }) {
      const entry = replicas.get(topic, partition)?.log.producers.get(producerId)
      return entry !== undefined && producerEpoch < entry.epoch
    },
  }
}

interface Replay {
  readonly onRecord: RecordListener
  readonly onMarker: (marker: JournalMarker) => void
  readonly pauseIfDue: () => Promise<void> | null
}

async function replay(
  replicas: Replicas,
  { topic, partition }: TopicPartition,
  { onRecord, onMarker, pauseIfDue }: Replay,
): Promise<bigint> {
  const hosted = replicas.leader(topic, partition)
  if (typeof hosted === 'string') throw new KafkaError(hosted)
  const { log } = hosted
  // The high watermark of a new leader lags behind. The previous leader may have acknowledged
  // records after it.
  const upTo = log.logEndOffset
  const onBatches = (bytes: Uint8Array) => replayBatches(bytes, onRecord, onMarker)
  await readJournal(hosted, { upTo, onBatches, pauseIfDue, damage: replicas.damagedJournals })
  return upTo
}

/** Returns a function that pauses if the last pause was long ago. Otherwise it returns null. */
function regularPauses(clock: Clock): () => Promise<void> | null {
  let dueAt = clock.monotonic() + replayPauseEveryMs
  return () => {
    if (clock.monotonic() < dueAt) return null
    return new Promise((resolve) =>
      clock.schedule(0, () => {
        dueAt = clock.monotonic() + replayPauseEveryMs
        resolve()
      }),
    )
  }
}

function replayBatches(
  bytes: Uint8Array,
  onRecord: RecordListener,
  onMarker: (marker: JournalMarker) => void,
): void {
  for (const at of batches(bytes)) {
    const producerId = producerIdOf(bytes, at)
    if (isControl(bytes, at)) {
      const marker = endTxnMarkerOf(bytes, at)
      if (marker !== null) onMarker({ producerId, committed: !marker.aborted })
      continue
    }
    const owner = isTransactional(bytes, at) ? producerId : null
    for (const { key, value, offset } of records(bytes, at)) onRecord(key, value, offset, owner)
  }
}
