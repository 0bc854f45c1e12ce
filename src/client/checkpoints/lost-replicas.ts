/**
 * Finds the partitions that have fewer replicas after a rollback than at the checkpoint. A rollback
 * neither replaces the replicas of a removed broker nor raises a replication factor.
 */
import { plural } from '../../base/format.ts'
import { KafkaError } from '../../protocol/errors.ts'
import { isOwnTopic } from '../../protocol/names.ts'
import { describeCluster } from '../admin/cluster.ts'
import { describeTopics } from '../admin/describe-topics.ts'
import type { Cluster } from '../cluster.ts'
import { orThrow } from '../result.ts'

interface Replicated {
  readonly name: string
  readonly partitions: readonly { readonly replicas: readonly number[] }[]
}

const timeoutMs = 5000

/** Returns warnings, which continue "the rollback". It sends no request for unreplicated topics. */
export async function findLostReplicas(
  cluster: Cluster,
  topics: readonly Replicated[],
): Promise<string[]> {
  // Jackdaw's own topics follow the cluster's size instead.
  const saved = topics.filter(
    ({ name, partitions }) =>
      !isOwnTopic(name) && partitions.some(({ replicas }) => replicas.length > 1),
  )
  if (saved.length === 0) return []
  try {
    const names = saved.map(({ name }) => name)
    const [described, { nodes }] = await Promise.all([
      describeTopics(cluster, names, { timeoutMs }),
      describeCluster(cluster, { timeoutMs, includeFenced: true }),
    ])
    return describeLostReplicas(saved, [...described.values()].map(orThrow), nodes.length)
  } catch (error) {
    if (!(error instanceof KafkaError)) throw error
    return [`couldn't check that the topics have all their replicas: ${error.message}`]
  }
}

/** One warning for each topic. It ignores partitions that need more brokers than exist. */
export function describeLostReplicas(
  saved: readonly Replicated[],
  restored: readonly Replicated[],
  brokerCount: number,
): string[] {
  const byName = new Map(restored.map(({ name, partitions }) => [name, partitions]))
  return saved.flatMap(({ name, partitions }) => {
    const counts = partitions.map(({ replicas }) => replicas.length)
    const short = (byName.get(name) ?? []).filter(({ replicas }, partition) => {
      const count = counts[partition] ?? 0
      return replicas.length < count && count <= brokerCount
    })
    if (short.length === 0) return []
    // The command sets every partition, so a lower factor would take replicas from some.
    const factor = Math.min(
      counts.reduce((one, other) => Math.max(one, other)),
      brokerCount,
    )
    return (
      `left ${plural(short.length, 'partition')} of ${name} with fewer replicas than the checkpoint had; ` +
      `run "jackdaw topics alter ${name} -r ${factor}", and take a new checkpoint`
    )
  })
}
