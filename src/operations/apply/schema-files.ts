/** Reads the schemas that a file of topics names, and those that they refer to. */

import { join } from 'node:path'
import { UserError } from '../../base/user-error.ts'
import { resolveMessage } from '../../registry/client/encode-value.ts'
import {
  type LocalSchema,
  parseLocalSchema,
  readSchemaFile,
} from '../../registry/client/schema-file.ts'
import { type Schema, SchemaError } from '../../schemas/format.ts'
import {
  type Fault,
  type Path,
  type RecordPart,
  recordParts,
  type WantedSchema,
  type WantedTopic,
} from './topic-file.ts'

export interface FileSchema extends LocalSchema {
  /** The place in the file of topics. */
  readonly path: Path
  readonly references: ReadonlyMap<string, FileSchema>
}

export type SchemasOfTopic = { readonly [part in RecordPart]?: FileSchema }

export interface SchemaFiles {
  /** By topic. Topics without a schema are missing. */
  readonly topics: ReadonlyMap<string, SchemasOfTopic>
  readonly faults: readonly Fault[]
}

/** `folder` is that of the file of topics. */
export function readSchemaFiles(topics: readonly WantedTopic[], folder: string): SchemaFiles {
  const reader = new Reader(folder, topics)
  const faults: Fault[] = []
  const found = new Map<string, SchemasOfTopic>()
  for (const { name, schemas } of topics) {
    const ofTopic: { [part in RecordPart]?: FileSchema } = {}
    for (const part of recordParts) {
      const wanted = schemas[part]
      if (wanted === undefined) continue
      try {
        const schema = reader.wanted(wanted, `${name}-${part}`)
        resolveMessage(parseFileSchema(schema).codec, wanted.message, '"message"')
        ofTopic[part] = schema
      } catch (error) {
        if (!(error instanceof UserError || error instanceof SchemaError)) throw error
        faults.push({ path: wanted.path, message: error.message })
      }
    }
    if (Object.keys(ofTopic).length > 0) found.set(name, ofTopic)
  }
  return { topics: found, faults }
}

class Reader {
  readonly #folder: string
  /** By subject. */
  readonly #wanted = new Map<string, WantedSchema>()
  /** Null while the schema is read. */
  readonly #read = new Map<WantedSchema, FileSchema | null>()
  /** A file can be imported by several others. */
  readonly #placed = new Map<LocalSchema, FileSchema>()

  constructor(folder: string, topics: readonly WantedTopic[]) {
    this.#folder = folder
    const all: [string, WantedSchema][] = topics.flatMap(({ name, schemas }) =>
      recordParts.flatMap((part) => {
        const schema = schemas[part]
        return schema === undefined ? [] : [[`${name}-${part}`, schema]]
      }),
    )
    // The schema of a topic comes before an older version that another topic uses.
    for (let some = all; some.length > 0; ) {
      for (const [name, schema] of some) {
        const { subject = name, source } = schema
        if (source !== null && !this.#wanted.has(subject)) this.#wanted.set(subject, schema)
      }
      some = some.flatMap(([, { references }]) => [...references])
    }
  }

  wanted(wanted: WantedSchema, name: string): FileSchema {
    const known = this.#read.get(wanted)
    if (known) return known
    if (known === null) throw new SchemaError(`the schema of ${name} refers to itself`)
    this.#read.set(wanted, null)
    const schema = this.#readWanted(wanted, name)
    this.#read.set(wanted, schema)
    return schema
  }

  #readWanted(wanted: WantedSchema, name: string): FileSchema {
    const { path, source, subject = name, references } = wanted
    if (source === null) {
      const elsewhere = this.#wanted.get(subject)
      if (elsewhere === undefined) throw new SchemaError(`the file has no schema for ${subject}`)
      return this.wanted(elsewhere, subject)
    }
    const used = new Map([...references].map(([name, each]) => [name, this.wanted(each, name)]))
    if (typeof source !== 'string') {
      const { schemaType, text: schema } = source
      const title = 'the given schema'
      return {
        path,
        title,
        subject,
        schemaType,
        schema,
        references: used,
        registered: [],
        missing: [],
      }
    }
    for (const listed of used.values()) this.#placed.set(listed, listed)
    return this.#place(
      readSchemaFile(join(this.#folder, source), subject, { references: used }),
      path,
    )
  }

  /** Faults in an import are reported at the schema that imports it. */
  #place(local: LocalSchema, path: Path): FileSchema {
    const known = this.#placed.get(local)
    if (known !== undefined) return known
    const references = new Map(
      [...local.references].map(([name, used]) => [name, this.#place(used, path)]),
    )
    const placed = { ...local, path, references }
    this.#placed.set(local, placed)
    return placed
  }
}

/** Throws a SchemaError. */
export function parseFileSchema(schema: FileSchema, options: { isNew?: boolean } = {}): Schema {
  try {
    return parseLocalSchema(schema, options)
  } catch (error) {
    if (!(error instanceof SchemaError)) throw error
    throw new SchemaError(`${schema.title} is not a valid schema: ${error.message}`)
  }
}
