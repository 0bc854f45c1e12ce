import type { TopicPartition } from '../../../../client/topic-partition.ts'
import type { ConsumePlan } from '../plan.ts'

/** Whether the read moves a group, so that its next run continues where this one ends. */
export const movesGroup = ({
  group,
  isReadOnly,
}: Pick<ConsumePlan, 'group' | 'isReadOnly'>): boolean => group !== undefined && !isReadOnly

/**
 * Explains why a read of committed records ended before the end of the log. A group isn't advised
 * to read on, because it would commit records that may still be aborted.
 */
export function describeHeldBack(
  { topic, partition }: TopicPartition,
  offset: bigint,
  plan: ConsumePlan,
): string {
  const text = `partition ${partition} of ${topic} has an open transaction, so the records from offset ${offset} on aren't included`
  if (movesGroup(plan)) return `${text}; a later run gets them, unless they are aborted`
  if (plan.selection?.isLatestPerKey) return text
  return `${text}; to read them now, add --isolation-level read_uncommitted`
}
