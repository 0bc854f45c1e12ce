/** Compact JSON, with the bytes that Confluent's registry writes to the topic and to clients. */
import { quotedForStream } from '../../schemas/java-json.ts'

export type Json = null | boolean | number | string | readonly Json[] | JsonMembers

/** Members that are undefined are left out. A Map keeps its order, also of names like numbers. */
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
