/**
 * Checks and normalizes what a registry sends. Each function returns undefined for a response of
 * another shape. Registries differ in which fields they omit, and in which they set to null.
 */
import type { Metadata, RuleSet, SchemaReference } from '../../schemas/guid.ts'

export interface SchemaContent {
  readonly schema: string
  /** AVRO, JSON or PROTOBUF. Other registries may know more. */
  readonly schemaType: string
  readonly references: readonly SchemaReference[]
  readonly metadata?: Metadata | undefined
  readonly ruleSet?: RuleSet | undefined
}

export interface SchemaVersion extends SchemaContent {
  readonly subject: string
  readonly version: number
  readonly id: number
}

/** Older registries do not name the subject and the version. */
export interface IdentifiedSchema extends SchemaContent {
  readonly subject?: string
  readonly version?: number
}

export interface Registration {
  readonly id: number
  readonly version: number
  /** Registries before 8.0 have none. */
  readonly guid?: string
}

export interface SubjectSettings {
  readonly compatibilityLevel: string
  readonly compatibilityPolicy?: string
  readonly compatibilityGroup?: string
}

export interface Verdict {
  readonly isCompatible: boolean
  /** The reasons in the words of the registry, which are for programs. */
  readonly messages: readonly string[]
  /** Set if the registry may not have looked at the schema, because there was no version. */
  readonly isUnchecked?: true
}

export type Read<T> = (json: unknown) => T | undefined

/** Without the fields that are null. Anything but an object has no fields. */
function readFields(json: unknown): { readonly [name: string]: unknown } {
  if (typeof json !== 'object' || json === null) return {}
  return Object.fromEntries(Object.entries(json).filter(([, value]) => value !== null))
}

export const readNumber: Read<number> = (json) => (typeof json === 'number' ? json : undefined)
export const readText: Read<string> = (json) => (typeof json === 'string' ? json : undefined)
export const readAnything: Read<true> = (json) => (json === undefined ? undefined : true)

export const listOf =
  <T>(read: Read<T>): Read<T[]> =>
  (json) => {
    const items = Array.isArray(json) ? json.map(read) : [undefined]
    return items.includes(undefined) ? undefined : (items as T[])
  }

export const fieldOf =
  <T>(name: string, read: Read<T>): Read<T> =>
  (json) =>
    read(readFields(json)[name])

/** In ascending order. */
export const readVersionNumbers: Read<number[]> = (json) =>
  listOf(readNumber)(json)?.sort((a, b) => a - b)

const readReference: Read<SchemaReference> = (json) => {
  const { name, subject, version } = readFields(json)
  const isValid = typeof name === 'string' && typeof subject === 'string'
  return isValid && typeof version === 'number' ? { name, subject, version } : undefined
}

export const readSchema: Read<IdentifiedSchema> = (json) => {
  const fields = readFields(json)
  const schema = readText(fields.schema)
  const schemaType = readText(fields.schemaType || 'AVRO')
  const references = listOf(readReference)(fields.references ?? [])
  if (schema === undefined || schemaType === undefined || references === undefined) return undefined
  return { ...fields, schema, schemaType, references }
}

/** `asked` is the subject of the request, which a response may omit. */
export const versionOf =
  (asked?: string): Read<SchemaVersion> =>
  (json) => {
    const content = readSchema(json)
    const { subject = asked, version, id } = readFields(json)
    if (content === undefined || typeof subject !== 'string') return undefined
    const isValid = typeof version === 'number' && typeof id === 'number'
    return isValid ? { ...content, subject, version, id } : undefined
  }

export const readContextId: Read<{ context: string; id: number }> = (json) => {
  const { context, id } = readFields(json)
  return typeof context === 'string' && typeof id === 'number' ? { context, id } : undefined
}

export const readRegistration: Read<Partial<Registration> & { id: number }> = (json) => {
  const fields = readFields(json)
  return typeof fields.id === 'number' ? { ...fields, id: fields.id } : undefined
}

export const readVerdict: Read<Verdict> = (json) => {
  const { is_compatible: isCompatible, messages } = readFields(json)
  if (typeof isCompatible !== 'boolean') return undefined
  return { isCompatible, messages: listOf(readText)(messages) ?? [] }
}

export const readSettings: Read<SubjectSettings> = (json) => {
  const fields = readFields(json)
  const compatibilityLevel = readText(fields.compatibilityLevel ?? fields.compatibility)
  return compatibilityLevel === undefined ? undefined : { ...fields, compatibilityLevel }
}

/** The error of a registry has both fields. That of a gateway or a framework has at most a text. */
export function readError(json: unknown): { code: number | undefined; text: string | undefined } {
  const { error_code: code, message, detail, error } = readFields(json)
  return { code: readNumber(code), text: readText(message) ?? readText(detail) ?? readText(error) }
}
