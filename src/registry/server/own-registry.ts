/** The registry that belongs to a cluster. */

import {
  findRegistryOfRecords,
  isOfThisMachine,
  isRegistryNamed,
  type RecordsOptions,
} from '../../cli/connect/find-registry.ts'
import type { Context } from '../../cli/run/context.ts'
import { describeCluster } from '../../client/admin/cluster.ts'
import type { Cluster } from '../../client/cluster.ts'
import { statusOf } from '../../cluster/brokers.ts'
import { runningRegistry } from '../../cluster/registry.ts'
import { SchemaRegistry } from '../client/schema-registry.ts'
import { serveRegistry } from './serve.ts'

/**
 * The registry that the options or SCHEMA_REGISTRY_URL name, or else that of the cluster itself if
 * it is on this machine. Null for other clusters.
 */
export async function withRegistryOf<T>(
  cluster: Cluster,
  options: RecordsOptions,
  context: Context,
  work: (registry: SchemaRegistry | null) => Promise<T>,
): Promise<T> {
  const { machine } = context
  if (isRegistryNamed(options, machine) || !isOfThisMachine(options)) {
    return work(await findRegistryOfRecords(options, machine))
  }
  const warn = (text: string) => machine.stderr.write(`jackdaw: ${text}\n`)
  return withOwnRegistry(cluster, context, warn, work)
}

/** If the cluster has no registry, one runs here for as long as `work` takes. */
export async function withOwnRegistry<T>(
  cluster: Cluster,
  { host, home }: Pick<Context, 'host' | 'home'>,
  warn: (text: string) => void,
  work: (registry: SchemaRegistry) => Promise<T>,
): Promise<T> {
  const { clusterId } = await describeCluster(cluster)
  const isOfHome = statusOf(host, home).some(
    ({ brokerProcess }) => brokerProcess?.clusterId === clusterId,
  )
  const running = isOfHome ? runningRegistry(host, home) : null
  if (running !== null) return work(new SchemaRegistry([running]))
  const served = await serveRegistry(cluster, {
    ...{ address: '127.0.0.1', ports: [0], readOnly: false },
    warn,
  })
  try {
    return await work(new SchemaRegistry([{ url: served.url }]))
  } finally {
    await served.end()
  }
}
