import type { ProducerOptions } from '../../client/producer/settings.ts'
import { configError, isException, javaError } from '../../compat/exceptions.ts'
import type { ToolError } from '../../compat/tool-error.ts'
import { producerConfigs } from '../../protocol/configs/producer.ts'
import { KafkaError } from '../../protocol/errors.ts'
import { isOfParser } from './server.ts'
import { ClientConfigs } from './settings/client-configs.ts'
import { classMissing } from './settings/cluster-options.ts'
import { withClientLogin } from './settings/login-file.ts'
import { roundRobin } from './settings/partitioning.ts'
import { type ProviderContext, resolveVariables } from './settings/providers.ts'

export type ProducerConfigs = ClientConfigs<typeof producerConfigs>

/** Parses and validates the properties as Kafka's producer does, with its error messages. */
export function producerConfigsOf(
  properties: ReadonlyMap<string, string>,
  context: ProviderContext,
): ProducerConfigs {
  const configs = new ClientConfigs(
    producerConfigs,
    withClientLogin(resolveVariables(properties, context), context),
  )
  ensureIdempotence(configs)
  ensureClasses(configs)
  const shortest = configs.get('linger.ms') + BigInt(configs.get('request.timeout.ms'))
  if (configs.has('delivery.timeout.ms') && configs.get('delivery.timeout.ms') < shortest) {
    throw notConstructed(
      'delivery.timeout.ms should be equal to or larger than linger.ms + request.timeout.ms',
    )
  }
  return configs
}

/** Wraps errors in the exception that the constructor of Kafka's producer throws. */
export function throwProducerConstruction(error: unknown): never {
  if (error instanceof KafkaError && error.error === 'INVALID_CONFIG') {
    throw notConstructed(error.message)
  }
  throw isException(error) && !isOfParser(error) ? withCause(error) : error
}

function notConstructed(why: string): ToolError {
  return withCause(configError(why))
}

const kafkaException = 'org.apache.kafka.common.KafkaException'

function withCause(cause: ToolError): ToolError {
  return javaError(kafkaException, 'Failed to construct kafka producer', { cause })
}

// Jackdaw cannot load Java classes. It only knows Kafka's own partitioner.
function ensureClasses(configs: ProducerConfigs): void {
  const name = configs.get('partitioner.class')
  if (name !== null && name !== roundRobin) {
    throw configError(
      `Invalid value ${name} for configuration partitioner.class: Class ${name} could not be found.`,
    )
  }
  for (const each of configs.get('interceptor.classes')) throw withCause(classMissing(each))
}

const inFlightMax = 5

// Retries and acks that conflict with idempotence are an error only if `enable.idempotence` is set
// explicitly. Otherwise the producer works without it.
function ensureIdempotence(configs: ProducerConfigs): void {
  if (!configs.get('enable.idempotence')) return
  if (configs.has('enable.idempotence')) ensureSafe(configs)
  const inFlight = configs.get('max.in.flight.requests.per.connection')
  if (inFlight > inFlightMax) {
    throw configError(
      `To use the idempotent producer, max.in.flight.requests.per.connection must be set to at most ${inFlightMax}. Current value is ${inFlight}.`,
    )
  }
}

function ensureSafe(configs: ProducerConfigs): void {
  if (configs.get('retries') === 0) {
    throw configError('Must set retries to non-zero when using the idempotent producer.')
  }
  if (!isAll(configs)) {
    throw configError(
      'Must set acks to all in order to use the idempotent producer. Otherwise we cannot guarantee idempotence.',
    )
  }
}

const isAll = (configs: ProducerConfigs) => ['all', '-1'].includes(configs.get('acks'))

// For piped input, larger batches than Kafka's default halve the processor time of both sides. An
// explicit batch size is kept.
const pipeBatchSizeMax = 256 * 1024
const pipeBufferMemory = 8 * pipeBatchSizeMax

export function producerOptions(
  configs: ProducerConfigs,
  { sized }: { sized: { batch: boolean; memory: boolean } },
): ProducerOptions {
  const isPossible = isAll(configs) && configs.get('retries') > 0
  const compression = configs.get('compression.type') as ProducerOptions['compression'] & string
  const level = levelOf(configs, compression)
  const batchSize = configs.get('batch.size')
  return {
    acks: isAll(configs) ? -1 : (Number(configs.get('acks')) as 0 | 1),
    idempotence: isPossible && configs.get('enable.idempotence'),
    batchSize,
    batchSizeMax: sized.batch ? batchSize : pipeBatchSizeMax,
    // Small input gains nothing from large batches, which a broker may refuse without an answer.
    smallInputBytes: pipeBufferMemory,
    // The largest batches stay well below the brokers' default limit of 1 MiB.
    longLinkScale: sized.batch || sized.memory ? 1 : 3,
    lingerMs: Number(configs.get('linger.ms')),
    bufferMemory: sized.memory
      ? Number(configs.get('buffer.memory'))
      : Math.max(pipeBufferMemory, 2 * configs.get('max.request.size')),
    maxRequestSize: configs.get('max.request.size'),
    maxInFlight: configs.get('max.in.flight.requests.per.connection'),
    retries: configs.get('retries'),
    requestTimeoutMs: configs.get('request.timeout.ms'),
    deliveryTimeoutMs: configs.get('delivery.timeout.ms'),
    maxBlockMs: Number(configs.get('max.block.ms')),
    compression,
    isAdaptive: configs.get('partitioner.adaptive.partitioning.enable'),
    ...(level === undefined ? {} : { compressionLevel: level }),
  }
}

function levelOf(configs: ProducerConfigs, compression: string): number | undefined {
  for (const codec of ['gzip', 'zstd'] as const) {
    const name = `compression.${codec}.level` as const
    const level = configs.get(name)
    if (codec === compression && configs.has(name)) return level
  }
  return undefined
}
