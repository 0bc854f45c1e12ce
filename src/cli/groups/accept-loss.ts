import type { Cluster } from '../../client/cluster.ts'
import type { TopicPartition } from '../../client/topic-partition.ts'
import { resetToEarliest } from '../../inspect/groups/reset-command.ts'
import { type Call, suggest } from '../run/invocation.ts'

/**
 * Suggests the reset that moves a group past records that were deleted before it read them. The
 * loss is reported until the group commits again, and some clients only commit after they get a
 * record, so on an idle partition this reset may be the only way to clear it.
 */
export function adviseReset(
  group: Parameters<typeof resetToEarliest>[0],
  affected: readonly TopicPartition[],
  { cache }: Cluster,
  call: Call,
): string {
  const words = resetToEarliest(
    group,
    affected,
    (name) => cache.topics.get(name)?.partitions.length,
  )
  return `to accept that loss, stop the members of ${group.id} and run "${suggest(words, call)}"`
}
