/** Reads a schema from a local file, with the files that it imports. */

import { basename, dirname, extname, join, resolve, sep } from 'node:path'
import { UserError } from '../../base/user-error.ts'
import { fileExists, readTextFile } from '../../host/files.ts'
import { type ReferencedSchema, type Schema, SchemaError } from '../../schemas/format.ts'
import { formats } from '../../schemas/formats.ts'
import type { SchemaReference } from '../../schemas/guid.ts'
import { knownFile } from '../../schemas/protobuf/known/known-files.ts'
import { importsOf } from '../../schemas/protobuf/names.ts'
import { listProtocDifferences, parseProtoFile } from '../../schemas/protobuf/syntax/parse-file.ts'
import { findAvroReferences } from './avro-neighbours.ts'
import type { LocalSchema } from './local-schema.ts'

export type { LocalSchema }

/** References that the user has listed. They take precedence over files. */
export interface Listed extends Partial<Pick<LocalSchema, 'references' | 'registered'>> {
  /** The texts behind each of `registered`. Without them, any Avro type may be among those. */
  readonly fetched?: readonly (readonly ReferencedSchema[])[]
}

const types: ReadonlyMap<string, string> = new Map([
  ['.avsc', 'AVRO'],
  ['.proto', 'PROTOBUF'],
  ['.json', 'JSON'],
])

export function readSchemaFile(
  path: string,
  subject: string,
  { references = new Map(), registered = [], fetched = [] }: Listed = {},
): LocalSchema {
  const schemaType = findType(path)
  const imported = new Map<string, LocalSchema>()
  const text = readSchemaText(path)
  const roots = schemaType === 'PROTOBUF' ? listRoots(path, text) : undefined
  const root = { ...readWithImports(path, text, []), ...findAvroTypes() }
  return { ...root, subject, references: new Map([...references, ...root.references]), registered }

  function findAvroTypes(): Partial<LocalSchema> {
    if (schemaType !== 'AVRO' || fetched.length < registered.length) return {}
    return findAvroReferences(path, text, [
      ...registered.map((reference, i) => ({ registered: reference, texts: fetched[i]! })),
      ...[...references].map(([name, local]) => ({
        name,
        local,
        texts: [local, ...listReferences(local).keys()].map(({ schema }) => ({ text: schema })),
      })),
    ])
  }

  /** `importers` are the files that led here. */
  function readWithImports(
    file: string,
    schema: string,
    importers: readonly string[],
  ): Omit<LocalSchema, 'subject'> {
    const chain = [...importers, resolve(file)]
    const names = listImports(schema, schemaType)
    const found = new Map<string, LocalSchema>()
    const missing: string[] = []
    for (const name of names) {
      if (registered.some((reference) => reference.name === name)) continue
      const listed = references.get(name)
      const used = (roots ?? [dirname(file)])
        .map((directory) => resolve(join(directory, name)))
        .find(fileExists)
      if (listed !== undefined) found.set(name, listed)
      else if (used === undefined) missing.push(name)
      else if (used !== resolve(file)) {
        if (chain.includes(used)) throw new UserError(`${used} refers to itself`)
        const key = `${name} ${used}`
        if (!imported.has(key)) {
          imported.set(key, {
            ...readWithImports(used, readSchemaText(used), chain),
            subject: name,
          })
        }
        found.set(name, imported.get(key)!)
      }
    }
    const own = registered.filter(({ name }) => names.includes(name))
    return {
      title: basename(file),
      schemaType,
      schema,
      references: found,
      registered: own,
      missing,
    }
  }
}

function findType(file: string): string {
  const extension = extname(file).toLowerCase()
  const type = types.get(extension)
  if (type !== undefined) return type
  throw new UserError(
    extension === '.avdl'
      ? `${file} is Avro IDL; convert it to .avsc files with "avro-tools idl2schemata"`
      : `${file} has no recognized extension; use .avsc (Avro), .proto (Protobuf) or .json (JSON Schema)`,
  )
}

/**
 * The directories that protoc's `--proto_path` could be: the one that the package implies (`proto`
 * for `proto/shop/order.proto` in the package `shop`), then the file's own and those above it.
 */
function listRoots(file: string, text: string): string[] {
  const own = dirname(resolve(file))
  const roots = [own]
  for (let at = own; dirname(at) !== at; at = dirname(at)) roots.push(dirname(at))
  const packagePath = tryParseProto(text)?.packageName.replaceAll('.', sep)
  const isInPackage = packagePath && own.endsWith(sep + packagePath)
  return isInPackage ? [own.slice(0, -packagePath.length), ...roots] : roots
}

