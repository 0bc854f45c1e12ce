/** Tells records from the user's own JSON. */
import { editDistance } from '../base/nearest.ts'
import { recordFields } from './record-json.ts'

/** `doubtful` is nearly a record, so it could be a mistake. */
export type ObjectKind = 'record' | 'kcat' | 'doubtful' | 'value'

/** The record field that a name equals or misspells. A plural is no misspelling. */
export function findField(name: string): string | undefined {
  if (recordFields.has(name)) return name
  if (name === 'payload') return 'value'
  const lower = name.toLowerCase()
  return [...recordFields].find(
    (field) => lower !== `${field}s` && editDistance(lower, field.toLowerCase()) <= 1,
  )
}

/** `names` are the members of a JSON object. */
export function classifyObject(names: readonly string[]): ObjectKind {
  if (names.every((name) => recordFields.has(name))) return 'record'
  if (isKcatObject(names)) return 'kcat'
  const fields = names.map(findField)
  if ((fields.includes('key') || isPlaced(names)) && fields.includes('value')) return 'doubtful'
  const isMisspelt = fields.every((field) => field !== undefined) && !names.includes('payload')
  return isMisspelt ? 'doubtful' : 'value'
}

/** Whether the members give a position in a topic, as the dumps of other tools do. */
export function isPlaced(names: readonly string[]): boolean {
  const fields = names.map(findField)
  return fields.includes('partition') && fields.includes('offset')
}

export const isKcatObject = (names: readonly string[]): boolean =>
  ['topic', 'partition', 'offset', 'payload'].every((name) => names.includes(name))

/** Null unless the text is a JSON object. */
export function parseObject(text: string): Record<string, unknown> | null {
  try {
    return /^\s*\{/.test(text) ? (JSON.parse(text) as Record<string, unknown>) : null
  } catch {
    return null
  }
}

export function listMemberNames(text: string): string[] | null {
  const object = parseObject(text)
  return object && Object.keys(object)
}
