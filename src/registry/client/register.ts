/** Registers and checks schemas, and explains why a registry rejects one. */

import { type Schema, SchemaError } from '../../schemas/format.ts'
import { findBrokenVersions, findFaults } from './find-faults.ts'
import { fetchReferences } from './parse-schema.ts'
import { type LocalSchema, listReferences, parseLocalSchema } from './schema-file.ts'
import {
  type Registration,
  type RegistrationOptions,
  RegistryError,
  type SchemaContent,
  type SchemaRegistry,
  schemaMissing,
} from './schema-registry.ts'
import { isMissing } from './versions.ts'

/** Returns the faults of a schema that the registry refuses. */
export async function registerContent(
  registry: SchemaRegistry,
  subject: string,
  content: SchemaContent,
  options: RegistrationOptions = {},
): Promise<Registration | { readonly faults: string[] }> {
  try {
    return await registry.register(subject, content, options)
  } catch (error) {
    if (!(error instanceof RegistryError && isAboutSchema(error))) throw error
    const faults = await findFaults(registry, { ...content, subject })
    if (faults.length === 0) throw error
    return { faults }
  }
}

/** Registries before 8.2 have the code 409 for an incompatible schema. */
const isAboutSchema = ({ errorCode }: RegistryError): boolean =>
  errorCode !== null && [409, 40901, 42201].includes(errorCode)

/** Why the registry would refuse the schema. Empty if it would take it. */
export async function checkContent(
  registry: SchemaRegistry,
  subject: string,
  content: SchemaContent,
): Promise<readonly string[]> {
  const { isCompatible, isUnchecked, messages } = await registry.checkCompatibility(
    subject,
    content,
  )
  if (isCompatible && !isUnchecked) return []
  const faults = await findFaults(registry, { ...content, subject })
  return faults.length === 0 ? messages : faults
}

/** Throws a SchemaError that names the file and the fix. */
export async function parseFile(registry: SchemaRegistry, file: LocalSchema): Promise<Schema> {
  const fetched = await fetchReferences(registry, file.subject, file.registered)
  return parseLocalSchema(file, { isNew: true, fetched })
}

/** Registers a file after its imports. A foreseeable fault leaves the registry unchanged. */
export async function registerFile(
  registry: SchemaRegistry,
  file: LocalSchema,
): Promise<Registration | { readonly faults: readonly string[] }> {
  if (file.references.size > 0) {
    const faults = await checkFile(registry, file, { acceptsRegistered: true })
    if (faults.length > 0) return { faults }
  }
  const versions = new Map<LocalSchema, number>()
  for (const used of listReferences(file).keys()) {
    const registered = await registerContent(registry, used.subject, toContent(used, versions)!)
    if ('faults' in registered) return { faults: blameImport(used, registered.faults) }
    versions.set(used, registered.version)
  }
  const registered = await registerContent(registry, file.subject, toContent(file, versions)!)
  if (!('faults' in registered)) return registered
  return { faults: (await findParseFaults(registry, file)) ?? registered.faults }
}

/**
 * Why the registry would refuse a file or one of its imports. `acceptsRegistered` passes an earlier
 * version of the subject, as registering does, even if it isn't compatible with the later ones.
 */
export async function checkFile(
  registry: SchemaRegistry,
  file: LocalSchema,
  { acceptsRegistered = false } = {},
): Promise<readonly string[]> {
  const parseFaults = await findParseFaults(registry, file)
  // The registry decides about a single file: it may know syntax that is unknown here.
  if (parseFaults !== undefined && file.references.size > 0) return parseFaults
  const versions = new Map<LocalSchema, number>()
  for (const local of [...listReferences(file).keys(), file]) {
    const content = toContent(local, versions)
    const mayExist = content !== null && (local !== file || acceptsRegistered)
    const version = mayExist ? await findVersion(registry, local.subject, content) : undefined
    if (version !== undefined) {
      versions.set(local, version)
      continue
    }
    const faults =
      content === null
        ? await findBrokenVersions(registry, local.subject, await parseFile(registry, local))
        : await checkContent(registry, local.subject, content)
    if (faults.length > 0)
      return local === file ? (parseFaults ?? faults) : blameImport(local, faults)
  }
  return []
}

/** Whether the file and its imports are versions of their subjects already. */
export async function isRegistered(registry: SchemaRegistry, file: LocalSchema): Promise<boolean> {
  const versions = new Map<LocalSchema, number>()
  for (const local of [...listReferences(file).keys(), file]) {
    const version = await findVersion(registry, local.subject, toContent(local, versions)!)
    if (version === undefined) return false
    versions.set(local, version)
  }
  return true
}

async function findParseFaults(
  registry: SchemaRegistry,
  file: LocalSchema,
): Promise<string[] | undefined> {
  try {
    await parseFile(registry, file)
    return undefined
  } catch (error) {
    if (isMissing(error)) return undefined
    if (!(error instanceof SchemaError)) throw error
    return [error.message]
  }
}

/** The version of the subject that has this schema. */
async function findVersion(
  registry: SchemaRegistry,
  subject: string,
  content: SchemaContent,
): Promise<number | undefined> {
  try {
    return (await registry.lookUp(subject, content)).version
  } catch (error) {
    const isNew =
      error instanceof RegistryError && (error.errorCode === schemaMissing || isAboutSchema(error))
    if (isNew || isMissing(error)) return undefined
    throw error
  }
}

/** Null if one of its imports has no version yet. */
function toContent(
  { schema, schemaType, references, registered }: LocalSchema,
  versions: ReadonlyMap<LocalSchema, number>,
): SchemaContent | null {
  if ([...references.values()].some((used) => !versions.has(used))) return null
  const own = [...references].map(([name, used]) => ({
    name,
    subject: used.subject,
    version: versions.get(used)!,
  }))
  return { schema, schemaType, references: [...registered, ...own] }
}

/** An import's subject is only its relative path, which an unrelated file may have too. */
function blameImport({ subject, schemaType }: LocalSchema, faults: readonly string[]): string[] {
  const blamed = faults.map((fault) => `its import ${subject}: ${fault}`)
  const other = schemaType === 'AVRO' ? 'type' : 'file'
  return [
    ...blamed,
    `the subject ${subject} may belong to another ${other} of that name. If so, register this import under a new subject, and pass "--reference ${subject}=SUBJECT:1" to "jackdaw schemas register"`,
  ]
}
