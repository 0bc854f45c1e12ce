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
  if (['topic', 'partition', 'offset', 'payload'].every((name) => names.includes(name)))
    return 'kcat'
  const fields = names.map(findField)
  const isPlaced = fields.includes('partition') && fields.includes('offset')
  if ((fields.includes('key') || isPlaced) && fields.includes('value')) return 'doubtful'
  const isMisspelt = fields.every((field) => field !== undefined) && !names.includes('payload')
  return isMisspelt ? 'doubtful' : 'value'
}

/** Null unless the text is a JSON object. */
export function listMemberNames(text: string): string[] | null {
  try {
    return /^\s*\{/.test(text) ? Object.keys(JSON.parse(text)) : null
  } catch {
    return null
  }
}
