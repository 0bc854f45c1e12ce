import { describeConfigs } from '../../client/admin/configs.ts'
import type { Cluster } from '../../client/cluster.ts'
import { errorName } from '../../protocol/errors.ts'

/**
 * The topics in which every offset is a record: they aren't compacted, and the cluster has never
 * had a transaction, whose first one creates the coordinator's topic.
 */
export async function findDenseTopics(
  cluster: Cluster,
  names: readonly string[],
): Promise<Set<string>> {
  if (names.length === 0) return new Set()
  const resources = names.map((name) => ({ type: 'topic' as const, name }))
  const [{ topics }, configs] = await Promise.all([
    cluster.metadata(['__transaction_state']),
    describeConfigs(cluster, resources, { names: ['cleanup.policy'] }),
  ])
  if (errorName(topics[0]?.errorCode ?? 0) !== 'UNKNOWN_TOPIC_OR_PARTITION') return new Set()
  return new Set(
    [...configs].flatMap(([{ name }, result]) =>
      result.ok && result.value[0]?.value === 'delete' ? name : [],
    ),
  )
}
