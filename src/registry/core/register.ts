/** Assigns a schema its ID and version. */
import { checkCompatibility } from './check-compatibility.ts'
import { versionProperty, withVersion } from './contract.ts'
import { integerMax } from './fields.ts'
import { type CanonicalSchema, canonicalize, type GivenSchema, isBlank } from './given-schema.ts'
import { findId, inheritContract, isEquivalent, lookUpExactly } from './look-up.ts'
import type { RegistryRecord, SchemaVersion } from './records.ts'
import { invalidSchema, notPermitted, Refusal } from './refusal.ts'
import { findFormerId } from './remembered.ts'
import type { Settings } from './settings.ts'
import {
  findVersion,
  modeInScope,
  type RegistryState,
  type StoredSchema,
  settingsInScope,
  versionKey,
  versionsOf,
} from './state.ts'
import { contextOf, contextPrefix, defaultContext } from './subject-name.ts'

export interface Registration {
  readonly records: readonly RegistryRecord[]
  readonly schema: SchemaVersion & { readonly guid: string }
  /** The existing version's record, if Confluent's registry includes it in the response. */
  readonly stored?: StoredSchema
}

export interface RegisterOptions {
  readonly normalize: boolean
}

/** Throws a Refusal. */
export const register = (
  state: RegistryState,
  given: GivenSchema,
  options: RegisterOptions,
): Registration => findRegistered(state, given, options) ?? addVersion(state, given, options)

/** Finds an existing registration. This succeeds even if the subject is read-only. */
function findRegistered(
  state: RegistryState,
  given: GivenSchema,
  { normalize }: RegisterOptions,
): Registration | undefined {
  const { defaultMetadata, overrideMetadata, defaultRuleSet, overrideRuleSet } = settingsInScope(
    state,
    given.subject,
  )
  if (defaultMetadata || overrideMetadata || defaultRuleSet || overrideRuleSet) return undefined
  const { subject, version, id } = given
  const onlyLatest = version === -1
  const found = lookUpExactly(state, given, { normalize, onlyLatest })
  if (found === undefined) return undefined
  const { schema, isCompared } = found
  const answer = { records: [], schema, ...(isCompared && { stored: schema }) }
  if (version === 0 || onlyLatest) return id < 0 || id === schema.id ? answer : undefined
  if (id !== schema.id) return undefined
  if (version === schema.version) return answer
  const older = findVersion(state, subject, version)
  if (older?.id !== id || older.guid !== schema.guid) return undefined
  return { records: [], schema: older, stored: older }
}

export function checkWritable(state: RegistryState, subject: string): void {
  const mode = modeInScope(state, subject)
  if (mode !== 'READONLY' && mode !== 'READONLY_OVERRIDE') return
  throw notPermitted(`${describeSubject(subject)} is in read-only mode`)
}

const describeSubject = (subject: string): string =>
  `Subject ${subject || null} in context ${contextPrefix(contextOf(subject))}`

function checkMode(state: RegistryState, { subject, id }: GivenSchema): void {
  checkWritable(state, subject)
  const mode = modeInScope(state, subject)
  if (id >= 0 && mode === 'READWRITE') {
    throw notPermitted(`${describeSubject(subject)} is not in import mode`)
  }
  if (id < 0 && mode !== 'READWRITE') {
    throw notPermitted(`${describeSubject(subject)} is not in read-write mode`)
  }
}

