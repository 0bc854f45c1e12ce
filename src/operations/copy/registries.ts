/** Finds the registries of both clusters. */

import { UserError } from '../../base/user-error.ts'
import { describeTopics } from '../../client/admin/describe-topics.ts'
import type { Cluster } from '../../client/cluster.ts'
import type { LocalCluster } from '../../cluster/local-cluster.ts'
import type { KafkaError } from '../../protocol/errors.ts'
import { schemaTopicName } from '../../protocol/names.ts'
import { type RegistryServer, SchemaRegistry } from '../../registry/client/schema-registry.ts'
import { withOwnRegistry, withTemporaryRegistry } from '../../registry/server/own-registry.ts'
import { refuseSchemaTopic } from '../../registry/server/schema-topic.ts'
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
  const error = await findTopicError(cluster)
  if (error === null) return withTemporaryRegistry(cluster, { readOnly: true, warn }, work)
  if (error.error === 'UNKNOWN_TOPIC_OR_PARTITION') return work(null)
  throw error
}

async function findTopicError(cluster: Cluster): Promise<KafkaError | null> {
  const found = (await describeTopics(cluster, [schemaTopicName])).get(schemaTopicName)!
  if (found.ok) return null
  return found.error.error === 'TOPIC_AUTHORIZATION_FAILED' ? refuseSchemaTopic() : found.error
}

/** Why a side won't tell whether these topics have schemas. Null if it will. */
export async function findRefusal(
  { cluster, name }: Side,
  servers: RegistryServer[] | null,
  topics: readonly string[],
): Promise<string | null> {
  if (servers === null) {
    const error = await findTopicError(cluster)
    return error?.error === 'TOPIC_AUTHORIZATION_FAILED' ? `in ${name}, ${error.message}` : null
  }
  const [hidden] = await new SchemaRegistry(servers).listHiddenTopics(topics).catch(rejectRegistry)
  if (hidden === undefined) return null
  return `the registry of ${name} hides the schemas of ${hidden}, which its user may neither read nor write`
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
