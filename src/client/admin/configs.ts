/** Reads and changes the configurations of topics, brokers, groups and other resources. */

import { memoizeLast } from '../../base/memoize-last.ts'
import { alterConfigs as alterConfigsApi } from '../../protocol/apis/alter-configs.ts'
import { describeConfigs as describeConfigsApi } from '../../protocol/apis/describe-configs.ts'
import { incrementalAlterConfigs as incrementalApi } from '../../protocol/apis/incremental-alter-configs.ts'
import { listConfigResources as listConfigResourcesApi } from '../../protocol/apis/list-config-resources.ts'
import { type ResourceType, resourceTypes } from '../../protocol/configs/resource-types.ts'
import { errorTexts } from '../../protocol/error-texts.ts'
import { code, KafkaError } from '../../protocol/errors.ts'
import type { ResponseOf } from '../../protocol/schema.ts'
import type { Connection } from '../../wire/connection.ts'
import type { Cluster } from '../cluster.ts'
import type { PartitionMetadata } from '../metadata-cache.ts'
import { ensureNone, failed, orThrow, type Result, resultOf } from '../result.ts'
import { type BrokerRole, requestAtBrokers } from './at-owners.ts'
import { inPortions } from './portions.ts'
import { byBroker, connectionFor, matched, type Resource, resourceTypeOf } from './resources.ts'
import type { TimeoutOption } from './topics.ts'

const sources = [
  'UNKNOWN',
  'DYNAMIC_TOPIC_CONFIG',
  'DYNAMIC_BROKER_CONFIG',
  'DYNAMIC_DEFAULT_BROKER_CONFIG',
  'STATIC_BROKER_CONFIG',
  'DEFAULT_CONFIG',
  'DYNAMIC_BROKER_LOGGER_CONFIG',
  'DYNAMIC_CLIENT_METRICS_CONFIG',
  'DYNAMIC_GROUP_CONFIG',
] as const
export type ConfigSource = (typeof sources)[number]

export type ConfigEntry = {
  name: string
  value: string | null
  source: ConfigSource
  readOnly: boolean
  sensitive: boolean
  synonyms: { name: string; value: string | null; source: ConfigSource }[]
  documentation: string | null
}

/** A topic has about thirty configurations. */
const resourcesPerRequest = 500

export async function describeConfigs(
  cluster: Cluster,
  resources: readonly Resource[],
  {
    timeoutMs,
    names = null,
    includeSynonyms = false,
    includeDocumentation = false,
    wants = () => true,
    atBroker = null,
    isNew = false,
  }: TimeoutOption & {
    /** The topics have just been created, so a broker may not know them yet. */
    isNew?: boolean
    /** The broker to ask about topics. Each broker applies its own defaults to them. */
    atBroker?: number | null
    /** Only these configurations. */
    names?: readonly string[] | null
    includeSynonyms?: boolean
    includeDocumentation?: boolean
    /**
     * Returns only entries for which this holds, since a broker sends about thirty for each topic.
     * Topics with the same configurations may share one list.
     */
    wants?: (name: string, source: ConfigSource) => boolean
  } = {},
): Promise<Map<Resource, Result<readonly ConfigEntry[]>>> {
  const retriable = isNew ? (['unknownTopic'] as const) : []
  const call = { callName: 'describeConfigs', timeoutMs, retriable }
  // The decoder returns the same list for topics with the same configurations.
  const entries = memoizeLast((configs: ResourceResponse['configs']) => entriesOf(configs, wants))
  return byBroker(resources, (some, brokerId) =>
    cluster.requestEach(call, some, async (left, attempt) => {
      const connection = await connectionFor(cluster, brokerId ?? atBroker)
      attempt.begin()
      return inPortions(left, resourcesPerRequest, async (portion) => {
        const response = await connection.call(describeConfigsApi, {
          resources: portion.map(({ type, name }) => ({
            resourceType: resourceTypes[type],
            resourceName: name,
            configurationKeys: names === null ? null : [...names],
          })),
          includeSynonyms,
          includeDocumentation:
            (connection.version(describeConfigsApi) ?? 0) >= 3 && includeDocumentation,
        })
        return matched(portion, response.results, (each) => toResult(each, entries))
      })
    }),
  )
}

