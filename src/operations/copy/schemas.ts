/**
 * Brings schemas from one registry to another. A subject that is new there keeps its versions and
 * ids. If one of the ids belongs to another schema there, the schemas of the subject get new ids.
 */

import { inParallel } from '../../base/in-parallel.ts'
import { parseContent } from '../../registry/client/parse-schema.ts'
import {
  type Registration,
  RegistryError,
  type SchemaContent,
  type SchemaRegistry,
  type SchemaVersion,
} from '../../registry/client/schema-registry.ts'
import { isMissing, ranges, versionsOf } from '../../registry/client/versions.ts'
import type { CompatibilityLevel } from '../../schemas/compatibility.ts'
import { DataError, SchemaError, UnprintableError } from '../../schemas/format.ts'

export interface SchemasOptions {
  readonly source: SchemaRegistry
  readonly target: SchemaRegistry
  /** The names of a topic in the source and in the target. Null: all topics keep their names. */
  readonly renamed: { readonly topic: string; readonly name: string } | null
  /** Gets a line for each subject with new versions. */
  readonly report: (line: string) => void
}

export interface BroughtSchema {
  readonly here: Registration
  /** Whether a value belongs to the schema, and does not only begin like one. */
  fits(data: Uint8Array): boolean
}

const idMissing = 40403
/** The second code is that of registries before 8.2. */
const incompatible = [40901, 409]

export class Schemas {
  readonly #options: SchemasOptions
  readonly #subjects = new Set<string>()
  /** By the id in the other registry. */
  readonly #byId = new Map<number, Registration>()
  /** By the subject and version in the other registry. */
  readonly #byVersion = new Map<string, { readonly subject: string; readonly version: number }>()

  constructor(options: SchemasOptions) {
    this.#options = options
  }

  /** Brings the schemas that serializers usually use for the topic. */
  async bringTopic(topic: string): Promise<void> {
    for (const part of ['key', 'value']) await this.#bringSubject(`${topic}-${part}`)
  }

  /** Brings the subjects. Those that are new in the target also get their compatibility level. */
  async bringSubjects(subjects: readonly string[]): Promise<void> {
    const { source, target } = this.#options
    const existing = new Set(await target.listSubjects())
    for (const subject of subjects.filter((each) => !existing.has(each))) {
      const { compatibilityLevel: level } = await source.getSettings(subject)
      if (level === (await target.getSettings(subject)).compatibilityLevel) continue
      await target.setCompatibility(subject, level as CompatibilityLevel)
    }
    for (const subject of subjects) await this.#bringSubject(subject)
  }

  /** Null if the other registry does not have the schema, or no longer. */
  async bring(id: number, topic: string): Promise<BroughtSchema | null> {
    const { source } = this.#options
    const usual = `${topic}-value`
    try {
      const given = await source.getSchema(id, usual)
      const schema = { subject: usual, ...given }
      if (given.subject !== undefined) await this.#bringSubject(given.subject)
      const here =
        this.#byId.get(id) ??
        (await this.#addBeside(this.#nameHere(schema.subject), await this.#contentHere(schema)))
      this.#byId.set(id, here)
      if (here.id === id) return { here, fits: () => true }
      const { codec } = await parseContent(source, schema)
      const read = given.schemaType === 'JSON' ? readJson : codec.decode.bind(codec)
      return { here, fits: (data) => canRead(read, data) }
    } catch (error) {
      if (isMissing(error) || codeOf(error) === idMissing || error instanceof SchemaError) {
        return null
      }
      throw error
    }
  }

  async bringGuid(guid: string, topic: string): Promise<BroughtSchema | null> {
    try {
      const ids = await this.#options.source.listIds(guid)
      const found = ids.find(({ context }) => context === '.')
      return found === undefined ? null : await this.bring(found.id, topic)
    } catch (error) {
      if (codeOf(error) === idMissing) return null
      throw error
    }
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
    const keepsIds = (await this.#canKeepIds(name, versions)) && (await this.#startImport(name))
    try {
      for (const [index, { id, version }] of versions.entries()) {
        const content = contents[index]!
        const here = keepsIds
          ? await target.register(name, { ...content, id, version })
          : await this.#add(name, content)
        this.#byId.set(id, here)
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
    const { renamed } = this.#options
    if (renamed === null) return subject
    const { topic, name } = renamed
    const part = ['-key', '-value'].find((each) => subject === topic + each)
    return part === undefined ? subject : name + part
  }

  /** With references to the versions here. */
  async #contentHere(given: SchemaContent): Promise<SchemaContent> {
    const { schema, schemaType, metadata, ruleSet, references } = given
    for (const used of references) await this.#bringSubject(used.subject)
    const here = references.map((used) => ({
      ...used,
      ...this.#byVersion.get(`${used.subject} ${used.version}`),
    }))
    return { schema, schemaType, metadata, ruleSet, references: here }
  }

  /** Only a subject without versions, not even deleted ones, can take schemas with their ids. */
  async #canKeepIds(name: string, versions: readonly SchemaVersion[]): Promise<boolean> {
    const { target } = this.#options
    const existing = await versionsOf(target, name, { withDeleted: true })
    // A copy that was killed has left the mode.
    if (existing.length > 0) return (await target.getMode(name)) === 'IMPORT'
    const areFree = await inParallel(versions, async ({ id, schema, schemaType }) => {
      try {
        const there = await target.getSchema(id, '')
        return there.schema === schema && there.schemaType === schemaType
      } catch (error) {
        if (codeOf(error) === idMissing) return true
        throw error
      }
    })
    return areFree.every((isFree) => isFree)
  }

  /** Returns false if the registry does not allow it. */
  async #startImport(name: string): Promise<boolean> {
    try {
      await this.#options.target.setMode(name, 'IMPORT')
      return true
    } catch (error) {
      if (codeOf(error) === null) throw error
      return false
    }
  }

  async #add(name: string, content: SchemaContent): Promise<Registration> {
    const { target } = this.#options
    try {
      return await target.register(name, content)
    } catch (error) {
      if (!incompatible.includes(codeOf(error) ?? 0)) throw error
      return this.#addBeside(name, content)
    }
  }

  /** For a schema that does not fit to the local versions, or that is deleted in the source. */
  async #addBeside(name: string, content: SchemaContent): Promise<Registration> {
    const { target } = this.#options
    const beside = `${name}-copied`
    const isNew = (await versionsOf(target, beside, { withDeleted: true })).length === 0
    if (isNew) await target.setCompatibility(beside, 'NONE')
    return target.register(beside, content)
  }
}

const codeOf = (error: unknown): number | null =>
  error instanceof RegistryError ? error.errorCode : null

/** Producers can turn off the check of a JSON schema, so only the JSON counts. */
const readJson = (data: Uint8Array): unknown => JSON.parse(Buffer.from(data).toString())

function canRead(read: (data: Uint8Array, form: 'plain') => unknown, data: Uint8Array): boolean {
  try {
    read(data, 'plain')
    return true
  } catch (error) {
    if (error instanceof UnprintableError) return true
    if (error instanceof DataError || error instanceof SyntaxError) return false
    throw error
  }
}
