/** The endpoints that list and delete subjects and contexts. */
import { deleteSubject } from '../delete.ts'
import { Refusal, schemaNotFound, subjectNotFound } from '../refusal.ts'
import { type Call, isSet, paginate, type Result } from '../request.ts'
import { versionJson, withRequestedFormat } from '../schema-json.ts'
import { hasSubjects, listContextNames, versionsOf } from '../state.ts'
import {
  anyContext,
  contextOf,
  defaultContext,
  normalizeSubject,
  parseSubject,
} from '../subject-name.ts'

/** Matches subjects by prefix. A leading `:*:` matches any context. */
export function matchPrefix(prefix: string): (subject: string) => boolean {
  const isAny = prefix.startsWith(anyContext)
  const wanted = parseSubject(isAny ? prefix.slice(anyContext.length) : prefix)
  const isPartOfContext = prefix.startsWith(':.') && !prefix.includes(':', 2)
  return (subject) => {
    const { context, name } = parseSubject(subject)
    if (isPartOfContext) return context.startsWith(wanted.context)
    return (isAny || context === wanted.context) && name.startsWith(wanted.name)
  }
}

export function listSubjects(call: Call): Result {
  const { state, query } = call
  const isWanted = matchPrefix(query.get('subjectPrefix') ?? anyContext)
  const subjects = [...state.subjects.keys()].filter(isWanted).sort()
  const isLive = (subject: string) => hasSubjects(state, subject)
  const listed = isSet(call, 'deletedOnly')
    ? subjects.filter((subject) => !isLive(subject))
    : isSet(call, 'deleted')
      ? subjects
      : subjects.filter(isLive)
  return { body: paginate(call, listed) }
}

export function removeSubject(call: Call): Result {
  const subject = normalizeSubject(call.parts[0]!)
  const { versions, records } = deleteSubject(call.state, subject, isSet(call, 'permanent'))
  return { body: versions, records }
}

/** The latest version that has all of the given properties. */
export function findByMetadata(call: Call): Result {
  const { state, query } = call
  const subject = normalizeSubject(call.parts[0]!)
  const withDeleted = isSet(call, 'deleted')
  const values = query.getAll('value')
  const wanted = query
    .getAll('key')
    .slice(0, values.length)
    .map((key, index) => [key, values[index]] as const)
  const schema = versionsOf(state, subject).findLast(
    ({ deleted, metadata }) =>
      (withDeleted || !deleted) &&
      metadata !== null &&
      wanted.every(([key, value]) => metadata.properties?.[key] === value),
  )
  if (schema === undefined) {
    throw hasSubjects(state, subject, { withDeleted }) ? schemaNotFound() : subjectNotFound(subject)
  }
  return { body: versionJson(withRequestedFormat(call, schema), { stored: schema }) }
}

export function listContexts(call: Call): Result {
  const prefix = call.query.get('contextPrefix') ?? ''
  const contexts = [defaultContext, ...listContextNames(call.state)]
  return {
    body: paginate(
      call,
      contexts.filter((context) => context.startsWith(prefix)),
    ),
  }
}

export function removeContext(call: Call): Result {
  const context = normalizeSubject(call.parts[0]!)
  if (hasSubjects(call.state, context, { withDeleted: true })) {
    throw new Refusal(42211, `The specified context '${context}' is not empty.`)
  }
  return {
    status: 204,
    records: [{ kind: 'CONTEXT', context: contextOf(context), value: null }],
  }
}
