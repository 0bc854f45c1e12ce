/**
 * Splits records into fields, so that timestamps and random IDs can be left out of a comparison.
 */
import { elementsOf, isJson, membersOf } from '../../record-json/json-text.ts'
import type { Content } from './recording.ts'

/** Texts by path, such as `value.order.id`. The key is one field. */
export type Fields = ReadonlyMap<string, string>

export const keyField = 'key'
const fieldsMax = 256
const depthMax = 16

const cache = new WeakMap<Content, Fields>()

export function splitFields(record: Content): Fields {
  const known = cache.get(record)
  if (known !== undefined) return known
  const fields = new Map<string, string>()
  const { key, value } = record
  if (key !== null) fields.set(keyField, key)
  if (value !== null && isJsonContainer(value)) addJson(fields, 'value', value.trim(), 0)
  else if (value !== null) {
    const words = value.trim().split(/\s*[|,;\t]\s*|[\s\p{Cc}]+/u, fieldsMax)
    for (const [index, word] of words.entries()) fields.set(`value[${index}]`, word)
  }
  cache.set(record, fields)
  return fields
}

const isJsonContainer = (text: string): boolean => /^\s*[[{]/.test(text) && isJson(text)

/** Works on the text, because 64-bit IDs would lose digits as numbers. */
function addJson(fields: Map<string, string>, path: string, json: string, depth: number): void {
  if (fields.size >= fieldsMax) return
  if (json.startsWith('"')) {
    const text = JSON.parse(json) as string
    if (isJsonContainer(text)) addJson(fields, path, text.trim(), depth + 1)
    else fields.set(path, text)
  } else if (json.startsWith('{') && depth < depthMax) {
    for (const { name, text } of membersOf(json))
      addJson(fields, `${path}.${name}`, text, depth + 1)
  } else if (json.startsWith('[') && depth < depthMax) {
    for (const [index, text] of elementsOf(json).entries()) {
      addJson(fields, `${path}[${index}]`, text, depth + 1)
    }
  } else fields.set(path, json)
}

export function listPaths(records: readonly Content[]): string[] {
  const paths = new Set<string>()
  for (const record of records) for (const path of splitFields(record).keys()) paths.add(path)
  return [...paths].slice(0, fieldsMax)
}

const identities = new WeakMap<readonly string[], WeakMap<Content, string>>()

/** Equal for two records if they agree in these fields. It's cached for each array of paths. */
export function identify(record: Content, paths: readonly string[]): string {
  let known = identities.get(paths)
  if (known === undefined) {
    known = new WeakMap()
    identities.set(paths, known)
  }
  let identity = known.get(record)
  if (identity === undefined) {
    const fields = splitFields(record)
    identity = JSON.stringify(paths.map((path) => fields.get(path) ?? null))
    known.set(record, identity)
  }
  return identity
}

/** Such a number can equal an ID by coincidence, as a counter, an offset or an amount does. */
export const isSmallNumber = (text: string): boolean => /^-?\d{1,6}(\.\d+)?$/.test(text)

/** The text itself and the IDs that it may contain: `INV-1001` also yields `INV` and `1001`. */
export const listTokens = (text: string): Set<string> =>
  new Set([
    text,
    ...(text.match(/[\p{L}\p{N}_.@-]+/gu) ?? []),
    ...(text.match(/\p{L}+|\p{N}+/gu) ?? []),
  ])
