/** The endpoints that read and delete a subject's versions. */
import { deleteVersion, findReferrers } from '../delete.ts'
import { subjectNotFound } from '../refusal.ts'
import { findByAlias } from '../remembered.ts'
import { type Call, isSet, paginate, type Result } from '../request.ts'
import { versionJson, withRequestedFormat } from '../schema-json.ts'
import { hasSubjects, type StoredSchema, versionsOf } from '../state.ts'
import { contextOf, normalizeSubject, resolveSubject } from '../subject-name.ts'
import { parseVersion, requireVersion } from './requested-version.ts'
import { findTags } from './tags.ts'

function requestedVersion(call: Call): StoredSchema {
  const [subject = '', version = ''] = call.parts
  const normalized = normalizeSubject(subject)
  const aliased = findByAlias(call.state, normalized)
  return aliased ?? requireVersion(call.state, normalized, version, isSet(call, 'deleted'))
}

export function getVersion(call: Call): Result {
  const schema = requestedVersion(call)
  const answered = {
    ...withRequestedFormat(call, schema),
    references: formatReferences(call, schema),
  }
  return { body: versionJson(answered, { tags: findTags(call, schema), stored: schema }) }
}

/** `referenceFormat=qualified` adds the context to the subjects. */
export function formatReferences({ query }: Call, { subject, references }: StoredSchema) {
  if (query.get('referenceFormat') !== 'qualified') return references
  return references.map((each) => ({ ...each, subject: resolveSubject(subject, each.subject) }))
}

export const getVersionText = (call: Call): Result => ({
  text: withRequestedFormat(call, requestedVersion(call)).schema,
})

export function listReferrers(call: Call): Result {
  const [subject = '', version = ''] = call.parts
  const schema = requireVersion(call.state, normalizeSubject(subject), version, true)
  const referrers = findReferrers(call.state, schema, isSet(call, 'deleted')).map((each) => ({
    context: contextOf(each.subject),
    id: each.id,
  }))
  referrers.sort((a, b) => (a.context === b.context ? a.id - b.id : a.context < b.context ? -1 : 1))
  const unique = new Map(referrers.map((each) => [`${each.id} ${each.context}`, each.id]))
  return { body: paginate(call, [...unique.values()], 1000) }
}

export function listVersions(call: Call): Result {
  const subject = normalizeSubject(call.parts[0]!)
  const onlyDeleted = isSet(call, 'deletedOnly')
  const withDeleted = isSet(call, 'deleted')
  if (!hasSubjects(call.state, subject, { withDeleted: onlyDeleted || withDeleted })) {
    throw subjectNotFound(subject)
  }
  const versions = versionsOf(call.state, subject)
  if (isSet(call, 'deletedAsNegative')) {
    const numbers = versions.map(({ version, deleted }) => (deleted ? -version : version))
    return { body: paginate(call, numbers) }
  }
  const listed = versions.filter(({ deleted }) => (onlyDeleted ? deleted : withDeleted || !deleted))
  return {
    body: paginate(
      call,
      listed.map(({ version }) => version),
    ),
  }
}

export function removeVersion(call: Call): Result {
  const [subject = '', version = ''] = call.parts
  const { versions, records } = deleteVersion(
    call.state,
    normalizeSubject(subject),
    parseVersion(version),
    isSet(call, 'permanent'),
  )
  return { body: versions[0]!, records }
}
