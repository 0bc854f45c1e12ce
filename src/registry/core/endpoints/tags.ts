/** Finds the tags in a schema's text, and changes them by registering a new version. */
import { isJsonObject, type JsonValue, parseJson } from '../../../schemas/json-value.ts'
import { readMetadata, withVersion } from '../contract.ts'
import { readInteger, readList, readObject, readText } from '../fields.ts'
import type { Json } from '../json-text.ts'
import { invalidSchema } from '../refusal.ts'
import { addVersion } from '../register.ts'
import { type Call, type Result, readBody } from '../request.ts'
import { formatSchema } from '../schema-json.ts'
import type { StoredSchema } from '../state.ts'
import { findEntities, type TaggedEntity, withTags } from '../tags.ts'
import { registrationResult, requireValidSubject } from './registration.ts'
import { requireVersion } from './requested-version.ts'

/** `findTags=*` finds all. */
export function findTags({ state, query }: Call, schema: StoredSchema): Json | undefined {
  const wanted = query.getAll('findTags')
  if (wanted.length === 0 || schema.schemaType !== 'AVRO') return undefined
  const found = findEntities(parseJson(formatSchema(state, schema, 'resolved')))
    .filter(({ tags }) => tags.some((tag) => wanted.includes('*') || wanted.includes(tag)))
    .map(({ path, type, tags }) => ({
      schemaEntity: { entityPath: path, entityType: type },
      tags,
    }))
  return found.length === 0 ? undefined : found
}

export function changeTags(call: Call): Result {
  const [subjectText = '', version = ''] = call.parts
  const request = readBody(call, 'TagSchemaRequest', 'modifyTags.arg4')
  const subject = requireValidSubject(subjectText)
  const schema = requireVersion(call.state, subject, version, false)
  if (schema.schemaType !== 'AVRO') {
    throw invalidSchema(`Tags can be changed in Avro schemas only, not in ${schema.schemaType}`)
  }
  const changes = [...readChanges(request, 'tagsToAdd'), ...readChanges(request, 'tagsToRemove')]
  const found = new Set<Change>()
  const text = withTags(parseJson(schema.schema), (entity) => {
    let tags = entity.tags
    for (const change of changes.filter((each) => appliesTo(each, entity))) {
      found.add(change)
      tags =
        change.field === 'tagsToAdd'
          ? [...new Set([...tags, ...change.tags])]
          : tags.filter((tag) => !change.tags.includes(tag))
    }
    return tags
  })
  const missing = changes.find((change) => !found.has(change))
  if (missing !== undefined) {
    throw invalidSchema(`No matching path '${missing.path}' found in the schema`)
  }
  const newVersion = readInteger(request.get('newVersion')) ?? 0
  const metadata = readMetadata(request.get('metadata')) ?? schema.metadata
  const given = {
    ...schema,
    schema: text,
    id: -1,
    version: newVersion,
    metadata: withVersion(metadata, newVersion),
  }
  return registrationResult(call, addVersion(call.state, given, { normalize: false }))
}

interface Change {
  readonly field: 'tagsToAdd' | 'tagsToRemove'
  /** A leading dot matches any namespace. */
  readonly path: string
  readonly type: string
  readonly tags: readonly string[]
}

function readChanges(
  request: ReadonlyMap<string, JsonValue>,
  field: Change['field'],
): readonly Change[] {
  const read = readList((value): Change => {
    const change = readObject('SchemaTags', value ?? null)
    const entity = change.get('schemaEntity')
    const part = (name: string) => (isJsonObject(entity) ? readText(entity.get(name)) : null) ?? ''
    return {
      field,
      path: part('entityPath'),
      type: part('entityType').toLowerCase(),
      tags: readList(readText)(change.get('tags')) ?? [],
    }
  })
  return read(request.get(field)) ?? []
}

const appliesTo = ({ path, type }: Change, entity: TaggedEntity): boolean =>
  type === entity.type &&
  (path === entity.path || (path.startsWith('.') && `.${entity.path}`.endsWith(path)))
