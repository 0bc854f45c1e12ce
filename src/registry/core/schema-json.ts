/** The JSON forms of a schema in responses. */

import { formatOf } from '../../schemas/formats.ts'
import { metadataJson, referencesJson, ruleSetJson } from './contract.ts'
import type { Json, JsonMembers } from './json-text.ts'
import type { SchemaVersion } from './records.ts'
import { resolveReferences } from './references.ts'
import type { Call } from './request.ts'
import type { RegistryState, StoredSchema } from './state.ts'

export type ResponseSchema = SchemaVersion & { readonly guid: string }

export interface Details {
  readonly tags?: Json | undefined
  readonly maxId?: number | undefined
  /** If set, the response includes the record's timestamp and deleted flag. */
  readonly stored?: StoredSchema | undefined
}

export const versionJson = (schema: ResponseSchema, details: Details): JsonMembers => ({
  subject: schema.subject,
  version: schema.version,
  id: schema.id,
  ...restJson(schema, details),
})

export const registrationJson = (schema: ResponseSchema, details: Details): JsonMembers => ({
  id: schema.id,
  version: schema.version,
  ...restJson(schema, details),
})

const restJson = (schema: ResponseSchema, details: Details) => ({
  guid: schema.guid,
  ...contractJson(schema),
  schema: schema.schema,
  ...detailsJson(details),
})

/** The response to a lookup by ID. */
export const idJson = (schema: ResponseSchema, details: Details): JsonMembers => ({
  subject: schema.subject,
  version: schema.version,
  ...guidJson(schema, details),
})

/** The response to a lookup by GUID. It names no subject, because many can share a GUID. */
export function guidJson(schema: ResponseSchema, details: Details) {
  const { schemaType, ...contract } = contractJson(schema)
  const { guid, schema: text } = schema
  return { guid, schemaType, schema: text, ...contract, ...detailsJson(details) }
}

const contractJson = ({ schemaType, references, metadata, ruleSet }: SchemaVersion) => ({
  schemaType,
  references: referencesJson(references),
  metadata: metadataJson(metadata),
  ruleSet: ruleSetJson(ruleSet),
})

const detailsJson = ({ tags, maxId, stored }: Details) => ({
  schemaTags: tags,
  maxId,
  ts: stored?.timestamp,
  deleted: stored?.deleted,
})

/** Applies the `format` query parameter. */
export function withRequestedFormat<T extends SchemaVersion>({ state, query }: Call, schema: T): T {
  const format = query.get('format') ?? ''
  return format.trim() === '' ? schema : { ...schema, schema: formatSchema(state, schema, format) }
}

/** Throws a SchemaError if the stored schema is invalid. */
export function formatSchema(state: RegistryState, schema: SchemaVersion, format: string): string {
  const { texts } = resolveReferences(state, schema, { isNew: false })
  const parsed = formatOf(schema.schemaType).parse(schema.schema, { references: texts })
  return parsed.formatted(format)
}
