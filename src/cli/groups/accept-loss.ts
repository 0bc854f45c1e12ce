import type { Cluster } from '../../client/cluster.ts'
import type { TopicPartition } from '../../client/topic-partition.ts'
import { resetToEarliest } from '../../inspect/groups/reset-command.ts'
import { type Call, suggest } from '../run/invocation.ts'

/**
 * The reset past deleted records. Some clients don't commit until they get a record, so nothing
 * else may end the alarm.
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
