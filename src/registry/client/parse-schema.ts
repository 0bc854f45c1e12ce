/** Parses schemas of a registry here, with all schemas that they refer to. */
import { type ReferencedSchema, type Schema, SchemaError } from '../../schemas/format.ts'
import { formats } from '../../schemas/formats.ts'
import type { SchemaReference } from '../../schemas/guid.ts'
import { subjectBeside } from '../core/subject-name.ts'
import type { SchemaContent, SchemaRegistry } from './schema-registry.ts'

/** More than any schema needs, and few enough to follow a long chain. */
const referencedMax = 1000

/** Throws a SchemaError if the text is no schema. */
export async function parseContent(
  registry: SchemaRegistry,
  { subject, schema, schemaType, references }: SchemaContent & { readonly subject: string },
  options: { readonly isNew?: boolean } = {},
): Promise<Schema> {
  const format = formats.get(schemaType)
  if (format === undefined) throw new SchemaError(`Schemas of type ${schemaType} are unknown here`)
  const texts = new Map<string, ReferencedSchema>()
  const visited = new Set<string>()
  await collect(subject, references)
  return format.parse(schema, { references: [...texts.values()], ...options })

  /** A schema comes after those that it needs. */
  async function collect(user: string, needed: readonly SchemaReference[]): Promise<void> {
    for (const { name, subject, version } of needed) {
      if (visited.has(name)) continue
      if (visited.size === referencedMax) {
        throw new SchemaError(`The schema needs more than ${referencedMax} others`)
      }
      visited.add(name)
      const found = await registry.getVersion(subjectBeside(user, subject), version)
      await collect(found.subject, found.references)
      texts.set(name, { name, text: found.schema })
    }
  }
}
