/** A schema as a request has it, and what the registry makes of it. */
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
  /** 0: the next one. -1: the next one, too, and the schema keeps its number as metadata. */
  readonly version: number
  /** Below 0: the registry chooses it. */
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
  // Rules need Confluent's enterprise registry: the free one reads and drops them.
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

/** What decides whether two schemas are equal. */
export interface CanonicalSchema {
  readonly schemaType: SchemaType
  readonly references: readonly SchemaReference[]
  readonly metadata: Metadata | null
  readonly ruleSet: RuleSet | null
  readonly schema: string
  readonly guid: string
  readonly parsed: Schema
}

/** `isNew`: checks what stored schemas may have got wrong. Throws a Refusal. */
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
  const { references, texts } = refusing(
    () => resolveReferences(state, given, { isNew }),
    () => `Invalid schema of type ${schemaType}`,
  )
  return refusing(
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
      isReadable(given, message)
        ? `Invalid schema ${describeGiven(given, references)}`
        : `Invalid schema of type ${schemaType}`,
  )
}

function refusing<T>(run: () => T, describe: (message: string) => string): T {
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
 * Confluent's registry first reads a text, and then checks what it says. For JSON and Protobuf, the
 * second step has a message of its own, which shows the request.
 */
function isReadable({ schemaType, schema }: GivenSchema, message: string): boolean {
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
