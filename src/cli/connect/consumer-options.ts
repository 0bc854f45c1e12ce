import type { ConsumerOptions, OffsetReset } from '../../client/consumer/settings.ts'
import { configError, illegalArgument, isException, javaError } from '../../compat/exceptions.ts'
import { parseDuration } from '../../compat/java/time.ts'
import type { ToolError } from '../../compat/tool-error.ts'
import { consumerConfigs } from '../../protocol/configs/consumer.ts'
import { KafkaError } from '../../protocol/errors.ts'
import { isOfParser } from './server.ts'
import { ClientConfigs } from './settings/client-configs.ts'
import { classMissing } from './settings/cluster-options.ts'
import { withClientLogin } from './settings/login-file.ts'
import { type ProviderContext, resolveVariables } from './settings/providers.ts'

export type ConsumerConfigs = ClientConfigs<typeof consumerConfigs>

/** Parses and validates the properties as Kafka's consumer does, with its error messages. */
export function consumerConfigsOf(
  properties: ReadonlyMap<string, string>,
  context: ProviderContext,
): ConsumerConfigs {
  const configs = new ClientConfigs(
    consumerConfigs,
    withClientLogin(resolveVariables(properties, context), context),
  )
  if (configs.get('group.id') === '') {
    throw notConstructed(
      javaError(
        'org.apache.kafka.common.errors.InvalidGroupIdException',
        'The configured group.id should not be an empty string or whitespace.',
      ),
    )
  }
  ensureOfProtocol(configs)
  for (const each of configs.get('interceptor.classes')) throw notConstructed(classMissing(each))
  return configs
}

const foreign = {
  classic: ['group.remote.assignor'],
  consumer: ['partition.assignment.strategy', 'heartbeat.interval.ms', 'session.timeout.ms'],
} as const

/** Throws for a setting that only applies to the group protocol that isn't selected. */
function ensureOfProtocol(configs: ConsumerConfigs): void {
  const protocol = configs.get('group.protocol').toLowerCase() as keyof typeof foreign
  const given = foreign[protocol].filter((name) => configs.properties.get(name)?.trim())
  if (given.length === 0) return
  throw configError(
    `${given.join(', ')} cannot be set when group.protocol=${protocol.toUpperCase()}`,
  )
}

export function notConstructed(cause: ToolError): ToolError {
  const text = 'Failed to construct kafka consumer'
  return javaError('org.apache.kafka.common.KafkaException', text, { cause })
}

/** Checks that Kafka's consumer makes only if it is a member of a group. */
export function ensureMember(configs: ConsumerConfigs): void {
  const isClassic = configs.get('group.protocol').toLowerCase() === 'classic'
  if (isClassic && configs.get('heartbeat.interval.ms') >= configs.get('session.timeout.ms')) {
    throw notConstructed(illegalArgument('Heartbeat must be set lower than the session timeout'))
  }
}

/** Wraps errors in the exception that the constructor of Kafka's consumer throws. */
export function throwConsumerConstruction(error: unknown): never {
  if (error instanceof KafkaError && error.error === 'INVALID_CONFIG') {
    throw notConstructed(configError(error.message))
  }
  throw isException(error) && !isOfParser(error) ? notConstructed(error) : error
}

/** Enough for a broker to work while the tool prints. More would only take memory. */
const pipePrefetchBytes = 2 * 1024 * 1024

export function consumerOptions(
  configs: ConsumerConfigs,
  { isAssigned }: { isAssigned: boolean },
): ConsumerOptions {
  const commits = configs.get('enable.auto.commit')
  return {
    // With an assigned partition, a group is only needed for commits.
    groupId: isAssigned && !commits ? null : configs.get('group.id'),
    groupInstanceId: configs.get('group.instance.id'),
    groupProtocol: configs.get('group.protocol').toLowerCase() as 'classic' | 'consumer',
    assignors: configs.get('partition.assignment.strategy').map(assignorName),
    groupRemoteAssignor: configs.get('group.remote.assignor'),
    autoOffsetReset: offsetReset(configs.get('auto.offset.reset')),
    enableAutoCommit: commits,
    autoCommitIntervalMs: configs.get('auto.commit.interval.ms'),
    isolationLevel: configs.get('isolation.level') as 'read_uncommitted' | 'read_committed',
    fetchMinBytes: configs.get('fetch.min.bytes'),
    fetchMaxBytes: configs.get('fetch.max.bytes'),
    fetchMaxWaitMs: configs.get('fetch.max.wait.ms'),
    maxPartitionFetchBytes: configs.get('max.partition.fetch.bytes'),
    prefetchBytes: pipePrefetchBytes,
    reusesMemory: true,
    checkCrcs: configs.get('check.crcs'),
    allowAutoCreateTopics: configs.get('allow.auto.create.topics'),
    excludeInternalTopics: configs.get('exclude.internal.topics'),
    clientRack: configs.get('client.rack'),
    sessionTimeoutMs: configs.get('session.timeout.ms'),
    heartbeatIntervalMs: configs.get('heartbeat.interval.ms'),
    maxPollIntervalMs: configs.get('max.poll.interval.ms'),
    defaultApiTimeoutMs: configs.get('default.api.timeout.ms'),
  }
}

const assignors: { readonly [name: string]: string } = {
  RangeAssignor: 'range',
  RoundRobinAssignor: 'roundrobin',
  StickyAssignor: 'sticky',
  CooperativeStickyAssignor: 'cooperative-sticky',
}

function assignorName(name: string): string {
  const simple = name.replace('org.apache.kafka.clients.consumer.', '')
  const known = Object.hasOwn(assignors, simple) ? assignors[simple] : undefined
  if (known !== undefined) return known
  throw notConstructed(
    javaError(
      'org.apache.kafka.common.KafkaException',
      `${name} ClassNotFoundException exception occurred`,
    ),
  )
}

const byDuration = 'by_duration:'

function offsetReset(text: string): OffsetReset {
  if (!text.startsWith(byDuration)) return text as 'earliest' | 'latest' | 'none'
  return { ageMs: BigInt(parseDuration(text.slice(byDuration.length))) }
}
