/** Tags that an Avro schema has in its own text, as the property `confluent:tags`. */
import { javaNumber, jsonText } from '../../schemas/java-json.ts'
import {
  isJsonArray,
  isJsonObject,
  type JsonObject,
  type JsonValue,
} from '../../schemas/json-value.ts'

export interface TaggedEntity {
  /** `geo.City` or, for a field, `geo.City.label`. */
  readonly path: string
  readonly type: 'sr_record' | 'sr_field'
  readonly tags: readonly string[]
}

const property = 'confluent:tags'

/** Each record and field of a schema, in the order of the text. */
export function findEntities(schema: JsonValue): TaggedEntity[] {
  const entities: TaggedEntity[] = []
  mapEntities(schema, (entity) => {
    entities.push(entity)
    return entity.tags
  })
  return entities
}

/** Calls `change` for each record and field, and sets the tags that it returns. */
export const withTags = (
  schema: JsonValue,
  change: (entity: TaggedEntity) => readonly string[],
): string => jsonText(mapEntities(schema, change), javaNumber)

function mapEntities(
  schema: JsonValue,
  change: (entity: TaggedEntity) => readonly string[],
): JsonValue {
  const tagged = (object: JsonObject, path: string, type: TaggedEntity['type']): JsonObject => {
    const tags = tagsOf(object)
    const changed = change({ path, type, tags })
    if (changed.length > 0) return new Map([...object, [property, changed]])
    return new Map([...object].filter(([name]) => name !== property))
  }
  const visit = (value: JsonValue, namespace: string): JsonValue => {
    if (isJsonArray(value)) return value.map((each) => visit(each, namespace))
    if (!isJsonObject(value)) return value
    const type = value.get('type')
    if (type === 'record' || type === 'error') {
      const own = textOf(value.get('namespace')) ?? namespace
      const name = textOf(value.get('name')) ?? ''
      const path = name.includes('.') || own === '' ? name : `${own}.${name}`
      const inner = path.slice(0, Math.max(path.lastIndexOf('.'), 0))
      const record = tagged(value, path, 'sr_record')
      const fields = (value.get('fields') as readonly JsonObject[]).map((field) => {
        const changed = tagged(field, `${path}.${textOf(field.get('name'))}`, 'sr_field')
        return new Map([...changed, ['type', visit(field.get('type')!, inner)]])
      })
      return new Map([...record, ['fields', fields]])
    }
    const nested = ['type', 'items', 'values'].filter((name) => value.has(name))
    return new Map([
      ...value,
      ...nested.map((name): [string, JsonValue] => [name, visit(value.get(name)!, namespace)]),
    ])
  }
  return visit(schema, '')
}

const textOf = (value: JsonValue | undefined): string | undefined =>
  typeof value === 'string' ? value : undefined

function tagsOf(object: JsonObject): string[] {
  const tags = object.get(property)
  return isJsonArray(tags) ? tags.map(String) : []
}
