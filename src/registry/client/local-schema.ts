import type { SchemaReference } from '../../schemas/guid.ts'

/** A schema from a local file, with the local schemas that it uses. */
export interface LocalSchema {
  /** Names the schema in messages. */
  readonly title: string
  /** An import's subject is its path or its Avro type's name, as with Confluent's serializers. */
  readonly subject: string
  readonly schemaType: string
  readonly schema: string
  /** Other local schemas, by the names that this one has for them. */
  readonly references: ReadonlyMap<string, LocalSchema>
  /** References to schemas that are in the registry already. */
  readonly registered: readonly SchemaReference[]
  /** Imports that were found nowhere. They are only an error if the schema uses their types. */
  readonly missing: readonly string[]
}
