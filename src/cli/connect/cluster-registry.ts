import type { Cluster } from '../../client/cluster.ts'
import type { SchemaRegistry } from '../../registry/client/schema-registry.ts'
import { withOwnRegistry } from '../../registry/server/own-registry.ts'
import type { Context } from '../run/context.ts'
import {
  findRegistryOfRecords,
  isOfThisMachine,
  isRegistryNamed,
  type RecordsOptions,
} from './find-registry.ts'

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
