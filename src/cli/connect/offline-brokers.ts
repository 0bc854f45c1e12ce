/** Names the brokers that belong to a cluster but are down, which its metadata leaves out. */
import { describeCluster } from '../../client/admin/cluster.ts'
import { ignoreKafkaError } from '../../protocol/errors.ts'
import type { Run } from '../run/admin-tool.ts'

/**
 * A sentence for each such broker, by its ID. Only a local cluster and Kafka 4 know them (KIP-1073).
 */
export async function describeOfflineBrokers({
  cluster,
  target,
  options,
  machine,
}: Pick<Run, 'cluster' | 'target' | 'options' | 'machine'>): Promise<Map<number, string>> {
  if (target.server.kind === 'local') {
    const { describeAbsentBrokers } = await import('../local/absent-brokers.ts')
    return describeAbsentBrokers(machine, options.text('home'))
  }
  const described = await describeCluster(cluster, { includeFenced: true }).catch(ignoreKafkaError)
  const fenced = described?.nodes.filter(({ isFenced }) => isFenced)
  return new Map(fenced?.map(({ id }) => [id, `broker ${id} is offline`]))
}
