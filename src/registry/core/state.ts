/** The state that the `_schemas` records add up to. Only `apply` changes it. */
import { javaHashMapOrder } from '../../protocol/java-hash-map.ts'
import { javaHashCode } from '../../protocol/names.ts'
import type { SchemaType } from '../../schemas/format.ts'
import type { Mode, SchemaVersion } from './records.ts'
import type { Settings } from './settings.ts'
import {
  contextOf,
  contextPrefix,
  defaultContext,
  globalContext,
  isWithin,
  parseSubject,
} from './subject-name.ts'

export interface StoredSchema extends SchemaVersion {
  readonly guid: string
  /** The time of the record, in milliseconds. */
  readonly timestamp: number
}

/** A schema whose ID clients may have cached. See `remembered.ts`. */
export interface RememberedSchema {
  readonly schema: StoredSchema
  /** The ID that each of its references stood for, or null if that isn't known. */
  readonly referencedIds: readonly (number | null)[]
}

/** Each context has its own ids. */
export interface ContextIds {
  /** By ID, then by subject. */
  readonly schemas: Map<number, Map<string, StoredSchema>>
  /** By `guidKey`. */
  readonly byGuid: Map<string, number>
  highest: number
}

export interface RegistryState {
  /** The versions of a subject, by number. */
  readonly subjects: Map<string, Map<number, StoredSchema>>
  readonly ids: Map<string, ContextIds>
  /** The contexts that have a CONTEXT record. The default context never has one. */
  readonly contexts: Set<string>
  /** The schemas that refer to a version, by `versionKey`. */
  readonly referrers: Map<string, Set<StoredSchema>>
  /** By subject or context. The default context's key is the empty string. */
  readonly settings: Map<string, Settings>
  readonly modes: Map<string, Mode>
  /** By `rememberedKey`. It includes the schemas that are still in the topic. */
  readonly remembered: Map<string, RememberedSchema>
}

/**
 * `highestIds` preserves IDs whose records are gone, after a rollback or the compaction of a
 * deleted schema. Clients may have cached these IDs, so no other schema gets them.
 */
export const emptyState = (
  highestIds: HighestIds = new Map(),
  remembered: Iterable<[string, RememberedSchema]> = [],
): RegistryState => {
  const ids = [...highestIds].map(([context, id]) => [context, newContextIds(id)] as const)
  return {
    subjects: new Map(),
    ids: new Map(ids),
    contexts: new Set(),
    referrers: new Map(),
    settings: new Map(),
    modes: new Map(),
    remembered: new Map(remembered),
  }
}

/** By context. */
export type HighestIds = ReadonlyMap<string, number>

export const highestIdsOf = ({ ids }: RegistryState): HighestIds =>
  new Map([...ids].map(([context, { highest }]) => [context, highest]))

export const newContextIds = (highest = 0): ContextIds => ({
  schemas: new Map(),
  byGuid: new Map(),
  highest,
})

/** The same text can be a valid schema of two types. */
export const guidKey = (schemaType: SchemaType, guid: string): string => `${schemaType} ${guid}`

export const versionKey = (subject: string, version: number): string => `${version} ${subject}`

/** Oldest first, including soft-deleted versions. */
export const versionsOf = (state: RegistryState, subject: string): StoredSchema[] =>
  [...(state.subjects.get(subject)?.values() ?? [])].sort((a, b) => a.version - b.version)

export const listLiveVersions = (state: RegistryState, subject: string): StoredSchema[] =>
  versionsOf(state, subject).filter(({ deleted }) => !deleted)

/** Version -1 means the latest one that isn't deleted. */
export function findVersion(
  state: RegistryState,
  subject: string,
  version: number,
  { withDeleted = false } = {},
): StoredSchema | undefined {
  if (version === -1) return listLiveVersions(state, subject).at(-1)
  const found = state.subjects.get(subject)?.get(version)
  return found?.deleted && !withDeleted ? undefined : found
}

/** `scope` is a subject, a context, or empty for all contexts. */
export function subjectsWithin(state: RegistryState, scope: string): string[] {
  if (state.subjects.has(scope)) return [scope]
  if (parseSubject(scope).name !== '') return []
  return [...state.subjects.keys()].filter((subject) => isWithin(subject, scope)).sort()
}

export const hasSubjects = (
  state: RegistryState,
  scope: string,
  { withDeleted = false } = {},
): boolean =>
  subjectsWithin(state, scope).some(
    (subject) => withDeleted || hasLiveVersion(state.subjects.get(subject)!),
  )

function hasLiveVersion(versions: ReadonlyMap<number, StoredSchema>): boolean {
  for (const { deleted } of versions.values()) if (!deleted) return true
  return false
}

/** In Java's HashMap order, to match Confluent's responses. */
export function schemasWithId(
  state: RegistryState,
  context: string,
  id: number,
): readonly StoredSchema[] {
  const schemas = [...(state.ids.get(context)?.schemas.get(id)?.values() ?? [])]
  return javaHashMapOrder(schemas, { hash: ({ subject }) => javaHashCode(subject) })
}

export const findInSubject = (
  state: RegistryState,
  id: number,
  subject: string,
): StoredSchema | undefined => state.ids.get(contextOf(subject))?.schemas.get(id)?.get(subject)

/**
 * `scope` is a subject that uses the ID, or its context. An unqualified subject is also searched
 * for in the other contexts.
 */
export function findById(
  state: RegistryState,
  id: number,
  scope: string,
): StoredSchema | undefined {
  const { context, name } = parseSubject(scope)
  const ofSubject = findInSubject(state, id, scope)
  if (ofSubject !== undefined || (name !== '' && context !== defaultContext)) return ofSubject
  for (const other of name === '' ? [] : listContextNames(state)) {
    const found = findInSubject(state, id, contextPrefix(other) + name)
    if (found !== undefined) return found
  }
  return schemasWithId(state, context, id)[0]
}

/** Without the default context. */
export const listContextNames = (state: RegistryState): string[] => [...state.contexts].sort()

/** Falls back from the subject to its context, then to the global context. */
function inScope<T>(values: ReadonlyMap<string, T>, subject: string): T | undefined {
  return (
    values.get(subject) ??
    values.get(contextPrefix(contextOf(subject))) ??
    values.get(contextPrefix(globalContext))
  )
}

export const modeInScope = (state: RegistryState, subject: string): Mode =>
  inScope(state.modes, subject) ?? 'READWRITE'

export const settingsInScope = (state: RegistryState, subject: string): Settings =>
  withLevel(inScope(state.settings, subject) ?? {})

export const withLevel = (settings: Settings): Settings => ({
  ...settings,
  compatibilityLevel: settings.compatibilityLevel ?? 'BACKWARD',
})
