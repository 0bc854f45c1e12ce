/** Applies a `_schemas` record to the state, both live and on replay. */

import { getOrCreate } from '../../base/get-or-create.ts'
import { schemaGuid } from '../../schemas/guid.ts'
import type { RegistryRecord, SchemaVersion } from './records.ts'
import { forget, remember } from './remembered.ts'
import {
  type ContextIds,
  guidKey,
  newContextIds,
  type RegistryState,
  type StoredSchema,
  subjectsWithin,
  versionKey,
  versionsOf,
} from './state.ts'
import { contextOf, resolveSubject } from './subject-name.ts'

/** Returns the reason if the record is ignored. */
export function apply(
  state: RegistryState,
  record: RegistryRecord,
  timestamp: number,
): string | undefined {
  switch (record.kind) {
    case 'SCHEMA':
      if (record.value !== null) return putSchema(state, record.value, timestamp)
      deletePermanently(state, state.subjects.get(record.subject)?.get(record.version))
      return
    case 'DELETE_SUBJECT':
      for (const schema of versionsOf(state, record.subject)) {
        if (schema.version > (record.value ?? 0) || schema.deleted) continue
        removeSchema(state, schema)
        addSchema(state, { ...schema, deleted: true })
      }
      return
    case 'CLEAR_SUBJECT':
      if (record.value === null) return
      for (const subject of subjectsWithin(state, record.subject)) {
        for (const schema of versionsOf(state, subject)) {
          if (schema.deleted) deletePermanently(state, schema)
        }
      }
      return
    case 'CONFIG':
      return put(state.settings, record.subject, record.value)
    case 'MODE':
      return put(state.modes, record.subject, record.value)
    case 'CONTEXT':
      if (record.value === null) state.contexts.delete(record.context)
      else state.contexts.add(record.context)
      return
    case 'NOOP':
      return
  }
}

function put<T>(map: Map<string, T>, key: string, value: T | null): undefined {
  if (value === null) map.delete(key)
  else map.set(key, value)
}

function putSchema(
  state: RegistryState,
  value: SchemaVersion,
  timestamp: number,
): string | undefined {
  const [other] = getContextIds(state, value.subject).schemas.get(value.id)?.values() ?? []
  if (other !== undefined && other.schema !== value.schema) {
    return (
      `version ${value.version} of ${value.subject} has the id ${value.id}, ` +
      `which belongs to another schema of ${other.subject}`
    )
  }
  removeSchema(state, state.subjects.get(value.subject)?.get(value.version))
  const schema = { ...value, guid: schemaGuid({ ...value, canonical: value.schema }), timestamp }
  addSchema(state, schema)
  remember(state, schema)
  return undefined
}

function deletePermanently(state: RegistryState, schema: StoredSchema | undefined): void {
  if (schema === undefined) return
  removeSchema(state, schema)
  forget(state, schema)
}

export function addSchema(state: RegistryState, schema: StoredSchema): void {
  const { subject, version, id } = schema
  getOrCreate(state.subjects, subject, () => new Map()).set(version, schema)
  const ids = getContextIds(state, subject)
  getOrCreate(ids.schemas, id, () => new Map<string, StoredSchema>()).set(subject, schema)
  ids.byGuid.set(guidKey(schema.schemaType, schema.guid), id)
  ids.highest = Math.max(ids.highest, id, 1)
  for (const key of listReferencedVersions(schema)) {
    getOrCreate(state.referrers, key, () => new Set()).add(schema)
  }
}

function removeSchema(state: RegistryState, schema: StoredSchema | undefined): void {
  if (schema === undefined) return
  const { subject, version, id } = schema
  const versions = state.subjects.get(subject)!
  versions.delete(version)
  if (versions.size === 0) state.subjects.delete(subject)
  const ids = getContextIds(state, subject)
  const schemas = ids.schemas.get(id)!
  if (schemas.get(subject) === schema) {
    const other = [...versions.values()].findLast((each) => each.id === id)
    if (other === undefined) schemas.delete(subject)
    else schemas.set(subject, other)
  }
  if (schemas.size === 0) {
    ids.schemas.delete(id)
    const key = guidKey(schema.schemaType, schema.guid)
    if (ids.byGuid.get(key) === id) ids.byGuid.delete(key)
  }
  for (const key of listReferencedVersions(schema)) {
    const referrers = state.referrers.get(key)!
    referrers.delete(schema)
    if (referrers.size === 0) state.referrers.delete(key)
  }
}

const getContextIds = (state: RegistryState, subject: string): ContextIds =>
  getOrCreate(state.ids, contextOf(subject), newContextIds)

const listReferencedVersions = ({ subject, references }: StoredSchema): Set<string> =>
  new Set(references.map((each) => versionKey(resolveSubject(subject, each.subject), each.version)))
