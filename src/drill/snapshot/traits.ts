/**
 * What both runs agree on beyond the stable fields: the shapes of varying values, each key's
 * partition and order, and the structure of the schemas.
 */
import { groupBy } from '../../base/group-by.ts'
import { formatPath, generalize, type Pattern } from '../field-path.ts'
import { formatJson, type Node, walk } from '../record-tree.ts'
import type { Difference } from './changes.ts'
import type { SavedRecord, TopicTraits } from './file.ts'
import { placeholder } from './mask.ts'
import type { Output } from './pair.ts'
import { createWordMatcher, hasShape, learnShape, learnWords } from './shapes.ts'
import { type Structures, schemaParts } from './structure.ts'

/** A record's fields, and what the service has written it with. */
export interface Written extends Node {
  readonly partition?: number
  readonly structures?: Structures
}

/** `tree` hides the varying and the ignored fields, and `written` only the ignored ones. */
export interface Seen extends Output {
  readonly written: Written
}

type Run = readonly Seen[]
type IsIgnored = (part: string) => boolean

const identify = ({ tree }: Output): string => formatJson(tree)

/** Null if the record has no stable key. */
function readKey({ tree }: Output): string | null {
  const key = tree.children!.get('key')
  const json = key === undefined || key.type === 'null' ? null : formatJson(key)
  return json?.includes(placeholder) ? null : json
}

/** The leaves that vary, by their paths without the indexes of arrays. */
function listHidden({ tree, written }: Seen): { path: string; node: Node }[] {
  const hidden: { path: string; node: Node }[] = []
  walk(written, (node, steps) => {
    if (node.children !== undefined || node.type === 'null' || node.text === placeholder) return
    const masked = steps.reduce<Node | undefined>((at, step) => at?.children?.get(step), tree)
    if (masked?.text !== placeholder) return
    const pattern: Pattern = node.type === 'text' ? steps : generalize(steps)
    hidden.push({ path: formatPath(pattern), node })
  })
  return hidden
}

function groupKeys<T extends Output>(records: readonly T[]): Map<string | null, T[]> {
  const keys = groupBy(records, readKey)
  keys.delete(null)
  return keys
}

const listPartitions = (records: Run): (number | undefined)[] => [
  ...new Set(records.map(({ written }) => written.partition)),
]

/** The records of one key that come from one input partition, in the order of the output. */
const groupSequences = <T extends Output>(records: readonly T[]): Map<string, T[]> =>
  groupBy(
    records.filter((record) => record.input !== null && readKey(record) !== null),
    (record) => `${record.input!.replace(/:\d+$/, '')} ${readKey(record)}`,
  )

/** Whether the runs have the same groups, with the same description of each. */
function agree<K>(groups: readonly Map<K, Seen[]>[], describe: (records: Run) => string): boolean {
  const [one, other] = groups
  return (
    one!.size === other!.size &&
    [...one!].every(
      ([name, all]) => other!.has(name) && describe(all) === describe(other!.get(name)!),
    )
  )
}

export function learnTraits(
  runs: readonly Run[],
  isIgnored: IsIgnored,
  nowMs: number,
): Pick<TopicTraits, 'shapes' | 'structures'> & { records: SavedRecord[] } {
  const first = runs[0]!
  const { shapes, words } = learnValues(runs, nowMs)
  const keys = runs.map(groupKeys)
  const areKeysTogether = keys.every((run) =>
    [...run.values()].every((all) => listPartitions(all).length === 1),
  )
  const hasPartitions =
    !isIgnored('partition') && areKeysTogether && agree(keys, (all) => `${listPartitions(all)}`)
  const sequences = runs.map(groupSequences)
  const hasOrder =
    !isIgnored('order') && areKeysTogether && agree(sequences, (all) => `${all.map(identify)}`)
  const ranks = new Map(
    hasOrder ? [...sequences[0]!.values()].flatMap((all) => all.map((at, i) => [at, i + 1])) : [],
  )
  const records = first.map((record): SavedRecord => {
    const { tree, input, written } = record
    // A key with a schema starts with the schema's ID, which is arbitrary in a temporary registry.
    const isPlaced = hasPartitions && readKey(record) !== null && !written.structures?.keySchema
    const partition = isPlaced ? written.partition : undefined
    return { tree, input, partition, order: ranks.get(record), words: words.get(record) }
  })
  const structures = schemaParts.flatMap((part) => {
    const all = runs.flat().flatMap(({ written }) => written.structures?.[part] ?? [])
    return all.length === 0 || isIgnored(part) ? [] : [[part, [...new Set(all)].sort()] as const]
  })
  return { records, shapes, structures: Object.fromEntries(structures) }
}

