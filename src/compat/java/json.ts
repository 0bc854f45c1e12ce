/** Reads typed values from JSON files. The error messages are those of Kafka's tools. */
import { javaDouble } from '../../base/java-double.ts'
import { javaError } from '../exceptions.ts'
import type { ToolError } from '../tool-error.ts'
import { type Json, JsonFault, type JsonObject, readJackson } from './jackson.ts'

export type { JsonObject }

function mismatch(message: string): ToolError {
  return javaError('com.fasterxml.jackson.databind.JsonMappingException', message)
}

/** The value of a file that only has blanks, which Jackson accepts. */
const missing = Symbol('missing')

type NoJson = { readonly ok: false; readonly fault: string; readonly line: number }

/** The value, or Jackson's error message. */
export function tryJson(text: string): { ok: true; value: unknown } | NoJson {
  if (text === '') return { ok: false, fault: "The input string shouldn't be empty", line: 1 }
  try {
    const value = readJackson(text)
    return { ok: true, value: value === undefined ? missing : value }
  } catch (error) {
    if (error instanceof JsonFault) return { ok: false, fault: error.message, line: error.line }
    throw error
  }
}

/**
 * The exception that a tool throws for invalid JSON. Its message has neither the line nor the
 * reason, so `sentence` adds both for a person.
 */
export function notJson(exception: string, message: string, { line, fault }: NoJson): ToolError {
  return javaError(exception, message, { sentence: `line ${line}: ${fault}` })
}

export function jsonObject(value: unknown): JsonObject {
  if (typeof value === 'object' && value !== null && !Array.isArray(value)) {
    return value as JsonObject
  }
  throw mismatch(`Expected JSON object, received ${shown(value)}`)
}

export function jsonArray(value: unknown): readonly unknown[] {
  if (Array.isArray(value)) return value
  throw mismatch(`Expected JSON array, received ${shown(value)}`)
}

/**
 * Reads an array with elements of one type. Kafka's tools have a special error message for these
 * arrays.
 */
export function jsonList<T>(value: unknown, element: (each: unknown) => T): T[] {
  if (Array.isArray(value)) return value.map((each) => element(each))
  throw mismatch(`Expected \`JSON array\` value, received ${shown(value)}`)
}

export function jsonField(object: JsonObject, name: string): unknown {
  if (Object.hasOwn(object, name)) return object[name]
  throw mismatch(`No such field exists: \`${name}\``)
}

const int32 = { name: 'Integer', bits: 32 } as const
const int64 = { name: 'Long', bits: 64 } as const

export function jsonText(value: unknown): string {
  if (typeof value === 'string') return value
  throw mismatch(`Expected \`String\` value, received ${shown(value)}`)
}

export function jsonInteger(value: unknown): number {
  return Number(whole(value, int32))
}

export function jsonLong(value: unknown): bigint {
  return whole(value, int64)
}

function whole(value: unknown, { name, bits }: typeof int32 | typeof int64): bigint {
  if (typeof value === 'bigint' && BigInt.asIntN(bits, value) === value) return value
  throw mismatch(`Expected \`${name}\` value, received ${shown(value)}`)
}

/** A value as Jackson prints it. */
function shown(value: unknown): string {
  if (value === missing) return ''
  if (typeof value === 'bigint') return String(value)
  if (typeof value === 'number') {
    return Number.isFinite(value) ? javaDouble(value) : JSON.stringify(String(value))
  }
  if (Array.isArray(value)) return `[${value.map(shown).join(',')}]`
  if (typeof value !== 'object' || value === null) return JSON.stringify(value)
  const fields = Object.entries(value as { [name: string]: Json })
  return `{${fields.map(([name, each]) => `${JSON.stringify(name)}:${shown(each)}`).join(',')}}`
}
