/**
 * The records of the topic `_schemas`, with the bytes of Confluent's registry. Compaction needs the
 * same bytes in each key. Their registry stops at a kind of record that it does not know.
 */
import type { SchemaType } from '../../schemas/format.ts'
import type { Metadata, RuleSet, SchemaReference } from '../../schemas/guid.ts'
import { JsonError, type JsonValue, parseJson } from '../../schemas/json-value.ts'
import {
  metadataJson,
  readMetadata,
  readReferences,
  readRuleSet,
  referencesJson,
  ruleSetJson,
} from './contract.ts'
import { FieldError, readBoolean, readInteger, readObject, readText } from './fields.ts'
import { compactJson, type Json, type JsonMembers } from './json-text.ts'
import { readSettings, type Settings, settingsJson } from './settings.ts'

export interface SchemaVersion {
  readonly subject: string
  readonly version: number
  readonly id: number
  readonly schemaType: SchemaType
  readonly references: readonly SchemaReference[]
  readonly metadata: Metadata | null
  readonly ruleSet: RuleSet | null
  /** The canonical text. */
  readonly schema: string
  readonly deleted: boolean
}

export const modes = ['READWRITE', 'READONLY', 'READONLY_OVERRIDE', 'IMPORT', 'FORWARD'] as const
export type Mode = (typeof modes)[number]

/**
 * A value that is null deletes what the key stands for. An empty subject stands for the default
 * context.
 */
export type RegistryRecord =
  | {
      readonly kind: 'SCHEMA'
      readonly subject: string
      readonly version: number
      readonly value: SchemaVersion | null
    }
  /** Deletes the versions up to this one softly. */
  | { readonly kind: 'DELETE_SUBJECT'; readonly subject: string; readonly value: number | null }
  /** Forgets the versions that are softly deleted. */
  | { readonly kind: 'CLEAR_SUBJECT'; readonly subject: string; readonly value: true | null }
  | { readonly kind: 'CONFIG'; readonly subject: string; readonly value: Settings | null }
  | { readonly kind: 'MODE'; readonly subject: string; readonly value: Mode | null }
  | { readonly kind: 'CONTEXT'; readonly context: string; readonly value: true | null }
  /** Shows a registry that it has read all records before this one. */
  | { readonly kind: 'NOOP'; readonly value: null }

export interface TopicRecord {
  readonly key: string
  readonly value: string | null
}

/** Confluent's cloud has several tenants in a topic. */
const tenant = 'default'

export function encodeRecord(record: RegistryRecord): TopicRecord {
  return {
    key: compactJson({ keytype: record.kind, ...keyOf(record) }),
    value: record.value === null ? null : compactJson(contentOf(record)),
  }
}

function keyOf(record: RegistryRecord): { readonly [name: string]: Json | undefined } {
  if (record.kind === 'NOOP') return { magic: 0 }
  if (record.kind === 'CONTEXT') return { tenant, context: record.context, magic: 0 }
  const subject = record.subject || undefined
  return record.kind === 'SCHEMA'
    ? { subject, version: record.version, magic: 1 }
    : { subject, magic: 0 }
}

function contentOf(record: RegistryRecord): JsonMembers {
  if (record.kind === 'NOOP') return {}
  if (record.kind === 'CONTEXT') return { tenant, context: record.context }
  const subject = record.subject || undefined
  switch (record.kind) {
    case 'SCHEMA':
      return schemaJson(record.value!)
    case 'DELETE_SUBJECT':
      return { subject, version: record.value }
    case 'CLEAR_SUBJECT':
      return { subject }
    case 'CONFIG':
      return { subject, ...settingsJson(record.value!) }
    case 'MODE':
      return { subject, mode: record.value }
  }
}

const schemaJson = (value: SchemaVersion): JsonMembers => ({
  subject: value.subject,
  version: value.version,
  id: value.id,
  schemaType: value.schemaType,
  references: referencesJson(value.references),
  metadata: metadataJson(value.metadata),
  ruleSet: ruleSetJson(value.ruleSet),
  schema: value.schema,
  deleted: value.deleted,
})

/** The record is none of a registry, or of a part that Jackdaw does not have. */
export class UnknownRecord extends Error {
  override name = 'UnknownRecord'
}

/** Throws an UnknownRecord. */
export function decodeRecord({ key, value }: TopicRecord): RegistryRecord {
  try {
    return decode(
      readObject('key', parseJson(key)),
      value === null ? null : readObject('value', parseJson(value)),
    )
  } catch (error) {
    if (!(error instanceof JsonError || error instanceof FieldError)) throw error
    throw new UnknownRecord(error.message)
  }
}

type Members = ReadonlyMap<string, JsonValue>

function decode(key: Members, value: Members | null): RegistryRecord {
  const kind = readText(key.get('keytype'))
  const subject = readText(key.get('subject')) ?? ''
  switch (kind) {
    case 'SCHEMA': {
      const version = needed('version', readInteger(key.get('version')))
      return { kind, subject, version, value: value && decodeSchema(subject, version, value) }
    }
    case 'DELETE_SUBJECT':
      return {
        kind,
        subject,
        value: value && needed('version', readInteger(value.get('version'))),
      }
    case 'CLEAR_SUBJECT':
      return { kind, subject, value: value && true }
    case 'CONFIG':
      return { kind, subject, value: value && readSettings(value) }
    case 'MODE': {
      const text = value && readText(value.get('mode'))
      const mode = modes.find((each) => each === text)
      return { kind, subject, value: value && needed('mode', mode) }
    }
    case 'CONTEXT':
      return {
        kind,
        context: needed('context', readText(key.get('context'))),
        value: value && true,
      }
    case 'NOOP':
      return { kind, value: null }
  }
  throw new UnknownRecord(`unknown keytype ${kind}`)
}

const decodeSchema = (subject: string, version: number, value: Members): SchemaVersion => ({
  subject,
  version,
  id: needed('id', readInteger(value.get('id'))),
  // Old releases had only Avro, and wrote no type.
  schemaType: schemaTypeOf(readText(value.get('schemaType')) ?? 'AVRO'),
  references: readReferences(value.get('references')),
  metadata: readMetadata(value.get('metadata')),
  ruleSet: readRuleSet(value.get('ruleSet')),
  schema: needed('schema', readText(value.get('schema'))),
  deleted: readBoolean(value.get('deleted')) ?? false,
})

function schemaTypeOf(text: string): SchemaType {
  if (text === 'AVRO' || text === 'JSON' || text === 'PROTOBUF') return text
  throw new UnknownRecord(`unknown schemaType ${text}`)
}

function needed<T>(name: string, value: T | null | undefined): T {
  if (value === null || value === undefined) throw new UnknownRecord(`${name} is missing`)
  return value
}
