/**
 * With `validateFields`, the property `confluent:reserved` lists field names that neither the
 * schema nor its later versions may use.
 */
import { isJsonObject, type JsonValue, parseJson } from '../../schemas/json-value.ts'
import { decodeDescriptor } from '../../schemas/protobuf/descriptors/descriptor.ts'
import type { CanonicalSchema } from './given-schema.ts'
import type { StoredSchema } from './state.ts'

/** Returns the violations. */
export function checkReservedFields(
  schema: CanonicalSchema,
  previous: StoredSchema | undefined,
): string[] {
  const reserved = reservedFields(schema)
  const removed = reservedFields(previous).filter((field) => !reserved.includes(field))
  const fields = reserved.length === 0 ? new Set() : topLevelFields(schema)
  return [
    ...removed.map(
      (field) =>
        `The new schema has reserved field ${field} removed from its metadata which is present ` +
        "in the old schema's metadata.",
    ),
    ...reserved
      .filter((field) => fields.has(field))
      .map((field) => `The new schema has field that conflicts with the reserved field ${field}.`),
  ]
}

function reservedFields(schema: Pick<CanonicalSchema, 'metadata'> | undefined): string[] {
  const text = schema?.metadata?.properties?.['confluent:reserved'] ?? ''
  const fields = text.split(',').map((field) => field.trim())
  return [...new Set(fields.filter(Boolean))]
}

function topLevelFields({ schemaType, schema, parsed }: CanonicalSchema): ReadonlySet<string> {
  if (schemaType === 'PROTOBUF') {
    const file = decodeDescriptor(Buffer.from(parsed.formatted('serialized'), 'base64'))
    return new Set(
      (file.message_type ?? []).flatMap((message) => (message.field ?? []).map(({ name }) => name)),
    )
  }
  const json = parseJson(schema)
  const member = (name: string): JsonValue | undefined =>
    isJsonObject(json) ? json.get(name) : undefined
  const properties = member('properties')
  if (schemaType === 'JSON') return new Set(isJsonObject(properties) ? properties.keys() : [])
  const fields = member('fields')
  return new Set(
    (Array.isArray(fields) ? fields : []).map(
      (field: ReadonlyMap<string, string>) => field.get('name')!,
    ),
  )
}
