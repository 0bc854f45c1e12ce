/** Compact JSON, byte for byte as Confluent's registry writes it to the topic and to clients. */
import { quotedForStream } from '../../schemas/java-json.ts'

export type Json = null | boolean | number | string | readonly Json[] | JsonMembers

/** Undefined members are omitted. Use a Map to keep the order of numeric keys. */
export type JsonMembers =
  | ReadonlyMap<string, Json | undefined>
  | { readonly [name: string]: Json | undefined }

export function compactJson(value: Json): string {
  if (typeof value === 'string') return quotedForStream(value)
  if (typeof value !== 'object' || value === null) return String(value)
  if (Array.isArray(value)) return `[${value.map(compactJson).join(',')}]`
  const entries: Iterable<[string, Json | undefined]> =
    value instanceof Map ? value : Object.entries(value)
  const members: string[] = []
  for (const [name, each] of entries) {
    if (each !== undefined) members.push(`${quotedForStream(name)}:${compactJson(each)}`)
  }
  return `{${members.join(',')}}`
}
