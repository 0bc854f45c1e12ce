/**
 * A revert moves the log start offset past consumers that haven't read everything. With
 * OFFSET_OUT_OF_RANGE, `auto.offset.reset=latest` would make them skip the next records too, so
 * they continue at the log start, as after a gap in a compacted topic. Leaving a real gap instead
 * would make every new consumer cross it, which not all clients can.
 */
import { headerSize } from '../../protocol/batch/layout.ts'
import { BatchWriter } from '../../protocol/batch/writer.ts'
import type { Broker } from '../broker.ts'
import type { ReadOutcome } from '../fetching/read-partition.ts'
import { isRolledBack } from './reverted-ranges.ts'

/** Null unless a revert has put the log start where it is, and removed the offset on its way. */
export function findResumeOffset(
  { checkpoints: { reverted }, image }: Pick<Broker, 'checkpoints' | 'image'>,
  { error, hosted }: ReadOutcome,
  fetchOffset: bigint,
): bigint | null {
  if (error !== 'OFFSET_OUT_OF_RANGE' || hosted === null || reverted === null) return null
  const { topicId, partition, logStartOffset } = hosted.log
  const ranges = reverted
    .list()
    .filter(
      (at) => at.topicId === topicId && at.partition === partition && !isRolledBack(at, image),
    )
  const isReverted =
    fetchOffset < logStartOffset &&
    ranges.some(({ from, to }) => from <= fetchOffset && fetchOffset < to) &&
    ranges.some(({ to }) => to === logStartOffset)
  return isReverted ? logStartOffset : null
}

/** Without records, an empty batch moves the consumer's position, so that it reaches the end. */
export function addPosition(outcome: ReadOutcome): ReadOutcome {
  const { error, records, logStartOffset, preferredReadReplica } = outcome
  if (error !== 'NONE' || preferredReadReplica !== null || records.length > 0) return outcome
  const batch = new BatchWriter(headerSize).build({
    baseOffset: logStartOffset - 1n,
    lastOffsetDelta: 0,
    partitionLeaderEpoch: -1,
    baseTimestamp: -1n,
    maxTimestamp: -1n,
  })
  return { ...outcome, records: batch }
}
