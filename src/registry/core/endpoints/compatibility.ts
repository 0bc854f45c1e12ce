/** Checks a schema's compatibility with a subject's versions, without registering it. */
import { checkCompatibility } from '../check-compatibility.ts'
import { canonicalize, isBlank, readGivenSchema } from '../given-schema.ts'
import { invalidSchema, Refusal, versionNotFound } from '../refusal.ts'
import { type Call, isSet, type Result, readBody } from '../request.ts'
import { findVersion, listLiveVersions, type StoredSchema, settingsInScope } from '../state.ts'
import { normalizeSubject } from '../subject-name.ts'
import { isNormalizing } from './registration.ts'
import { parseVersion } from './requested-version.ts'

export function compareWithVersion(call: Call): Result {
  const [subject = '', versionText = ''] = call.parts
  const version = parseVersion(versionText)
  const earlier = findVersion(call.state, normalizeSubject(subject), version)
  if (earlier === undefined && version !== -1) throw versionNotFound(version)
  return compare(
    call,
    'testCompatibilityBySubjectName.arg4',
    earlier === undefined ? [] : [earlier],
  )
}

export const compareWithSubject = (call: Call): Result =>
  compare(
    call,
    'testCompatibilityForSubject.arg3',
    listLiveVersions(call.state, normalizeSubject(call.parts[0]!)),
  )

function compare(call: Call, argument: string, earlier: readonly StoredSchema[]): Result {
  const request = readBody(call, 'RegisterSchemaRequest', argument)
  const subject = normalizeSubject(call.parts[0]!)
  const isVerbose = isSet(call, 'verbose')
  const messages = findReasons()
  return { body: { is_compatible: messages.length === 0, ...(isVerbose && { messages }) } }

  function findReasons(): readonly string[] {
    const given = readGivenSchema(subject, request)
    const settings = settingsInScope(call.state, subject)
    try {
      if (isBlank(given)) throw invalidSchema('Empty schema')
      const isNew = settings.validateNewSchemas ?? true
      const normalize = isNormalizing(call, subject)
      const schema = canonicalize(call.state, given, { isNew, normalize })
      return checkCompatibility(call.state, settings, schema, earlier)
    } catch (error) {
      if (isVerbose && error instanceof Refusal) return [error.message]
      throw error
    }
  }
}
