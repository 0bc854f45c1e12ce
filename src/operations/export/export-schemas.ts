/** The schemas of topics, as `jackdaw export` writes them. */

import { inParallel } from '../../base/in-parallel.ts'
import { UserError } from '../../base/user-error.ts'
import type { SchemaRegistry, SchemaVersion } from '../../registry/client/schema-registry.ts'
import { linesOf } from '../../registry/client/versions.ts'
import { resolveSubject } from '../../registry/core/subject-name.ts'
import { schemaKeys } from '../apply/topic-file.ts'

interface Entry {
  readonly [key: string]: string | { readonly [name: string]: Entry }
}

export type TopicSchemas = { readonly schema?: Entry; readonly keySchema?: Entry }

const width = 80

/** Returns the latest schemas by topic. Topics without a schema are omitted. */
export const readTopicSchemas = (
  registry: SchemaRegistry,
  names: readonly string[],
): Promise<Map<string, TopicSchemas>> => new SchemaReader(registry).topics(names)

class SchemaReader {
  readonly #registry: SchemaRegistry
  /** The versions that the file has, by subject. */
  readonly #written = new Map<string, number>()

  constructor(registry: SchemaRegistry) {
    this.#registry = registry
  }

  async topics(names: readonly string[]): Promise<Map<string, TopicSchemas>> {
    const subjects = new Set(await this.#registry.listSubjects())
    const known = names
      .flatMap((name) => [`${name}-key`, `${name}-value`])
      .filter((subject) => subjects.has(subject))
    const latest = await inParallel(known, (each) => this.#registry.getVersion(each, 'latest'))
    const found = new Map(latest.map((schema) => [schema.subject, schema]))
    for (const { subject, version } of latest) this.#written.set(subject, version)
    const topics = new Map<string, TopicSchemas>()
    for (const name of names) {
      const [key, value] = [found.get(`${name}-key`), found.get(`${name}-value`)]
      if (key === undefined && value === undefined) continue
      topics.set(name, {
        ...(key && { keySchema: await this.#entry(key) }),
        ...(value && { schema: await this.#entry(value) }),
      })
    }
    return topics
  }

  async #entry(schema: SchemaVersion): Promise<Entry> {
    const references: { [name: string]: Entry } = {}
    for (const { name, subject, version } of schema.references) {
      references[name] = await this.#reference(
        name,
        resolveSubject(schema.subject, subject),
        version,
      )
    }
    const keys = Object.keys(schemaKeys)
    const key = keys.find((each) => schemaKeys[each] === schema.schemaType)
    if (key === undefined) {
      throw new UserError(`${schema.subject} has a schema of type ${schema.schemaType}`)
    }
    return {
      [key]: `${linesOf(schema, width).join('\n')}\n`,
      ...(schema.references.length > 0 && { references }),
    }
  }

  async #reference(name: string, subject: string, version: number): Promise<Entry> {
    const isWritten = this.#written.get(subject) === version
    if (isWritten) return { subject }
    if (!this.#written.has(subject)) this.#written.set(subject, version)
    const entry = await this.#entry(await this.#registry.getVersion(subject, version))
    return subject === name ? entry : { subject, ...entry }
  }
}
