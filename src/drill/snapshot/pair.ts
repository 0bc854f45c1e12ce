/** Pairs the records of a snapshot with those of a run. */
import { groupBy } from '../../base/group-by.ts'
import { formatPath } from '../field-path.ts'
import { formatJson, type Node, walk } from '../record-tree.ts'

export interface Output {
  readonly tree: Node
  /** The input record, such as `orders 0:17`. Null if it can't be traced. */
  readonly input: string | null
}

export interface Pairing {
  readonly changed: readonly (readonly [before: Output, after: Output])[]
  readonly missing: readonly Output[]
  readonly extra: readonly Output[]
}

/** A value that more of the unpaired records have suggests no partner. */
const holdersMax = 16
/** One input with very many outputs must not take quadratic time. */
const siblingsMax = 64

/** A record is left out of the result only together with an equal record from the other side. */
export function pairRecords(before: readonly Output[], after: readonly Output[]): Pairing {
  const [old, fresh] = [new Set(before), new Set(after)]
  const texts = new Map([...before, ...after].map((record) => [record, formatJson(record.tree)]))
  const removeEqual = (name: (record: Output) => string | null) => {
    const partners = groupBy(fresh, name)
    partners.delete(null)
    for (const record of old) {
      const partner = partners.get(name(record))?.pop()
      if (partner !== undefined) fresh.delete(partner) && old.delete(record)
    }
  }
  removeEqual((record) => `${record.input} ${texts.get(record)}`)
  // Tracing may differ between the versions. But if an input has other output on both sides, it
  // has changed, even if that output now equals what another input had.
  const [oldInputs, freshInputs] = [old, fresh].map((side) => groupBy(side, ({ input }) => input))
  const hasChanged = ({ input }: Output) =>
    input !== null && oldInputs!.has(input) && freshInputs!.has(input)
  removeEqual((record) => (hasChanged(record) ? null : texts.get(record)!))

  const changed: [Output, Output][] = []
  const pair = (record: Output, partner: Output) => {
    if (!old.has(record) || !fresh.has(partner)) return
    old.delete(record)
    fresh.delete(partner)
    if (texts.get(record) !== texts.get(partner)) changed.push([record, partner])
  }
  if (old.size > 0 && fresh.size > 0)
    for (const { record, partner } of rankPairs(before, [...old], [...fresh])) pair(record, partner)
  const siblings = groupBy(fresh, ({ input }) => input)
  for (const record of old) {
    const isOnly = before.length === 1 && after.length === 1
    const partner = isOnly ? after[0] : record.input && siblings.get(record.input)?.shift()
    if (partner) pair(record, partner)
  }
  return { changed, missing: [...old], extra: [...fresh] }
}

function listLeaves({ tree }: Output): Set<string> {
  const leaves = new Set<string>()
  walk(tree, ({ children, type, text }, steps) => {
    if (children === undefined) leaves.add(`${formatPath(steps)} ${type} ${text}`)
  })
  return leaves
}

/**
 * The plausible pairs, the most similar first. A rare value weighs more. The input alone doesn't
 * decide, because the change may be in the very ID by which the record was traced.
 */
function rankPairs(all: readonly Output[], old: readonly Output[], fresh: readonly Output[]) {
  const leaves = new Map([...all, ...fresh].map((record) => [record, listLeaves(record)]))
  const counts = new Map<string, number>()
  for (const record of all)
    for (const leaf of leaves.get(record)!) counts.set(leaf, (counts.get(leaf) ?? 0) + 1)
  const weigh = (leaf: string) => 1 - Math.log(counts.get(leaf)!) / Math.log(all.length + 1)
  const holders = groupBy(
    fresh.flatMap((record) => [...leaves.get(record)!].map((leaf) => ({ leaf, record }))),
    ({ leaf }) => leaf,
  )
  const siblings = groupBy(fresh, ({ input }) => input)
  const ranked = old.flatMap((record) => {
    const own = [...leaves.get(record)!].map((leaf) => ({ leaf, weight: weigh(leaf) }))
    const total = own.reduce((sum, { weight }) => sum + weight, 0)
    const rare = own
      .map(({ leaf }) => holders.get(leaf) ?? [])
      .filter(({ length }) => length <= holdersMax)
    const candidates = new Set([
      ...(record.input === null ? [] : (siblings.get(record.input) ?? []).slice(0, siblingsMax)),
      ...rare.flat().map((holder) => holder.record),
    ])
    return [...candidates].flatMap((partner) => {
      const shared = own.filter(({ leaf }) => leaves.get(partner)!.has(leaf))
      const score = shared.reduce((sum, { weight }) => sum + weight, 0)
      const hasUnique = shared.some(({ weight }) => weight === 1)
      if (record.input !== null && record.input === partner.input)
        return [{ record, partner, score: score + (hasUnique ? 0.01 : 1.01) }]
      const isUntraced = record.input === null || partner.input === null
      const isSame = shared.length === own.length && own.length === leaves.get(partner)!.size
      const isAlike = isUntraced ? score >= total / 3 : score > total / 2 && !isSame
      return isAlike ? [{ record, partner, score }] : []
    })
  })
  return ranked.sort((a, b) => b.score - a.score)
}
