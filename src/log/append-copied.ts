import { baseOffsetOf } from '../protocol/batch/layout.ts'
import type { Appended } from './appended.ts'
import type { PartitionLog } from './partition-log.ts'
import { lastOffsetOf } from './segments/batch-fields.ts'

/**
 * Appends batches that were read from another replica or directory at the end of this log.
 *
 * If the other log starts in the middle of a batch, because records were deleted, it still sends
 * the whole batch. An empty log then starts where that batch starts, as in Kafka.
 */
export function appendCopied(log: PartitionLog, batches: Uint8Array): Appended {
  log.store.context.claimSpace(log.topic, batches.length, 'copies')
  const { logEndOffset, logStartOffset } = log
  if (logEndOffset === logStartOffset && batches.length > 0) {
    const first = baseOffsetOf(batches)
    if (first < logEndOffset && lastOffsetOf(batches, 0) >= logEndOffset) log.restartAt(first)
  }
  return log.appendAsFollower(batches)
}
