/** Why a JSON value is not of a type: in Java's words for scripts, and in plain ones for people. */
import type { JsonForm } from '../format.ts'
import { jsonText } from '../java-json.ts'
import { isJsonArray, isJsonObject, JsonNumber, type JsonValue } from '../json-value.ts'
import { describeReadable, readableType } from './readable.ts'
import { type AvroType, isNamed } from './types.ts'

/** Undefined: the value is missing. */
export function describeMisfit(
  type: AvroType,
  value: JsonValue | undefined,
  form: JsonForm | 'default',
): string {
  if (form === 'standard') return `Expected ${javaExpected(type)}. Got ${javaToken(value)}`
  return `expected ${plainName(type)}, got ${value === undefined ? 'nothing' : excerpt(value)}`
}

function javaExpected({ kind }: AvroType): string {
  if (kind === 'enum') return 'fixed'
  if (kind === 'union') return 'start-union'
  return kind === 'record' || kind === 'array' || kind === 'map' ? `${kind}-start` : kind
}

function javaToken(value: JsonValue | undefined): string {
  if (value === undefined) return 'END_OBJECT'
  if (value instanceof JsonNumber)
    return value.isInteger ? 'VALUE_NUMBER_INT' : 'VALUE_NUMBER_FLOAT'
  if (isJsonArray(value)) return 'START_ARRAY'
  if (isJsonObject(value)) return 'START_OBJECT'
  return typeof value === 'string' ? 'VALUE_STRING' : `VALUE_${String(value).toUpperCase()}`
}

function plainName(type: AvroType): string {
  if (type.kind === 'union') return type.branches.map(plainName).join(' or ')
  const readable = readableType(type)
  if (readable !== undefined) return describeReadable(readable)
  if (type.kind === 'enum')
    return `a symbol of the enum ${type.name.short} (${listSymbols(type.symbols)})`
  if (isNamed(type)) return `the ${type.kind} ${type.name.short}`
  if (type.kind === 'null' || type.kind === 'bytes') return type.kind
  return `${/^[aeiou]/.test(type.kind) ? 'an' : 'a'} ${type.kind}`
}

const symbolsShown = 10

const listSymbols = (symbols: readonly string[]): string =>
  symbols.slice(0, symbolsShown).join(', ') + (symbols.length > symbolsShown ? ', …' : '')

const excerptMax = 60

function excerpt(value: JsonValue): string {
  const text = jsonText(value, ({ text }) => text)
  return text.length > excerptMax ? `${text.slice(0, excerptMax)}…` : text
}