export async function describeResource(
  cluster: Cluster,
  resource: Resource,
  options?: Parameters<typeof describeConfigs>[2],
): Promise<Result<readonly ConfigEntry[]>> {
  return (await describeConfigs(cluster, [resource], options)).get(resource)!
}

/** Null if the topic's result is an error, such as a missing permission or a timeout. */
export async function readCleanupPolicy(
  cluster: Cluster,
  name: string,
  { timeoutMs }: TimeoutOption = {},
): Promise<string | null> {
  const names = ['cleanup.policy']
  const result = await describeResource(cluster, { type: 'topic', name }, { names, timeoutMs })
  return result.ok ? (result.value.find((entry) => entry.name === names[0])?.value ?? null) : null
}

/** One list for each broker, because each applies its own defaults. The topic may be new. */
export async function describeTopicAtBrokers(
  cluster: Cluster,
  topic: string,
): Promise<ConfigEntry[][]> {
  const { cache, outages, settings } = cluster
  const since = settings.host.clock.monotonic()
  const hasSuccessor = ({ partition }: PartitionMetadata) =>
    outages.hasSuccessor({ topic, partition })
  const role: BrokerRole = {
    refresh: async () => cluster.metadata([topic], { on: await cluster.any() }),
    mayFailOver: () => cache.topics.get(topic)?.partitions.some(hasSuccessor) ?? true,
    // A broker that is being replaced won't serve the topic, so its defaults don't matter.
    isDispensable: (id) => !cache.brokers.has(id) && outages.hasWaitedSince(since),
  }
  const resource = {
    resourceType: resourceTypes.topic,
    resourceName: topic,
    configurationKeys: null,
  }
  const call = { callName: 'describeConfigs', role }
  const results = await requestAtBrokers(cluster, call, await cluster.listBrokers(), async (on) => {
    const { results } = await on.call(describeConfigsApi, {
      resources: [resource],
      includeSynonyms: false,
    })
    return orThrow(toResult(results[0]!, (configs) => entriesOf(configs, () => true)))
  })
  return [...results.values()].map(orThrow)
}

export type ResourceResponse = ResponseOf<typeof describeConfigsApi>['results'][number]

function toResult<V>(
  { resourceName, errorCode, errorMessage, configs }: ResourceResponse,
  read: (configs: ResourceResponse['configs']) => V,
): Result<V> {
  const error = 'TOPIC_AUTHORIZATION_FAILED'
  if (errorCode !== code(error)) return resultOf(errorCode, errorMessage, () => read(configs))
  const text = `not authorized: topic ${resourceName} requires the DescribeConfigs permission`
  return failed(new KafkaError(error, text, { javaText: errorMessage ?? errorTexts[error] }))
}

function entriesOf(
  configs: ResourceResponse['configs'],
  wants: (name: string, source: ConfigSource) => boolean,
): ConfigEntry[] {
  return configs
    .filter((each) => wants(each.name, sourceOf(each.configSource)))
    .map((each) => ({
      name: each.name,
      value: each.value,
      source: sourceOf(each.configSource),
      readOnly: each.readOnly,
      sensitive: each.isSensitive,
      synonyms: each.synonyms.map(({ name, value, source }) => ({
        name,
        value,
        source: sourceOf(source),
      })),
      documentation: each.documentation,
    }))
}

export type ConfigChange =
  | { operation: 'set' | 'append' | 'subtract'; name: string; value: string }
  | { operation: 'delete'; name: string }

const operations = { set: 0, delete: 1, append: 2, subtract: 3 } as const

/**
 * Changes single configurations (KIP-339). Brokers before Kafka 2.3 replace all configurations of a
 * resource, so these are read first.
 */
