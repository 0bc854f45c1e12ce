/** Reads the schema in a request, and converts it to its canonical form. */
import { type Schema, SchemaError, type SchemaType, schemaTextMax } from '../../schemas/format.ts'
import { formats } from '../../schemas/formats.ts'
import {
  type Metadata,
  type RuleSet,
  type SchemaReference,
  schemaGuid,
} from '../../schemas/guid.ts'
import { JsonError, type JsonValue, parseJson } from '../../schemas/json-value.ts'
import {
  type GivenReference,
  metadataJson,
  readGivenReferences,
  readGivenRuleSet,
  readMetadata,
} from './contract.ts'
import { readInteger, readText } from './fields.ts'
import { compactJson } from './json-text.ts'
import { referenceText, resolveReferences } from './references.ts'
import { invalidSchema, schemaTooLarge } from './refusal.ts'
import type { RegistryState } from './state.ts'

export interface GivenSchema {
  readonly subject: string
  /** 0 and -1 both mean the next version. With -1, the number is also stored as metadata. */
  readonly version: number
  /** Negative if the registry assigns the ID. */
  readonly id: number
  readonly schemaType: string
  readonly references: readonly GivenReference[]
  readonly metadata: Metadata | null
  readonly ruleSet: RuleSet | null
  readonly schema: string
}

export function readGivenSchema(
  subject: string,
  request: ReadonlyMap<string, JsonValue>,
): GivenSchema {
  // Rules require Confluent's enterprise registry. The community edition validates and drops them.
  readGivenRuleSet(request.get('ruleSet'))
  return {
    subject,
    version: readInteger(request.get('version')) ?? 0,
    id: readInteger(request.get('id')) ?? -1,
    schemaType: readText(request.get('schemaType')) ?? 'AVRO',
    references: readGivenReferences(request.get('references')) ?? [],
    metadata: readMetadata(request.get('metadata')),
    ruleSet: null,
    schema: readText(request.get('schema')) ?? '',
  }
}

export const isBlank = ({ schema }: GivenSchema): boolean => schema.trim() === ''

/** The parts that determine whether two schemas are equal. */
export interface CanonicalSchema {
  readonly schemaType: SchemaType
  readonly references: readonly SchemaReference[]
  readonly metadata: Metadata | null
  readonly ruleSet: RuleSet | null
  readonly schema: string
  readonly guid: string
  readonly parsed: Schema
}

/** `isNew` enables validations that stored schemas may predate. Throws a Refusal. */
export function canonicalize(
  state: RegistryState,
  given: GivenSchema,
  { isNew, normalize }: { readonly isNew: boolean; readonly normalize: boolean },
): CanonicalSchema {
  const { schemaType, metadata, ruleSet } = given
  const format = formats.get(schemaType)
  if (format === undefined) throw invalidSchema(`Invalid schema type ${schemaType}`)
  if (given.schema.length > schemaTextMax) {
    throw schemaTooLarge(`it has more than ${schemaTextMax} characters`)
  }
  const { references, texts } = rejectIfInvalid(
    () => resolveReferences(state, given, { isNew }),
    () => `Invalid schema of type ${schemaType}`,
  )
  return rejectIfInvalid(
    () => {
      const parsed = format.parse(given.schema, { references: texts, isNew })
      const content = {
        references: normalize ? sortedReferences(references) : references,
        metadata,
        ruleSet,
      }
      const schema = normalize ? parsed.normalized : parsed.canonical
      const guid = schemaGuid({ ...content, canonical: schema })
      return { ...content, schemaType: format.type, schema, guid, parsed }
    },
    (message) =>
      hasValidSyntax(given, message)
        ? `Invalid schema ${describeGiven(given, references)}`
        : `Invalid schema of type ${schemaType}`,
  )
}

function rejectIfInvalid<T>(run: () => T, describe: (message: string) => string): T {
  try {
    return run()
  } catch (error) {
    if (!(error instanceof SchemaError)) throw error
    throw invalidSchema(`${describe(error.message)}, details: ${error.message}`)
  }
}

const sortedReferences = (references: readonly SchemaReference[]): SchemaReference[] => {
  const unique = new Map(references.map((each) => [referenceText(each), each]))
  return [...unique.values()].sort((a, b) =>
    a.subject === b.subject ? a.version - b.version : a.subject < b.subject ? -1 : 1,
  )
}

/**
 * Confluent's registry parses a schema, then validates it. For JSON Schema and Protobuf, a
 * validation error has a different message, which includes the request.
 */
function hasValidSyntax({ schemaType, schema }: GivenSchema, message: string): boolean {
  if (schemaType === 'PROTOBUF') return !message.startsWith('Could not parse')
  if (schemaType !== 'JSON') return false
  try {
    parseJson(schema)
    return true
  } catch (error) {
    if (error instanceof JsonError) return false
    throw error
  }
}

const shownTextMax = 10 * 1024

function describeGiven(given: GivenSchema, references: readonly SchemaReference[]): string {
  const { subject, version, id, schemaType, metadata, schema } = given
  const fields = {
    subject,
    version,
    id,
    guid: schemaGuid({ canonical: schema, references, metadata }),
    schemaType,
    references: `[${references.map(referenceText).join(', ')}]`,
    metadata: metadata && compactJson(metadataJson(metadata) ?? null),
    ruleSet: null,
    schema: schema.length > shownTextMax ? `${schema.slice(0, shownTextMax)}…` : schema,
    schemaTags: null,
    ts: null,
    deleted: null,
  }
  const texts = Object.entries(fields).map(([name, value]) => `${name}=${value}`)
  return `{${texts.join(',')}}`
}
