/** Creates and changes topics until the cluster matches a file. */

import { dirname, resolve } from 'node:path'
import { listSome } from '../../base/format.ts'
import { terminalText } from '../../base/terminal-text.ts'
import { UserError } from '../../base/user-error.ts'
import { describeCluster } from '../../client/admin/cluster.ts'
import { type CreatedTopic, listNamedOrAll, listTopics } from '../../client/admin/topics.ts'
import { Cluster } from '../../client/cluster.ts'
import {
  type BrokerProcess,
  ClusterError,
  type ClusterHost,
  isHomeOf,
} from '../../cluster/brokers.ts'
import type { Environment, Home } from '../../cluster/home.ts'
import type { LocalCluster } from '../../cluster/local-cluster.ts'
import { isTemporaryCluster } from '../../cluster/temporary-homes.ts'
import { formatCommand, type Suggest } from '../../inspect/connect-options.ts'
import { describeBrokerStates } from '../../inspect/judgment.ts'
import { KafkaError } from '../../protocol/errors.ts'
import { schemaTopicName } from '../../protocol/names.ts'
import { listWarnings } from '../../registry/client/schema-file.ts'
import type { SchemaRegistry } from '../../registry/client/schema-registry.ts'
import { withOwnRegistry } from '../../registry/server/own-registry.ts'
import { quoteRemedies, readDataAbsences } from '../absences.ts'
import { isJournal } from '../journal-topic.ts'
import { execute } from './carry-out.ts'
import { checkEmptyConfigs, judge } from './check.ts'
import { encodeRecords, type PartSchemas } from './encode-records.ts'
import { listExpiredSeeds } from './expired-seeds.ts'
import { MadeTopics } from './made-topics.ts'
import { type Change, planOf } from './plan.ts'
import {
  parseFileSchema,
  readSchemaFiles,
  type SchemaFiles,
  type SchemasOfTopic,
} from './schema-files.ts'
import { SchemaPlan } from './schema-plan.ts'
import type { SeedOptions } from './seed.ts'
import { planSettings } from './settings-plan.ts'
import {
  type Fault,
  misspeltConfigs,
  readTopicFile,
  recordParts,
  type TopicFile,
  type WantedRecord,
  type WantedTopic,
} from './topic-file.ts'
import { readTopics } from './topics-now.ts'

interface FileWithSchemas extends TopicFile {
  readonly schemas: SchemaFiles['topics']
}

export const hasSchemas = ({ schemas }: FileWithSchemas): boolean => schemas.size > 0

/** How many brokers the topics need. */
export const countBrokers = ({ topics }: TopicFile): number =>
  topics.reduce((count, { replicas }) => Math.max(count, replicas?.value ?? 1), 1)

export function readFileWithSchemas(path: string): FileWithSchemas {
  const file = readTopicFile(path)
  const { topics: schemas, faults } = readSchemaFiles(file.topics, dirname(path))
  if (faults.length > 0) throw file.errorOf([...faults, ...file.topics.flatMap(misspeltConfigs)])
  return { ...file, schemas }
}

/**
 * Reads the file now, so that an error in it is reported before a broker starts. `apply` then
 * creates the topics on the new brokers.
 */
export function applyLater(
  { host }: Pick<LocalCluster, 'host'>,
  path: string,
  onPartial: SeedOptions['onPartial'] = () => {},
): {
  readonly brokersNeeded: number
  apply(home: Home, brokers: readonly BrokerProcess[]): Promise<readonly string[]>
} {
  const file = readFileWithSchemas(path)
  return {
    brokersNeeded: countBrokers(file),
    async apply(home, brokers) {
      const cluster = new Cluster({ bootstrap: brokers.map(({ socket }) => ({ path: socket })) })
      const suggest: Suggest = (words) => formatCommand(words, { home: home.root })
      const run = async (registry: SchemaRegistry | null) => {
        const prepared = await planApply(cluster, file, { host, home, path, registry, suggest })
        await prepared.execute(onPartial)
        return [...prepared.lines, ...prepared.expired]
      }
      try {
        // Another registry would have the schemas of another cluster.
        if (!hasSchemas(file)) return await run(null)
        return await withOwnRegistry(cluster, { host, home }, () => {}, run)
      } catch (error) {
        if (!(error instanceof UserError || error instanceof KafkaError)) throw error
        throw new ClusterError(error.message, { cause: error })
      } finally {
        cluster.close()
      }
    },
  }
}