export async function incrementalAlterConfigs(
  cluster: Cluster,
  changes: ReadonlyMap<Resource, readonly ConfigChange[]>,
  { timeoutMs, validateOnly = false }: TimeoutOption & { validateOnly?: boolean } = {},
): Promise<Map<Resource, Result<null>>> {
  const call = {
    callName: 'incrementalAlterConfigs',
    timeoutMs,
    retriable: ['controllerChange'] as const,
  }
  return byBroker([...changes.keys()], (some, brokerId) =>
    cluster.requestEach(call, some, async (left, attempt) => {
      const connection = await (brokerId === null
        ? cluster.controller()
        : connectionFor(cluster, brokerId))
      attempt.begin()
      if (connection.version(incrementalApi) === null) {
        return replaceConfigs(cluster, connection, left, { changes, validateOnly })
      }
      const response = await connection.call(incrementalApi, {
        resources: left.map((resource) => ({
          resourceType: resourceTypes[resource.type],
          resourceName: resource.name,
          configs: changes.get(resource)!.map((change) => ({
            name: change.name,
            configOperation: operations[change.operation],
            value: change.operation === 'delete' ? null : change.value,
          })),
        })),
        validateOnly,
      })
      return matched(left, response.responses, (each) =>
        resultOf(each.errorCode, each.errorMessage, () => null),
      )
    }),
  )
}

async function replaceConfigs(
  cluster: Cluster,
  connection: Connection,
  resources: readonly Resource[],
  wanted: {
    changes: ReadonlyMap<Resource, readonly ConfigChange[]>
    validateOnly: boolean
  },
): Promise<Map<Resource, Result<null>>> {
  const current = await describeConfigs(cluster, resources)
  const results = new Map<Resource, Result<null>>()
  const wholes = new Map<Resource, Map<string, string | null>>()
  for (const [resource, entries] of current) {
    if (!entries.ok) results.set(resource, failed(entries.error))
    else wholes.set(resource, changed(entries.value, wanted.changes.get(resource)!))
  }
  if (wholes.size === 0) return results
  const response = await connection.call(alterConfigsApi, {
    resources: [...wholes].map(([{ type, name }, configs]) => ({
      resourceType: resourceTypes[type],
      resourceName: name,
      configs: [...configs].map(([key, value]) => ({ name: key, value })),
    })),
    validateOnly: wanted.validateOnly,
  })
  const altered = matched([...wholes.keys()], response.responses, (each) =>
    resultOf(each.errorCode, each.errorMessage, () => null),
  )
  return new Map([...results, ...altered])
}

const ownSources: readonly ConfigSource[] = [
  'DYNAMIC_TOPIC_CONFIG',
  'DYNAMIC_BROKER_CONFIG',
  'DYNAMIC_DEFAULT_BROKER_CONFIG',
]

/** The configurations that are set on the resource itself, after the changes. */
export function changed(
  entries: readonly ConfigEntry[],
  changes: readonly ConfigChange[],
): Map<string, string | null> {
  const all = new Map(entries.map((each) => [each.name, each.value]))
  const own = new Map(
    entries
      .filter(({ source }) => ownSources.includes(source))
      .map((each) => [each.name, each.value]),
  )
  for (const change of changes) {
    if (change.operation === 'delete') own.delete(change.name)
    else if (change.operation === 'set') own.set(change.name, change.value)
    else {
      const items = (all.get(change.name) ?? '').split(',').filter((item) => item !== '')
      const given = change.value.split(',')
      const rest = items.filter((item) => !given.includes(item))
      own.set(change.name, (change.operation === 'append' ? [...rest, ...given] : rest).join(','))
    }
  }
  return own
}

/** The resources of these types, or of all, that have configurations (KIP-714, KIP-1142). */
export async function listConfigResources(
  cluster: Cluster,
  types: readonly ResourceType[] = [],
): Promise<Resource[]> {
  return cluster.atAny({ callName: 'listConfigResources' }, async (connection) => {
    // Version 0 lists only subscriptions to client metrics.
    const lowest = types.some((type) => type !== 'clientMetrics') ? 1 : 0
    const hasTypes = (connection.version(listConfigResourcesApi) ?? 0) >= 1
    const resources = hasTypes ? { resourceTypes: types.map((type) => resourceTypes[type]) } : {}
    const response = await connection.call(listConfigResourcesApi, resources, { lowest })
    ensureNone(response.errorCode)
    return response.configResources.map(({ resourceName, resourceType }) => ({
      type: resourceTypeOf(resourceType),
      name: resourceName,
    }))
  })
}

function sourceOf(number: number): ConfigSource {
  return sources[number] ?? 'UNKNOWN'
}
