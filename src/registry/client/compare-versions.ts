/** What has changed between two versions of a subject, and whether they can read each other's records. */
import { lineChanges } from '../../base/line-changes.ts'
import { type Difference, SchemaError } from '../../schemas/format.ts'
import { parseContent } from './parse-schema.ts'
import type { SchemaContent, SchemaRegistry, SchemaVersion } from './schema-registry.ts'

export interface ReaderVerdict {
  /** Whether one version can read the records of the other. */
  readonly text: string
  /** Why it cannot, and what would help. */
  readonly faults: readonly string[]
  /** Set if the versions couldn't be compared, so that no faults mean nothing. */
  readonly isUnknown?: true
}

/** As `lineChanges` writes them. Empty if the versions are identical. */
export const listChanges = (
  older: SchemaContent,
  newer: SchemaContent,
  printText: (content: SchemaContent) => string[],
): string[] => [
  ...lineChanges(printText(older), printText(newer)),
  ...lineChanges(listAttributes(older), listAttributes(newer)).filter((line) => /^[-+]/.test(line)),
]

/** What tells two versions with the same text apart. */
const listAttributes = ({ schemaType, references, metadata, ruleSet }: SchemaContent): string[] => [
  `type: ${schemaType}`,
  ...references
    .map(({ name, subject, version }) => `reference ${name}: version ${version} of ${subject}`)
    .sort(),
  ...(metadata ? [`metadata: ${JSON.stringify(metadata)}`] : []),
  ...(ruleSet ? [`rules: ${JSON.stringify(ruleSet)}`] : []),
]

export async function verdictsOn(
  registry: SchemaRegistry,
  older: SchemaVersion,
  newer: SchemaVersion,
): Promise<ReaderVerdict[]> {
  if (older.schemaType !== newer.schemaType) {
    const text = `version ${older.version} is ${older.schemaType}, version ${newer.version} ${newer.schemaType}`
    return [{ text, faults: [], isUnknown: true }]
  }
  const isLenient = (await registry.getSettings(older.subject)).compatibilityPolicy === 'LENIENT'
  try {
    const [old, young] = [await parseContent(registry, older), await parseContent(registry, newer)]
    return [
      verdict([newer, older], young.differencesFrom(old, { reader: 'new', isLenient })),
      verdict([older, newer], old.differencesFrom(young, { reader: 'old', isLenient })),
    ]
  } catch (error) {
    if (!(error instanceof SchemaError)) throw error
    return [
      { text: `the schemas cannot be compared: ${error.message}`, faults: [], isUnknown: true },
    ]
  }
}

function verdict(
  [reader, writer]: readonly [SchemaVersion, SchemaVersion],
  differences: readonly Difference[],
): ReaderVerdict {
  const faults = differences.flatMap(({ isCompatible, advice }) => (isCompatible ? [] : [advice]))
  const verb = faults.length === 0 ? 'can' : 'cannot'
  return {
    text: `version ${reader.version} ${verb} read records of version ${writer.version}`,
    faults,
  }
}