interface Prepared {
  /** The plan for a person, with a line for each change. Empty if the cluster matches the file. */
  readonly lines: readonly string[]
  /** Topics that are missing in the file, but that `prune` does not delete. */
  readonly kept: readonly string[]
  readonly notes: readonly string[]
  readonly changesSchemas: boolean
  readonly movesReplicas: boolean
  /** In a temporary cluster, a warning for each topic whose new records are expired. */
  readonly expired: readonly string[]
  execute(onPartial: SeedOptions['onPartial']): Promise<void>
}

interface Preparation {
  readonly host: ClusterHost
  readonly home: Home
  /** For a cluster that may be that of another home. */
  readonly env?: Environment
  readonly path: string
  /** Null if none is known, or none is needed. */
  readonly registry: SchemaRegistry | null
  readonly prune?: boolean | undefined
  readonly recreate?: boolean | undefined
  readonly suggest: Suggest
  /** How the plan writes a topic config's value. By default, as it is. */
  readonly formatValue?: FormatValue | undefined
}

type FormatValue = (name: string, value: string) => string

/**
 * Compares the cluster with the file. Throws all errors in the file, before anything is changed.
 */
export async function planApply(
  cluster: Cluster,
  { topics, settings, schemas, errorOf }: FileWithSchemas,
  {
    host,
    home,
    env = {},
    path,
    registry,
    prune = false,
    recreate = false,
    suggest,
    formatValue,
  }: Preparation,
): Promise<Prepared> {
  // Other topics only matter for pruning, and for the collisions of a new one.
  const [{ nodes, clusterId }, listed] = await Promise.all([
    describeCluster(cluster),
    listNamedOrAll(cluster, prune ? [] : topics.map(nameOf)),
  ])
  const brokers = nodes.map(({ id }) => id)
  const names = new Set(listed.map(({ name }) => name))
  const known = topics.filter(({ name }) => names.has(name))
  const seeded = known.filter(({ records }) => records.length > 0)
  const now = await readTopics(cluster, known.map(nameOf), seeded.map(nameOf))

  const made = clusterId === null ? null : new MadeTopics(host, home, clusterId)
  const source = resolve(path)
  const isRemovable = (id: string | null) => id !== null && made?.isOf(id, source) === true
  const removable = prune ? listed.filter(({ topicId }) => isRemovable(topicId)).map(nameOf) : []

  const isShort = topics.some(({ replicas }) => (replicas?.value ?? 0) > brokers.length)
  const absences =
    isShort && isHomeOf(host, home, { clusterId, nodes })
      ? readDataAbsences({ host, home }, brokers)
      : []
  const absent =
    absences.length === 0
      ? undefined
      : `${describeBrokerStates(absences)}; run ${quoteRemedies(absences, suggest)}`
  const state = { brokers: brokers.length, absent, names, topics: now }
  const { changes: all, faults } = planOf(topics, state, { recreate, removable })
  if (faults.length > 0) throw errorOf([...faults, ...topics.flatMap(misspeltConfigs)])
  const changes = all.filter((change) => {
    // The registry creates its topic with the first schema.
    const isOfRegistry = change.kind === 'create' && change.topic.name === schemaTopicName
    return !isOfRegistry || schemas.size === 0
  })
  const { faults: refusals, created } = await judge(cluster, changes)
  if (refusals.length > 0) throw errorOf(refusals)
  const unknown = topics.flatMap((topic) =>
    checkEmptyConfigs(topic, (now.get(topic.name) ?? created.get(topic.name))?.configs),
  )
  if (unknown.length > 0) throw errorOf(unknown)
  const time = host.clock.now()
  const expired = await listExpiredSeeds(cluster, changes, { created, existing: now, now: time })
  // A test's cluster usually ends before its fixtures expire.
  const isForTests = () => isTemporaryCluster(host, { selected: home, env }, { clusterId, nodes })
  if (expired.length > 0 && !isForTests()) throw errorOf(expired)
  const schemaPlan = await planSchemas(schemas, registry)
  const misfits = changes.flatMap((change) => encoded(change, schemas, schemaPlan).faults)
  const schemaFaults = [...(schemaPlan?.faults ?? []), ...misfits]
  if (schemaFaults.length > 0) throw errorOf(schemaFaults)
  const settingsPlan = await planSettings(cluster, settings, suggest)
  if (settingsPlan.faults.length > 0) throw errorOf(settingsPlan.faults)

  const wanted = new Set(topics.map(nameOf))
  // A topic from another file now belongs to this file, because this file names it.
  const own = listed.flatMap(({ name, topicId }) =>
    topicId !== null && wanted.has(name) && made?.has(topicId) ? [topicId] : [],
  )
  const isOther = ({ name }: { readonly name: string }) =>
    !wanted.has(name) &&
    !removable.includes(name) &&
    !name.startsWith('__') &&
    name !== schemaTopicName &&
    !isJournal(name)
  const warnings = [...schemas.values()].flatMap((parts) =>
    Object.values(parts).flatMap(listWarnings),
  )
  return {
    kept: prune ? listed.filter(isOther).map(nameOf) : [],
    lines: [
      ...(schemaPlan?.lines.map(terminalText) ?? []),
      ...changes.map((change) => lineOf(change, created, formatValue)),
      ...settingsPlan.changes.flatMap(({ lines }) => lines.map(terminalText)),
    ],
    notes: [...new Set(warnings), ...(schemaPlan?.notes ?? []), ...settingsPlan.notes].map(
      terminalText,
    ),
    changesSchemas: (schemaPlan?.lines.length ?? 0) > 0,
    movesReplicas: changes.some((change) => change.kind === 'change' && change.replicas !== null),
    expired: expired.map(({ message }) => message),
    async execute(onPartial) {
      // Only a change to the list of our topics needs all IDs, to forget those that are gone.
      const isListed = own.every((id) => made?.isOf(id, source)) && !prune && changes.length === 0
      const ids = isListed
        ? null
        : (await listTopics(cluster)).flatMap(({ topicId }) => topicId ?? [])
      await schemaPlan?.execute()
      const onCreated = async (topicIds: readonly string[]) => {
        own.push(...topicIds)
        await made?.update(own, source, new Set(ids))
      }
      if (ids !== null) await made?.update(own, source, new Set(ids))
      const written = changes.map((change) => encoded(change, schemas, schemaPlan).change)
      await execute(cluster, written, { brokers, onCreated, suggest, onPartial })
      for (const change of settingsPlan.changes) await change.apply()
    },
  }
}

