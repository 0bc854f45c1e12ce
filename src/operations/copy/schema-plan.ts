/** Plans the schemas of a copy, and checks the IDs in the records before anything is written. */

import { UserError } from '../../base/user-error.ts'
import { readRange } from '../../client/read-committed.ts'
import type { LocalCluster } from '../../cluster/local-cluster.ts'
import { schemaTopicName } from '../../protocol/names.ts'
import type { SchemaRegistry, SchemaVersion } from '../../registry/client/schema-registry.ts'
import { parseSubject } from '../../registry/core/subject-name.ts'
import type { Reporter } from '../reporter.ts'
import type { Part } from './id-rules.ts'
import { type IdContext, type PartFacts, RecordIds } from './record-ids.ts'
import { sampledOffsets, seemsToUseSchemas } from './refused-schemas.ts'
import {
  findRefusal,
  isShared,
  type Registries,
  rejectRegistry,
  withReadOnlyRegistry,
  withWritableRegistry,
} from './registries.ts'
import { isSameSchema, SchemaCatalog, sharesHistory, willMove } from './schema-catalog.ts'
import { loadValidator, renameSubject, Schemas, type SchemasOptions } from './schemas.ts'
import type { Sides } from './sides.ts'
import type { TopicPlan } from './topics.ts'

export type SchemaPlan = {
  /** The subjects with versions that the target lacks. */
  readonly subjects: readonly string[]
  /** Records may name other subjects, which are brought when they are read. */
  readonly mayBringMore: boolean
  /** The registry of the target, for people. */
  readonly place: string
  /** The keys and values whose IDs are rewritten, such as `orders-value`. */
  readonly translated: readonly string[]
  readonly warnings: readonly string[]
  /** By the source's topic. Empty if IDs don't matter. */
  readonly ids: ReadonlyMap<string, RecordIds>
  /** Brings the subjects. The target's registry is available for as long as `work` takes. */
  bring<T>(work: () => Promise<T>): Promise<T>
}

type Request = {
  /** Null: all subjects. */
  readonly one: SchemasOptions['renamed']
  /** Null if schemas aren't copied. */
  readonly registries: Registries | null
  /** Lists of `TOPIC-key` and `TOPIC-value`. */
  readonly options: { readonly translateIds?: string[]; readonly keepIds?: string[] }
  readonly local: LocalCluster
  readonly reporter: Reporter
}

const parts = ['key', 'value'] as const

const nothing: SchemaPlan = {
  ...{ subjects: [], mayBringMore: false, place: '', translated: [], warnings: [], ids: new Map() },
  bring: (work) => work(),
}

/** Changes nothing. The source's registry is available for as long as `work` takes. */
export async function withSchemaPlan<T>(
  sides: Sides,
  topics: readonly TopicPlan[],
  request: Request,
  work: (plan: SchemaPlan) => Promise<T>,
): Promise<T> {
  const { registries, options, reporter } = request
  ensureChoicesApply(topics, options)
  if (registries === null || isShared(registries)) return work(nothing)
  const { from, to } = registries
  const warn = (text: string) => reporter.warn(text)
  /** A user with rights to one topic can copy it, unless something suggests that it has schemas. */
  const doWithout = async (refusal: string, hasSubjects = false) => {
    const isNeeded =
      hasSubjects ||
      request.one === null ||
      (await seemsToUseSchemas(sides.source, topics, options.keepIds ?? []))
    if (isNeeded) rejectRegistry(new Error(refusal))
    warn(`no schemas are copied: ${refusal}`)
    return work(nothing)
  }
  const names = topics.map(({ origin }) => origin.name)
  const sourceRefusal = await findRefusal(sides.source, from, names)
  if (sourceRefusal !== null) return doWithout(sourceRefusal)
  return withReadOnlyRegistry(sides.source, from, warn, async (registry) => {
    const source = registry && (await readCatalog(registry).catch(rejectRegistry))
    const targetRefusal = source && (await findRefusal(sides.target, to, []))
    if (source !== null && targetRefusal !== null) {
      const subjects = parts.map((part) => `${names[0]}-${part}`)
      const isOfTopic = ({ subject }: SchemaVersion) =>
        subjects.includes(parseSubject(subject).name)
      return doWithout(targetRefusal, source.versions.some(isOfTopic))
    }
    const target = await withReadOnlyRegistry(sides.target, to, warn, readCatalog).catch(
      (error) => {
        if (source !== null) return rejectRegistry(error)
        warn(`schema IDs in records can't be checked: ${(error as Error).message}`)
        return new SchemaCatalog([])
      },
    )
    return work(await planSchemas(sides, topics, request, { registry, source, target }))
  })
}

const readCatalog = async (registry: SchemaRegistry | null): Promise<SchemaCatalog> =>
  new SchemaCatalog((await registry?.listAllVersions()) ?? [])

