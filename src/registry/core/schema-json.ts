/** Schemas in answers. */

import { formatOf } from '../../schemas/formats.ts'
import { metadataJson, referencesJson, ruleSetJson } from './contract.ts'
import type { Json, JsonMembers } from './json-text.ts'
import type { SchemaVersion } from './records.ts'
import { resolveReferences } from './references.ts'
import type { Call } from './request.ts'
import type { RegistryState, StoredSchema } from './state.ts'

export type AnsweredSchema = SchemaVersion & { readonly guid: string }

export interface Details {
  readonly tags?: Json | undefined
  readonly maxId?: number | undefined
  /** The answer also tells of the record in the topic. */
  readonly stored?: StoredSchema | undefined
}

export const versionJson = (schema: AnsweredSchema, details: Details): JsonMembers => ({
  subject: schema.subject,
  version: schema.version,
  id: schema.id,
  ...restJson(schema, details),
})

export const registrationJson = (schema: AnsweredSchema, details: Details): JsonMembers => ({
  id: schema.id,
  version: schema.version,
  ...restJson(schema, details),
})

const restJson = (schema: AnsweredSchema, details: Details) => ({
  guid: schema.guid,
  ...contractJson(schema),
  schema: schema.schema,
  ...detailsJson(details),
})

/** A schema that was asked for by its id. */
export const idJson = (schema: AnsweredSchema, details: Details): JsonMembers => ({
  subject: schema.subject,
  version: schema.version,
  ...guidJson(schema, details),
})

/** A schema that was asked for by its guid, which many subjects can have. */
export function guidJson(schema: AnsweredSchema, details: Details) {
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

/** With the text that `format=…` asks for. */
export function formatted<T extends SchemaVersion>({ state, query }: Call, schema: T): T {
  const format = query.get('format') ?? ''
  return format.trim() === '' ? schema : { ...schema, schema: textIn(state, schema, format) }
}

/** Throws a SchemaError if the topic has a text that is no schema. */
export function textIn(state: RegistryState, schema: SchemaVersion, format: string): string {
  const { texts } = resolveReferences(state, schema, { isNew: false })
  const parsed = formatOf(schema.schemaType).parse(schema.schema, { references: texts })
  return parsed.formatted(format)
}
