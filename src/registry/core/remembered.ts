/**
 * Serializers cache IDs, so an ID still resolves after a rollback has removed its subject's version
 * from the topic. Only a permanent deletion makes the registry forget a schema.
 */
import type { SchemaReference } from '../../schemas/guid.ts'
import type { SchemaVersion } from './records.ts'
import {
  findById,
  findInSubject,
  findVersion,
  type RegistryState,
  type RememberedSchema,
  type StoredSchema,
} from './state.ts'
import {
  contextOf,
  contextPrefix,
  defaultContext,
  parseSubject,
  resolveSubject,
} from './subject-name.ts'

type Referrer = Pick<SchemaVersion, 'subject' | 'references'>

/**
 * Clients fetch references by subject and version, which may be gone or hold another schema by
 * now. A subject with this prefix, followed by an ID, stands for the schema with that ID.
 */
const aliasPrefix = '_rolled-back-'

export const rememberedKey = ({ id, subject }: SchemaVersion): string => `${id} ${subject}`

export function remember(state: RegistryState, schema: StoredSchema): void {
  const key = rememberedKey(schema)
  const known = state.remembered.get(key)
  const referencedIds = listReferencedIds(state, schema)
  // In a compacted topic, a schema can come before the versions that it references.
  const isKnown =
    known?.schema.guid === schema.guid &&
    referencedIds.every((id, index) => id === null || id === known.referencedIds[index])
  if (!isKnown) state.remembered.set(key, { schema, referencedIds })
}

/** Call this after a permanent deletion. Another version of the subject may have the same ID. */
export function forget(state: RegistryState, schema: StoredSchema): void {
  if (findInSubject(state, schema.id, schema.subject) !== undefined) return
  state.remembered.delete(rememberedKey(schema))
}

const findReferencedId = (
  state: RegistryState,
  of: string,
  { subject, version }: SchemaReference,
) => findVersion(state, resolveSubject(of, subject), version, { withDeleted: true })?.id ?? null

const listReferencedIds = (state: RegistryState, { subject, references }: Referrer) =>
  references.map((reference) => findReferencedId(state, subject, reference))

/** The matching schemas whose IDs aren't in their subjects any more, latest first. */
export function listRolledBack(
  state: RegistryState,
  matches: (schema: StoredSchema) => boolean,
): RememberedSchema[] {
  const found: RememberedSchema[] = []
  for (const remembered of state.remembered.values()) {
    const { schema } = remembered
    if (matches(schema) && !findInSubject(state, schema.id, schema.subject)) found.push(remembered)
  }
  return found.reverse()
}

/** Like `findById`, but also finds the schemas that were rolled back. */
export function resolveId(
  state: RegistryState,
  id: number,
  scope: string,
): StoredSchema | undefined {
  const live = findById(state, id, scope)
  if (live !== undefined) return live
  const { context, name } = parseSubject(scope)
  const all = listRolledBack(state, (schema) => schema.id === id)
  const find = (matches: (subject: string) => boolean) =>
    all.find(({ schema }) => matches(schema.subject))
  const found =
    find((subject) => subject === scope) ??
    find((subject) => context === defaultContext && parseSubject(subject).name === name) ??
    find((subject) => (context === defaultContext || name === '') && contextOf(subject) === context)
  return found && withAliases(state, found)
}

/** Replaces the subjects that would lead a client to another schema, or to none. */
function withAliases(
  state: RegistryState,
  { schema, referencedIds }: RememberedSchema,
): StoredSchema {
  const references = schema.references.map((reference, index) => {
    const id = referencedIds[index] ?? null
    if (id === null || id === findReferencedId(state, schema.subject, reference)) return reference
    return { ...reference, subject: nameAlias(reference.subject, id) }
  })
  const isTaken = state.subjects.get(schema.subject)?.has(schema.version) === true
  const subject = isTaken ? nameAlias(schema.subject, schema.id) : schema.subject
  return { ...schema, subject, references }
}

const nameAlias = (subject: string, id: number): string =>
  contextPrefix(contextOf(subject)) + aliasPrefix + id

/** Returns undefined for an ordinary subject. */
export function findByAlias(state: RegistryState, subject: string): StoredSchema | undefined {
  const { context, name } = parseSubject(subject)
  if (!name.startsWith(aliasPrefix) || state.subjects.has(subject)) return undefined
  return resolveId(state, Number(name.slice(aliasPrefix.length)), contextPrefix(context))
}

/** The ID that this schema had before a rollback, if its references still mean the same. */
export function findFormerId(
  state: RegistryState,
  given: Referrer & Pick<StoredSchema, 'schemaType' | 'guid'>,
): number | undefined {
  const context = contextOf(given.subject)
  const referencedIds = listReferencedIds(state, given).join()
  const former = listRolledBack(
    state,
    ({ guid, schemaType, subject, id }) =>
      guid === given.guid &&
      schemaType === given.schemaType &&
      contextOf(subject) === context &&
      // An import may have given the ID to another schema.
      !state.ids.get(context)?.schemas.has(id),
  )
  return former.find((remembered) => remembered.referencedIds.join() === referencedIds)?.schema.id
}