/** Protobuf and JSON Schema name other schemas by their paths. Empty for an invalid text. */
function listImports(schema: string, schemaType: string): string[] {
  if (schemaType === 'PROTOBUF') {
    const file = tryParseProto(schema)
    return file === undefined ? [] : importsOf(file).filter((path) => knownFile(path) === undefined)
  }
  if (schemaType !== 'JSON') return []
  const paths = new Set<string>()
  try {
    JSON.parse(schema, (key, value) => {
      const [path] = key === '$ref' && typeof value === 'string' ? value.split('#') : []
      if (path) paths.add(path)
    })
  } catch {
    return []
  }
  return [...paths]
}

function tryParseProto(text: string) {
  try {
    return parseProtoFile(text)
  } catch (error) {
    if (error instanceof SchemaError) return undefined
    throw error
  }
}

/** The local schemas that this one needs, with their names. Each comes after its own imports. */
export function listReferences(root: LocalSchema): Map<LocalSchema, string> {
  const all = new Map<LocalSchema, string>()
  const collect = ({ references }: LocalSchema) => {
    for (const [name, used] of references) {
      if (all.has(used)) continue
      collect(used)
      all.set(used, name)
    }
  }
  collect(root)
  return all
}

/** Where protoc would read the schema, or a file that it imports, in another way. */
export function listWarnings(root: LocalSchema): string[] {
  return [...listReferences(root).keys(), root].flatMap(({ title, schemaType, schema }) =>
    schemaType === 'PROTOBUF'
      ? listProtocDifferences(schema).map((text) => `${title}:${text}`)
      : [],
  )
}

/**
 * Throws a SchemaError that names the file and the fix. `fetched` has the texts of the references
 * that are in the registry.
 */
export function parseLocalSchema(
  local: LocalSchema,
  { isNew = false, fetched = [] }: { isNew?: boolean; fetched?: readonly ReferencedSchema[] } = {},
): Schema {
  const used = listReferences(local)
  const references = [
    ...fetched,
    ...[...used].map(([{ schema }, name]) => ({ name, text: schema })),
  ]
  try {
    return formats.get(local.schemaType)!.parse(local.schema, { references, isNew })
  } catch (error) {
    if (!(error instanceof SchemaError)) throw error
    const message = error.message.replace(
      'Syntax error in :',
      () => `Syntax error in ${error.reference ?? local.title}:`,
    )
    const advice = error.advice ?? advise(local, [...used.keys()], message)
    throw new SchemaError(
      advice === undefined ? message : `${message.replace(/\.$/, '')}. ${advice}`,
    )
  }
}

function advise(
  local: LocalSchema,
  used: readonly LocalSchema[],
  message: string,
): string | undefined {
  if (
    local.schemaType === 'JSON' &&
    /unknown type: \[(record|enum|fixed|map|int|long|float|double|bytes)\]/.test(message)
  ) {
    return 'If this is an Avro schema, give the file the extension .avsc'
  }
  const importer = [local, ...used].find(({ missing }) => missing.length > 0)
  if (local.schemaType === 'AVRO' && message.startsWith('Undefined schema')) {
    const user = [...used, local].find(({ missing }) => missing.length > 0)
    return (
      user &&
      `${user.title} uses it, but no valid .avsc file in that directory defines it. Put its file there, or list it as a reference`
    )
  }
  if (local.schemaType !== 'PROTOBUF' || importer === undefined) return undefined
  return `${importer.title} imports ${importer.missing.join(', ')}, which is not in the schema's directory or any directory above it. Put it there, or list it as a reference`
}

function readSchemaText(file: string): string {
  try {
    return readTextFile(file)
  } catch (cause) {
    const { code, message } = cause as NodeJS.ErrnoException
    if (code === 'ENOENT' || code === 'ENOTDIR') throw new UserError(`there is no file ${file}`)
    if (code === 'EACCES' || code === 'EPERM') throw new UserError(`no permission to read ${file}`)
    throw new UserError(code === 'EISDIR' ? `${file} is a directory` : message, { cause })
  }
}

export function parseReference(text: string): SchemaReference {
  const [, name, subject, version] = /^(.+)=(.+):(\d{1,9})$/.exec(text) ?? []
  if (name !== undefined && subject !== undefined)
    return { name, subject, version: Number(version) }
  throw new UserError(`--reference takes NAME=SUBJECT:VERSION, not "${text}"`)
}
