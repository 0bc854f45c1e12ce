/**
 * Finds the alternatives of an `anyOf` or `oneOf` that a value can fit, without trying each. Most
 * long lists are told apart by a constant: the value itself, or a tag such as `"type": "click"`.
 */
import { isJsonArray, isJsonObject, type JsonValue } from '../../json-value.ts'
import { type CombinedNode, followed, type Node } from '../model/nodes.ts'
import { valueKey } from '../value-text.ts'

/** The name of a member, or null for the value itself. */
type Tag = string | null

interface TagIndex {
  readonly tag: Tag
  /** The positions of the alternatives that allow a tag's value, by its `valueKey`. */
  readonly byKey: ReadonlyMap<string, readonly number[]>
  /** The positions of those that don't restrict the tag. */
  readonly untagged: readonly number[]
}

/** A shorter list is tried sooner than it's looked up. */
const indexedMin = 4
/** The most parts, properties or enum values that are searched for an alternative's tags. */
const searchedMax = 256

const indexes = new WeakMap<CombinedNode, TagIndex | null>()

/** The alternatives in their order, without some that the value is certain not to fit. */
export function listCandidates(node: CombinedNode, value: JsonValue): readonly Node[] {
  const { schemas } = node
  if (schemas.length < indexedMin) return schemas
  if (!indexes.has(node)) indexes.set(node, indexTags(schemas))
  const index = indexes.get(node)
  if (!index) return schemas
  const { tag, byKey, untagged } = index
  const found = tag === null ? value : isJsonObject(value) ? value.get(tag) : undefined
  if (found === undefined || isJsonObject(found) || isJsonArray(found)) return schemas
  const positions = [...(byKey.get(valueKey(found)) ?? []), ...untagged]
  return positions.sort((a, b) => a - b).map((at) => schemas[at]!)
}

/** Chooses the tag with the most different values. Null if there is no tag. */
function indexTags(schemas: readonly Node[]): TagIndex | null {
  const tags = new Map<Tag, Map<string, number[]>>()
  for (const [at, schema] of schemas.entries()) {
    for (const [tag, keys] of findTags(schema)) {
      const byKey = tags.get(tag) ?? new Map<string, number[]>()
      tags.set(tag, byKey)
      for (const key of keys) if (!byKey.get(key)?.push(at)) byKey.set(key, [at])
    }
  }
  const [best] = [...tags].sort(([, a], [, b]) => b.size - a.size)
  if (best === undefined) return null
  const [tag, byKey] = best
  const tagged = new Set([...byKey.values()].flat())
  return { tag, byKey, untagged: [...schemas.keys()].filter((at) => !tagged.has(at)) }
}

function findTags(schema: Node): Map<Tag, readonly string[]> {
  const tags = new Map<Tag, readonly string[]>()
  const add = (tag: Tag, node: Node) => {
    for (const part of listParts(node)) {
      if (part.kind === 'const') tags.set(tag, [part.key])
      else if (part.kind === 'enum' && part.values.size <= searchedMax && !tags.has(tag))
        tags.set(tag, [...part.values.keys()])
    }
  }
  add(null, schema)
  for (const part of listParts(schema)) {
    if (part.kind !== 'object' || part.properties.size > searchedMax) continue
    for (const [name, member] of part.properties) add(name, member)
  }
  return tags
}

/** Nodes that a value must all fit if it fits this one. */
function listParts(node: Node): Set<Node> {
  const parts = new Set([followed(node)])
  // The loop also visits the parts that it adds.
  for (const part of parts) {
    if (part.kind !== 'combined' || part.criterion !== 'allOf') continue
    for (const inner of part.schemas.slice(0, searchedMax - parts.size)) parts.add(followed(inner))
  }
  return parts
}
