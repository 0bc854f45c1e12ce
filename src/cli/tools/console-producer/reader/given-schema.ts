/** Finds the schema that the properties of Confluent's console producers name. */

import { configError, javaError, notNumber } from '../../../../compat/exceptions.ts'
import { isJavaInteger } from '../../../../compat/java/numbers.ts'
import { readTextFile } from '../../../../host/files.ts'
import { describeError } from '../../../../protocol/describe-error.ts'
import { parseContent } from '../../../../registry/client/parse-schema.ts'
import type { SchemaContent, SchemaRegistry } from '../../../../registry/client/schema-registry.ts'
import { type Schema, SchemaError, type SchemaType } from '../../../../schemas/format.ts'
import type { SchemaReference } from '../../../../schemas/guid.ts'
import { listProtocDifferences } from '../../../../schemas/protobuf/syntax/parse-file.ts'
import { registryFailure, serializationError } from '../../../connect/confluent-tools.ts'
import { readNamed } from '../../../connect/settings/file.ts'
import { isKafkaScript } from '../../../run/audience.ts'
import type { Machine } from '../../../run/machine.ts'

export type Side = 'key' | 'value'

export interface SchemaSettings {
  /** The format of schemas that are not in the registry yet. */
  readonly type: SchemaType
  readonly topic: string
  readonly properties: ReadonlyMap<string, string>
  readonly registry: SchemaRegistry
  readonly machine: Machine
  readonly warn?: (text: string) => void
}

export interface GivenSchema {
  readonly schema: Schema
  readonly content: SchemaContent
  readonly subject: string
}

export async function findSchema(side: Side, settings: SchemaSettings): Promise<GivenSchema> {
  const content = await findContent(side, settings)
  const schema = await parse(side, content, settings)
  if (schema.type === 'PROTOBUF' && !isKafkaScript(settings.machine)) {
    for (const text of listProtocDifferences(content.schema))
      settings.warn?.(`${side}.schema:${text}`)
  }
  return { schema, content, subject: await findSubject(side, schema, settings) }
}

/** The schema's ID takes precedence over its text, and the text over a file. */
async function findContent(
  side: Side,
  { type, topic, properties, registry, machine }: SchemaSettings,
): Promise<SchemaContent> {
  const name = `${side}.schema`
  const id = properties.get(`${name}.id`)
  if (id !== undefined) {
    if (!isJavaInteger(id)) {
      throw serializationError(`Error parsing ${name}.id as int`, { cause: notNumber(id) })
    }
    try {
      return await registry.getSchema(Number(id), `${topic}-${side}`)
    } catch (error) {
      throw registryFailure(error, machine, `Error retrieving schema for id ${Number(id)}`)
    }
  }
  return {
    schema: givenText(name, properties),
    schemaType: type,
    references: jsonProperty(`${side}.refs`, properties, areReferences) ?? [],
    metadata: jsonProperty(`${side}.metadata`, properties, isObject),
    ruleSet: jsonProperty(`${side}.rule.set`, properties, isObject),
  }
}

function givenText(name: string, properties: ReadonlyMap<string, string>): string {
  const text = properties.get(name)
  if (text !== undefined) return text
  const file = properties.get(`${name}.file`)
  if (file === undefined) {
    const side = name.split('.')[0]
    throw configError(
      `Must provide the ${side} schema in either ${name}, ${name}.id, or ${name}.file`,
    )
  }
  try {
    return readNamed(file, readTextFile)
  } catch (error) {
    const text = `Error reading schema from ${file}`
    throw configError(text, `${text}: ${describeError(error)}`)
  }
}

function jsonProperty<T>(
  name: string,
  properties: ReadonlyMap<string, string>,
  isExpected: (json: unknown) => json is T,
): T | undefined {
  const text = properties.get(name)
  if (text === undefined) return undefined
  try {
    const json: unknown = JSON.parse(text)
    if (isExpected(json)) return json
  } catch {
    // The text is no JSON at all.
  }
  const example = '[{"name": "City", "subject": "city", "version": 1}]'
  const expected = name.endsWith('.refs') ? `a list such as ${example}` : 'an object'
  throw javaError('java.lang.RuntimeException', `${name} takes ${expected} in JSON`)
}

const isObject = (json: unknown): json is { readonly [name: string]: unknown } =>
  typeof json === 'object' && json !== null && !Array.isArray(json)

const areReferences = (json: unknown): json is SchemaReference[] =>
  Array.isArray(json) &&
  json.every(
    (each) =>
      isObject(each) &&
      typeof each.name === 'string' &&
      typeof each.subject === 'string' &&
      Number.isInteger(each.version),
  )

async function parse(
  side: Side,
  content: SchemaContent,
  { topic, registry, machine }: SchemaSettings,
): Promise<Schema> {
  try {
    return await parseContent(registry, { ...content, subject: `${topic}-${side}` })
  } catch (error) {
    if (!(error instanceof SchemaError)) throw registryFailure(error, machine)
    throw javaError('java.util.NoSuchElementException', 'No value present', {
      sentence: `${side}.schema cannot be used: ${error.message}`,
    })
  }
}

async function findSubject(
  side: Side,
  schema: Schema,
  { topic, properties, registry, machine }: SchemaSettings,
): Promise<string> {
  const setting = `${side}.subject.name.strategy`
  const strategy = properties.get(setting) ?? 'AssociatedNameStrategy'
  switch (strategy.split('.').at(-1)) {
    case 'TopicNameStrategy':
      return `${topic}-${side}`
    case 'AssociatedNameStrategy': {
      const subjects = await registry.listAssociated(topic, side).catch((error) => {
        throw registryFailure(error, machine)
      })
      if (subjects.length < 2) return subjects[0] ?? `${topic}-${side}`
      throw serializationError(`Multiple associated subjects found for topic ${topic}`)
    }
    case 'RecordNameStrategy':
      return recordName()
    case 'TopicRecordNameStrategy':
      return `${topic}-${recordName()}`
    default:
      throw configError(
        `Invalid value ${strategy} for configuration ${setting}: Class ${strategy} could not be found.`,
      )
  }

  function recordName(): string {
    if (schema.name !== undefined) return schema.name
    throw serializationError(
      `In configuration ${setting} = ${strategy}, the message ${side} must only be a record schema`,
    )
  }
}
