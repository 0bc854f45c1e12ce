import type { TopicPartition } from '../../../../client/topic-partition.ts'

/** Explains why a read of committed records ended before the end of the log. */
export const describeHeldBack = (
  { topic, partition }: TopicPartition,
  offset: bigint,
  { isLatestPerKey = false } = {},
): string =>
  `partition ${partition} of ${topic} has an open transaction, so the records from offset ` +
  `${offset} on aren't included` +
  (isLatestPerKey ? '' : '; to read them now, add --isolation-level read_uncommitted')