function learnValues(runs: readonly Run[], nowMs: number) {
  const [one, other] = runs.map((run) =>
    groupBy(
      run.flatMap((record) => {
        const place = identify(record)
        return listHidden(record).map(({ path, node }) => ({ ...node, path, record, place }))
      }),
      ({ path }) => path,
    ),
  )
  const shapes: [string, string][] = []
  const words = new Map<Seen, Record<string, string[]>>()
  for (const path of [...one!.keys()].sort()) {
    const leaves = [one!.get(path)!, other!.get(path) ?? []]
    const shape = learnShape(
      leaves.flat().map(({ text }) => text),
      nowMs,
    )
    if (shape !== null) shapes.push([path, shape])
    for (const [i, template] of learnWords(leaves)?.entries() ?? []) {
      const { record } = leaves[0]![i]!
      const own = words.get(record) ?? {}
      words.set(record, { ...own, [path]: [...(own[path] ?? []), template].sort() })
    }
  }
  return { shapes: Object.fromEntries(shapes), words }
}

type Finding = Pick<Difference, 'record' | 'before' | 'after'> & { readonly path: string }

/**
 * It looks only at the records whose stable fields are unchanged, because the others are reported
 * anyway. What only one of the runs shows `varies`.
 */
export function compareTraits(
  saved: readonly SavedRecord[],
  traits: TopicTraits,
  runs: readonly Run[],
  isIgnored: IsIgnored,
): Difference[] {
  const findings = runs.flatMap((run, i) =>
    [...compareRecords(saved, traits, run), ...compareOrder(saved, run)]
      .filter(({ path }) => !isIgnored(path))
      .map((finding) => ({ ...finding, run: i })),
  )
  return [...groupBy(findings, ({ record }) => record).values()].flatMap((own) =>
    [...groupBy(own, ({ path }) => path).values()].map((same): Difference => {
      const isSteady = new Set(same.map(({ run }) => run)).size === runs.length
      return { ...same[0]!, kind: isSteady ? 'changed' : 'varies', movedTo: null }
    }),
  )
}

function* compareRecords(
  saved: readonly SavedRecord[],
  { shapes, structures }: TopicTraits,
  run: Run,
): Generator<Finding> {
  const fresh = groupBy(run, identify)
  for (const [identity, equals] of groupBy(saved, identify)) {
    const partners = fresh.get(identity) ?? []
    const hidden = groupBy(partners.flatMap(listHidden), ({ path }) => path)
    const matchers = new Map(
      [...hidden].map(([path, all]) => [path, createWordMatcher(all.map(({ node }) => node.text))]),
    )
    for (const [i, partner] of partners.slice(0, equals.length).entries()) {
      const record = equals[i]!
      const { partition, structures: found } = partner.written
      const isPlaced = record.partition !== undefined && readKey(record) !== null
      if (isPlaced && record.partition !== partition)
        yield { record, path: 'partition', before: `${record.partition}`, after: `${partition}` }
      for (const part of schemaParts) {
        const [known, after] = [structures[part], found?.[part]]
        if (known && after && !known.includes(after))
          yield { record, path: part, before: findNearest(known, after), after }
      }
      for (const { path, node } of listHidden(partner)) {
        const shape = shapes[path]
        const lost = record.words?.[path]?.find((template) => !matchers.get(path)!(template))
        const before = lost ?? (shape && !hasShape(node.text, shape) ? `{${shape}}` : null)
        if (before !== null)
          yield { record, path, before: JSON.stringify(before), after: formatJson(node) }
      }
    }
  }
}

function findNearest(texts: readonly string[], target: string): string {
  const countShared = (text: string) => text.split('').findIndex((char, i) => char !== target[i])
  return texts.toSorted((a, b) => countShared(b) - countShared(a))[0]!
}

/** It doesn't trace the run, so the order of inputs from different partitions can't matter. */
function* compareOrder(saved: readonly SavedRecord[], run: Run): Generator<Finding> {
  const [oldCounts, freshCounts] = [groupBy(saved, identify), groupBy(run, identify)]
  const isKept = (record: Output) =>
    oldCounts.get(identify(record))!.length === freshCounts.get(identify(record))?.length
  const keys = groupKeys(run)
  for (const all of groupSequences(saved.filter(({ order }) => order !== undefined)).values()) {
    const partners = keys.get(readKey(all[0]!)) ?? []
    // Records of different partitions have no order.
    if (listPartitions(partners).length !== 1) continue
    const sequence = all.filter(isKept).sort((a, b) => a.order! - b.order!)
    const expected = sequence.map(identify)
    const members = new Set(expected)
    const found = partners.map(identify).filter((identity) => members.has(identity))
    const inOrder = found.reduce((count, identity) => count + +(identity === expected[count]), 0)
    if (inOrder === expected.length) continue
    for (const [i, record] of sequence.entries()) {
      if (found[i] === expected[i]) continue
      const after = `${found.indexOf(expected[i]!) + 1}`
      yield { record, path: 'order', before: `${i + 1}`, after }
    }
  }
}
