/** Finds the registries of both clusters. */

import { UserError } from '../../base/user-error.ts'
import { describeTopics } from '../../client/admin/describe-topics.ts'
import type { LocalCluster } from '../../cluster/local-cluster.ts'
import { type RegistryServer, SchemaRegistry } from '../../registry/client/schema-registry.ts'
import { withOwnRegistry } from '../../registry/server/own-registry.ts'
import { schemaTopicName } from '../../registry/server/schema-topic.ts'
import { serveRegistry } from '../../registry/server/serve.ts'
import type { Reporter } from '../reporter.ts'
import { Schemas, type SchemasOptions } from './schemas.ts'
import type { Sides } from './sides.ts'

/** Brings the schemas of records. Null: no schemas are known. `unchanged`: ids do not matter. */
export type RecordSchemas = Schemas | null | 'unchanged'

export type SchemaPlan = {
  /** The subjects that are brought before the records. */
  readonly subjects: readonly string[]
  /** Records may name other subjects, which are brought when they are read. */
  readonly mayBringMore: boolean
  /** The registry of the target, for people. */
  readonly place: string
  /** Brings the subjects. The registry of the target is there for as long as `work` takes. */
  bring<T>(work: (schemas: RecordSchemas) => Promise<T>): Promise<T>
}

/** The servers of each side's registry. Null if the user specified none. */
export type Registries = {
  readonly from: RegistryServer[] | null
  readonly to: RegistryServer[] | null
}

type Given = {
  /** Null: all subjects. */
  readonly one: SchemasOptions['renamed']
  /** Null if schemas aren't copied. */
  readonly registries: Registries | null
  readonly local: LocalCluster
  readonly reporter: Reporter
}

const nothing = (schemas: RecordSchemas): SchemaPlan => ({
  subjects: [],
  mayBringMore: false,
  place: '',
  bring: (work) => work(schemas),
})

/** Changes nothing. The registry of the source is there for as long as `work` takes. */
export async function withSchemaPlan<T>(
  { source, target }: Sides,
  { one, registries, local, reporter }: Given,
  work: (plan: SchemaPlan) => Promise<T>,
): Promise<T> {
  if (registries === null) return work(nothing('unchanged'))
  const { from, to } = registries
  // The ids of the records are already right if both clusters have the same registry.
  if (from !== null && from[0]?.url === to?.[0]?.url) return work(nothing('unchanged'))
  const onWarning = (text: string) => reporter.warn(text)
  const report = (line: string) => reporter.info(line)
  const run = async (registry: SchemaRegistry) => {
    const all = await subjectsOf(registry)
    if (to !== null) await subjectsOf(new SchemaRegistry(to))
    const usual = ['key', 'value'].map((part) => `${one?.topic}-${part}`)
    return work({
      subjects: one === null ? all : all.filter((subject) => usual.includes(subject)),
      mayBringMore: one !== null,
      place: to?.[0]?.url ?? `the topic ${schemaTopicName}`,
      bring(copy) {
        const bringTo = async (own: SchemaRegistry) => {
          const schemas = new Schemas({ source: registry, target: own, renamed: one, report })
          await (one === null ? schemas.bringSubjects(all) : schemas.bringTopic(one.topic))
          return copy(schemas)
        }
        if (to !== null) return bringTo(new SchemaRegistry(to))
        return withOwnRegistry(target.cluster, local, onWarning, bringTo)
      },
    })
  }
  if (from !== null) return run(new SchemaRegistry(from))
  const found = (await describeTopics(source.cluster, [schemaTopicName])).get(schemaTopicName)!
  if (!found.ok) return work(nothing(null))
  const served = await serveRegistry(source.cluster, {
    ...{ address: '127.0.0.1', ports: [0], readOnly: true, warn: onWarning },
  })
  try {
    return await run(new SchemaRegistry([{ url: served.url }]))
  } finally {
    await served.end()
  }
}

const subjectsOf = (registry: SchemaRegistry): Promise<string[]> =>
  registry.listSubjects().catch((error) => {
    throw new UserError(`${(error as Error).message}\nUse --no-schemas to copy only the records.`, {
      cause: error,
    })
  })
