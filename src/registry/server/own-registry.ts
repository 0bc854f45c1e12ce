/** Finds the registry that stores its schemas in a given cluster, or starts a temporary one. */

import { describeCluster } from '../../client/admin/cluster.ts'
import type { Cluster } from '../../client/cluster.ts'
import { isHomeOf } from '../../cluster/brokers.ts'
import type { LocalCluster } from '../../cluster/local-cluster.ts'
import { asOwner, createOwnerToken, runningRegistry } from '../../cluster/registry.ts'
import { systemRandom } from '../../host/random.ts'
import { SchemaRegistry } from '../client/schema-registry.ts'
import { refusalResponse } from '../core/answer.ts'
import { chooseType } from '../core/media-types.ts'
import { Refusal } from '../core/refusal.ts'
import { hasAcls } from './callers.ts'
import type { LiveRequest } from './live-registry.ts'
import { isOwnerToken } from './owner-token.ts'
import { type ServeOptions, serveRegistry } from './serve.ts'

/** If the cluster has no registry, one runs here for as long as `work` takes. */
export async function withOwnRegistry<T>(
  cluster: Cluster,
  { host, home }: LocalCluster,
  warn: (text: string) => void,
  work: (registry: SchemaRegistry) => Promise<T>,
): Promise<T> {
  const isOfHome = isHomeOf(host, home, await describeCluster(cluster))
  const running = isOfHome ? runningRegistry(host, home) : null
  if (running !== null) return work(new SchemaRegistry([asOwner(host, home, running)]))
  return withTemporaryRegistry(cluster, { readOnly: cluster.settings.isReadOnly, warn }, work)
}

/**
 * Runs a registry in this process for as long as `work` takes. It has the rights of `cluster`, so
 * it doesn't serve the machine's other users.
 */
export async function withTemporaryRegistry<T>(
  cluster: Cluster,
  options: Pick<ServeOptions, 'readOnly' | 'warn'>,
  work: (registry: SchemaRegistry) => Promise<T>,
): Promise<T> {
  const token = createOwnerToken(systemRandom)
  const admit = async ({ ownerToken, isForwarded, method, accept }: LiveRequest) => {
    if (isOwnerToken(ownerToken, token)) return null
    // While it leads, the cluster's other registries pass their changes on without credentials.
    const isChange = isForwarded && !options.readOnly && method !== 'GET' && method !== 'HEAD'
    if (isChange && !(await hasAcls(cluster))) return null
    const reason = 'This registry only serves the jackdaw command that started it. Try again.'
    return refusalResponse(new Refusal(isChange ? 50004 : 403, reason), chooseType(accept))
  }
  const served = await serveRegistry(cluster, {
    ...options,
    address: '127.0.0.1',
    ports: [0],
    admit,
  })
  try {
    return await work(new SchemaRegistry([{ url: served.url, getOwnerToken: () => token }]))
  } finally {
    await served.end()
  }
}
