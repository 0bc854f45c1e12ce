/** Registers the schema of a request, or looks it up. */
import type { JsonValue } from '../../../schemas/json-value.ts'
import { canonicalize, type GivenSchema, readGivenSchema } from '../given-schema.ts'
import { lookUp } from '../look-up.ts'
import { invalidSubject, Refusal, schemaNotFound, subjectNotFound } from '../refusal.ts'
import { type Registration, register } from '../register.ts'
import { type Call, isSet, type Result, readBody } from '../request.ts'
import { registrationJson, versionJson, withRequestedFormat } from '../schema-json.ts'
import { hasSubjects, settingsInScope } from '../state.ts'
import { isValidSubject, normalizeSubject } from '../subject-name.ts'
import { findInAnyContext } from './requested-version.ts'

export const isNormalizing = (call: Call, subject: string): boolean =>
  isSet(call, 'normalize') || settingsInScope(call.state, subject).normalize === true

export function registerVersion(call: Call): Result {
  const request = readBody(call, 'RegisterSchemaRequest', 'register.arg5')
  const subject = requireValidSubject(call.parts[0]!)
  const given = readGivenSchema(subject, request)
  return registrationResult(call, register(call.state, given, normalizing(call, subject)))
}

const normalizing = (call: Call, subject: string) => ({ normalize: isNormalizing(call, subject) })

export function registrationResult(call: Call, { schema, stored, records }: Registration): Result {
  return { body: registrationJson(withRequestedFormat(call, schema), { stored }), records }
}

export function requireValidSubject(text: string): string {
  if (isValidSubject(text)) return normalizeSubject(text)
  throw invalidSubject(text)
}

export function lookUpVersion(call: Call): Result {
  const request = readBody(call, 'RegisterSchemaRequest', 'lookUpSchemaUnderSubject.arg5')
  const subject = normalizeSubject(call.parts[0]!)
  const withDeleted = isSet(call, 'deleted')
  const found = findGiven(call, subject, request, withDeleted)
  if (found === undefined) {
    throw hasSubjects(call.state, subject, { withDeleted })
      ? schemaNotFound()
      : subjectNotFound(subject)
  }
  const { schema, isCompared } = found
  return {
    body: versionJson(withRequestedFormat(call, schema), {
      stored: isCompared ? schema : undefined,
    }),
  }
}

function findGiven(
  call: Call,
  subject: string,
  request: ReadonlyMap<string, JsonValue>,
  withDeleted: boolean,
) {
  const options = { ...normalizing(call, subject), withDeleted }
  const given: GivenSchema = readGivenSchema(subject, request)
  return findInAnyContext(call.state, subject, (each) => {
    try {
      const found = lookUp(call.state, { ...given, subject: each }, options)
      // Avro can inline a reference, but a Protobuf file is invalid without those of its imports.
      const lacksImports =
        given.schemaType === 'PROTOBUF' &&
        given.references.length < (found?.schema.references.length ?? 0)
      if (lacksImports)
        canonicalize(call.state, { ...given, subject: each }, { ...options, isNew: true })
      return found
    } catch (error) {
      // In another context, a reference may be missing.
      if (each !== subject && error instanceof Refusal) return undefined
      throw error
    }
  })
}
