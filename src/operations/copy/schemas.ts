/**
 * Brings schemas from one registry to another. A subject keeps its versions and IDs, unless the
 * target has versions of its own for it, or uses one of the IDs for another schema.
 */

import { inParallel } from '../../base/in-parallel.ts'
import { prepareContent } from '../../registry/client/parse-schema.ts'
import { isDeclined } from '../../registry/client/registry-error.ts'
import {
  type Registration,
  RegistryError,
  type SchemaContent,
  type SchemaRegistry,
  type SchemaVersion,
} from '../../registry/client/schema-registry.ts'
import { isMissing, ranges, versionsOf } from '../../registry/client/versions.ts'
import {
  contextOf,
  contextPrefix,
  parseSubject,
  resolveSubject,
} from '../../registry/core/subject-name.ts'
import type { CompatibilityLevel } from '../../schemas/compatibility.ts'
import { DataError, type Schema, SchemaError, UnprintableError } from '../../schemas/format.ts'
import { isSameSchema } from './schema-catalog.ts'

export interface SchemasOptions {
  readonly source: SchemaRegistry
  readonly target: SchemaRegistry
  /** The names of a topic in the source and in the target. Null: all topics keep their names. */
  readonly renamed: { readonly topic: string; readonly name: string } | null
  /** Whether the target has only versions of the source for this subject of the source. */
  readonly sharesHistory: (subject: string) => boolean
  /** Gets a line for each subject with new versions. */
  readonly report: (line: string) => void
}

const idMissing = 40403
/** The second code is that of registries before 8.2. */
const incompatible = [40901, 409]

export class Schemas {
  /** Whether a schema has another ID in the target than in the source. */
  hasMovedIds = false
  readonly #options: SchemasOptions
  readonly #subjects = new Set<string>()
  /** By the context and the ID in the source. */
  readonly #byId = new Map<string, Registration>()
  /** By the subject and version in the other registry. */
  readonly #byVersion = new Map<string, { readonly subject: string; readonly version: number }>()

  constructor(options: SchemasOptions) {
    this.#options = options
  }

  /** With `withLevels`, subjects that are new in the target also get their compatibility level. */
  async bringSubjects(
    subjects: readonly string[],
    { withLevels }: { withLevels: boolean },
  ): Promise<void> {
    const { source, target } = this.#options
    const existing = new Set(withLevels ? await target.listSubjects() : subjects)
    for (const subject of subjects.filter((each) => !existing.has(each))) {
      const { compatibilityLevel: level } = await source.getSettings(subject)
      if (level === (await target.getSettings(subject)).compatibilityLevel) continue
      await target.setCompatibility(subject, level as CompatibilityLevel)
    }
    for (const subject of subjects) await this.#bringSubject(subject)
  }

  /** Brings the version's subject, or the version alone if the source has deleted it. */
  async bring(version: Omit<SchemaVersion, 'version'>): Promise<Registration> {
    if (!this.#byId.has(idKey(version))) await this.#bringSubject(version.subject)
    if (!this.#byId.has(idKey(version))) {
      const name = this.#nameHere(version.subject)
      this.#remember(version, await this.#addDeleted(name, version))
    }
    return this.#byId.get(idKey(version))!
  }

  /** Null if the source doesn't have the schema. */
  async bringGuid(guid: string): Promise<Registration | null> {
    const { source } = this.#options
    const ids = await source.listIds(guid).catch((error) => {
      if (codeOf(error) === idMissing) return []
      throw error
    })
    const found = ids.find(({ context }) => context === '.') ?? ids[0]
    if (found === undefined) return null
    const prefix = contextPrefix(found.context)
    const schema = await source.getSchema(found.id, prefix)
    return this.bring({ subject: prefix + guid, ...schema, id: found.id })
  }

  hasKeptId(version: SchemaVersion): boolean {
    return this.#byId.get(idKey(version))?.id === version.id
  }

  /**
   * Whether a consumer that finds the version in the source also finds it in the target. A consumer
   * that names no context can be given the schema of another one.
   */
  async resolvesAlike(
    version: SchemaVersion,
    targetId: number,
    { name, nameInTarget }: { name: string; nameInTarget: string },
  ): Promise<boolean> {
    const { source, target } = this.#options
    const resolves = async (registry: SchemaRegistry, id: number, subject: string) => {
      try {
        const meant = await registry.getSchema(id, contextPrefix(contextOf(version.subject)))
        return isSameSchema(await registry.getSchema(id, subject), meant)
      } catch (error) {
        if (codeOf(error) === idMissing) return null
        throw error
      }
    }
    if ((await resolves(target, targetId, nameInTarget)) !== false) return true
    return (await resolves(source, version.id, name)) === false
  }

  #remember(version: Pick<SchemaVersion, 'id' | 'subject'>, here: Registration): void {
    this.#byId.set(idKey(version), here)
    if (here.id !== version.id) this.hasMovedIds = true
  }