async function planSchemas(
  schemas: SchemaFiles['topics'],
  registry: SchemaRegistry | null,
): Promise<SchemaPlan | null> {
  if (schemas.size === 0) return null
  if (registry === null) {
    throw new UserError(
      'the file declares schemas, but the cluster has no known schema registry\n' +
        'Specify one with --registry URL.',
    )
  }
  const plan = new SchemaPlan(registry)
  await plan.add([...schemas.values()].flatMap((parts) => Object.values(parts)))
  return plan
}

/** Gives the first records of a topic the form that its schemas ask for. */
function encoded(
  change: Change,
  schemas: SchemaFiles['topics'],
  plan: SchemaPlan | null,
): { readonly change: Change; readonly faults: readonly Fault[] } {
  const isSeeded = change.kind === 'change' ? change.hasRecords : change.kind !== 'delete'
  const parts = change.kind === 'delete' ? undefined : schemas.get(change.topic.name)
  if (change.kind === 'delete' || !isSeeded || parts === undefined) return { change, faults: [] }
  const { records, faults } = encodeRecords(change.topic, listCodecs(parts, plan))
  return { change: { ...change, topic: { ...change.topic, records } }, faults }
}

function listCodecs(parts: SchemasOfTopic, plan: SchemaPlan | null): PartSchemas {
  return Object.fromEntries(
    recordParts.flatMap((part) => {
      const schema = parts[part]
      if (schema === undefined) return []
      // Before the registration only the faults count.
      return [[part, { id: plan?.idOf(schema) ?? 0, codec: parseFileSchema(schema).codec }]]
    }),
  )
}

