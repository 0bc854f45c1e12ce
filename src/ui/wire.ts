/**
 * Converts views to JSON and back. A bigint becomes a string of digits, because `JSON.parse` would
 * round a number above 2^53. The name of a field determines whether its value is such a string.
 */

import type { CallInput, CallName, CallValue } from './calls.ts'

/** The names of all fields in `T`, at any depth, that are bigints. */
export type ExactFields<T> = T extends readonly (infer Item)[]
  ? ExactFields<Item>
  : T extends object
    ? { [Name in keyof T]-?: bigint extends T[Name] ? Name : ExactFields<T[Name]> }[keyof T]
    : never

type Messages = CallInput<CallName> | CallValue<CallName>

/** The compiler requires each field here to exist, and each bigint of a call to be named here. */
const exactFields: Record<ExactFields<Messages>, true> = {
  records: true,
  bytes: true,
  start: true,
  end: true,
  lag: true,
  committed: true,
  offset: true,
  timestamp: true,
  by: true,
  revertedAhead: true,
}

export function toWire(view: unknown): string {
  return JSON.stringify(view, (_, value) => (typeof value === 'bigint' ? String(value) : value))
}

export const fromWire = <T>(text: string): T => revived(JSON.parse(text)) as T

/** Faster than a reviver for `JSON.parse`, which is called for each number in each list. */
function revived(value: unknown): unknown {
  if (typeof value !== 'object' || value === null) return value
  if (Array.isArray(value)) {
    if (typeof value[0] === 'object') for (const item of value) revived(item)
    return value
  }
  const fields = value as { [name: string]: unknown }
  for (const name in fields) {
    const field = fields[name]
    if (typeof field === 'object') revived(field)
    else if (typeof field === 'string' && Object.hasOwn(exactFields, name)) {
      fields[name] = BigInt(field)
    }
  }
  return value
}
