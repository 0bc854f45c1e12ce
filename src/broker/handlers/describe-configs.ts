import { noEffectText } from '../../base/no-effect.ts'
import { configsOf } from '../../metadata/image.ts'
import { describeConfigs } from '../../protocol/apis/describe-configs.ts'
import { clientMetricsConfigs } from '../../protocol/configs/client-metrics.ts'
import {
  byName,
  type ConfigEntry,
  configSources,
  describeBroker,
  describeClusterDefault,
  describeGroup,
  describeLogger,
  describePlain,
  describeTopic,
} from '../../protocol/configs/describe.ts'
import { documentationOf } from '../../protocol/configs/documentation.ts'
import { resourceTypes } from '../../protocol/configs/resource-types.ts'
import { orderOfTopics } from '../../protocol/configs/response-order.ts'
import { code, KafkaError } from '../../protocol/errors.ts'
import { directoryIdsConfig } from '../../protocol/fingerprint.ts'
import { topicNameFault } from '../../protocol/names.ts'
import type { RequestOf } from '../../protocol/schema.ts'
import type { Broker } from '../broker.ts'
import { supportFor } from '../configs/config-warnings.ts'
import { handler } from './handler.ts'

type Resource = RequestOf<typeof describeConfigs>['resources'][number]

export default handler(describeConfigs, (broker, request) => {
  const { resources, includeSynonyms, includeDocumentation } = request
  // A cluster may have thousands of topics without own configurations. They share one description.
  let unconfigured: ConfigEntry[] | null = null
  const describeResource = (resource: Resource): ConfigEntry[] => {
    const { configurationKeys, resourceType } = resource
    if (isUnconfigured(broker, resource) && unconfigured !== null) return unconfigured
    const entries = entriesOf(broker, resource)
      .filter(({ name }) => wantsAll(resource) || configurationKeys!.includes(name))
      .map((entry) => ({
        ...entry,
        synonyms: includeSynonyms ? entry.synonyms : [],
        documentation: includeDocumentation ? documentationFor(resourceType, entry.name) : null,
      }))
    if (isUnconfigured(broker, resource)) unconfigured = entries
    return entries
  }
  const results = resources.map((resource) => {
    const { resourceType, resourceName } = resource
    const header = { resourceType, resourceName }
    try {
      return { ...header, errorCode: 0, errorMessage: '', configs: describeResource(resource) }
    } catch (error) {
      if (!(error instanceof KafkaError)) throw error
      // For an unknown topic, Kafka's response only has the error code.
      const errorMessage = error.error === 'UNKNOWN_TOPIC_OR_PARTITION' ? '' : error.message
      return { ...header, errorCode: code(error.error), errorMessage, configs: [] }
    }
  })
  return { throttleTimeMs: 0, results }
})

const wantsAll = ({ configurationKeys }: Resource): boolean =>
  configurationKeys === null || configurationKeys.length === 0

/** Whether the request wants all configurations of a topic that has no own ones. */
function isUnconfigured({ settings, image }: Broker, resource: Resource): boolean {
  const { resourceType, resourceName } = resource
  return (
    resourceType === resourceTypes.topic &&
    wantsAll(resource) &&
    image.topicsByName.has(resourceName) &&
    settings.topic(resourceName).overrides.size === 0
  )
}

function entriesOf(
  broker: Broker,
  { resourceType, resourceName: name, configurationKeys }: Resource,
): ConfigEntry[] {
  const { settings, image } = broker
  switch (resourceType) {
    case resourceTypes.topic: {
      const fault = topicNameFault(name)
      if (fault !== null) throw new KafkaError('INVALID_TOPIC_EXCEPTION', fault)
      if (!image.topicsByName.has(name)) throw new KafkaError('UNKNOWN_TOPIC_OR_PARTITION')
      return inOrderOfTopics(describeTopic(settings.topic(name)))
    }
    case resourceTypes.broker:
      if (name === '') return describeClusterDefault(settings.broker)
      checkIsThisBroker(broker, name, 'or empty string, ')
      return [
        // Whatever starts the node sets this one. Its user doesn't.
        ...describeBroker(settings.broker).filter(({ name }) => name !== 'jackdaw.card.file'),
        ...(configurationKeys?.includes(directoryIdsConfig) ? [describeDirectoryIds(broker)] : []),
      ]
    case resourceTypes.brokerLogger:
      if (name === '') throw new KafkaError('INVALID_REQUEST', 'Broker id must not be empty')
      checkIsThisBroker(broker, name, '')
      return broker.loggers.describe().map(describeLogger)
    case resourceTypes.clientMetrics: {
      if (name === '') throw invalid('Client metrics subscription name must not be empty')
      const given = configsOf(image, 'clientMetrics', name)
      const source = configSources.DYNAMIC_CLIENT_METRICS_CONFIG
      return describePlain(clientMetricsConfigs, given, source).sort(byName)
    }
    case resourceTypes.group:
      if (name === '') throw invalid('Group name must not be empty')
      return describeGroup(settings.group(name)).sort(byName)
    default:
      throw new KafkaError('INVALID_REQUEST')
  }
}

const describeDirectoryIds = ({ image }: Broker): ConfigEntry => ({
  name: directoryIdsConfig,
  value: [...image.brokers.values()].flatMap(({ logDirs }) => logDirs).join(','),
  readOnly: true,
  configSource: configSources.DEFAULT_CONFIG,
  isSensitive: false,
  synonyms: [],
  configType: 0,
  documentation: null,
})

/** Only the broker itself knows its properties file. */
function checkIsThisBroker({ id }: Broker, name: string, orElse: string): void {
  if (!/^[+-]?\d+$/.test(name)) throw invalid(`Broker id must be an integer, but it is: ${name}`)
  if (Number(name) === id) return
  const expected = orElse === '' ? `${id} ` : `${id} ${orElse}`
  throw invalid(`Unexpected broker id, expected ${expected}but received ${name}`)
}

const invalid = (message: string) => new KafkaError('INVALID_REQUEST', message)

const documentedTypes = ['topic', 'broker', 'clientMetrics', 'group'] as const

/** Kafka's documentation, and why the configuration has no effect here. */
function documentationFor(resourceType: number, name: string): string | null {
  const type = documentedTypes.find((each) => resourceTypes[each] === resourceType)
  if (type === undefined) return null
  const text = documentationOf(type, name)
  const support = supportFor[type](name)
  if (support === null || support.fate === 'obeyed') return text
  const effect = `${noEffectText}: ${support.why}.`
  return text === null ? effect : `${text} ${effect}`
}

function inOrderOfTopics<T extends { readonly name: string }>(entries: readonly T[]): T[] {
  return [...entries].sort((a, b) => orderOfTopics.indexOf(a.name) - orderOfTopics.indexOf(b.name))
}