  async #bringSubject(subject: string): Promise<void> {
    if (this.#subjects.has(subject)) return
    this.#subjects.add(subject)
    const { source, target, report } = this.#options
    const numbers = await versionsOf(source, subject)
    const versions = await inParallel(numbers, (number) => source.getVersion(subject, number))
    if (versions.length === 0) return
    const contents: SchemaContent[] = []
    for (const version of versions) contents.push(await this.#contentHere(version))
    const name = this.#nameHere(subject)
    const before = await versionsOf(target, name)
    const keepsIds =
      (await this.#canKeepIds(subject, versions, contents)) && (await this.#startImport(name))
    try {
      for (const [index, { id, version }] of versions.entries()) {
        const content = contents[index]!
        const here = keepsIds
          ? await target.register(name, { ...content, id, version })
          : await this.#add(name, content)
        this.#remember({ id, subject }, here)
        this.#byVersion.set(`${subject} ${version}`, { subject: name, version: here.version })
      }
    } finally {
      if (keepsIds) await target.setMode(name, null)
    }
    const added = (await versionsOf(target, name)).filter((each) => !before.includes(each))
    if (added.length === 0) return
    report(`registered version${added.length === 1 ? '' : 's'} ${ranges(added)} of ${name}`)
  }

  #nameHere(subject: string): string {
    return renameSubject(subject, this.#options.renamed)
  }

  /** With references to the versions here. */
  async #contentHere(given: SchemaContent & { readonly subject: string }): Promise<SchemaContent> {
    const { schema, schemaType, metadata, ruleSet, references } = given
    const qualify = (subject: string) => resolveSubject(given.subject, subject)
    for (const used of references) await this.#bringSubject(qualify(used.subject))
    const here = references.map((used) => ({
      ...used,
      ...this.#byVersion.get(`${qualify(used.subject)} ${used.version}`),
    }))
    return { schema, schemaType, metadata, ruleSet, references: here }
  }

  /** An import skips the compatibility check, so it must not follow the target's own versions. */
  async #canKeepIds(
    subject: string,
    versions: readonly SchemaVersion[],
    contents: readonly SchemaContent[],
  ): Promise<boolean> {
    const { target, sharesHistory } = this.#options
    const name = this.#nameHere(subject)
    const existing = await versionsOf(target, name, { withDeleted: true })
    if (existing.length > 0) {
      const mode = await target.getMode(name)
      // A copy that was killed has left the mode.
      if (mode === 'IMPORT') return true
      const hasNewVersions = versions.some(({ version }) => !existing.includes(version))
      if (mode !== 'READWRITE' || !hasNewVersions || !sharesHistory(subject)) return false
    }
    const areFree = await inParallel([...versions.entries()], async ([index, { id }]) => {
      const holder = await this.#findHolder(id, name)
      return holder === null || isSameSchema(holder, contents[index]!)
    })
    return areFree.every((isFree) => isFree)
  }

