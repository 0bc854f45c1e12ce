/** Lists what differs between a topic's snapshot and its output in two runs. */
import { groupBy } from '../../base/group-by.ts'
import { formatPath, isWithin, type Pattern } from '../field-path.ts'
import { formatJson, type Node } from '../record-tree.ts'
import { formatRecord } from './file.ts'
import { type Mask, placeholder } from './mask.ts'
import { type Output, pairRecords } from './pair.ts'
import type { Change, ChangeKind } from './report.ts'

export interface Difference extends Pick<Change, 'kind' | 'path' | 'movedTo'> {
  readonly record: Output
  readonly before: string | null
  readonly after: string | null
}

interface FieldChange {
  readonly pattern: Pattern
  /** The same with `[*]` for the elements of arrays, which groups the changes. */
  readonly general: Pattern
  readonly before: Node | undefined
  readonly after: Node | undefined
}

/** `noise` has the fields in which the runs differ from each other. */
export function listDifferences(
  saved: readonly Output[],
  runs: readonly (readonly Output[])[],
  noise: readonly Mask[],
  shuffled: readonly Pattern[],
): Difference[] {
  const wholes = new Set(shuffled.map(formatPath))
  const differences: Difference[] = []
  const reported = new Map<Output, Set<string | null>>()
  // A field that now varies may happen to have its old value in the first run.
  for (const run of noise.length > 0 ? runs : runs.slice(0, 1)) {
    const { changed, missing, extra } = pairRecords(saved, run)
    const addWhole = (kind: ChangeKind, record: Output) => {
      const json = `{${formatRecord(record.tree)}}`
      const [before, after] = kind === 'missing' ? [json, null] : [null, json]
      differences.push({ kind, path: null, movedTo: null, record, before, after })
      reported.set(record, new Set([null]))
    }
    if (differences.length === 0) {
      for (const record of missing) addWhole('missing', record)
      for (const record of extra) addWhole('extra', record)
    }
    for (const [old, fresh] of changed) {
      const paths = reported.get(old) ?? new Set()
      reported.set(old, paths)
      for (const { pattern, general, before, after } of compareNodes(
        old.tree,
        fresh.tree,
        [],
        [],
        wholes,
      )) {
        const path = formatPath(general)
        if (paths.has(path) || paths.has(null)) continue
        paths.add(path)
        const masks = noise.filter((mask) => isWithin(pattern, mask.pattern))
        const wasStable = before?.text !== placeholder
        const isNoise =
          wasStable && masks.some(({ type }) => type === 'any' || type === before?.type)
        differences.push({
          ...{ kind: isNoise ? 'varies' : 'changed', path, movedTo: null, record: old },
          before: before === undefined ? null : formatJson(before),
          after: after === undefined ? null : formatJson(after),
        })
      }
    }
  }
  return differences
}

/** The arrays at the paths in `wholes` aren't compared by position. */
function* compareNodes(
  before: Node | undefined,
  after: Node | undefined,
  pattern: Pattern,
  general: Pattern,
  wholes: ReadonlySet<string>,
): Generator<FieldChange> {
  if (before && after && formatJson(before) === formatJson(after)) return
  const describe = ({ type, isQuoted, separators }: Node) =>
    JSON.stringify([type, isQuoted, separators])
  const isWhole = wholes.has(formatPath(general))
  if (isWhole || !before?.children || !after?.children || describe(before) !== describe(after))
    return yield { pattern, general, before, after }
  const isList = before.type === 'array' && pattern[0] !== 'headers'
  for (const step of new Set([...before.children.keys(), ...after.children.keys()])) {
    const [one, other] = [before.children.get(step), after.children.get(step)]
    yield* compareNodes(one, other, [...pattern, step], [...general, isList ? null : step], wholes)
  }
}

const kinds: readonly ChangeKind[] = ['changed', 'varies', 'missing', 'extra']

/** The differences of one kind and field together, the most frequent first. */
export const groupDifferences = (differences: readonly Difference[]): Difference[][] =>
  [
    ...groupBy(differences, ({ kind, path, movedTo }) => `${kind} ${movedTo} ${path}`).values(),
  ].sort((a, b) => kinds.indexOf(a[0]!.kind) - kinds.indexOf(b[0]!.kind) || b.length - a.length)
