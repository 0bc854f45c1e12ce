/** Parses schemas of a registry here, with all schemas that they refer to. */
import { type ReferencedSchema, type Schema, SchemaError } from '../../schemas/format.ts'
import { formats } from '../../schemas/formats.ts'
import { type SchemaReference, schemaGuid } from '../../schemas/guid.ts'
import { resolveSubject } from '../core/subject-name.ts'
import type { SchemaContent, SchemaRegistry } from './schema-registry.ts'

/** More than any schema needs, and few enough to follow a long chain. */
const referencedMax = 1000

/** Whether a reference may be to a soft-deleted version. */
type Lookup = { readonly withDeleted?: boolean }

/** Throws a SchemaError if the text is no schema. */
export async function parseContent(
  registry: SchemaRegistry,
  content: SchemaContent & { readonly subject: string },
  { withDeleted = false, ...options }: { readonly isNew?: boolean } & Lookup = {},
): Promise<Schema> {
  return (await prepareContent(registry, content, { withDeleted }))(options)
}

/** Fetches the references now, and returns a function that parses the schema. */
export async function prepareContent(
  registry: SchemaRegistry,
  { subject, schema, schemaType, references }: SchemaContent & { readonly subject: string },
  lookup: Lookup = {},
): Promise<(options?: { readonly isNew?: boolean }) => Schema> {
  const texts = await fetchReferences(registry, subject, references, lookup)
  return (options) => {
    const format = formats.get(schemaType)
    if (format === undefined)
      throw new SchemaError(`Schemas of type ${schemaType} are not supported`)
    return format.parse(schema, { references: texts, ...options })
  }
}

/** Registries before 8.0 don't send the guid. */
export function findGuid(content: SchemaContent & { readonly guid?: string }): string {
  const { guid, schema: canonical, references, metadata = null, ruleSet = null } = content
  return guid ?? schemaGuid({ canonical, references, metadata, ruleSet })
}

export async function fetchReferences(
  registry: SchemaRegistry,
  subject: string,
  references: readonly SchemaReference[],
  lookup: Lookup = {},
): Promise<ReferencedSchema[]> {
  const texts = new Map<string, ReferencedSchema>()
  const visited = new Set<string>()
  await collect(subject, references)
  return [...texts.values()]

  /** A schema comes after those that it needs. */
  async function collect(user: string, needed: readonly SchemaReference[]): Promise<void> {
    for (const { name, subject, version } of needed) {
      if (visited.has(name)) continue
      if (visited.size === referencedMax) {
        throw new SchemaError(`The schema references more than ${referencedMax} other schemas`)
      }
      visited.add(name)
      const found = await registry.getVersion(resolveSubject(user, subject), version, lookup)
      await collect(found.subject, found.references)
      texts.set(name, { name, text: found.schema })
    }
  }
}
