/** Finds the version of a subject that has the same schema as a request. */
import { SchemaError } from '../../schemas/format.ts'
import type { Metadata } from '../../schemas/guid.ts'
import { mergeMetadata, metadataJson, versionProperty } from './contract.ts'
import { type CanonicalSchema, canonicalize, type GivenSchema, isBlank } from './given-schema.ts'
import { compactJson } from './json-text.ts'
import { parseStored } from './parse-stored.ts'
import type { Settings } from './settings.ts'
import {
  findInSubject,
  findVersion,
  guidKey,
  type RegistryState,
  type StoredSchema,
  settingsInScope,
  versionsOf,
} from './state.ts'
import { contextOf } from './subject-name.ts'

export interface LookUpOptions {
  readonly normalize: boolean
  readonly withDeleted?: boolean
  readonly onlyLatest?: boolean
}

/** Confluent's registry includes the record's timestamp only if it had to compare the schemas. */
export interface FoundSchema {
  readonly schema: StoredSchema
  readonly isCompared: boolean
}

/** A request without metadata also finds a schema with the metadata that it would inherit. */
export function lookUp(
  state: RegistryState,
  given: GivenSchema,
  options: LookUpOptions,
): FoundSchema | undefined {
  const found = lookUpExactly(state, given, options)
  if (found !== undefined) return found
  const latest = findVersion(state, given.subject, -1)
  if (latest === undefined) return undefined
  const inherited = inheritContract(settingsInScope(state, given.subject), given, latest)
  const isChanged = inherited.metadata !== given.metadata || inherited.ruleSet !== given.ruleSet
  return isChanged ? lookUpExactly(state, { ...given, ...inherited }, options) : undefined
}

export function lookUpExactly(
  state: RegistryState,
  given: GivenSchema,
  { normalize, withDeleted = false, onlyLatest = false }: LookUpOptions,
): FoundSchema | undefined {
  if (isBlank(given)) return undefined
  const { subject } = given
  const schema = canonicalize(state, given, { isNew: false, normalize })
  const id = onlyLatest ? undefined : findId(state, subject, schema)
  const same = id === undefined ? undefined : findInSubject(state, id, subject)
  if (same !== undefined && (withDeleted || !same.deleted)) {
    return { schema: same, isCompared: false }
  }
  const versions = onlyLatest
    ? [findVersion(state, subject, -1)].flatMap((latest) => latest ?? [])
    : versionsOf(state, subject).reverse()
  const equivalent = versions.find(
    (each) => (withDeleted || !each.deleted) && isEquivalent(state, schema, each),
  )
  return equivalent && { schema: equivalent, isCompared: true }
}

/** The schema's existing ID in the subject's context. */
export const findId = (
  state: RegistryState,
  subject: string,
  { schemaType, guid }: CanonicalSchema,
): number | undefined => state.ids.get(contextOf(subject))?.byGuid.get(guidKey(schemaType, guid))

/**
 * Whether two schemas are equal, apart from inlined references and a version number in the
 * metadata.
 */
export function isEquivalent(
  state: RegistryState,
  schema: CanonicalSchema,
  stored: StoredSchema,
): boolean {
  if (schema.schemaType !== stored.schemaType) return false
  const hasSameReferences = isSame(schema.references, stored.references)
  if (hasSameReferences && schema.schema !== stored.schema) return false
  if (!hasSameReferences && schema.references.length > 0) return false
  if (!isSameMetadata(schema.metadata, stored) || !isSame(schema.ruleSet, stored.ruleSet)) {
    return false
  }
  if (hasSameReferences) return true
  try {
    return schema.parsed.formatted('resolved') === parseStored(state, stored).formatted('resolved')
  } catch (error) {
    if (error instanceof SchemaError) return false
    throw error
  }
}

const isSame = (a: unknown, b: unknown): boolean => JSON.stringify(a) === JSON.stringify(b)

function isSameMetadata(metadata: Metadata | null, stored: StoredSchema): boolean {
  const version = metadata?.properties?.[versionProperty]
  const storedVersion = stored.metadata?.properties?.[versionProperty]
  if ((version === undefined) === (storedVersion === undefined)) {
    return metadataText(metadata) === metadataText(stored.metadata)
  }
  if (version !== undefined && version !== String(stored.version)) return false
  return metadataText(withoutVersion(metadata)) === metadataText(withoutVersion(stored.metadata))
}

const metadataText = (metadata: Metadata | null): string =>
  compactJson(metadataJson(metadata) ?? null)

function withoutVersion(metadata: Metadata | null): Metadata {
  const { [versionProperty]: _, ...properties } = metadata?.properties ?? {}
  return { ...metadata, properties }
}

/** A schema's effective metadata and rules, including those inherited from the latest version. */
export function inheritContract(
  settings: Settings,
  given: GivenSchema,
  latest: StoredSchema | undefined,
): Pick<GivenSchema, 'metadata' | 'ruleSet'> {
  const own = given.metadata ?? latest?.metadata
  return {
    metadata: mergeMetadata(
      mergeMetadata(settings.defaultMetadata, own),
      settings.overrideMetadata,
    ),
    ruleSet: given.ruleSet ?? latest?.ruleSet ?? null,
  }
}
