/** Finds the files that define an Avro schema's other types. Avro names types, not files. */

import { basename, dirname, extname, join, resolve } from 'node:path'
import { joinWords } from '../../base/format.ts'
import { orNull } from '../../base/or-null.ts'
import { decodeText } from '../../base/text.ts'
import { UserError } from '../../base/user-error.ts'
import { isFile, isSameFile, listFiles, readSmallFile } from '../../host/files.ts'
import { listTypeNames, type TypeNames } from '../../schemas/avro/parse.ts'
import { type ReferencedSchema, schemaTextMax } from '../../schemas/format.ts'
import type { SchemaReference } from '../../schemas/guid.ts'
import type { LocalSchema } from './local-schema.ts'

/** A reference that the user has listed, with its own text and those of its references. */
export type ListedType = { readonly texts: readonly Pick<ReferencedSchema, 'text'>[] } & (
  | { readonly name: string; readonly local: LocalSchema }
  | { readonly registered: SchemaReference }
)

type Found = Pick<LocalSchema, 'references' | 'registered' | 'missing'>

interface AvroFile {
  readonly path: string
  readonly text: string
  readonly names: TypeNames
}

/** The most references that a schema may have, directly or not. */
const neighboursUsedMax = 1000
/** UTF-16 takes two bytes for a character. */
const fileBytesMax = 4 * schemaTextMax

/** Reads the directory only if the schema and the listed references leave a name undefined. */
export function findAvroReferences(
  path: string,
  text: string,
  listed: readonly ListedType[],
): Found {
  const names = listTypeNames(text)
  if (names === null) return { references: new Map(), registered: [], missing: [] }
  const root: AvroFile = { path: resolve(path), text, names }
  const listedNames = listed.map(({ texts }) =>
    texts.flatMap((reference) => listTypeNames(reference.text)?.defined ?? []),
  )
  const used = new Map<AvroFile, LocalSchema>()
  let neighbours: AvroFile[] | undefined
  return resolveNames(root, [])

  /** `users` are the files that led here. */
  function resolveNames(file: AvroFile, users: readonly AvroFile[]): Found {
    const references = new Map<string, LocalSchema>()
    const registered = new Set<SchemaReference>()
    const missing: string[] = []
    for (const spellings of file.names.lacking) {
      const given = listed.find((_, i) => spellings.some((name) => listedNames[i]!.includes(name)))
      if (given !== undefined) {
        if ('local' in given) references.set(given.name, given.local)
        else registered.add(given.registered)
        continue
      }
      const source = findSource(spellings, file)
      if (source === undefined) {
        missing.push(spellings[0]!)
        continue
      }
      if (users.includes(source)) {
        const circle = [...users.slice(users.indexOf(source)), file]
        throw new UserError(
          `${listNames(circle)} use each other's types, which references can't express; define those types in one file`,
        )
      }
      const local = used.get(source) ?? read(source, [...users, file])
      references.set(local.subject, local)
    }
    return { references, registered: [...registered], missing }
  }

  function read(file: AvroFile, users: readonly AvroFile[]): LocalSchema {
    if (used.size + users.length > neighboursUsedMax) {
      throw new UserError(`${path} uses the types of more than ${neighboursUsedMax} files`)
    }
    const local = {
      title: basename(file.path),
      subject: file.names.defined[0]!,
      schemaType: 'AVRO',
      schema: file.text,
      ...resolveNames(file, users),
    }
    const namesake = [...used].find(([, { subject }]) => subject === local.subject)?.[0]
    if (namesake !== undefined) throw describeClash(local.subject, [namesake, file])
    used.set(file, local)
    return local
  }

  function findSource(spellings: readonly string[], user: AvroFile): AvroFile | undefined {
    neighbours ??= [root, ...readNeighbours(root.path)]
    for (const name of spellings) {
      const sources = neighbours
        .filter((file) => file !== user && file.names.defined.includes(name))
        .filter((file, i, all) => all.findIndex(({ path }) => isSameFile(path, file.path)) === i)
      if (sources.length > 1) throw describeClash(name, sources)
      if (sources.length === 1) return sources[0]
    }
    return undefined
  }
}

/** Leaves out the files that can't be read or parsed. */
function readNeighbours(own: string): AvroFile[] {
  const directory = dirname(own)
  return listFiles(directory).flatMap((name) => {
    const path = join(directory, name)
    if (extname(name).toLowerCase() !== '.avsc' || !isFile(path) || isSameFile(path, own)) return []
    const text = tryRead(path)
    const names = text === null ? null : listTypeNames(text)
    return text === null || names === null ? [] : { path, text, names }
  })
}

function tryRead(path: string): string | null {
  const bytes = orNull(() => readSmallFile(path, fileBytesMax))
  return bytes && orNull(() => decodeText(bytes, path))
}

const listNames = (files: readonly AvroFile[]): string =>
  joinWords(files.map(({ path }) => basename(path)))

const describeClash = (name: string, files: readonly AvroFile[]): UserError =>
  new UserError(
    `${name} is defined in ${listNames(files)}. Keep one of them in that directory, or list the right one as a reference`,
  )
