/** The structure of the schemas that the service has written with. */
import type { Placed } from '../judge/recording.ts'

export const schemaParts = ['keySchema', 'schema'] as const
export type SchemaPart = (typeof schemaParts)[number]

/** JSON as text. */
export type Structures = { readonly [part in SchemaPart]?: string }

/** These don't change how a record is written. */
const annotations = {
  AVRO: ['doc', 'default', 'aliases'],
  JSON: ['title', 'description', '$comment', 'examples', 'default'],
}

interface Schema {
  readonly type: 'AVRO' | 'JSON' | 'PROTOBUF'
  readonly normalized: string
}

export function describeStructure({ type, normalized }: Schema): string {
  if (type === 'PROTOBUF') {
    const lines = normalized.split('\n').map((line) => line.trim())
    return JSON.stringify(lines.filter((line) => !/^(option |\/\/|$)/.test(line)).join(' '))
  }
  // In JSON Schema, a property may have the name of an annotation.
  const properties = new Set<unknown>()
  return JSON.stringify(JSON.parse(normalized), function (this: unknown, name, value) {
    if (properties.has(this)) return value
    if (name === 'properties') properties.add(value)
    return annotations[type].includes(name) ? undefined : value
  })
}

/** Returns a function that gives the structures of any of these records. */
export async function fetchStructures(
  records: readonly Placed[],
  registryUrl: string | null,
): Promise<(record: Placed) => Structures> {
  const known = new Map<number | string | undefined, string>()
  for (const { topic, exact } of registryUrl === null ? [] : records) {
    for (const part of schemaParts) {
      const id = exact?.schemaIds?.[part]
      if (id === undefined || known.has(id)) continue
      const { SchemaRegistry } = await import('../../registry/client/schema-registry.ts')
      const { fetchParsed } = await import('../../registry/client/record-schemas.ts')
      const subject = `${topic}-${part === 'schema' ? 'value' : 'key'}`
      const { parsed } = await fetchParsed(new SchemaRegistry([{ url: registryUrl! }]), id, subject)
      known.set(id, describeStructure(parsed))
    }
  }
  return ({ exact }) =>
    Object.fromEntries(
      schemaParts.flatMap((part) => {
        const structure = known.get(exact?.schemaIds?.[part])
        return structure === undefined ? [] : [[part, structure]]
      }),
    )
}
