/** Stored schemas, parsed when they are first needed. */
import type { Schema } from '../../schemas/format.ts'
import { formatOf } from '../../schemas/formats.ts'
import { resolveReferences } from './references.ts'
import type { RegistryState, StoredSchema } from './state.ts'

/** A parsed schema takes about ten times the memory of its text. */
const parsedMax = 1000

const parsed = new Map<StoredSchema, Schema>()

/** Throws a SchemaError if the stored schema is invalid. */
export function parseStored(state: RegistryState, stored: StoredSchema): Schema {
  let schema = parsed.get(stored)
  if (schema === undefined) {
    const { texts } = resolveReferences(state, stored, { isNew: false })
    schema = formatOf(stored.schemaType).parse(stored.schema, { references: texts })
    if (parsed.size >= parsedMax) parsed.delete(parsed.keys().next().value!)
    parsed.set(stored, schema)
  }
  return schema
}
