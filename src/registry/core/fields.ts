/**
 * Reads JSON fields with Jackson's coercions, as Confluent's registry does: numbers and strings are
 * interchangeable. Each reader returns null for a null or missing field.
 */
import { isJsonArray, isJsonObject, JsonNumber, type JsonValue } from '../../schemas/json-value.ts'

/** A field has a value of the wrong type. The messages are Jackson's. */
export class FieldError extends Error {
  override name = 'FieldError'
}

export type ReadField<T> = (value: JsonValue | undefined) => T | null

export const integerMax = 2 ** 31 - 1

export function readText(value: JsonValue | undefined): string | null {
  if (value === null || value === undefined) return null
  if (typeof value === 'string') return value
  if (typeof value === 'boolean') return String(value)
  if (value instanceof JsonNumber) return value.text
  return rejectType('String', value)
}

export function readInteger(value: JsonValue | undefined): number | null {
  if (value === null || value === undefined) return null
  if (value instanceof JsonNumber) {
    const number = Math.trunc(Number(value.text))
    if (Math.abs(number) <= integerMax) return number
    throw new FieldError(
      `Numeric value (${value.text}) out of range of int (-2147483648 - ${integerMax})`,
    )
  }
  if (typeof value !== 'string') return rejectType('Integer', value)
  if (value.trim() === '') return null
  const number = parseInteger(value)
  if (number !== undefined) return number
  throw new FieldError(
    `Cannot deserialize value of type \`Integer\` from String "${value}": ` +
      'not a valid `java.lang.Integer` value',
  )
}

/** Java's Integer.parseInt, ignoring surrounding whitespace. */
export function parseInteger(text: string): number | undefined {
  const trimmed = text.trim()
  if (!/^[+-]?\d+$/.test(trimmed)) return undefined
  const number = Number(trimmed)
  return number >= -integerMax - 1 && number <= integerMax ? number : undefined
}

export function readBoolean(value: JsonValue | undefined): boolean | null {
  if (value === null || value === undefined || value === '') return null
  if (typeof value === 'boolean') return value
  if (value instanceof JsonNumber && value.isInteger) return Number(value.text) !== 0
  if (typeof value !== 'string') return rejectType('Boolean', value)
  if (/^(true|True|TRUE)$/.test(value)) return true
  if (/^(false|False|FALSE)$/.test(value)) return false
  throw new FieldError(
    `Cannot deserialize value of type \`Boolean\` from String "${value}": ` +
      'only "true" or "false" recognized',
  )
}

export const readList =
  <T>(read: ReadField<T>): ReadField<T[]> =>
  (value) => {
    if (value === null || value === undefined) return null
    if (!isJsonArray(value)) return rejectType('ArrayList', value)
    return value.flatMap((each) => read(each) ?? [])
  }

export const readMap =
  <T>(read: ReadField<T>): ReadField<{ readonly [name: string]: T }> =>
  (value) => {
    if (value === null || value === undefined) return null
    if (!isJsonObject(value)) return rejectType('LinkedHashMap', value)
    const entries = [...value].map(([name, each]) => [name, read(each)] as const)
    return Object.fromEntries(entries.filter((entry): entry is [string, T] => entry[1] !== null))
  }

export const readOneOf =
  (type: string, values: readonly string[]): ReadField<string> =>
  (value) => {
    const text = readText(value)
    if (text === null || values.includes(text)) return text
    throw new FieldError(
      `Cannot deserialize value of type \`${type}\` from String "${text}": ` +
        `not one of the values accepted for Enum class: [${values.join(', ')}]`,
    )
  }

/** The members of an object. Unknown members are ignored. */
export function readObject(type: string, value: JsonValue): ReadonlyMap<string, JsonValue> {
  if (isJsonObject(value)) return value
  if (typeof value !== 'string') return rejectType(type, value)
  throw new FieldError(
    `Cannot construct instance of \`${type}\` (although at least one Creator exists): ` +
      `no String-argument constructor/factory method to deserialize from String value ('${value}')`,
  )
}

function rejectType(type: string, value: JsonValue): never {
  const [kind, token] = describeToken(value)
  throw new FieldError(
    `Cannot deserialize value of type \`${type}\` from ${kind} value (token \`JsonToken.${token}\`)`,
  )
}

function describeToken(value: JsonValue): readonly [string, string] {
  if (isJsonObject(value)) return ['Object', 'START_OBJECT']
  if (isJsonArray(value)) return ['Array', 'START_ARRAY']
  if (typeof value === 'boolean') return ['Boolean', `VALUE_${String(value).toUpperCase()}`]
  if (value instanceof JsonNumber) {
    return value.isInteger
      ? ['Integer', 'VALUE_NUMBER_INT']
      : ['Floating-point', 'VALUE_NUMBER_FLOAT']
  }
  return ['String', 'VALUE_STRING']
}
