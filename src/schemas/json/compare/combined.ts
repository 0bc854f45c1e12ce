/** The rules for `allOf`, `anyOf` and `oneOf`. */
import type { CombinedNode, Node } from '../model/nodes.ts'
import type { DistinctSchemas } from './distinct.ts'
import { choicesRemoved, conditionsAdded, typeChanged } from './faults.ts'
import type { Findings } from './findings.ts'

export function compareCombined(
  writer: CombinedNode,
  reader: CombinedNode,
  distinct: DistinctSchemas,
  findings: Findings,
): void {
  if (writer.criterion !== reader.criterion) {
    if (!isExtended(writer, reader)) return findings.refuse('COMBINED_TYPE_CHANGED', typeChanged)
    findings.note('COMBINED_TYPE_EXTENDED')
  }
  const [before, after] = [distinct.of(writer), distinct.of(reader)]
  if (before.length < after.length) {
    if (reader.criterion === 'allOf') findings.refuse('PRODUCT_TYPE_EXTENDED', conditionsAdded)
    else findings.note('SUM_TYPE_EXTENDED')
  }
  if (before.length > after.length) {
    if (writer.criterion === 'allOf') findings.note('PRODUCT_TYPE_NARROWED')
    else findings.refuse('SUM_TYPE_NARROWED', choicesRemoved)
  }
  // Each schema on the shorter side needs one on the other side for itself.
  const partners =
    matchUnchanged(before, after, distinct, findings) ??
    matchMost(before.map((old) => after.map((schema) => findings.fits(old, schema))))
  for (const [at, partner] of partners) {
    findings.include(before[at]!, after[partner]!, { path: `${writer.criterion}/${at}` })
  }
  if (partners.size < Math.min(before.length, after.length)) {
    findings.refuse('COMBINED_TYPE_SUBSCHEMAS_CHANGED', typeChanged)
  }
}

/** Comparing each with each is quadratic, so longer lists first try the obvious partners. */
const pairsAlwaysCompared = 400

/**
 * Gives each old schema the new one with the same text, or else the first free one that fits.
 * Undefined if that leaves one without a partner, which a full search may still find.
 */
function matchUnchanged(
  before: readonly Node[],
  after: readonly Node[],
  distinct: DistinctSchemas,
  findings: Findings,
): Map<number, number> | undefined {
  if (before.length * after.length <= pairsAlwaysCompared) return undefined
  const byText = new Map(after.map((schema, at) => [distinct.identify(schema), at]))
  const free = new Set(after.keys())
  const partners = new Map<number, number>()
  const pair = (at: number, partner: number | undefined): boolean => {
    if (partner === undefined || !free.has(partner)) return false
    if (!findings.fits(before[at]!, after[partner]!)) return false
    partners.set(at, partner)
    return free.delete(partner)
  }
  const changed = [...before.keys()].filter(
    (at) => !pair(at, byText.get(distinct.identify(before[at]!))),
  )
  for (const at of changed) {
    if (!pair(at, at)) [...free].some((partner) => pair(at, partner))
  }
  if (partners.size < Math.min(before.length, after.length)) return undefined
  return new Map([...partners].sort(([a], [b]) => a - b))
}

/** With one schema, the three criteria mean the same. `anyOf` accepts what the others do. */
function isExtended(writer: CombinedNode, reader: CombinedNode): boolean {
  if (reader.criterion === 'anyOf') return true
  const isSingle = reader.criterion === 'oneOf' || reader.schemas.length === 1
  return isSingle && writer.schemas.length === 1
}

/**
 * Finds a maximum bipartite matching of rows to the columns that fit them (Kuhn's algorithm).
 */
export function matchMost(fits: readonly (readonly boolean[])[]): Map<number, number> {
  const rowOf = new Map<number, number>()
  const find = (row: number, tried: Set<number>): boolean => {
    for (const [column, isFitting] of fits[row]!.entries()) {
      if (!isFitting || tried.has(column)) continue
      tried.add(column)
      const holder = rowOf.get(column)
      if (holder !== undefined && !find(holder, tried)) continue
      rowOf.set(column, row)
      return true
    }
    return false
  }
  // Most schemas keep their places.
  const isInPlace = fits.map((columns, row) => columns[row] === true)
  for (const [row, isKept] of isInPlace.entries()) if (isKept) rowOf.set(row, row)
  for (const [row, isKept] of isInPlace.entries()) if (!isKept) find(row, new Set())
  const pairs = Array.from(rowOf, ([column, row]): [number, number] => [row, column])
  return new Map(pairs.sort(([a], [b]) => a - b))
}
