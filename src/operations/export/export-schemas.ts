/** The schemas of topics, as `jackdaw export` writes them. */

import { inParallel } from '../../base/in-parallel.ts'
import {
  isOfThisMachine,
  isRegistryNamed,
  type RecordsOptions,
} from '../../cli/connect/find-registry.ts'
import { ToolError } from '../../cli/errors/tool-error.ts'
import type { Context } from '../../cli/run/context.ts'
import type { Cluster } from '../../client/cluster.ts'
import { KafkaError } from '../../protocol/errors.ts'
import type { SchemaRegistry, SchemaVersion } from '../../registry/client/schema-registry.ts'
import { linesOf } from '../../registry/client/versions.ts'
import { subjectBeside } from '../../registry/core/subject-name.ts'
import { withRegistryOf } from '../../registry/server/own-registry.ts'
import { schemaKeys } from '../apply/topic-file.ts'

interface Entry {
  readonly [key: string]: string | { readonly [name: string]: Entry }
}

type TopicSchemas = { readonly schema?: Entry; readonly keySchema?: Entry }

interface Exported {
  readonly names: readonly string[]
  /** Whether the cluster has the topic of a registry. */
  readonly hasOwnSchemas: boolean
  readonly options: RecordsOptions
  readonly context: Context
}

/** By topic. Topics without a schema are missing. */
export async function readSchemas(
  cluster: Cluster,
  { names, hasOwnSchemas, options, context }: Exported,
): Promise<ReadonlyMap<string, TopicSchemas>> {
  const { registry: address } = options
  const { machine } = context
  if (!isRegistryNamed(options, machine) && !hasOwnSchemas && isOfThisMachine(options))
    return new Map()
  try {
    return await withRegistryOf(cluster, options, context, async (registry) =>
      registry === null ? new Map() : new SchemaReader(registry).topics(names),
    )
  } catch (error) {
    // Only who names a registry relies on it.
    const isForeseen = error instanceof ToolError || error instanceof KafkaError
    if (address !== undefined || !isForeseen) throw error
    machine.stderr.write(`jackdaw: exported without schemas: ${error.message}\n`)
    return new Map()
  }
}

const width = 80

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
        subjectBeside(schema.subject, subject),
        version,
      )
    }
    const keys = Object.keys(schemaKeys)
    const key = keys.find((each) => schemaKeys[each] === schema.schemaType)
    if (key === undefined) {
      throw new ToolError(`${schema.subject} has a schema of type ${schema.schemaType}`)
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
