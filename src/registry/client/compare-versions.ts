/** Decides whether two versions of a subject can read each other's records. */
import { type Difference, SchemaError } from '../../schemas/format.ts'
import { parseContent } from './parse-schema.ts'
import type { SchemaRegistry, SchemaVersion } from './schema-registry.ts'

export interface ReaderVerdict {
  /** Whether one version can read the records of the other. */
  readonly text: string
  /** Why it cannot, and what would help. */
  readonly faults: readonly string[]
}

export async function verdictsOn(
  registry: SchemaRegistry,
  older: SchemaVersion,
  newer: SchemaVersion,
): Promise<ReaderVerdict[]> {
  if (older.schemaType !== newer.schemaType) {
    const text = `version ${older.version} is ${older.schemaType}, version ${newer.version} ${newer.schemaType}`
    return [{ text, faults: [] }]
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
    return [{ text: `the schemas cannot be compared: ${error.message}`, faults: [] }]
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
