/** What the page shows of a schema registry, and what it registers there. */

import { terminalText } from '../../base/terminal-text.ts'
import { UserError } from '../../base/user-error.ts'
import { isJson } from '../../record-json/json-text.ts'
import { listChanges, verdictsOn } from '../../registry/client/compare-versions.ts'
import { parseContent } from '../../registry/client/parse-schema.ts'
import { checkContent, registerContent } from '../../registry/client/register.ts'
import {
  RegistryError,
  type SchemaContent,
  type SchemaRegistry,
  type SchemaVersion,
} from '../../registry/client/schema-registry.ts'
import { isMissing, linesOf, summarize, summarizeAll } from '../../registry/client/versions.ts'
import { SchemaError } from '../../schemas/format.ts'
import type {
  Comparison,
  CompatibilityInput,
  NewSchemaInput,
  RegisterInput,
  SchemaInput,
  SchemaView,
  ShownSubject,
  SubjectsInput,
  SubjectView,
  SummariesInput,
  Trial,
} from '../api.ts'

const lineWidth = 72
/** Most fields of a record have a line of their own, which shows best what has changed. */
const changeWidth = 110
/** The subject has no such schema. */
const schemaMissing = 40403

export class SchemaPages {
  readonly #registry: SchemaRegistry

  constructor(registry: SchemaRegistry) {
    this.#registry = registry
  }

  async list({ topic }: SubjectsInput): Promise<string[]> {
    const subjects = await this.#registry.listSubjects()
    return topic === undefined ? subjects : subjects.filter((each) => isOf(topic, each))
  }

  /** Leaves out subjects that do not exist. */
  summarize({ subjects }: SummariesInput): Promise<SubjectView[]> {
    return summarizeAll(this.#registry, subjects)
  }

  async read({ subject, version, other }: SchemaInput): Promise<SchemaView> {
    const found = await this.#registry.getVersion(subject, version)
    const compared = other === undefined ? null : await this.#registry.getVersion(subject, other)
    const { id, schemaType: type, references } = found
    return {
      ...{ version: found.version, id, type, references },
      text: shownLines(found, lineWidth).join('\n'),
      comparison: compared && (await this.#compare(found, compared)),
    }
  }

  async #compare(one: SchemaVersion, two: SchemaVersion): Promise<Comparison> {
    const [older, newer] = one.version < two.version ? [one, two] : [two, one]
    return {
      changes: changesBetween(older, newer),
      verdicts: await verdictsOn(this.#registry, older, newer),
    }
  }

  async try(input: NewSchemaInput): Promise<Trial> {
    const { subject } = input
    const latest = await this.#latest(subject)
    const content = contentOf(input, latest)
    const faults = await checkContent(this.#registry, subject, content)
    const comparison = { changes: await this.#listChanges(content, latest), verdicts: [] }
    const trial = { latestId: latest?.id ?? null, faults, same: null, comparison }
    if (faults.length > 0) return trial
    const same = await this.#registry.lookUp(subject, content).catch((error) => {
      if (isMissing(error) || (error as RegistryError).errorCode === schemaMissing) return null
      throw error
    })
    if (same !== null) return { ...trial, same: same.version }
    if (latest === null) return trial
    // A deleted version keeps its number, but not every registry lists those.
    const used = await this.#registry.listVersions(subject, { withDeleted: true }).catch(() => [])
    const next = { ...content, subject, id: 0, version: Math.max(latest.version, ...used) + 1 }
    const verdicts = await verdictsOn(this.#registry, latest, next)
    return { ...trial, comparison: { ...comparison, verdicts } }
  }

  /** A registry stores its own form of a text, so the order of attributes is no change. */
  async #listChanges(content: SchemaContent, latest: SchemaVersion | null): Promise<string[]> {
    const { schema, schemaType } = content
    if (latest?.schemaType !== schemaType) return []
    if (schemaType !== 'PROTOBUF' && !isJson(schema)) return []
    // The registry carries the metadata and rules over.
    const next = { ...latest, ...content }
    const toCanonical = async (version: SchemaVersion) => ({
      ...version,
      schema: (await parseContent(this.#registry, version)).canonical,
    })
    try {
      return changesBetween(await toCanonical(latest), await toCanonical(next))
    } catch (error) {
      if (error instanceof SchemaError || error instanceof RegistryError)
        return changesBetween(latest, next)
      throw error
    }
  }

  async register(input: RegisterInput): Promise<{ readonly version: number }> {
    const { subject, latestId } = input
    const latest = await this.#latest(subject)
    // A script has tried nothing, and sends no ID.
    if (latestId !== undefined && latestId !== (latest?.id ?? null)) {
      throw new UserError(
        `the latest version of ${subject} changed after your schema was checked, so nothing was registered`,
      )
    }
    const content = contentOf(input, latest)
    const registered = await registerContent(this.#registry, subject, content)
    if ('faults' in registered) throw new RegistryError(registered.faults.join('\n'), null)
    return { version: registered.version }
  }

  /** A soft deletion, so that existing records stay readable. */
  async delete({ subject, versions, latestId }: ShownSubject): Promise<number[]> {
    const now = versions === undefined ? null : await summarize(this.#registry, subject)
    if (now !== null && (now.latestId !== latestId || String(now.versions) !== String(versions))) {
      throw new UserError(
        `the versions of ${subject} changed after they were shown, so nothing was deleted`,
      )
    }
    return this.#registry.deleteSubject(subject)
  }

  async setCompatibility({ subject, level, shownLevel }: CompatibilityInput): Promise<void> {
    if (shownLevel !== undefined) {
      const now = (await summarize(this.#registry, subject))?.compatibility
      if (now === undefined)
        throw new UserError(`subject ${subject} was deleted meanwhile, so nothing was changed`)
      if (now !== shownLevel && now !== level)
        throw new UserError(
          `the level of ${subject} became ${now} meanwhile, so nothing was changed`,
        )
    }
    return this.#registry.setCompatibility(subject, level)
  }

  /** Null if the subject is new. */
  async #latest(subject: string): Promise<SchemaVersion | null> {
    try {
      return await this.#registry.getVersion(subject, 'latest')
    } catch (error) {
      if (isMissing(error)) return null
      throw error
    }
  }
}

/** Serializers write `orders-value`, `orders-key`, or `orders-com.acme.Order` for a record. */
const isOf = (topic: string, subject: string): boolean =>
  subject.startsWith(`${topic}-`) && /^[\w.]+$/.test(subject.slice(topic.length + 1))

/**
 * With escape sequences for characters that change how other text looks. In the strings of JSON and
 * Protobuf they mean the same, so the text can be changed and registered.
 */
const shownLines = (content: SchemaContent, width: number): string[] =>
  linesOf(content, width).map((line) => terminalText(line.trimEnd().replaceAll('\t', '  ')))

/** A new version refers to the same other schemas as the latest one. */
const contentOf = (
  { type, text }: NewSchemaInput,
  latest: SchemaVersion | null,
): SchemaContent => ({
  schema: text,
  schemaType: type,
  references: latest?.schemaType === type ? latest.references : [],
})

/** A new last field gives the line before it a comma, which is no change for the reader. */
function changesBetween(older: SchemaContent, newer: SchemaContent): string[] {
  return listChanges(older, newer, (content) =>
    shownLines(content, changeWidth).map((line) => line.replace(/,$/, '')),
  )
}
