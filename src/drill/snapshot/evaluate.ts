/** Turns two runs into a snapshot, or compares them with one. It's pure. */
import { plural } from '../../base/format.ts'
import { groupBy } from '../../base/group-by.ts'
import { formatPath, isWithin, type Pattern } from '../field-path.ts'
import { splitFields } from '../judge/fields.ts'
import { checkTopic, type Placed, recordName } from '../judge/recording.ts'
import {
  formatJson,
  makeObject,
  type Node,
  parseBytes,
  parseParts,
  sortMembers,
  walk,
} from '../record-tree.ts'
import { type Difference, groupDifferences, listDifferences } from './changes.ts'
import type { SavedTopic } from './file.ts'
import { findPartlyStable, type PartlyStable } from './hidden-values.ts'
import { applyMasks, type Mask, placeholder } from './mask.ts'
import { learnNoise } from './noise.ts'
import type { Output } from './pair.ts'
import type { Change, TopicReport } from './report.ts'
import { findShuffledArrays, sortArrays } from './shuffled-arrays.ts'
import { type Input, Tracer, toContent } from './sources.ts'
import { compareTraits, learnTraits, type Seen, type Written } from './traits.ts'
import { describeAgreement, formatIgnore } from './wording.ts'

/** Its message says how the two runs differ. */
export class NotRepeatable extends Error {}

/** Each run's records by topic, in offset order within a partition. */
export type Runs = readonly [
  ReadonlyMap<string, readonly Written[]>,
  ReadonlyMap<string, readonly Written[]>,
]

/** One topic's records in each run. */
type Records = readonly (readonly Written[])[]

export function parseOutput({ key, value, exact }: Placed): Node {
  const toBytes = (text: string | null) => (text === null ? null : Buffer.from(text))
  const { children } = parseParts(
    exact ?? { key: toBytes(key), value: toBytes(value), headers: [] },
  )
  const names = { schema: exact?.schema, keySchema: exact?.hasKeySchema ? 'registered' : null }
  const schemas = Object.entries(names).flatMap(([part, name]) =>
    name ? [[part, parseBytes(Buffer.from(name), part)] as const] : [],
  )
  return sortMembers(makeObject([...children!, ...schemas]))
}

export class Evaluator {
  readonly #inputs: ReadonlyMap<string, Input>
  readonly #runs: Runs
  readonly #ignored: readonly Pattern[]
  readonly #nowMs: number
  readonly #tracer: Tracer
  readonly #usedPaths = new Set<string>()

  constructor(inputs: readonly Input[], runs: Runs, ignored: readonly Pattern[], nowMs: number) {
    this.#inputs = new Map(inputs.map((input) => [recordName(input), input]))
    this.#runs = runs
    this.#ignored = ignored
    this.#nowMs = nowMs
    this.#tracer = new Tracer(inputs)
  }

  /** Whether a topic that was saved or compared has a field at this ignored path. */
  hasUsed(pattern: Pattern): boolean {
    return this.#usedPaths.has(formatPath(pattern))
  }

  save(topic: string): { saved: SavedTopic; report: TopicReport } {
    const written = this.#select(topic)
    const saved = this.#saveSorted(topic) ?? this.#saveRuns(topic, written, [])
    return { saved, report: this.#describe(topic, saved, written.flat(), []) }
  }

  /** Null unless sorting some arrays gives a snapshot that both runs match. */
  #saveSorted(topic: string): SavedTopic | null {
    const written = this.#select(topic)
    const { shuffled, noise } = findShuffledArrays(written.map((records) => this.#hide(records)))
    if (shuffled.length === 0) return null
    try {
      const sorted = written.map((records) => this.#sort(records, shuffled, noise))
      const saved = this.#saveRuns(topic, sorted, shuffled)
      return this.compare(topic, saved).changes.length === 0 ? saved : null
    } catch (error) {
      if (error instanceof NotRepeatable) return null
      throw error
    }
  }

  #saveRuns(topic: string, written: Records, shuffled: readonly Pattern[]): SavedTopic {
    const { noise, sources } = this.#study(topic, written, [])
    const runs = this.#observe(written, noise, sources)
    const hasValues = runs[0]!.some(({ tree }) => hasStableValue(tree))
    if (noise.some(({ pattern }) => pattern[0] === 'value') && !hasValues) {
      throw new NotRepeatable(
        `no part of the values in ${topic} is the same in both runs. If they have a schema, declare it with --apply. To compare only keys and headers, add --ignore '$'`,
      )
    }
    const partlyStable = this.findPartlyStable(topic, noise, written)
    if (partlyStable.length > 0) throw new NotRepeatable(explainPartlyStable(topic, partlyStable))
    const { records, ...traits } = learnTraits(runs, (part) => this.#isSkipped(part), this.#nowMs)
    return { noise, records, traits: { ...traits, shuffled } }
  }

  compare(topic: string, saved: SavedTopic): TopicReport {
    const shuffled = saved.traits?.shuffled ?? []
    const written = this.#select(topic).map((records) => this.#sort(records, shuffled, saved.noise))
    const { noise, sources } = this.#study(topic, written, saved.noise)
    const runs = this.#observe(written, saved.noise, sources)
    const savedTrees = saved.records.map(({ tree }) => tree)
    const before = this.#hide(this.#sort(savedTrees, shuffled, saved.noise)).map((tree, i) => ({
      ...saved.records[i]!,
      tree,
    }))
    const differences = dropGuesses(listDifferences(before, runs, noise, shuffled), before)
    if (saved.traits !== undefined) {
      // If some of several equal records have changed, nothing shows which ones are left.
      const reported = new Set(differences.map(({ record }) => formatJson(record.tree)))
      const rest = before.filter(({ tree }) => !reported.has(formatJson(tree)))
      const isIgnored = (part: string) => this.#isSkipped(part)
      for (const found of compareTraits(rest, saved.traits, runs, isIgnored))
        differences.push(found)
    }
    const destinations = differences.some(({ kind }) => kind === 'missing')
      ? this.#findDestinations(topic, runs[0]!)
      : new Map<string | null, string>()
    const moved = differences.map((difference) =>
      difference.kind === 'missing'
        ? { ...difference, movedTo: destinations.get(difference.record.input) ?? null }
        : difference,
    )
    return this.#describe(topic, saved, [...savedTrees, ...this.#select(topic)[0]], moved)
  }

