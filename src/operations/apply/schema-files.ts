/** Reads the schemas that a file of topics names, and those that they refer to. */

import { basename, dirname, join } from 'node:path'
import { UserError } from '../../base/user-error.ts'
import { fileExists } from '../../host/files.ts'
import { readSchema } from '../../registry/client/schema-file.ts'
import { type ReferencedSchema, type Schema, SchemaError } from '../../schemas/format.ts'
import { formats } from '../../schemas/formats.ts'
import { knownFile } from '../../schemas/protobuf/known/known-files.ts'
import { importsOf } from '../../schemas/protobuf/names.ts'
import { parseProtoFile } from '../../schemas/protobuf/syntax/parse-file.ts'
import {
  type Fault,
  type Path,
  type RecordPart,
  recordParts,
  type WantedSchema,
  type WantedTopic,
} from './topic-file.ts'

export interface FileSchema {
  /** The place in the file of topics. */
  readonly path: Path
  /** Names the schema in messages. */
  readonly title: string
  readonly subject: string
  readonly schemaType: string
  readonly schema: string
  /** By the names that the schema has for them. */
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
        parseFileSchema(schema)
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

interface Place {
  readonly path: Path
  /** The folder that the imports of Protobuf are relative to. */
  readonly root: string
  /** The files that need this one. */
  readonly users: readonly string[]
}

class Reader {
  readonly #folder: string
  /** By subject. */
  readonly #wanted = new Map<string, WantedSchema>()
  /** Null while the schema is read. */
  readonly #read = new Map<WantedSchema, FileSchema | null>()
  /** Files that others name by their paths. Many may need the same one. */
  readonly #used = new Map<string, FileSchema>()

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
      return { path, title: 'the given schema', subject, schemaType, schema, references: used }
    }
    const file = join(this.#folder, source)
    return this.#file(file, subject, used, { path, root: dirname(file), users: [] })
  }

  #file(
    file: string,
    subject: string,
    listed: FileSchema['references'],
    { path, root, users }: Place,
  ): FileSchema {
    const content = readSchema(file)
    const references = new Map(listed)
    for (const name of pathsIn(content)) {
      const used = join(content.schemaType === 'PROTOBUF' ? root : dirname(file), name)
      if (references.has(name) || used === file || !fileExists(used)) continue
      if (users.includes(used)) throw new SchemaError(`${used} refers to itself`)
      const known = this.#used.get(`${name} ${used}`)
      const place = { path, root, users: [...users, file] }
      const schema = known ?? this.#file(used, name, new Map(), place)
      this.#used.set(`${name} ${used}`, schema)
      references.set(name, schema)
    }
    return { path, title: basename(file), subject, ...content, references }
  }
}

/**
 * Protobuf and JSON Schema name other schemas by their paths, so these need not be listed. Empty
 * for a text that is no schema.
 */
function pathsIn({ schema, schemaType }: { schema: string; schemaType: string }): string[] {
  try {
    if (schemaType === 'PROTOBUF') {
      return importsOf(parseProtoFile(schema)).filter((path) => knownFile(path) === undefined)
    }
    const paths = new Set<string>()
    if (schemaType !== 'JSON') return []
    JSON.parse(schema, (key, value) => {
      const [path] = key === '$ref' && typeof value === 'string' ? value.split('#') : []
      if (path) paths.add(path)
    })
    return [...paths]
  } catch {
    return []
  }
}

/** Throws a SchemaError. */
export function parseFileSchema(schema: FileSchema, options: { isNew?: boolean } = {}): Schema {
  const texts = new Map<string, ReferencedSchema>()
  const collect = ({ references }: FileSchema) => {
    for (const [name, used] of references) {
      if (texts.has(name)) continue
      collect(used)
      texts.set(name, { name, text: used.schema })
    }
  }
  collect(schema)
  try {
    const references = [...texts.values()]
    return formats.get(schema.schemaType)!.parse(schema.schema, { references, ...options })
  } catch (error) {
    if (!(error instanceof SchemaError)) throw error
    const isMissing = schema.schemaType === 'AVRO' && error.message.startsWith('Undefined schema')
    const hint = isMissing ? '; list the file that defines it under "references"' : ''
    throw new SchemaError(`${schema.title} is not a valid schema: ${error.message}${hint}`)
  }
}