  /** Returns false if the registry does not allow it. */
  async #startImport(name: string): Promise<boolean> {
    const { target } = this.#options
    const force = (await versionsOf(target, name, { withDeleted: true })).length > 0
    try {
      await target.setMode(name, 'IMPORT', { force })
      return true
    } catch (error) {
      if (!isDeclined(error)) throw error
      return false
    }
  }

  async #add(name: string, content: SchemaContent): Promise<Registration> {
    const { target } = this.#options
    try {
      return await target.register(name, content)
    } catch (error) {
      if (!incompatible.includes(codeOf(error) ?? 0)) throw error
      return target.register(await this.#prepareBeside(name), content)
    }
  }

  /** Records still refer to a version that the source has deleted, so it keeps its ID if it can. */
  async #addDeleted(name: string, original: Omit<SchemaVersion, 'version'>): Promise<Registration> {
    const { target } = this.#options
    const { id } = original
    const content = await this.#contentHere(original)
    const beside = await this.#prepareBeside(name)
    const isFree = (await this.#findHolder(id, beside)) === null
    // A copy that was killed has left the mode.
    const isImporting = isFree
      ? await this.#startImport(beside)
      : (await target.getMode(beside)) === 'IMPORT'
    if (isImporting) {
      try {
        const version =
          Math.max(0, ...(await versionsOf(target, beside, { withDeleted: true }))) + 1
        if (isFree) return await target.register(beside, { ...content, id, version })
      } finally {
        await target.setMode(beside, null)
      }
    }
    return target.register(beside, content)
  }

  /** The schema that has the ID in the context of a subject of the target. */
  async #findHolder(id: number, name: string): Promise<SchemaContent | null> {
    try {
      return await this.#options.target.getSchema(id, contextPrefix(contextOf(name)))
    } catch (error) {
      if (codeOf(error) === idMissing) return null
      throw error
    }
  }

  /** Returns the subject for schemas that are incompatible here, or deleted in the source. */
  async #prepareBeside(name: string): Promise<string> {
    const { target } = this.#options
    const beside = `${name}-copied`
    const isNew = (await versionsOf(target, beside, { withDeleted: true })).length === 0
    if (isNew) await target.setCompatibility(beside, 'NONE')
    return beside
  }
}

const idKey = ({ id, subject }: Pick<SchemaVersion, 'id' | 'subject'>): string =>
  `${contextOf(subject)} ${id}`

/** The subjects of a renamed topic follow its name. */
export function renameSubject(subject: string, renamed: SchemasOptions['renamed']): string {
  const { context, name } = parseSubject(subject)
  const suffix = ['-key', '-value'].find((part) => name === renamed?.topic + part)
  if (renamed === null || suffix === undefined) return subject
  return contextPrefix(context) + renamed.name + suffix
}

/**
 * Returns a test of whether data is valid for the schema. It parses the schema at its first use.
 */
export async function loadValidator(
  registry: SchemaRegistry,
  version: SchemaVersion,
): Promise<(data: Uint8Array) => boolean> {
  if (version.schemaType === 'JSON') return (data) => canRead(readJson, data)
  const parse = await prepareContent(registry, version).catch((error) => {
    if (error instanceof SchemaError || isMissing(error)) return null
    throw error
  })
  if (parse === null) return () => false
  let schema: Schema | undefined
  const read = (data: Uint8Array) => {
    schema ??= parse()
    return schema.codec.decode(data, 'plain')
  }
  return (data) => canRead(read, data)
}

const codeOf = (error: unknown): number | null =>
  error instanceof RegistryError ? error.errorCode : null

/** Producers can turn off the check of a JSON schema, so only the JSON counts. */
const readJson = (data: Uint8Array): unknown => JSON.parse(Buffer.from(data).toString())

function canRead(read: (data: Uint8Array) => unknown, data: Uint8Array): boolean {
  try {
    read(data)
    return true
  } catch (error) {
    if (error instanceof UnprintableError) return true
    if (error instanceof DataError || error instanceof SchemaError || error instanceof SyntaxError)
      return false
    throw error
  }
}
