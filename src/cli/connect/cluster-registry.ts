import type { Cluster } from '../../client/cluster.ts'
import type { SchemaRegistry } from '../../registry/client/schema-registry.ts'
import { withOwnRegistry } from '../../registry/server/own-registry.ts'
import { printWarning } from '../output/messages.ts'
import type { Context } from '../run/context.ts'
import { findRegistryOfRecords, isOfThisMachine, isRegistryNamed } from './find-registry.ts'
import { ensurePaired } from './registry-owner.ts'
import type { TargetOptions } from './target.ts'

/**
 * The registry that the options or SCHEMA_REGISTRY_URL name, or else that of the cluster itself if
 * it is on this machine. Null for other clusters.
 */
export async function withRegistryOf<T>(
  cluster: Cluster,
  { writes = true, ...options }: TargetOptions & { readonly writes?: boolean },
  context: Context,
  work: (registry: SchemaRegistry | null) => Promise<T>,
): Promise<T> {
  const { machine } = context
  if (isRegistryNamed(options, machine) || !isOfThisMachine(options)) {
    if (writes && !cluster.settings.isReadOnly) await ensurePaired(cluster, options, machine)
    return work(await findRegistryOfRecords(options, machine))
  }
  const warn = (text: string) => printWarning(machine, text)
  return withOwnRegistry(cluster, context, warn, work)
}
