/** The log of `__cluster_metadata-0`: what the quorum needs of it, and how its batches are read. */
import { DamagedMetadata, MisplacedBatch } from '../../log/segments/damage.ts'
import { isIntact } from '../../protocol/batch/integrity.ts'
import { baseOffsetOf, batches } from '../../protocol/batch/layout.ts'
import { type ErrorName, KafkaError } from '../../protocol/errors.ts'
import { type ReadBatch, readBatches } from './metadata-batches.ts'

/** `PartitionLog` implements this. Tests use a log in memory. */
export interface MetadataLog {
  readonly logStartOffset: bigint
  readonly logEndOffset: bigint
  appendAsLeader(
    records: Uint8Array,
    options: { leaderEpoch: number; origin: 'raft'; now: number },
  ): { ok: true; baseOffset: bigint } | { ok: false; error: ErrorName; message: string | null }
  appendAsFollower(batches: Uint8Array): unknown
  read(
    offset: bigint,
    options: { bytesMax: number; upTo: bigint; atLeastOneBatch: boolean },
  ): { bytes: Uint8Array }
  advanceHighWatermark(offset: bigint): unknown
  truncateTo(offset: bigint): void
  /** Deletes all records. The next one gets this offset. */
  restartAt(offset: bigint): void
  advanceLogStartOffset(offset: bigint): void
  flush(): Promise<void>
}

const readBytesMax = 1024 * 1024

/** Decodes some of the batches from the offset on, or none at the end of the log. */
export function readLog(
  log: Pick<MetadataLog, 'read'>,
  offset: bigint,
  upTo: bigint,
): Iterable<ReadBatch> {
  return readBatches(readIntact(log, offset, upTo))
}

/**
 * Some of the batches from the offset on, or none at the end of the log. Like Kafka, this checks
 * their checksums. Throws DamagedMetadata for damaged batches: a node must not run without a
 * topic that all other nodes know.
 */
export function readIntact(
  log: Pick<MetadataLog, 'read'>,
  offset: bigint,
  upTo: bigint,
): Uint8Array {
  try {
    const { bytes } = log.read(offset, { bytesMax: readBytesMax, upTo, atLeastOneBatch: true })
    for (const at of batches(bytes)) {
      if (!isIntact(bytes, at)) throw wrongChecksum(baseOffsetOf(bytes, at))
    }
    return bytes
  } catch (cause) {
    if (!(cause instanceof KafkaError && cause.error === 'CORRUPT_MESSAGE')) throw cause
    // Recovery wouldn't cut the log at a wrong offset, so the node couldn't start before it.
    const hasIntactStart = !(cause instanceof MisplacedBatch)
    throw new DamagedMetadata(cause.message, { cause, hasIntactStart })
  }
}

const wrongChecksum = (offset: bigint) =>
  new KafkaError(
    'CORRUPT_MESSAGE',
    `__cluster_metadata-0: the checksum of the batch at offset ${offset} is wrong`,
  )
