/** Writes keys or values as Confluent's serializers do. */

import { javaError } from '../../../../compat/exceptions.ts'
import { isJavaTrue } from '../../../../compat/java/text.ts'
import type { ToolError } from '../../../../compat/tool-error.ts'
import type { Header } from '../../../../protocol/batch/headers.ts'
import { headOf, measureIndexes } from '../../../../registry/client/frames.ts'
import { parseContent } from '../../../../registry/client/parse-schema.ts'
import { registerContent } from '../../../../registry/client/register.ts'
import { DataError, type Schema } from '../../../../schemas/format.ts'
import { ValidationError } from '../../../../schemas/json/validate/failure.ts'
import {
  codecOf,
  formatNames,
  registryFailure,
  serializationError,
} from '../../../connect/confluent-tools.ts'
import { findSchema, type GivenSchema, type SchemaSettings, type Side } from './given-schema.ts'

export interface WrittenPart {
  readonly data: Uint8Array
  /** The header with the schema's ID, if the data has no prefix with it. */
  readonly header?: Header
}

/** Null: the record has no such part. */
export type WritePart = (
  text: string,
  line: number,
) => WrittenPart | null | Promise<WrittenPart | null>

/** The schema is registered with the first record that fits it. */
export async function schemaWriter(side: Side, settings: SchemaSettings): Promise<WritePart> {
  const writer = new SchemaWriter({ side, ...settings, ...(await findSchema(side, settings)) })
  return (text, line) => writer.write(text, line)
}

interface Given extends SchemaSettings, GivenSchema {
  readonly side: Side
}

class SchemaWriter {
  readonly #given: Given
  #schema: Schema
  /** Puts the id of the schema in front of the data, or into a header. */
  #frame: ((data: Uint8Array) => WrittenPart) | null = null

  constructor(given: Given) {
    this.#given = given
    this.#schema = given.schema
  }

  write(text: string, line: number): ReturnType<WritePart> {
    const data = this.#encode(text, line)
    if (data === null) return null
    if (this.#frame !== null) return this.#frame(data)
    return this.#identify().then(() => this.write(text, line))
  }

  #encode(json: string, line: number): Uint8Array | null {
    const { side, properties } = this.#given
    const codec = codecOf(this.#schema, properties)
    const message = properties.get(`${side}.schema.full.name`)?.trim()
    try {
      return codec.encode(json, 'standard', message)
    } catch (error) {
      if (!(error instanceof DataError)) throw error
      const sentence = `line ${line}: the ${side} ${error.formatVerdict('its schema')}: ${reasonFor(
        error,
        () => codec.encode(json, 'plain', message),
      )}`
      throw misfit(error, { schema: this.#schema, json, sentence })
    }
  }

  /** Registers the schema, or finds the registered one. */
  async #identify(): Promise<void> {
    const { properties, subject, registry, machine } = this.#given
    const { canonical, type } = this.#schema
    const { references, metadata, ruleSet } = this.#given.content
    const content = { schema: canonical, schemaType: type, references, metadata, ruleSet }
    const registers = properties.get('auto.register') ?? properties.get('auto.register.schemas')
    const options = { normalize: isJavaTrue(properties.get('normalize.schemas')) }
    const format = `${formatNames[type]} schema${type === 'AVRO' ? '' : ': '}${canonical}`
    if (registers === undefined || isJavaTrue(registers)) {
      const text = `Error registering ${format}`
      const registered = await registerContent(registry, subject, content, options).catch(
        (error) => {
          throw registryFailure(error, machine, text)
        },
      )
      if ('id' in registered) return this.#use(registered)
      const faults = registered.faults.join('; ')
      throw serializationError(text, {
        sentence: `the schema cannot become a version of ${subject}: ${faults}`,
      })
    }
    try {
      if (!isJavaTrue(properties.get('use.latest.version'))) {
        return this.#use(await registry.lookUp(subject, content, options))
      }
      const latest = await registry.getVersion(subject, 'latest')
      const schema = await parseContent(registry, latest)
      const isStrict = properties.get('latest.compatibility.strict') ?? 'true'
      if (isJavaTrue(isStrict)) ensureReads(schema, this.#schema)
      this.#schema = schema
      this.#use(latest)
    } catch (error) {
      throw registryFailure(error, machine, `Error retrieving ${format}`)
    }
  }

  #use({ id, guid }: { readonly id: number; readonly guid?: string }): void {
    const { side, properties } = this.#given
    const isInHeader = properties
      .get(`${side}.schema.id.serializer`)
      ?.endsWith('HeaderSchemaIdSerializer')
    if (!isInHeader) {
      const head = headOf(id)
      this.#frame = (data) => ({ data: Buffer.concat([head, data]) })
      return
    }
    if (guid === undefined) throw serializationError('Schema GUID is null')
    const head = Buffer.concat([Buffer.of(1), Buffer.from(guid.replaceAll('-', ''), 'hex')])
    const hasIndexes = this.#schema.type === 'PROTOBUF'
    this.#frame = (data) => {
      const start = hasIndexes ? measureIndexes(data) : 0
      const value = Buffer.concat([head, data.subarray(0, start)])
      return { data: data.subarray(start), header: { key: `__${side}_schema_id`, value } }
    }
  }
}

/**
 * Prefers the error for plain JSON, which is clearer, unless the text only fails as Confluent's
 * JSON.
 */
function reasonFor(error: DataError, encodePlain: () => unknown): string {
  try {
    encodePlain()
  } catch (plain) {
    return (plain as Error).message
  }
  return `${error.message} ("jackdaw produce --schema" takes it)`
}

interface Misfit {
  readonly schema: Schema
  readonly json: string
  readonly sentence: string
}

function misfit(error: DataError, { schema, json, sentence }: Misfit): ToolError {
  const { type, canonical } = schema
  if (error instanceof ValidationError) {
    const report = `Validation error in JSON, Error report:\n${error.report}`
    const summary = javaError('org.everit.json.schema.ValidationException', error.summary)
    const cause = serializationError(report, { cause: summary })
    return serializationError('Error serializing JSON message', { sentence, cause })
  }
  if (error.message.startsWith('Message missing required fields')) {
    const name = 'com.google.protobuf.UninitializedMessageException'
    return javaError(name, error.message, { sentence })
  }
  const text =
    type === 'JSON'
      ? `Error serializing json ${json}`
      : `Error deserializing json ${json} to ${formatNames[type]} of schema ${canonical}`
  return serializationError(text, { sentence, cause: javaError(causes[type], error.message) })
}

const causes = {
  AVRO: 'org.apache.avro.AvroTypeException',
  JSON: 'com.fasterxml.jackson.core.JsonParseException',
  PROTOBUF: 'com.google.protobuf.InvalidProtocolBufferException',
} as const

function ensureReads(latest: Schema, schema: Schema): void {
  const { type } = latest
  const isReader =
    type === schema.type &&
    latest.differencesFrom(schema, { reader: 'new' }).every(({ isCompatible }) => isCompatible)
  if (isReader) return
  const text = `Incompatible schema of type '${type}'. Set latest.compatibility.strict=false to disable this check.`
  throw serializationError(`Error serializing ${formatNames[type]} message`, {
    cause: javaError('java.io.IOException', text),
  })
}