function ensureChoicesApply(
  topics: readonly TopicPlan[],
  { translateIds = [], keepIds = [] }: Request['options'],
): void {
  const names = topics.flatMap(({ origin }) => parts.map((part) => `${origin.name}-${part}`))
  for (const name of [...translateIds, ...keepIds]) {
    if (translateIds.includes(name) && keepIds.includes(name)) {
      throw new UserError(`${name} cannot be used with both --translate-ids and --keep-ids`)
    }
    if (names.includes(name)) continue
    const option = keepIds.includes(name) ? '--keep-ids' : '--translate-ids'
    throw new UserError(`${option} takes TOPIC-key or TOPIC-value of a copied topic, not "${name}"`)
  }
}

async function planSchemas(
  sides: Sides,
  topics: readonly TopicPlan[],
  { one, registries, options, local, reporter }: Request,
  found: { registry: SchemaRegistry | null; source: SchemaCatalog | null; target: SchemaCatalog },
): Promise<SchemaPlan> {
  const { registry, source, target } = found
  const all = (await registry?.listSubjects().catch(rejectRegistry)) ?? []
  const moves = (version: SchemaVersion) =>
    willMove(version, { source: source!, target }, renameSubject(version.subject, one))
  const context: IdContext = {
    ...{ source, target },
    willConflict: moves,
    loadValidator: (version) => loadValidator(registry!, version),
  }
  // Consumers can only be misled if an ID moves, or if the target has IDs of its own.
  const mayConflict =
    (source?.versions.some(moves) ?? false) ||
    target.versions.some((version) => !source?.agreesWith(version))
  const declared = new Set(all.map((subject) => parseSubject(subject).name))
  const ids = new Map<string, RecordIds>()
  const translated: string[] = []
  const warnings: string[] = []
  for (const topic of topics) {
    const { origin, records } = topic
    if (records.ranges.length === 0) continue
    const describePart = async (part: Part): Promise<PartFacts> => {
      const name = `${origin.name}-${part}`
      const isKept = options.keepIds?.includes(name)
      return {
        ...{ part, name, nameInTarget: `${topic.name}-${part}` },
        choice: options.translateIds?.includes(name) ? 'translate' : isKept ? 'keep' : null,
        hasSubject:
          declared.has(name) ||
          ((await registry?.listAssociated(origin.name, part)) ?? []).length > 0,
      }
    }
    const facts = { key: await describePart('key'), value: await describePart('value') }
    const recordIds = new RecordIds(context, origin.name, facts)
    ids.set(origin.name, recordIds)
    if (mayConflict) await scan(sides, topic, recordIds)
    const changing = recordIds.judgeScan()
    translated.push(...changing.map((part) => facts[part].name))
    if (changing.includes('key') && origin.partitions.length > 1) {
      warnings.push(
        `the rewritten keys of ${origin.name} stay in their partitions, but producers that hash ` +
          'them will choose other ones',
      )
    }
  }
  const usual = parts.map((part) => `${one?.topic}-${part}`)
  const subjects = all.filter(
    (subject) => one === null || usual.includes(parseSubject(subject).name),
  )
  const isMissing = (version: SchemaVersion) =>
    !target
      .listVersions(renameSubject(version.subject, one))
      .some((other) => isSameSchema(other, version))
  const bringScanned = async (schemas: Schemas | null) => {
    for (const recordIds of ids.values()) await recordIds.bringScanned(schemas)
  }
  return {
    ...{ ids, translated, warnings },
    subjects: subjects.filter((subject) => source!.listVersions(subject).some(isMissing)),
    mayBringMore: one !== null && registry !== null,
    place: registries!.to?.[0]?.url ?? `the topic ${schemaTopicName}`,
    async bring(work) {
      if (registry === null) return bringScanned(null).then(work)
      const writable = {
        servers: registries!.to,
        local,
        warn: (text: string) => reporter.warn(text),
      }
      return withWritableRegistry(sides.target, writable, async (own) => {
        const report = (line: string) => reporter.info(line)
        const schemas = new Schemas({
          ...{ source: registry, target: own, renamed: one, report },
          sharesHistory: (subject) =>
            sharesHistory(subject, { source: source!, target }, renameSubject(subject, one)),
        })
        // Subjects that need new IDs go last, so that they don't take IDs that others can keep.
        const rank = (subject: string) => Number(source!.listVersions(subject).some(moves))
        const ordered = subjects.toSorted((a, b) => rank(a) - rank(b))
        await schemas.bringSubjects(ordered, { withLevels: one === null })
        if (!mayConflict && schemas.hasMovedIds) {
          // The registry doesn't allow imports, which no request could have told in advance.
          context.willConflict = (version) => !schemas.hasKeptId(version)
          for (const topic of topics) {
            const recordIds = ids.get(topic.origin.name)
            if (recordIds !== undefined) await scan(sides, topic, recordIds)
          }
        }
        await bringScanned(schemas)
        return work()
      })
    },
  }
}

async function scan({ source }: Sides, { records }: TopicPlan, ids: RecordIds): Promise<void> {
  for (const range of records.ranges) {
    const isSampled = !ids.hasRegistry && range.end - range.start > sampledOffsets
    const end = isSampled ? range.start + sampledOffsets : range.end
    await readRange(
      source.cluster,
      { ...range, end },
      ({ cursor, partition }) => ids.prepare(cursor, partition)?.then(() => true) ?? true,
    )
  }
}
