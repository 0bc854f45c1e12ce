/**
 * The records of the `_schemas` topic, byte for byte as Confluent's registry writes them.
 * Compaction requires identical keys, and Confluent's registry stops at an unknown record type.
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

/** A null value is a tombstone. An empty subject means the default context. */
export type RegistryRecord =
  | {
      readonly kind: 'SCHEMA'
      readonly subject: string
      readonly version: number
      readonly value: SchemaVersion | null
    }
  /** Soft-deletes all versions up to this one. */
  | { readonly kind: 'DELETE_SUBJECT'; readonly subject: string; readonly value: number | null }
  /** Permanently removes the soft-deleted versions. */
  | { readonly kind: 'CLEAR_SUBJECT'; readonly subject: string; readonly value: true | null }
  | { readonly kind: 'CONFIG'; readonly subject: string; readonly value: Settings | null }
  | { readonly kind: 'MODE'; readonly subject: string; readonly value: Mode | null }
  | { readonly kind: 'CONTEXT'; readonly context: string; readonly value: true | null }
  /** A barrier: a registry that reads it back has read all earlier records. */
  | { readonly kind: 'NOOP'; readonly value: null }

export interface TopicRecord {
  readonly key: string
  readonly value: string | null
}

/** Only Confluent Cloud stores several tenants in one topic. */
const tenant = 'default'

export function encodeRecord(record: RegistryRecord): TopicRecord {
  return {
    key: compactJson({ keytype: record.kind, ...encodeKey(record) }),
    value: record.value === null ? null : compactJson(encodeValue(record)),
  }
}

function encodeKey(record: RegistryRecord): { readonly [name: string]: Json | undefined } {
  if (record.kind === 'NOOP') return { magic: 0 }
  if (record.kind === 'CONTEXT') return { tenant, context: record.context, magic: 0 }
  const subject = record.subject || undefined
  return record.kind === 'SCHEMA'
    ? { subject, version: record.version, magic: 1 }
    : { subject, magic: 0 }
}

function encodeValue(record: RegistryRecord): JsonMembers {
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

/** The record isn't a registry record, or belongs to a feature that Jackdaw doesn't support. */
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
      const version = requireField('version', readInteger(key.get('version')))
      return { kind, subject, version, value: value && decodeSchema(subject, version, value) }
    }
    case 'DELETE_SUBJECT':
      return {
        kind,
        subject,
        value: value && requireField('version', readInteger(value.get('version'))),
      }
    case 'CLEAR_SUBJECT':
      return { kind, subject, value: value && true }
    case 'CONFIG':
      return { kind, subject, value: value && readSettings(value) }
    case 'MODE': {
      const text = value && readText(value.get('mode'))
      const mode = modes.find((each) => each === text)
      return { kind, subject, value: value && requireField('mode', mode) }
    }
    case 'CONTEXT':
      return {
        kind,
        context: requireField('context', readText(key.get('context'))),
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
  id: requireField('id', readInteger(value.get('id'))),
  // Old releases had only Avro, and wrote no type.
  schemaType: parseSchemaType(readText(value.get('schemaType')) ?? 'AVRO'),
  references: readReferences(value.get('references')),
  metadata: readMetadata(value.get('metadata')),
  ruleSet: readRuleSet(value.get('ruleSet')),
  schema: requireField('schema', readText(value.get('schema'))),
  deleted: readBoolean(value.get('deleted')) ?? false,
})

function parseSchemaType(text: string): SchemaType {
  if (text === 'AVRO' || text === 'JSON' || text === 'PROTOBUF') return text
  throw new UnknownRecord(`unknown schemaType ${text}`)
}

function requireField<T>(name: string, value: T | null | undefined): T {
  if (value === null || value === undefined) throw new UnknownRecord(`${name} is missing`)
  return value
}
