/** The `/schemas` endpoints: listing, and lookups by ID or GUID. */
import { formats } from '../../../schemas/formats.ts'
import { schemaNotFound } from '../refusal.ts'
import { listRolledBack, resolveId } from '../remembered.ts'
import { type Call, isSet, paginate, parsePathInteger, type Result } from '../request.ts'
import { guidJson, idJson, versionJson, withRequestedFormat } from '../schema-json.ts'
import {
  guidKey,
  listContextNames,
  type RegistryState,
  type StoredSchema,
  schemasWithId,
  versionsOf,
} from '../state.ts'
import {
  contextOf,
  contextPrefix,
  defaultContext,
  normalizeSubject,
  resolveSubject,
} from '../subject-name.ts'
import { matchPrefix } from './subjects.ts'
import { findTags } from './tags.ts'
import { formatReferences } from './versions.ts'

export const listTypes = (): Result => ({ body: [...formats.keys()] })

const listedMax = 1000

export function listSchemas(call: Call): Result {
  const { state, query } = call
  const isWanted = matchPrefix(query.get('subjectPrefix') ?? '')
  const aliases = isSet(call, 'aliases') ? aliasesOf(state, isWanted) : new Map<string, string[]>()
  const wanted = [...state.subjects.keys()].filter(isWanted)
  const subjects = [...new Set([...wanted, ...aliases.keys()])].sort()
  const withDeleted = isSet(call, 'deleted')
  const ruleType = query.get('ruleType')
  const schemas = subjects.flatMap((subject) => {
    const versions = versionsOf(state, subject).filter(({ deleted }) => withDeleted || !deleted)
    return isSet(call, 'latestOnly') ? versions.slice(-1) : versions
  })
  const listed = ruleType ? schemas.filter((schema) => hasRule(schema, ruleType)) : schemas
  return {
    body: paginate(call, listed, listedMax).map((schema) => ({
      ...versionJson(schema, { stored: schema }),
      aliases: aliases.get(schema.subject),
    })),
  }
}

const hasRule = ({ ruleSet }: StoredSchema, ruleType: string): boolean =>
  [ruleSet?.migrationRules, ruleSet?.domainRules, ruleSet?.encodingRules].some((rules) =>
    rules?.some(({ type }) => type === ruleType),
  )

/** The matching aliases, by the subject that they point to. */
function aliasesOf(
  state: RegistryState,
  isWanted: (subject: string) => boolean,
): Map<string, string[]> {
  const aliases = new Map<string, string[]>()
  for (const [subject, { alias }] of state.settings) {
    if (!alias || !isWanted(subject)) continue
    const target = resolveSubject(subject, alias)
    aliases.set(target, [...(aliases.get(target) ?? []), subject])
  }
  return aliases
}

function requestedSchema({ state, parts, query }: Call): StoredSchema {
  const id = parsePathInteger(parts[0]!)
  const found = resolveId(state, id, normalizeSubject(query.get('subject') ?? ''))
  if (found === undefined) throw schemaNotFound(id)
  return found
}

export function getById(call: Call): Result {
  const schema = requestedSchema(call)
  const maxId = isSet(call, 'fetchMaxId')
    ? call.state.ids.get(contextOf(schema.subject))?.highest
    : undefined
  const answered = {
    ...withRequestedFormat(call, schema),
    references: formatReferences(call, schema),
  }
  return { body: idJson(answered, { tags: findTags(call, schema), maxId, stored: schema }) }
}

export const getTextById = (call: Call): Result => ({
  text: withRequestedFormat(call, requestedSchema(call)).schema,
})

function versionsWithId(call: Call): StoredSchema[] {
  const id = parsePathInteger(call.parts[0]!)
  const found = resolveId(call.state, id, normalizeSubject(call.query.get('subject') ?? ''))
  if (found === undefined) throw schemaNotFound()
  const schemas = schemasWithId(call.state, contextOf(found.subject), id)
  return paginate(
    call,
    schemas.filter(({ deleted }) => isSet(call, 'deleted') || !deleted),
  )
}

export const listSubjectsWithId = (call: Call): Result => ({
  body: versionsWithId(call).map(({ subject }) => subject),
})

export const listVersionsWithId = (call: Call): Result => ({
  body: versionsWithId(call).map(({ subject, version }) => ({ subject, version })),
})

export function getByGuid(call: Call): Result {
  const guid = call.parts[0]!
  const [first] = idsWithGuid(call.state, guid)
  const schema = first && resolveId(call.state, first.id, contextPrefix(first.context))
  if (schema === undefined) throw schemaNotFound(guid)
  return { body: guidJson(withRequestedFormat(call, schema), { stored: schema }) }
}

export const listIdsWithGuid = ({ state, parts }: Call): Result => ({
  body: idsWithGuid(state, parts[0]!).map(({ context, id }) => ({ context, id })),
})

function idsWithGuid(state: RegistryState, guid: string): { context: string; id: number }[] {
  const live = [defaultContext, ...listContextNames(state)].flatMap((context) =>
    [...formats.values()].flatMap(({ type }) => {
      const id = state.ids.get(context)?.byGuid.get(guidKey(type, guid.toLowerCase()))
      return id === undefined ? [] : [{ context, id }]
    }),
  )
  if (live.length > 0) return live
  return listRolledBack(state, (schema) => schema.guid === guid.toLowerCase())
    .slice(0, 1)
    .map(({ schema }) => ({ context: contextOf(schema.subject), id: schema.id }))
}
