/** Learns which fields vary between two runs on the same input. */
import { groupBy } from '../../base/group-by.ts'
import { formatPath, generalize, isWithin, type Pattern, type Step } from '../field-path.ts'
import { findStablePaths } from '../judge/identity.ts'
import type { Content, Sent } from '../judge/recording.ts'
import { formatJson, type Node, walk } from '../record-tree.ts'
import { applyMasks, type Mask } from './mask.ts'

/** The nodes of one type at one path. */
interface Column {
  readonly steps: readonly Step[]
  readonly type: Node['type']
  readonly counts: [number, number]
  /** For each content, its count in the first run minus that in the second. */
  readonly balance: Map<string, number>
}

const roundsMax = 8
/** An element that agreed this often is stable, even if other elements of its array vary. */
const evidenceMin = 10

/** With the masks, both runs have the same records. Null if no such masks were found. */
export function learnNoise(
  runs: readonly [readonly Node[], readonly Node[]],
  sent: readonly Sent[],
): Mask[] | null {
  const masks: Mask[] = []
  for (let round = 0; round < roundsMax; round++) {
    const [one, other] = [applyMasks(runs[0], masks), applyMasks(runs[1], masks)]
    if (listSorted(one) === listSorted(other)) return masks
    const columns = listColumns(one, other)
    const varying = columns.filter(({ balance }) => [...balance.values()].some(Boolean))
    const found = varying.length > 0 ? varying : findShuffled(columns, [one, other], sent)
    if (found.length === 0) break
    masks.push(...chooseMasks(found, columns))
  }
  return null
}

const listSorted = (records: readonly Node[]): string => records.map(formatJson).sort().join('\n')

const nameColumn = (steps: Pattern, type: string): string => `${formatPath(steps)} ${type}`

/** What a node has apart from its children. */
export function describeNode({ type, text, children, separators, isQuoted = false }: Node): string {
  if (children === undefined) return `=${text}`
  return `${isQuoted} ${type === 'array' ? children.size : (separators?.join('') ?? '')}`
}

function listColumns(...runs: (readonly Node[])[]): Column[] {
  const columns = new Map<string, Column>()
  for (const [run, records] of runs.entries()) {
    for (const record of records) {
      walk(record, (node, steps) => {
        const name = nameColumn(steps, node.type)
        if (!columns.has(name))
          columns.set(name, { steps, type: node.type, counts: [0, 0], balance: new Map() })
        const { counts, balance } = columns.get(name)!
        const content = describeNode(node)
        counts[run]!++
        balance.set(content, (balance.get(content) ?? 0) + (run === 0 ? 1 : -1))
      })
    }
  }
  return [...columns.values()]
}

/** A counter has the same values in both runs, but on different records. */
function findShuffled(
  columns: readonly Column[],
  runs: readonly (readonly Node[])[],
  sent: readonly Sent[],
): Column[] {
  const fields = new Map<Content, Map<string, string>>()
  const [one, other] = runs.map((records) =>
    records.map((record) => {
      const [handle, own] = [{ key: null, value: null }, new Map<string, string>()]
      walk(record, (node, steps) =>
        own.set(nameColumn(steps, node.type), node.children ? describeNode(node) : node.text),
      )
      fields.set(handle, own)
      return handle
    }),
  )
  const names = columns.map(({ steps, type }) => nameColumn(steps, type))
  const stable = new Set(findStablePaths(names, one!, other!, sent, (at) => fields.get(at)!))
  return columns.filter((_, i) => !stable.has(names[i]!))
}

function chooseMasks(varying: readonly Column[], columns: readonly Column[]): Mask[] {
  const byPath = groupBy(varying, ({ steps }) => formatPath(steps))
  const maps = findRandomMaps(varying)
  const covered = new Set([...byPath.keys(), ...maps.map(({ pattern }) => formatPath(pattern))])
  const topmost = varying.filter(({ steps }) =>
    steps.every((_, length) => length === 0 || !covered.has(formatPath(steps.slice(0, length)))),
  )
  const siblings = groupBy(columns, ({ steps }) => formatPath(generalize(steps)))
  const masks = topmost.map(({ steps, type, counts, balance }): Mask => {
    const general = generalize(steps)
    const all = siblings.get(formatPath(general))!
    const isUniform =
      all.length > 1 &&
      type !== 'text' &&
      all.every(
        (other) =>
          byPath.has(formatPath(other.steps)) || other.counts[0] < Math.min(evidenceMin, counts[0]),
      )
    // A field with a single content can vary only by appearing on other records.
    const isOptional = counts[0] !== counts[1] || balance.size === 1
    return { pattern: isUniform ? general : steps, type: isOptional ? 'any' : type }
  })
  const named = [...maps, ...masks].map(
    (mask) => [nameColumn(mask.pattern, mask.type), mask] as const,
  )
  return [...new Map(named).values()]
}

/** The objects in which each run has members of its own, as in a map with random keys. */
function findRandomMaps(varying: readonly Column[]): Mask[] {
  const members = varying.filter(
    ({ steps }) => steps[0] !== 'headers' && steps.length > 1 && typeof steps.at(-1) === 'string',
  )
  const maps = [...groupBy(members, ({ steps }) => formatPath(steps.slice(0, -1))).values()]
    .filter((all) => [0, 1].every((run) => all.some((own) => isOnlyIn(run, own, all))))
    .map(([first]): Mask => ({ pattern: first!.steps.slice(0, -1), type: 'object' }))
  return maps.filter(
    (inner) => !maps.some((outer) => outer !== inner && isWithin(inner.pattern, outer.pattern)),
  )
}

const isOnlyIn = (run: number, { steps, counts }: Column, members: readonly Column[]): boolean =>
  counts[1 - run] === 0 &&
  !members.some((other) => other.steps.at(-1) === steps.at(-1) && other.counts[1 - run]! > 0)
