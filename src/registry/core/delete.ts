/** Deletes versions and subjects. A soft delete must precede a permanent one. */
import type { RegistryRecord } from './records.ts'
import { Refusal, referenceExists, subjectNotFound, versionNotFound } from './refusal.ts'
import { checkWritable } from './register.ts'
import {
  findVersion,
  hasSubjects,
  listLiveVersions,
  type RegistryState,
  type StoredSchema,
  versionKey,
  versionsOf,
} from './state.ts'

const permanentHint = 'Set permanent=true to delete permanently'
const notSoftDeleted = 'was not deleted first before being permanently deleted'

export interface Deletion {
  readonly versions: readonly number[]
  readonly records: readonly RegistryRecord[]
}

/** Throws a Refusal. */
export function deleteVersion(
  state: RegistryState,
  subject: string,
  version: number,
  isPermanent: boolean,
): Deletion {
  const schema = findVersion(state, subject, version, { withDeleted: true })
  if (schema === undefined) {
    throw hasSubjects(state, subject, { withDeleted: true })
      ? versionNotFound(version)
      : subjectNotFound(subject)
  }
  const name = `Subject '${subject}' Version ${schema.version}`
  if (schema.deleted && !isPermanent) {
    throw new Refusal(40406, `${name} was soft deleted.${permanentHint}`)
  }
  checkWritable(state, subject)
  if (findReferrers(state, schema, isPermanent).length > 0) throw referenceExists(schema)
  const versions = [schema.version]
  if (!isPermanent) {
    const { guid: _guid, timestamp: _timestamp, ...value } = schema
    const deleted = { ...value, deleted: true }
    return {
      versions,
      records: [{ kind: 'SCHEMA', subject, version: schema.version, value: deleted }],
    }
  }
  if (!schema.deleted) throw new Refusal(40407, `${name} ${notSoftDeleted}`)
  const isLast = state.subjects.get(subject)!.size === 1
  return {
    versions,
    records: [tombstone(schema), ...(isLast ? settingsTombstones(state, subject) : [])],
  }
}

/** Throws a Refusal. */
export function deleteSubject(
  state: RegistryState,
  subject: string,
  isPermanent: boolean,
): Deletion {
  if (!hasSubjects(state, subject, { withDeleted: true })) throw subjectNotFound(subject)
  if (!isPermanent && !hasSubjects(state, subject)) {
    throw new Refusal(40404, `Subject '${subject}' was soft deleted.${permanentHint}`)
  }
  checkWritable(state, subject)
  const schemas = isPermanent ? versionsOf(state, subject) : listLiveVersions(state, subject)
  for (const schema of schemas) {
    const referrers = findReferrers(state, schema, isPermanent)
    if (referrers.some((each) => each.subject !== subject)) throw referenceExists(schema)
    if (isPermanent && !schema.deleted)
      throw new Refusal(40405, `Subject '${subject}' ${notSoftDeleted}`)
  }
  const versions = schemas.map(({ version }) => version)
  const records: RegistryRecord[] = isPermanent
    ? [...schemas.toReversed().map(tombstone), ...settingsTombstones(state, subject)]
    : [{ kind: 'DELETE_SUBJECT', subject, value: versions.at(-1) ?? 0 }]
  return { versions, records }
}

export const findReferrers = (
  state: RegistryState,
  { subject, version }: StoredSchema,
  withDeleted: boolean,
): StoredSchema[] =>
  [...(state.referrers.get(versionKey(subject, version)) ?? [])].filter(
    ({ deleted }) => withDeleted || !deleted,
  )

export const tombstone = ({ subject, version }: StoredSchema): RegistryRecord => ({
  kind: 'SCHEMA',
  subject,
  version,
  value: null,
})

function settingsTombstones(state: RegistryState, subject: string): RegistryRecord[] {
  const records: RegistryRecord[] = []
  if (state.modes.has(subject)) records.push({ kind: 'MODE', subject, value: null })
  if (state.settings.has(subject)) records.push({ kind: 'CONFIG', subject, value: null })
  return records
}
