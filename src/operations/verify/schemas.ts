/** Compares two schema registries, and tells which schema an ID in a record refers to. */

import { plural } from '../../base/format.ts'
import { groupBy } from '../../base/group-by.ts'
import { inParallel } from '../../base/in-parallel.ts'
import { toComparableText } from '../../registry/client/comparable-text.ts'
import type { SchemaRegistry, SchemaVersion } from '../../registry/client/schema-registry.ts'
import { versionsOf } from '../../registry/client/versions.ts'
import {
  contextOf,
  contextPrefix,
  defaultContext,
  parseSubject,
  resolveSubject,
} from '../../registry/core/subject-name.ts'
import type { Sides } from '../copy/sides.ts'
import type { Findings, TopicPair } from './findings.ts'
import type { Resolvers } from './read-listing.ts'

const parts = ['key', 'value'] as const
const byBytes: Resolvers = { key: () => 0, value: () => 0 }

/** Compares the IDs in records like any other bytes. */
export const withoutSchemas = { source: byBytes, target: byBytes }

/** One side's schemas. Equal schemas have the same number on both sides, whatever their IDs. */
class Inventory {
  readonly registry: SchemaRegistry | null
  readonly bySubject: Map<string, SchemaVersion[]>
  readonly #byId: Map<number, SchemaVersion[]>
  readonly #numbers: Map<string, number>
  readonly #known = new Map<SchemaVersion, number>()

  constructor(
    registry: SchemaRegistry | null,
    versions: readonly SchemaVersion[],
    numbers: Map<string, number>,
  ) {
    this.registry = registry
    this.bySubject = groupBy(versions, ({ subject }) => subject)
    this.#byId = groupBy(versions, ({ id }) => id)
    this.#numbers = numbers
  }

  /** References count by their content, because their subjects and versions can differ. */
  number(version: SchemaVersion): number {
    const known = this.#known.get(version)
    if (known !== undefined) return known
    // An import can create a cycle of references.
    this.#known.set(version, 0)
    const references = version.references.map(({ name, subject, version: wanted }) => {
      const candidates = this.bySubject.get(resolveSubject(version.subject, subject))
      const found = candidates?.find((candidate) => candidate.version === wanted)
      return [name, found === undefined ? [subject, wanted] : this.number(found)]
    })
    const content = JSON.stringify([version.schemaType, toComparableText(version), references])
    if (!this.#numbers.has(content)) this.#numbers.set(content, this.#numbers.size + 1)
    this.#known.set(version, this.#numbers.get(content)!)
    return this.#numbers.get(content)!
  }

  /** Returns the number of the schema that a consumer of the subject gets for an ID, or 0. */
  lookUpFor(subject: string): (id: number) => number {
    const rank = (version: SchemaVersion) =>
      (parseSubject(version.subject).name === subject ? 0 : 2) +
      (contextOf(version.subject) === defaultContext ? 0 : 1)
    const found = new Map<number, number>()
    return (id) => {
      const candidates = this.#byId.get(id)
      if (candidates === undefined) return 0
      if (!found.has(id)) {
        found.set(id, this.number(candidates.toSorted((a, b) => rank(a) - rank(b))[0]!))
      }
      return found.get(id)!
    }
  }

  /** Without deleted versions. */
  async listLive(subject: string): Promise<SchemaVersion[]> {
    const versions = this.bySubject.get(subject)
    if (versions === undefined) return []
    const live = new Set(await versionsOf(this.registry!, subject))
    return versions.filter(({ version }) => live.has(version))
  }
}

export type Inventories = Readonly<Record<keyof Sides, Inventory>>

export async function readInventories(
  source: SchemaRegistry,
  target: SchemaRegistry | null,
): Promise<Inventories> {
  const numbers = new Map<string, number>()
  const read = async (registry: SchemaRegistry | null) =>
    new Inventory(registry, (await registry?.listAllVersions()) ?? [], numbers)
  return { source: await read(source), target: await read(target) }
}

/** Compares all subjects, or those of one topic. Returns their number. */
export async function compareSubjects(
  { source, target }: Inventories,
  { one, there }: { one: TopicPair | null; there: string },
  findings: Findings,
): Promise<number> {
  const pairs = [...source.bySubject.keys()].flatMap((subject) => {
    if (one === null) return [{ subject, copy: subject }]
    const { context, name } = parseSubject(subject)
    const part = parts.find((suffix) => name === `${one.topic}-${suffix}`)
    return part ? [{ subject, copy: `${contextPrefix(context)}${one.name}-${part}` }] : []
  })
  const compared = await inParallel(pairs, async ({ subject, copy }) => {
    const listNumbers = async (name: string) =>
      new Set((await target.listLive(name)).map((version) => target.number(version)))
    const originals = await source.listLive(subject)
    const [copies, beside] = [await listNumbers(copy), await listNumbers(`${copy}-copied`)]
    for (const original of originals) {
      const number = source.number(original)
      if (copies.has(number)) continue
      const what = `version ${original.version} of subject ${subject}`
      if (beside.has(number)) findings.notes.add(`${what} is under ${copy}-copied in ${there}`)
      else findings.differences.add(`${there} lacks ${what}`)
    }
    if (one === null && originals.length > 0 && copies.size > 0) {
      const { compatibilityLevel: wanted } = await source.registry!.getSettings(subject)
      const { compatibilityLevel: found } = await target.registry!.getSettings(copy)
      if (found !== wanted) {
        findings.notes.add(`subject ${copy} in ${there}: compatibility is ${found}, not ${wanted}`)
      }
    }
    return originals.length > 0
  })
  return compared.filter(Boolean).length
}

export type IdOptions = { readonly translateIds?: string[]; readonly keepIds?: string[] }

/**
 * An ID may differ between the sides only in a value that has a subject, or where the user asked
 * for it. Everywhere else the bytes must be equal, and an ID in them must still mean the same
 * schema. Call `report` after the records have been read.
 */
export async function prepareResolvers(
  inventories: Inventories,
  { topic, name }: TopicPair,
  options: IdOptions,
) {
  const resolvers = { source: { ...byBytes }, target: { ...byBytes } }
  const misread = new Map<string, Set<number>>()
  const subjects = [...inventories.source.bySubject.keys()].map((full) => parseSubject(full).name)
  for (const part of parts) {
    const subject = `${topic}-${part}`
    if (options.keepIds?.includes(subject)) continue
    const inSource = inventories.source.lookUpFor(subject)
    const inTarget = inventories.target.lookUpFor(`${name}-${part}`)
    const hasSubject =
      subjects.includes(subject) ||
      (await inventories.source.registry!.listAssociated(topic, part)).length > 0
    if (options.translateIds?.includes(subject) || (hasSubject && part === 'value')) {
      resolvers.source[part] = inSource
      resolvers.target[part] = inTarget
      continue
    }
    const ids = new Set<number>()
    misread.set(subject, ids)
    resolvers.source[part] = (id, size) => {
      // Eight bytes without a subject are a number.
      const meant = hasSubject || size !== 8 ? inSource(id) : 0
      if (meant !== 0 && meant !== inTarget(id)) ids.add(id)
      return 0
    }
  }
  const report = (there: string, findings: Findings) => {
    for (const [subject, ids] of misread) {
      if (ids.size === 0) continue
      const [first] = ids
      findings.differences.add(
        `${subject}: ${plural(ids.size, 'schema ID')} in the records, such as ${first}, won't ` +
          `refer to the same schema in ${there}; if the copy used --keep-ids or --translate-ids, ` +
          'pass the same option',
      )
    }
  }
  return { resolvers, report }
}