/** Adds a version, unless one matches once inherited fields are filled in. Throws a Refusal. */
export function addVersion(
  state: RegistryState,
  request: GivenSchema,
  { normalize }: RegisterOptions,
): Registration {
  checkMode(state, request)
  const { subject } = request
  const settings = settingsInScope(state, subject)
  const versions = versionsOf(state, subject)
  const liveVersions = versions.filter(({ deleted }) => !deleted)
  const next = (versions.at(-1)?.version ?? 0) + 1
  const isImport = modeInScope(state, subject) !== 'READWRITE'
  const given = isImport ? request : fillDefaults(settings, request, liveVersions.at(-1), next)
  if (isBlank(given)) throw invalidSchema('Empty schema')
  const schema = canonicalize(state, given, { isNew: given.id < 0, normalize })
  const { parsed: _parsed, ...content } = schema
  const id = given.id < 0 ? findId(state, subject, schema) : given.id
  const existing = liveVersions.findLast(
    (each) => (id === undefined || id === each.id) && isEquivalent(state, schema, each),
  )
  if (given.version === 0 && existing !== undefined) {
    return { records: [], schema: { ...existing, ...content } }
  }
  const reasons = isImport ? [] : checkCompatibility(state, settings, schema, liveVersions)
  if (reasons.length > 0) throw incompatible(subject, reasons)
  const version = given.version > 0 ? given.version : next
  if (version !== next && !isImport) {
    throw invalidSchema('Version is not one more than previous version')
  }
  if (version > integerMax) throw notPermitted(`${describeSubject(subject)} has no versions left`)
  if (id !== undefined) checkId(state, subject, id, schema)
  const added = {
    ...content,
    subject,
    version,
    deleted: false,
    id: id ?? findFormerId(state, { ...content, subject }) ?? nextId(state, subject),
  }
  return {
    records: [
      ...contextRecords(state, subject),
      ...tombstones(state, versions, added),
      { kind: 'SCHEMA', subject, version, value: added },
    ],
    schema: added,
  }
}

const incompatible = (subject: string, reasons: readonly string[]) =>
  new Refusal(
    40901,
    'Schema being registered is incompatible with an earlier schema for subject ' +
      `"${subject}", details: [${reasons.join(', ')}]`,
  )

/** Fills in what the request omits from the latest version. */
function fillDefaults(
  settings: Settings,
  given: GivenSchema,
  latest: StoredSchema | undefined,
  next: number,
): GivenSchema {
  const { metadata, ruleSet } = inheritContract(settings, given, latest)
  const text =
    isBlank(given) && latest !== undefined
      ? { schema: latest.schema, schemaType: latest.schemaType, references: latest.references }
      : {}
  const hasVersion = given.version !== 0 || metadata?.properties?.[versionProperty] !== undefined
  return {
    ...given,
    ...text,
    metadata: hasVersion ? withVersion(metadata, next) : metadata,
    ruleSet,
  }
}

/** Clients cache IDs, so an ID is never reused for another schema. */
function nextId(state: RegistryState, subject: string): number {
  const id = (state.ids.get(contextOf(subject))?.highest ?? 0) + 1
  if (id <= integerMax) return id
  throw notPermitted(`${describeSubject(subject)} cannot get an id: the highest one is in use`)
}

function checkId(state: RegistryState, subject: string, id: number, schema: CanonicalSchema): void {
  const context = contextPrefix(contextOf(subject))
  const [other] = state.ids.get(contextOf(subject))?.schemas.get(id)?.values() ?? []
  if (!other || (other.schemaType === schema.schemaType && other.guid === schema.guid)) return
  throw notPermitted(`Overwrite new schema with id ${id} in context ${context} is not permitted.`)
}

function contextRecords(state: RegistryState, subject: string): RegistryRecord[] {
  const context = contextOf(subject)
  if (context === defaultContext || state.contexts.has(context)) return []
  return [{ kind: 'CONTEXT', context, value: true }]
}

/** Removes soft-deleted versions with the same ID, unless another schema references them. */
const tombstones = (
  state: RegistryState,
  versions: readonly StoredSchema[],
  added: SchemaVersion,
): RegistryRecord[] =>
  versions
    .filter(({ deleted, id, version }) => deleted && id === added.id && version < added.version)
    .filter(({ subject, version }) => !state.referrers.has(versionKey(subject, version)))
    .map(({ subject, version }) => ({ kind: 'SCHEMA', subject, version, value: null }))
