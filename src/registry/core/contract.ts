/** A schema's data contract: its references, metadata and rules. */
import type { Metadata, Rule, RuleSet, SchemaReference } from '../../schemas/guid.ts'
import type { JsonValue } from '../../schemas/json-value.ts'
import {
  FieldError,
  type ReadField,
  readBoolean,
  readInteger,
  readList,
  readMap,
  readObject,
  readOneOf,
  readText,
} from './fields.ts'
import type { Json } from './json-text.ts'

/** `name`, `subject` and `version` may be missing in a request. */
export interface GivenReference {
  readonly name: string | null
  readonly subject: string | null
  readonly version: number | null
}

export const readGivenReferences = readList((value): GivenReference => {
  const members = readObject('SchemaReference', value ?? null)
  return {
    name: readText(members.get('name')),
    subject: readText(members.get('subject')),
    version: readInteger(members.get('version')),
  }
})

export const isComplete = (reference: GivenReference): reference is SchemaReference =>
  reference.name !== null && reference.subject !== null && reference.version !== null

export function readReferences(value: JsonValue | undefined): SchemaReference[] {
  const references = readGivenReferences(value) ?? []
  if (!references.every(isComplete)) throw new FieldError('a reference is not complete')
  return references
}

export const referencesJson = (references: readonly SchemaReference[]): Json | undefined =>
  references.length === 0
    ? undefined
    : references.map(({ name, subject, version }) => ({ name, subject, version }))

export function readMetadata(value: JsonValue | undefined): Metadata | null {
  if (value === null || value === undefined) return null
  const members = readObject('Metadata', value)
  return {
    tags: readMap(readList(readText))(members.get('tags')),
    properties: readMap(readText)(members.get('properties')),
    sensitive: readList(readText)(members.get('sensitive')),
  }
}

export const metadataJson = (metadata: Metadata | null | undefined): Json | undefined =>
  metadata
    ? {
        tags: sortedMap(metadata.tags, (names) => sortedSet(names) ?? []),
        properties: sortedMap(metadata.properties, (text) => text),
        sensitive: sortedSet(metadata.sensitive),
      }
    : undefined

function sortedMap<T>(
  map: { readonly [name: string]: T } | null | undefined,
  toJson: (value: T) => Json,
): Json | undefined {
  const names = Object.keys(map ?? {}).sort()
  return names.length === 0 ? undefined : new Map(names.map((name) => [name, toJson(map![name]!)]))
}

const sortedSet = (texts: readonly string[] | null | undefined): string[] | undefined =>
  texts && texts.length > 0 ? [...new Set(texts)].sort() : undefined

/** If both have the same tag or property, `override` wins. */
export function mergeMetadata(
  metadata: Metadata | null | undefined,
  override: Metadata | null | undefined,
): Metadata | null {
  if (!metadata || !override) return override ?? metadata ?? null
  return {
    tags: { ...metadata.tags, ...override.tags },
    properties: { ...metadata.properties, ...override.properties },
    sensitive: [...(metadata.sensitive ?? []), ...(override.sensitive ?? [])],
  }
}

/** Set if the client requested a specific version number. */
export const versionProperty = 'confluent:version'

export const withVersion = (metadata: Metadata | null, version: number): Metadata => ({
  ...metadata,
  properties: { ...metadata?.properties, [versionProperty]: String(version) },
})

/**
 * Only requests are validated, because a newer release may have written other values to the topic.
 */
interface RuleReaders {
  readonly kind: ReadField<string>
  readonly mode: ReadField<string>
}

const inRequest: RuleReaders = {
  kind: readOneOf('RuleKind', ['CONDITION', 'TRANSFORM']),
  mode: readOneOf('RuleMode', ['UPGRADE', 'DOWNGRADE', 'UPDOWN', 'WRITE', 'READ', 'WRITEREAD']),
}

const inTopic: RuleReaders = { kind: readText, mode: readText }

function readRule(value: JsonValue | undefined, readers: RuleReaders): Rule {
  const members = readObject('Rule', value ?? null)
  const text = (name: string) => readText(members.get(name))
  return {
    name: text('name'),
    doc: text('doc'),
    kind: readers.kind(members.get('kind')),
    mode: readers.mode(members.get('mode')),
    type: text('type'),
    tags: readList(readText)(members.get('tags')),
    params: readMap(readText)(members.get('params')),
    expr: text('expr'),
    onSuccess: text('onSuccess'),
    onFailure: text('onFailure'),
    disabled: readBoolean(members.get('disabled')) ?? false,
  }
}

export const readRuleSet = (value: JsonValue | undefined) => parseRuleSet(value, inTopic)

export const readGivenRuleSet = (value: JsonValue | undefined) => parseRuleSet(value, inRequest)

function parseRuleSet(value: JsonValue | undefined, readers: RuleReaders): RuleSet | null {
  if (value === null || value === undefined) return null
  const members = readObject('RuleSet', value)
  const rules = (name: string) => readList((rule) => readRule(rule, readers))(members.get(name))
  return {
    migrationRules: rules('migrationRules'),
    domainRules: rules('domainRules'),
    encodingRules: rules('encodingRules'),
    enableAt: readText(members.get('enableAt')),
  }
}

export function ruleSetJson(ruleSet: RuleSet | null | undefined): Json | undefined {
  if (!ruleSet) return undefined
  const rules = (list: readonly Rule[] | null | undefined) =>
    list && list.length > 0 ? list.map(ruleJson) : undefined
  return {
    migrationRules: rules(ruleSet.migrationRules),
    domainRules: rules(ruleSet.domainRules),
    encodingRules: rules(ruleSet.encodingRules),
    enableAt: ruleSet.enableAt || undefined,
  }
}

const ruleJson = (rule: Rule): Json => ({
  name: rule.name || undefined,
  doc: rule.doc || undefined,
  kind: rule.kind || undefined,
  mode: rule.mode || undefined,
  type: rule.type || undefined,
  tags: sortedSet(rule.tags),
  params: sortedMap(rule.params, (text) => text),
  expr: rule.expr || undefined,
  onSuccess: rule.onSuccess || undefined,
  onFailure: rule.onFailure || undefined,
  disabled: rule.disabled ?? false,
})
