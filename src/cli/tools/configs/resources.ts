/** Configurations of topics, brokers, groups and subscriptions. */
import { describeCluster } from '../../../client/admin/cluster.ts'
import {
  type ConfigEntry,
  type ConfigSource,
  describeResource,
  incrementalAlterConfigs,
  listConfigResources,
} from '../../../client/admin/configs.ts'
import { listGroups } from '../../../client/admin/list-groups.ts'
import { listTopics } from '../../../client/admin/topics.ts'
import type { Cluster } from '../../../client/cluster.ts'
import { executionError, illegalArgument, wrapErrors } from '../../../compat/exceptions.ts'
import { groupsInOrder } from '../../../compat/java/group-order.ts'
import { scalaSetOrder } from '../../../compat/java/scala-set.ts'
import type { ResourceType } from '../../../protocol/configs/resource-types.ts'
import { topicConfigs } from '../../../protocol/configs/topic.ts'
import { KafkaError } from '../../../protocol/errors.ts'
import { javaHashMapOrder } from '../../../protocol/java-hash-map.ts'
import { topicNameFault } from '../../../protocol/names.ts'
import type { Changes } from './changes.ts'
import type { EntityType } from './entities.ts'

const resources = {
  topics: { type: 'topic', own: 'DYNAMIC_TOPIC_CONFIG' },
  brokers: { type: 'broker', own: 'DYNAMIC_BROKER_CONFIG' },
  'broker-loggers': { type: 'brokerLogger', own: null },
  'client-metrics': { type: 'clientMetrics', own: 'DYNAMIC_CLIENT_METRICS_CONFIG' },
  groups: { type: 'group', own: 'DYNAMIC_GROUP_CONFIG' },
} as const satisfies Partial<Record<EntityType, { type: ResourceType; own: ConfigSource | null }>>
export type ConfiguredType = keyof typeof resources

export function isConfigured(type: EntityType): type is ConfiguredType {
  return Object.hasOwn(resources, type)
}

export const resourceTypeOf = (type: ConfiguredType): ResourceType => resources[type].type

// The timeout of Kafka's tool for these requests. The others have the timeout of its client.
const timeoutMs = 30_000

/**
 * The configurations that are set on the entity itself, sorted by name. With `isAll`, every
 * configuration that applies to it.
 */
export async function readConfigs(
  cluster: Cluster,
  { type, name, all }: { type: ConfiguredType; name: string; all: boolean },
): Promise<ConfigEntry[]> {
  if (type === 'topics' && name !== '') ensureTopicName(name)
  const resource = { type: resources[type].type, name }
  const result = await describeResource(cluster, resource, { timeoutMs, includeSynonyms: true })
  if (!result.ok) throw executionError(result.error)
  const { own } = resources[type]
  const wanted = type === 'brokers' && name === '' ? 'DYNAMIC_DEFAULT_BROKER_CONFIG' : own
  return result.value
    .filter(({ source }) => all || wanted === null || source === wanted)
    .sort((a, b) => (a.name < b.name ? -1 : 1))
}

export function ensureTopicName(name: string): void {
  const fault = topicNameFault(name)
  if (fault !== null) throw new KafkaError('INVALID_TOPIC_EXCEPTION', fault)
}

// Kafka's admin client asks only brokers, not controllers, for the names of topics.
const notOfControllers = new KafkaError(
  'UNSUPPORTED_ENDPOINT_TYPE',
  'This Admin API is not yet supported when communicating directly with the controller quorum.',
)

/**
 * All names of a type in the order of Kafka's tool. The defaults of brokers come last, under an
 * empty name.
 */
export async function listNames(
  cluster: Cluster,
  type: ConfiguredType,
  asked?: string,
): Promise<string[]> {
  switch (type) {
    case 'topics':
      if (cluster.settings.viaControllers) throw executionError(notOfControllers)
      return javaHashMapOrder((await listTopics(cluster)).map(({ name }) => name))
    case 'client-metrics':
      return await wrapErrors(listConfigured(cluster, 'clientMetrics'))
    case 'groups':
      return scalaSetOrder([
        ...(await listGroupIds(cluster)),
        ...(await listConfiguredGroups(cluster, asked)),
      ])
    default:
      return [...(await describeCluster(cluster)).nodes.map(({ id }) => String(id)), '']
  }
}

async function listGroupIds(cluster: Cluster): Promise<string[]> {
  const { groups, errors } = await listGroups(cluster)
  if (errors[0] !== undefined) throw executionError(errors[0])
  return groupsInOrder(groups).map(({ groupId }) => groupId)
}

// An older broker cannot list them. In that case only the named group is described.
async function listConfiguredGroups(
  cluster: Cluster,
  asked: string | undefined,
): Promise<string[]> {
  try {
    return await listConfigured(cluster, 'group')
  } catch (error) {
    const isOld = error instanceof KafkaError && error.error === 'UNSUPPORTED_VERSION'
    if (isOld) return asked === undefined ? [] : [asked]
    throw error
  }
}

async function listConfigured(
  cluster: Cluster,
  type: 'group' | 'clientMetrics',
): Promise<string[]> {
  return (await listConfigResources(cluster, [type])).map(({ name }) => name)
}

/** The names to remove that aren't set on the entity itself. A broker accepts those in silence. */
export async function listUnset(
  cluster: Cluster,
  { type, name, changes }: { type: ConfiguredType; name: string; changes: Changes },
): Promise<string[]> {
  if (changes.removed.length === 0) return []
  const own = await readConfigs(cluster, { type, name, all: false })
  return changes.removed.filter((removed) => !own.some((config) => config.name === removed))
}

/** A broker accepts the deletion of any name. It may know more topic configs than Jackdaw does. */
export async function refuseUnknownRemovals(
  cluster: Cluster,
  topic: string,
  { removed }: Changes,
): Promise<void> {
  const doubtful = removed.filter((name) => !Object.hasOwn(topicConfigs, name))
  if (doubtful.length === 0) return
  const known = await describeResource(cluster, { type: 'topic', name: topic }, { timeoutMs })
  const unknown =
    known.ok && doubtful.find((name) => !known.value.some((config) => config.name === name))
  if (unknown) throw illegalArgument(`Unknown topic config name: ${unknown}`)
}

export async function alterResource(
  cluster: Cluster,
  { type, name, changes }: { type: ConfiguredType; name: string; changes: Changes },
): Promise<void> {
  if (type === 'broker-loggers') {
    ensureLoggers(await readConfigs(cluster, { type, name, all: false }), changes)
  }
  const resource = { type: resources[type].type, name }
  const operations = [
    ...changes.removed.map((each) => ({ operation: 'delete', name: each }) as const),
    ...[...changes.set].map(([each, value]) => ({ operation: 'set', name: each, value }) as const),
  ]
  const altered = await incrementalAlterConfigs(cluster, new Map([[resource, operations]]), {
    timeoutMs,
  })
  const result = altered.get(resource)!
  if (!result.ok) throw executionError(result.error)
}

function ensureLoggers(known: readonly ConfigEntry[], { set, removed }: Changes): void {
  const names = new Set(known.map(({ name }) => name))
  const unknown = [...removed, ...set.keys()].filter((name) => !names.has(name))
  if (unknown.length > 0) throw illegalArgument(`Invalid broker logger(s): ${unknown.join(',')}`)
}
