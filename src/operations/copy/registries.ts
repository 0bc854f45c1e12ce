/** Finds the registries of both clusters. */

import { UserError } from '../../base/user-error.ts'
import { describeTopics } from '../../client/admin/describe-topics.ts'
import type { LocalCluster } from '../../cluster/local-cluster.ts'
import { schemaTopicName } from '../../protocol/names.ts'
import { type RegistryServer, SchemaRegistry } from '../../registry/client/schema-registry.ts'
import { withOwnRegistry, withTemporaryRegistry } from '../../registry/server/own-registry.ts'
import type { Side } from './sides.ts'

/** The servers of each side's registry. Null if the user specified none. */
export type Registries = {
  readonly from: RegistryServer[] | null
  readonly to: RegistryServer[] | null
}

/** If both clusters use the same registry, the IDs in records are right as they are. */
export const isShared = ({ from, to }: Registries): boolean =>
  from?.some(({ url }) => to?.some((server) => server.url === url)) ?? false

type Warn = (text: string) => void

/** Changes nothing. Without servers, it reads the cluster's schema topic, or passes null. */
export async function withReadOnlyRegistry<T>(
  { cluster }: Side,
  servers: RegistryServer[] | null,
  warn: Warn,
  work: (registry: SchemaRegistry | null) => Promise<T>,
): Promise<T> {
  if (servers !== null) return work(new SchemaRegistry(servers))
  const found = (await describeTopics(cluster, [schemaTopicName])).get(schemaTopicName)!
  if (!found.ok) return work(null)
  return withTemporaryRegistry(cluster, { readOnly: true, warn }, work)
}

export const withWritableRegistry = <T>(
  { cluster }: Side,
  { servers, local, warn }: { servers: RegistryServer[] | null; local: LocalCluster; warn: Warn },
  work: (registry: SchemaRegistry) => Promise<T>,
): Promise<T> =>
  servers === null ? withOwnRegistry(cluster, local, warn, work) : work(new SchemaRegistry(servers))

export function rejectRegistry(error: unknown): never {
  throw new UserError(`${(error as Error).message}\nUse --no-schemas to copy only the records.`, {
    cause: error,
  })
}
