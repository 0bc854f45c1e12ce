/** What the readers and formatters of Confluent's console tools have in common. */

import { configError, javaError, javaText } from '../../compat/exceptions.ts'
import { isJavaTrue } from '../../compat/java/text.ts'
import type { ToolError } from '../../compat/tool-error.ts'
import { RegistryError, type SchemaRegistry } from '../../registry/client/schema-registry.ts'
import type { Schema, SchemaCodec, SchemaType } from '../../schemas/format.ts'
import { logEvent } from '../output/log.ts'
import { isKafkaScript } from '../run/audience.ts'
import type { Machine } from '../run/machine.ts'
import { findRegistryOfRecords } from './find-registry.ts'
import type { RegistryUse } from './local-registry.ts'
import type { TargetOptions } from './target.ts'

/** How the messages name the formats. */
export const formatNames = { AVRO: 'Avro', JSON: 'JSON', PROTOBUF: 'Protobuf' } as const satisfies {
  readonly [type in SchemaType]: string
}

/** The registry that the properties name, or else that of `jackdaw consume`. */
export async function registryOf(
  options: TargetOptions,
  machine: Machine,
  use: RegistryUse = {},
): Promise<SchemaRegistry> {
  const registry = await findRegistryOfRecords(options, machine, use)
  if (registry !== null) return registry
  throw configError(
    'Missing schema registry url!',
    'the cluster needs the address of its schema registry: --registry URL',
  )
}

export function codecOf(
  { codec, uncheckedCodec = codec }: Schema,
  properties: ReadonlyMap<string, string>,
): SchemaCodec {
  const isChecked = properties.get('json.fail.invalid.schema') ?? 'true'
  return isJavaTrue(isChecked) ? codec : uncheckedCodec
}

export function serializationError(
  text: string,
  { sentence, cause }: { readonly sentence?: string; readonly cause?: unknown } = {},
): ToolError {
  const name = 'org.apache.kafka.common.errors.SerializationException'
  return javaError(name, text, { cause, ...(sentence !== undefined && { sentence }) })
}

/**
 * The exception for a request that failed. Like Confluent's client, logs that the registry cannot
 * be reached. `text` says what the request was for; by default it is the cause.
 */
export function registryFailure(error: unknown, machine: Machine, text?: string): ToolError {
  if (!(error instanceof RegistryError)) throw error
  const { message: sentence, errorCode, url } = error
  const cause = causeOf(error)
  if (url !== null && isKafkaScript(machine)) {
    const event = `Request to URL ${url} failed with error: ${javaText(cause)}. Failing over to next URL if available...`
    const logger = 'io.confluent.kafka.schemaregistry.client.rest.RestService'
    machine.stderr.write(logEvent(machine.clock, 'WARN', event, { logger }))
  }
  const isLate = errorCode !== null && errorCode >= 50000 && errorCode < 60000
  const name = `org.apache.kafka.common.errors.${isLate ? 'Timeout' : 'Serialization'}Exception`
  return javaError(name, text ?? javaText(cause), { sentence, cause })
}

function causeOf({ message, errorCode, cause }: RegistryError): ToolError {
  if ((cause as NodeJS.ErrnoException | undefined)?.code === 'ECONNREFUSED') {
    return javaError('java.net.ConnectException', 'Connection refused')
  }
  if (cause !== undefined) return javaError('java.io.IOException', message)
  const name = 'io.confluent.kafka.schemaregistry.client.rest.exceptions.RestClientException'
  return javaError(name, errorCode === null ? message : `${message}; error code: ${errorCode}`)
}
