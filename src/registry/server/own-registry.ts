/** Finds the registry that stores its schemas in a given cluster, or starts a temporary one. */

import { describeCluster } from '../../client/admin/cluster.ts'
import type { Cluster } from '../../client/cluster.ts'
import { isHomeOf } from '../../cluster/brokers.ts'
import type { LocalCluster } from '../../cluster/local-cluster.ts'
import { runningRegistry } from '../../cluster/registry.ts'
import { SchemaRegistry } from '../client/schema-registry.ts'
import { serveRegistry } from './serve.ts'

/** If the cluster has no registry, one runs here for as long as `work` takes. */
export async function withOwnRegistry<T>(
  cluster: Cluster,
  { host, home }: LocalCluster,
  warn: (text: string) => void,
  work: (registry: SchemaRegistry) => Promise<T>,
): Promise<T> {
  const isOfHome = isHomeOf(host, home, await describeCluster(cluster))
  const running = isOfHome ? runningRegistry(host, home) : null
  if (running !== null) return work(new SchemaRegistry([running]))
  const served = await serveRegistry(cluster, {
    address: '127.0.0.1',
    ports: [0],
    readOnly: cluster.settings.isReadOnly,
    warn,
  })
  try {
    return await work(new SchemaRegistry([{ url: served.url }]))
  } finally {
    await served.end()
  }
}
