/**
 * A mask applies to every record of a topic. This finds the masks that would hide stable values,
 * because their field varies in some records only.
 */
import { groupBy } from '../../base/group-by.ts'
import { formatPath, generalize, type Pattern, type Step } from '../field-path.ts'
import { formatJson, type Node, walk } from '../record-tree.ts'
import { applyMasks, type Mask, placeholder } from './mask.ts'
import { describeNode } from './noise.ts'

export interface PartlyStable {
  /** The path of the mask. */
  readonly path: string
  readonly equal: number
  readonly total: number
}

/** The contents that each run has at one path, in records that are equal but for their noise. */
type Cell = readonly [string[], string[]]

/** How often a content occurs in each run, and how often in the same cell of both. */
interface Tally {
  readonly counts: [number, number]
  equal: number
}

/** Less likely agreement isn't chance. It also bounds how often random values seem stable. */
const chanceMin = 0.01

/** The records of the two runs are paired by what the masks leave visible. */
export function findPartlyStable(
  runs: readonly (readonly Node[])[],
  masks: readonly Mask[],
): PartlyStable[] {
  if (masks.length === 0) return []
  const numbers = new Map<string, number>()
  const identities = runs.map((records) =>
    applyMasks(records, masks)
      .map(formatJson)
      .map((json) => numbers.get(json) ?? numbers.set(json, numbers.size).get(json)!),
  )
  const found = masks.flatMap((mask) => {
    for (const cells of listColumns(runs, identities, mask)) {
      const { tallies, equal, total } = countAgreement(cells)
      if (equal === 0 || (equal < total && isCounter(cells))) continue
      if (isReshuffled(tallies, equal, total)) continue
      if (!isChance(tallies, equal, total)) return { path: formatPath(mask.pattern), equal, total }
    }
    return []
  })
  return [...new Map(found.map((field) => [field.path, field])).values()]
}

/** The cells of each field that the mask hides, including the fields inside it. */
function listColumns(
  runs: readonly (readonly Node[])[],
  identities: readonly (readonly number[])[],
  { pattern, type }: Mask,
): Cell[][] {
  const columns = new Map<string, Map<string, Cell>>()
  for (const [run, records] of runs.entries()) {
    for (const [i, record] of records.entries()) {
      const add = (steps: readonly Step[], content: string) => {
        const column = formatPath(generalize(steps))
        const cells = columns.get(column) ?? new Map<string, Cell>()
        const name = `${identities[run]![i]} ${formatPath(steps)}`
        const cell = cells.get(name) ?? [[], []]
        cell[run]!.push(content)
        columns.set(column, cells.set(name, cell))
      }
      const addNode = (node: Node, steps: readonly Step[]) => {
        // An object has no content of its own, and a placeholder stands for an ignored element.
        if (node.type !== 'object' && node.text !== placeholder)
          add(steps, `${node.type} ${describeNode(node)}`)
      }
      for (const [node, steps] of select(record, pattern, [])) {
        if (type !== 'any' && node?.type !== type) continue
        // This mask also hides whether the field is there.
        if (type === 'any' && (!node || node.type === 'object')) add(steps, node?.type ?? 'absent')
        if (node === undefined) continue
        addNode(node, steps)
        walk(node, addNode, steps)
      }
    }
  }
  return [...columns.values()].map((cells) => [...cells.values()])
}

/** A node is undefined if only the pattern's last step is missing. */
function* select(
  node: Node | undefined,
  [step, ...rest]: Pattern,
  steps: readonly Step[],
): Generator<readonly [Node | undefined, readonly Step[]]> {
  if (step === undefined) return yield [node, steps]
  if (node?.children === undefined) return
  for (const next of step === null ? node.children.keys() : [step])
    yield* select(node.children.get(next), rest, [...steps, next])
}

/** Indistinguishable records are paired so that they agree the most, which hides the least. */
function countAgreement(cells: readonly Cell[]) {
  const tallies = new Map<string, Tally>()
  let [equal, total] = [0, 0]
  for (const cell of cells) {
    const [one, other] = cell.map((contents) => groupBy(contents, (content) => content))
    for (const content of new Set(cell.flat())) {
      const counts = [one!, other!].map((run) => run.get(content)?.length ?? 0)
      const tally = tallies.get(content) ?? { counts: [0, 0], equal: 0 }
      tallies.set(content, tally)
      tally.counts[0] += counts[0]!
      tally.counts[1] += counts[1]!
      tally.equal += Math.min(...counts)
      equal += Math.min(...counts)
    }
    total += Math.max(cell[0].length, cell[1].length)
  }
  return { tallies: [...tallies.values()], equal, total }
}

/** A record that has the same position in both runs gets the same number from a counter. */
function isCounter(cells: readonly Cell[]): boolean {
  return [0, 1].every((run) => {
    const digits = cells
      .flatMap((cell) => cell[run]!)
      .map((text) => /(\d+)\D*$/.exec(text.slice(-40)))
    const numbers = digits.map((match) => Number(match?.[1])).sort((a, b) => a - b)
    return numbers.every((number, i) => number - numbers[0]! === i)
  })
}

/** Both runs have the same values, mostly in different records, as with a counter in any format. */
const isReshuffled = (tallies: readonly Tally[], equal: number, total: number): boolean =>
  equal <= total / 2 && tallies.every(({ counts }) => counts[0] === counts[1])

/** Whether a record agrees with itself in the other run no more often than with other records. */
function isChance(tallies: readonly Tally[], equal: number, total: number): boolean {
  // A value that rarely differs may be rare noise, but it can't be told from a constant.
  const isSteady = ({ counts, equal }: Tally) =>
    equal > 1 && equal > 2 * (counts[0] + counts[1] - 2 * equal)
  if (total === 1 || tallies.some(isSteady)) return false
  const matches = tallies.reduce((sum, { counts }) => sum + counts[0] * counts[1], 0)
  const expected = (matches - equal) / (total * (total - 1))
  const seen = equal / total
  // Chernoff's bound for the tail of a binomial distribution.
  const weigh = (share: number, chance: number) => share && share * Math.log(share / chance)
  const divergence = weigh(seen, expected) + weigh(1 - seen, 1 - expected)
  return seen <= expected || Math.exp(-total * divergence) >= chanceMin
}
