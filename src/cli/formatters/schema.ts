/** `--formatter io.confluent.kafka.formatter.AvroMessageFormatter` and those of other formats. */
import type { OutputBuffer } from '../../base/output-buffer.ts'
import { configError, javaError, textOf } from '../../compat/exceptions.ts'
import { isJavaTrue } from '../../compat/java/text.ts'
import { describeError } from '../../protocol/describe-error.ts'
import type { RecordView } from '../../record-json/record-view.ts'
import type { Framed, Side } from '../../registry/client/frames.ts'
import { fetchParsed, framedPartOf, toCacheKey } from '../../registry/client/record-schemas.ts'
import type { SchemaRegistry } from '../../registry/client/schema-registry.ts'
import { DataError, type Schema, SchemaError, type SchemaType } from '../../schemas/format.ts'
import { uuidText } from '../../schemas/guid.ts'
import { ValidationError } from '../../schemas/json/validate/failure.ts'
import {
  codecOf,
  formatNames,
  registryFailure,
  serializationError,
} from '../connect/confluent-tools.ts'
import type { Machine } from '../run/machine.ts'
import { type Column, DefaultFormatter, type Deserialize } from './default.ts'
import { deserializerOf } from './deserializers.ts'
import type { Formatter } from './formatter.ts'

export interface SchemaFormatterOptions {
  readonly type: SchemaType
  readonly properties: ReadonlyMap<string, string>
  readonly findRegistry: () => Promise<SchemaRegistry>
  readonly machine: Machine
}

export class SchemaFormatter implements Formatter {
  readonly #options: SchemaFormatterOptions
  readonly #columns: DefaultFormatter
  /** The parts that have a schema and are printed. */
  readonly #sides: readonly Side[]
  readonly #printsIds: boolean
  /** By ID and subject. An error is thrown where the part would stand, as by Confluent's formatter. */
  readonly #schemas = new Map<string, Schema | Error>()

  constructor(options: SchemaFormatterOptions) {
    this.#options = options
    const { properties } = options
    const deserializer = (side: string) => deserializerNamed(`${side}.deserializer`, properties)
    const literal = properties.get('null.literal') ?? 'null'
    const orLiteral =
      (deserialize: Deserialize | undefined): Deserialize =>
      (bytes, topic, isNull) =>
        isNull || deserialize === undefined ? literal : deserialize(bytes, topic, isNull)
    const key = deserializer('key')
    this.#sides = [
      ...(isJavaTrue(properties.get('print.key')) && key === undefined ? ['key' as const] : []),
      'value',
    ]
    this.#printsIds = isJavaTrue(properties.get('print.schema.ids'))
    const deserializers = {
      headers: orLiteral(deserializer('headers')),
      ...(key !== undefined && { key: orLiteral(key) }),
    }
    const columns = {
      value: this.#column('value', literal),
      ...(key === undefined && { key: this.#column('key', literal) }),
    }
    // Confluent's formatter does not have these.
    const others = ['print.value', 'print.delivery', 'print.epoch']
    const known = new Map([...properties].filter(([name]) => !others.includes(name)))
    this.#columns = new DefaultFormatter(known, deserializers, columns)
  }

  prepare(record: RecordView): Promise<void> | undefined {
    const isMissing = (side: Side) => {
      const part = framedPartOf(record.cursor, side)
      return part !== null && !this.#schemas.has(toCacheKey(part.schema, record.topic, side))
    }
    return this.#sides.some(isMissing) ? this.#fetch(record) : undefined
  }

  write(record: RecordView, out: OutputBuffer): void {
    this.#columns.write(record, out)
  }

  async #fetch({ topic, cursor }: RecordView): Promise<void> {
    const { type, findRegistry, machine } = this.#options
    for (const side of this.#sides) {
      const schema = framedPartOf(cursor, side)?.schema
      if (schema === undefined) continue
      const cacheKey = toCacheKey(schema, topic, side)
      if (this.#schemas.has(cacheKey)) continue
      try {
        const { parsed } = await fetchParsed(await findRegistry(), schema, `${topic}-${side}`)
        this.#schemas.set(cacheKey, parsed)
      } catch (error) {
        const kind = type === 'AVRO' ? `Avro ${side}` : formatNames[type]
        const text = `Error retrieving ${kind} schema for id ${idText(schema, type)}`
        const failure =
          error instanceof SchemaError
            ? serializationError(text, { cause: error })
            : registryFailure(error, machine, text)
        this.#schemas.set(cacheKey, failure)
      }
    }
  }

  #column(side: Side, literal: string): Column {
    const separator = this.#options.properties.get('schema.id.separator') ?? '\t'
    return (record, out) => {
      const isNull = record.cursor[`${side}Start`] < 0
      const part = isNull ? null : this.#partOf(record, side)
      out.text(part === null ? literal : this.#decode(part, record, side))
      if (!this.#printsIds) return
      out.text(separator)
      // Confluent's formatter has the literal only for keys.
      out.text(part === null ? (side === 'key' ? literal : 'null') : printedId(part.schema))
    }
  }

  #partOf({ topic, partition, cursor }: RecordView, side: Side): Framed {
    const part = framedPartOf(cursor, side)
    if (part !== null) return part
    const place = `the ${side} of ${topic} ${partition}:${cursor.offset()}`
    throw serializationError('Error deserializing schema ID', {
      sentence: `${place} was written without a schema${side === 'key' ? keyAdvice : ''}`,
    })
  }

  #decode({ schema, data }: Framed, { topic, partition, cursor }: RecordView, side: Side): string {
    const { properties } = this.#options
    const cacheKey = toCacheKey(schema, topic, side)
    const found = this.#schemas.get(cacheKey)!
    if (found instanceof Error) {
      // The next record asks again.
      this.#schemas.delete(cacheKey)
      throw found
    }
    const keepsFieldNames = isJavaTrue(properties.get('preserve.json.field.name'))
    try {
      return codecOf(found, properties).decode(data, 'standard', keepsFieldNames)
    } catch (error) {
      if (!(error instanceof DataError)) throw error
      const { type } = found
      const place = `${topic} ${partition}:${cursor.offset()}`
      throw serializationError(
        `Error deserializing ${formatNames[type]} message for id ${idText(schema, type)}`,
        {
          sentence: `${place} ${error.formatVerdict('its schema')}: ${error.message}`,
          cause: causeOf(error),
        },
      )
    }
  }
}

const keyAdvice =
  '; for text use --formatter-property key.deserializer=org.apache.kafka.common.serialization.StringDeserializer'

const printedId = (schema: Framed['schema']): string =>
  typeof schema === 'number' ? String(schema) : uuidText(Buffer.from(schema, 'hex'))

function idText(schema: Framed['schema'], type: SchemaType): string {
  const [id, guid] = typeof schema === 'number' ? [schema, null] : [null, printedId(schema)]
  return `SchemaId{schemaType='${type}', id=${id}, guid='${guid}', messageIndexes=null}`
}

function causeOf(error: DataError): Error {
  if (!(error instanceof ValidationError)) {
    return javaError('java.io.IOException', error.message)
  }
  const cause = javaError('org.everit.json.schema.ValidationException', error.summary)
  return serializationError('JSON does not match schema of type JSON', { cause })
}

function deserializerNamed(
  setting: string,
  properties: ReadonlyMap<string, string>,
): Deserialize | undefined {
  const name = properties.get(setting)
  if (name === undefined) return undefined
  try {
    return deserializerOf(name, properties, setting)
  } catch (error) {
    throw configError(`Error initializing ${setting}: ${textOf(error)}`, describeError(error))
  }
}