  /** The masks that hide stable values which the user hasn't chosen to ignore. */
  findPartlyStable(
    topic: string,
    noise: readonly Mask[],
    written: Records = this.#select(topic),
  ): PartlyStable[] {
    const masks = noise.filter((mask) => !this.#ignored.some((one) => isWithin(mask.pattern, one)))
    const runs = written.map((records) => this.#hide(records))
    return findPartlyStable(runs, masks)
  }

  #select(topic: string): [readonly Written[], readonly Written[]] {
    return [this.#runs[0].get(topic) ?? [], this.#runs[1].get(topic) ?? []]
  }

  #hide(records: readonly Node[]): readonly Node[] {
    return applyMasks(records, this.#listIgnoredMasks())
  }

  #listIgnoredMasks(): Mask[] {
    return this.#ignored.map((pattern) => ({ pattern, type: 'any' }))
  }

  #isIgnored(path: string): boolean {
    return this.#ignored.some((pattern) => formatPath(pattern) === path)
  }

  /** Without the whole key, the records of different keys would be mixed up. */
  #isSkipped(path: string): boolean {
    const needsKey = path === 'partition' || path === 'order'
    return this.#isIgnored(path) || (needsKey && this.#ignored.some(([part]) => part === 'key'))
  }

  #sort(records: readonly Node[], shuffled: readonly Pattern[], noise: readonly Mask[]) {
    return sortArrays(records, shuffled, [...noise, ...this.#listIgnoredMasks()])
  }

  #observe(written: Records, noise: readonly Mask[], sources: (string | null)[][]): Seen[][] {
    return written.map((records, run) => {
      const trees = this.#hide(applyMasks(records, noise))
      return this.#hide(records).map((own, i) => ({
        tree: trees[i]!,
        input: sources[run]![i]!,
        written: own,
      }))
    })
  }

  /** Learns the noise beyond what is `known`, and traces both runs. Throws `NotRepeatable`. */
  #study(
    topic: string,
    written: Records,
    known: readonly Mask[],
  ): { noise: Mask[]; sources: (string | null)[][] } {
    const runs = written.map((records) => applyMasks(records, known))
    const [one, other] = runs.map((records) => this.#hide(records))
    if (one!.length !== other!.length) {
      throw new NotRepeatable(
        `${topic} had ${plural(one!.length, 'record')} in one run and ${other!.length} in the other`,
      )
    }
    const noise = learnNoise([one!, other!], [...this.#inputs.values()])
    const stable = runs.map((records) => applyMasks(records, noise ?? []))
    const hasId = (records: readonly Node[]) => this.#tracer.traceIds(records).idPath !== null
    // Otherwise, a service that samples its input would seem to have a random ID.
    if (noise === null || (noise.length > 0 && !hasId(stable[0]!) && hasId(runs[0]!)))
      throw new NotRepeatable(`${topic} had other records in each run`)
    const trace = (isOrdered: boolean) =>
      stable.map((records) =>
        this.#tracer.trace(records, { isOrdered }).map((input) => input && recordName(input)),
      )
    const sources = trace(true)
    const [first, second] = stable.map((records, run) =>
      this.#hide(records)
        .map((tree, i) => `${sources[run]![i]} ${formatJson(tree)}`)
        .sort()
        .join('\n'),
    )
    return { noise, sources: first === second ? sources : trace(false) }
  }

  /** By input. A topic that also gets the inputs that still have output is a log, not a detour. */
  #findDestinations(topic: string, output: readonly Output[]): Map<string | null, string> {
    const served = new Set(output.map(({ input }) => input))
    const destinations = new Map<string | null, string>()
    for (const [other, records] of this.#runs[0]) {
      if (other === topic) continue
      const inputs = this.#tracer.trace(records, { isOrdered: false })
      const names = inputs.flatMap((input) => (input === null ? [] : recordName(input)))
      const diverted = names.filter((name) => !served.has(name))
      if (diverted.length > names.length / 2)
        for (const name of diverted) destinations.set(name, other)
    }
    return destinations
  }

  #describe(
    topic: string,
    saved: SavedTopic,
    seen: readonly Node[],
    differences: readonly Difference[],
  ): TopicReport {
    const ignored = new Set<string>()
    for (const record of this.#ignored.length > 0 ? seen : []) {
      walk(record, (_, steps) => {
        for (const pattern of this.#ignored)
          if (isWithin(steps, pattern)) ignored.add(formatPath(pattern))
      })
    }
    for (const part of ['partition', 'order']) if (this.#isIgnored(part)) ignored.add(part)
    for (const path of ignored) this.#usedPaths.add(path)
    const affected = groupBy(
      differences.filter(({ kind }) => kind !== 'extra'),
      ({ record }) => record,
    )
    return {
      topic,
      records: saved.records.length,
      unchanged: saved.records.length - affected.size,
      varying: [...new Set(saved.noise.map(({ pattern }) => formatPath(pattern)))].sort(),
      ignored: [...ignored].sort(),
      uncompared: this.#listUncompared(topic, saved),
      changes: groupDifferences(differences).map((group) => this.#describeChange(group)),
    }
  }

  #listUncompared(topic: string, { records, traits }: SavedTopic): string[] {
    if (traits === undefined) return []
    const parts = topic === checkTopic ? [] : (['partition', 'order'] as const)
    const lacking = parts.flatMap((part) => {
      const hasNoKeys = this.#isSkipped(part)
      const count = records.filter((record) => hasNoKeys || record[part] === undefined).length
      if (count === 0 || this.#isIgnored(part)) return []
      return count === records.length
        ? `the records' ${part}`
        : `the ${part} of ${plural(count, 'record')}`
    })
    return [...traits.shuffled.map((array) => `the order in ${formatPath(array)}`), ...lacking]
  }

  #describeChange(group: readonly Difference[]): Change {
    const { kind, path, movedTo } = group[0]!
    const idPath = chooseIdPath(this.#tracer)
    const records = group
      .map((difference) => ({
        ...difference,
        source: this.#inputs.get(difference.record.input ?? ''),
      }))
      .sort(
        (a, b) => (a.source?.index ?? this.#inputs.size) - (b.source?.index ?? this.#inputs.size),
      )
      .map(({ record, source, before, after }) => ({
        input: record.input,
        origin: source?.origin ?? null,
        id: source ? (splitFields(source).get(idPath) ?? source.key) : toContent(record.tree).key,
        before,
        after,
      }))
    return { kind, path, movedTo, count: records.length, records }
  }
}

function explainPartlyStable(topic: string, fields: readonly PartlyStable[]): string {
  const first = fields[0]!
  const options = fields.map(({ path }) => formatIgnore(path)).join(' ')
  return `${first.path} in ${topic} varies, but ${describeAgreement(first)}, and a change to those would go unnoticed. Make it repeatable, or leave it out of all records with ${options}`
}

/** If several inputs had equal output and only some lost it, nothing shows which ones. */
function dropGuesses(differences: readonly Difference[], saved: readonly Output[]): Difference[] {
  const missing = new Set(
    differences.flatMap(({ kind, record }) => (kind === 'missing' ? record : [])),
  )
  if (missing.size === 0) return [...differences]
  const kept = groupBy(
    saved.filter((record) => !missing.has(record)),
    ({ tree }) => formatJson(tree),
  )
  return differences.map((difference) => {
    const { kind, record } = difference
    const equals = kind === 'missing' ? kept.get(formatJson(record.tree)) : undefined
    const isGuess = equals?.some(({ input }) => input !== record.input)
    return isGuess ? { ...difference, record: { ...record, input: null } } : difference
  })
}

/** The input field by which the user would recognize a record. */
function chooseIdPath({ index }: Tracer): string {
  const rank = ([path, { size }]: [string, { size: number }]) => size * (/id$/i.test(path) ? 2 : 1)
  return [...index].sort((a, b) => rank(b) - rank(a))[0]?.[0] ?? 'key'
}

function hasStableValue(record: Node): boolean {
  let isStable = false
  walk(record, ({ children, type, text }, [part]) => {
    isStable ||=
      part === 'value' && !children && type !== 'null' && text !== placeholder && text !== ''
  })
  return isStable
}
