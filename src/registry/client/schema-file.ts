/** Reads a schema from a local file. */

import { extname } from 'node:path'
import { UserError } from '../../base/user-error.ts'
import { readTextFile } from '../../host/files.ts'
import type { SchemaReference } from '../../schemas/guid.ts'
import type { SchemaContent } from './schema-registry.ts'

const types: ReadonlyMap<string, string> = new Map([
  ['.avsc', 'AVRO'],
  ['.proto', 'PROTOBUF'],
  ['.json', 'JSON'],
])

export function readSchema(file: string, references: readonly string[] = []): SchemaContent {
  const schemaType = types.get(extname(file).toLowerCase())
  if (schemaType === undefined) {
    throw new UserError(
      `${file} has no ending that names its type: .avsc (Avro), .proto (Protobuf) or .json (JSON Schema)`,
    )
  }
  return {
    schema: readSchemaText(file),
    schemaType,
    references: references.map(readReference),
  }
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

function readReference(text: string): SchemaReference {
  const [, name, subject, version] = /^(.+)=(.+):(\d{1,9})$/.exec(text) ?? []
  if (name !== undefined && subject !== undefined)
    return { name, subject, version: Number(version) }
  throw new UserError(`--reference takes NAME=SUBJECT:VERSION, not "${text}"`)
}
