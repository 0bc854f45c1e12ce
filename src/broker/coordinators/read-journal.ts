/**
 * Reads a coordinator's log, and passes on only batches with a valid checksum.
 *
 * Damage stops the load, because another replica has the records, or because a transaction or a
 * share group would go on in a wrong state. A sole replica of the offsets topic skips it instead:
 * that costs one group a commit, and the other groups still load.
 */
import type { PartitionLog } from '../../log/partition-log.ts'
import { salvageSegment } from '../../log/recovery/salvage.ts'
import { isIntact } from '../../protocol/batch/integrity.ts'
import { lastOffsetOf, sizeOf } from '../../protocol/batch/layout.ts'
import { KafkaError } from '../../protocol/errors.ts'
import { offsetsTopic } from '../../protocol/names.ts'
import type { DamagedJournals } from '../recovery/damaged-journals.ts'
import type { HostedReplica } from '../replication/hosted-replica.ts'

export interface JournalRead {
  readonly upTo: bigint
  readonly onBatches: (bytes: Uint8Array) => void
  readonly pauseIfDue: () => Promise<void> | null
  readonly damage: DamagedJournals
}

// Large enough for few reads, small enough for many of them between two pauses.
const bytesMax = 1 << 18

export async function readJournal(
  { log, state }: HostedReplica,
  { upTo, onBatches, pauseIfDue, damage }: JournalRead,
): Promise<void> {
  const isSole = state.replicas.length === 1
  let damagedPlace: string | undefined
  try {
    for (let offset = log.logStartOffset; offset < upTo; ) {
      await pauseIfDue()
      const read = readIntact(log, offset, upTo)
      if (read !== null) {
        onBatches(read.bytes)
        offset = read.nextOffset
        continue
      }
      const salvaged = salvageSegment(log, offset)
      for (const range of salvaged.damaged) {
        damagedPlace ??= range.place
        if (!isSole || log.topic !== offsetsTopic) {
          throw new KafkaError('CORRUPT_MESSAGE', `${range.place}: a damaged batch`)
        }
        damage.reportSkipped(log, range)
      }
      for (const batch of salvaged.batches) if (lastOffsetOf(batch) < upTo) onBatches(batch)
      offset = salvaged.endOffset
    }
  } catch (error) {
    // The records after a skipped batch may make no sense without it.
    if (damagedPlace !== undefined && !log.closed) {
      damage.reportUnloaded(log, `${damagedPlace} is damaged`, { isSole })
    }
    throw error
  }
  damage.noteLoaded(log)
}

/** Null if the read meets damage. */
function readIntact(
  log: PartitionLog,
  offset: bigint,
  upTo: bigint,
): { bytes: Uint8Array; nextOffset: bigint } | null {
  try {
    const { bytes } = log.read(offset, { bytesMax, upTo, atLeastOneBatch: true })
    let last = -1
    for (let at = 0; at < bytes.length; at += sizeOf(bytes, at)) {
      if (!isIntact(bytes, at)) return null
      last = at
    }
    return { bytes, nextOffset: last < 0 ? upTo : lastOffsetOf(bytes, last) + 1n }
  } catch (error) {
    if (error instanceof KafkaError && error.error === 'CORRUPT_MESSAGE') return null
    throw error
  }
}