/**
 * Encodes further records with the schemas of a file that has been applied. The result is null for
 * a topic without a schema, and a message for a record that doesn't match it.
 */
export async function createRecordEncoder(
  path: string,
  registryUrl: string,
): Promise<(topic: string, record: WantedRecord) => WantedRecord['value'] | string | null> {
  const { topics, schemas } = readFileWithSchemas(path)
  const { SchemaRegistry } = await import('../../registry/client/schema-registry.ts')
  const plan = await planSchemas(schemas, new SchemaRegistry([{ url: registryUrl }]))
  await plan?.execute()
  const codecs = new Map([...schemas].map(([name, parts]) => [name, listCodecs(parts, plan)]))
  return (name, record) => {
    const topic = topics.find((wanted) => wanted.name === name)
    if (topic === undefined || !codecs.has(name)) return null
    const { records, faults } = encodeRecords({ ...topic, records: [record] }, codecs.get(name)!)
    return faults[0]?.message ?? records[0]!.value
  }
}

const nameOf = ({ name }: { readonly name: string }): string => name

const shownMax = 10

export function keptText(names: readonly string[], path: string): string {
  return `not deleted, because "jackdaw apply ${path}" did not create them: ${listSome(names, shownMax)}`
}

function lineOf(
  change: Change,
  created: ReadonlyMap<string, CreatedTopic>,
  formatValue: FormatValue = (_, value) => value,
): string {
  if (change.kind === 'delete') return `delete ${change.name}`
  const { topic } = change
  const details =
    change.kind === 'change'
      ? changedParts(change, formatValue)
      : newParts(topic, created, formatValue)
  const { length } = topic.records
  const isSeeded = change.kind !== 'change' || change.hasRecords
  if (isSeeded && length > 0) details.push(length === 1 ? '1 record' : `${length} records`)
  const loss =
    change.kind === 'recreate'
      ? `; it has ${change.partitions.from} partitions, and its records are deleted`
      : ''
  return `${change.kind} ${topic.name}: ${details.join(', ')}${loss}`
}

function changedParts(
  { partitions, replicas, configs }: Change & { kind: 'change' },
  formatValue: FormatValue,
): string[] {
  return [
    ...(partitions === null ? [] : [`partitions ${partitions.from} -> ${partitions.to}`]),
    ...(replicas === null ? [] : [`replicas ${replicas.from ?? 'uneven'} -> ${replicas.to}`]),
    ...configs.map(
      ({ name, from, to }) =>
        `${name} ${formatValue(name, from ?? 'unset')} -> ${formatValue(name, to ?? 'default')}`,
    ),
  ]
}

function newParts(
  { name, partitions, replicas, configs }: WantedTopic,
  created: ReadonlyMap<string, CreatedTopic>,
  formatValue: FormatValue,
): string[] {
  const resolved = created.get(name)
  const given = [...configs].filter(([, { value }]) => value !== null)
  return [
    `partitions ${partitions?.value ?? resolved?.partitions ?? 'default'}`,
    `replicas ${replicas?.value ?? resolved?.replicationFactor ?? 'default'}`,
    ...given.map(([config, { value }]) => `${config} ${formatValue(config, value!)}`),
  ]
}
