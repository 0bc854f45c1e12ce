/** Explains why a registry refuses a schema. */
import { type CompatibilityLevel, findIncompatibility } from '../../schemas/compatibility.ts'
import { type Schema, SchemaError } from '../../schemas/format.ts'
import { parseContent } from './parse-schema.ts'
import type { SchemaContent, SchemaRegistry } from './schema-registry.ts'
import { isMissing, ranges, versionsOf } from './versions.ts'

/**
 * Returns a sentence for each fault: which field breaks which version, and what would help.
 * Empty if the schema has no fault that is known here.
 */
export async function findFaults(
  registry: SchemaRegistry,
  given: SchemaContent & { readonly subject: string },
): Promise<string[]> {
  try {
    const schema = await parseContent(registry, given, { isNew: true })
    return await findBrokenVersions(registry, given.subject, schema)
  } catch (error) {
    // A schema that the file refers to is missing.
    if (isMissing(error)) return []
    if (!(error instanceof SchemaError)) throw error
    return [error.advice === undefined ? error.message : `${error.message}. ${error.advice}`]
  }
}

/** `next` are schemas that will become versions before this one. */
export async function findBrokenVersions(
  registry: SchemaRegistry,
  subject: string,
  schema: Schema,
  next: readonly Schema[] = [],
): Promise<string[]> {
  const settings = await registry.getSettings(subject)
  // The group decides with which versions the registry compares.
  if (settings.compatibilityGroup !== undefined) return []
  const level = settings.compatibilityLevel as CompatibilityLevel
  const isLenient = settings.compatibilityPolicy === 'LENIENT'
  const versions = await versionsOf(registry, subject)
  const last = versions.at(-1) ?? 0
  const all = [...versions, ...next.map((_, index) => last + 1 + index)]
  const compared = level.endsWith('_TRANSITIVE') ? all : all.slice(-1)
  const broken = new Map<string, number[]>()
  for (const version of compared) {
    const earlier =
      next[version - last - 1] ??
      (await parseContent(registry, await registry.getVersion(subject, version)))
    for (const advice of adviceOn(schema, earlier, { level, isLenient })) {
      broken.set(advice, [...(broken.get(advice) ?? []), version])
    }
  }
  return [...broken].map(([advice, versions]) => `${versionsText(versions)}: ${advice}`)
}

function adviceOn(
  schema: Schema,
  earlier: Schema,
  { level, isLenient }: { readonly level: CompatibilityLevel; readonly isLenient: boolean },
): string[] {
  if (level === 'NONE') return []
  if (schema.type !== earlier.type) {
    return [`Its type is ${earlier.type}, not ${schema.type}. Use another subject.`]
  }
  const found = findIncompatibility(level, schema, [{ schema: earlier }], { isLenient })
  return found?.differences.map(({ advice }) => advice) ?? []
}

const versionsText = (versions: readonly number[]): string =>
  `version${versions.length === 1 ? '' : 's'} ${ranges(versions)}`
