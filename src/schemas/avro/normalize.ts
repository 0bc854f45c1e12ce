/**
 * The form of a schema under `normalize=true`: properties and aliases are sorted, and defaults are
 * written as their type. Confluent's registry writes the schema anew with full names and reads that
 * text again, which has side effects. Clients with such a text need the same id, so they are kept:
 * an inner type without a namespace gets that of its record, and an error becomes a record.
 */

import { javaDouble } from '../../base/java-double.ts'
import { shortestFloat } from '../../base/shortest-float.ts'
import { latin1Text } from '../java-json.ts'
import {
  isJsonArray,
  isJsonObject,
  JsonNumber,
  type JsonValue,
  sortMembers,
} from '../json-value.ts'
import { logicalTypeOf } from './logical-types.ts'
import { type AvroType, isNamed, type NamedType, type RecordField } from './types.ts'

/** The JSON to read again. `known` has the full names of the schemas that this one refers to. */
export function normalizedJson(type: AvroType, known: Set<string>): JsonValue {
  if (isNamed(type)) return normalizedNamed(type, known)
  if (type.kind === 'union') return type.branches.map((branch) => normalizedJson(branch, known))
  const json = new Map<string, JsonValue>([['type', type.kind]])
  if (type.kind === 'array') json.set('items', normalizedJson(type.items, known))
  if (type.kind === 'map') json.set('values', normalizedJson(type.values, known))
  addProperties(json, type)
  return json
}

function normalizedNamed(type: NamedType, known: Set<string>): JsonValue {
  const { full } = type.name
  if (known.has(full)) return full
  known.add(full)
  const json = new Map<string, JsonValue>([
    ['name', full],
    ['type', type.kind],
  ])
  if (type.kind === 'enum') json.set('symbols', type.symbols)
  if (type.kind === 'fixed') json.set('size', new JsonNumber(String(type.size)))
  if (type.kind === 'record') {
    json.set(
      'fields',
      type.fields.map((field) => normalizedField(field, known)),
    )
  }
  if (type.doc) json.set('doc', type.doc)
  if (type.aliases.length > 0) {
    const aliases = type.aliases.map(({ namespace, short, full }) =>
      namespace === undefined && type.name.namespace !== undefined ? `.${short}` : full,
    )
    json.set('aliases', aliases.sort())
  }
  if (type.kind === 'enum' && type.default !== undefined) json.set('default', type.default)
  addProperties(json, type)
  return json
}

function normalizedField(field: RecordField, known: Set<string>): JsonValue {
  const json = new Map<string, JsonValue>([
    ['name', field.name],
    ['type', normalizedJson(field.type, known)],
    ['order', field.order],
  ])
  if (field.doc !== undefined) json.set('doc', field.doc)
  if (field.aliases.length > 0) json.set('aliases', [...field.aliases].sort())
  const byDefault = normalizedDefault(field.default, field.type)
  if (byDefault !== undefined) json.set('default', byDefault)
  addSorted(json, field.properties)
  return json
}

/** A valid logical type comes first. */
function addProperties(json: Map<string, JsonValue>, type: Exclude<AvroType, { kind: 'union' }>) {
  const logical = logicalTypeOf(type)
  if (logical !== undefined) json.set('logicalType', type.properties.get('logicalType')!)
  if (logical?.name === 'decimal') {
    json.set('precision', new JsonNumber(String(logical.precision)))
    if (logical.scale !== 0) json.set('scale', new JsonNumber(String(logical.scale)))
  }
  addSorted(json, type.properties)
}

function addSorted(json: Map<string, JsonValue>, properties: ReadonlyMap<string, JsonValue>): void {
  for (const name of [...properties.keys()].sort())
    json.set(name, sortMembers(properties.get(name)!))
}

/** Undefined: Confluent's registry loses the default of any branch of a union but the first. */
function normalizedDefault(value: JsonValue | undefined, type: AvroType): JsonValue | undefined {
  if (type.kind === 'union') {
    const first = type.branches[0]
    return first && normalizedDefault(value, first)
  }
  if (value instanceof JsonNumber) return normalizedNumber(value, type)
  if (typeof value === 'string') {
    if (type.kind === 'bytes' || type.kind === 'fixed') return latin1Text(value)
    return type.kind === 'string' || type.kind === 'enum' ? value : undefined
  }
  if (isJsonArray(value)) {
    if (type.kind !== 'array') return value.length === 0 ? value : undefined
    return value.map((each) => normalizedDefault(each, type.items) ?? null)
  }
  if (isJsonObject(value)) {
    const members = [...value.keys()].sort().map((name): [string, JsonValue] => {
      const each = value.get(name)!
      if (type.kind === 'map') return [name, normalizedDefault(each, type.values) ?? null]
      const field = type.kind === 'record' && type.fields.find((field) => field.name === name)
      return [name, field ? (normalizedDefault(each, field.type) ?? null) : sortMembers(each)]
    })
    return new Map(members)
  }
  return value
}

function normalizedNumber(value: JsonNumber, type: AvroType): JsonValue | undefined {
  // Java reads `-0` as an integer, which has no sign.
  const number = value.text === '-0' ? 0 : Number(value.text)
  if (type.kind === 'double') return new JsonNumber(javaDouble(number))
  if (type.kind === 'float') return new JsonNumber(javaDouble(Number(shortestFloat(number))))
  return value.isInteger && (type.kind === 'int' || type.kind === 'long') ? value : undefined
}
