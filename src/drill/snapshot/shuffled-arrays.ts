/** Sorts the arrays whose order varies, such as those made from a set, so their members compare. */
import { formatPath, generalize, type Pattern } from '../field-path.ts'
import { formatJson, type Node, walk } from '../record-tree.ts'
import { applyMasks, type Mask } from './mask.ts'

/** The contents at one path, with `[*]` for each index, and their count in run 1 minus run 2. */
interface Column {
  readonly pattern: Pattern
  readonly type: Node['type']
  readonly balance: Map<string, number>
}

/** The arrays that differ only in their order, and the `noise` that has to be hidden to see it. */
export function findShuffledArrays(runs: readonly (readonly Node[])[]): {
  shuffled: Pattern[]
  noise: Mask[]
} {
  const noise = listUnequal(runs, (node) => (node.children ? null : node.text))
  const masked = runs.map((records) => applyMasks(records, noise))
  const listArrays = (records: readonly (readonly Node[])[]) =>
    listUnequal(records, (node) => (node.type === 'array' ? formatJson(node) : null))
  const shuffled: Pattern[] = []
  // Inner arrays come first, because their order also makes the outer ones differ.
  for (const { pattern } of listArrays(masked).sort(
    (a, b) => b.pattern.length - a.pattern.length,
  )) {
    const agrees = (sorted: readonly Pattern[]) =>
      !listArrays(masked.map((records) => sortArrays(records, sorted, []))).some(
        (array) => formatPath(array.pattern) === formatPath(pattern),
      )
    if (!agrees(shuffled) && agrees([...shuffled, pattern])) shuffled.push(pattern)
  }
  return { shuffled, noise }
}

function listUnequal(
  runs: readonly (readonly Node[])[],
  describe: (node: Node) => string | null,
): Mask[] {
  const columns = new Map<string, Column>()
  for (const [run, records] of runs.entries()) {
    for (const record of records) {
      walk(record, (node, steps) => {
        const content = describe(node)
        if (content === null) return
        const pattern = generalize(steps)
        const name = `${formatPath(pattern)} ${node.type}`
        if (!columns.has(name)) columns.set(name, { pattern, type: node.type, balance: new Map() })
        const { balance } = columns.get(name)!
        balance.set(content, (balance.get(content) ?? 0) + (run === 0 ? 1 : -1))
      })
    }
  }
  return [...columns.values()].filter(({ balance }) => [...balance.values()].some(Boolean))
}

/** What the masks hide doesn't affect the order, so masked and fresh records sort alike. */
export function sortArrays(
  records: readonly Node[],
  shuffled: readonly Pattern[],
  masks: readonly Mask[],
): readonly Node[] {
  if (shuffled.length === 0) return records
  const paths = new Set(shuffled.map(formatPath))
  const sort = (node: Node, masked: Node | undefined, at: Pattern): [Node, Node | undefined] => {
    if (node.children === undefined || masked?.children === undefined) return [node, masked]
    const members = [...node.children].map(([step, child]) => {
      const [own, visible] = sort(child, masked.children!.get(step), generalize([...at, step]))
      return { step, own, visible }
    })
    const steps = members.map(({ step }) => step)
    if (node.type === 'array' && paths.has(formatPath(at))) {
      const texts = new Map(members.map((member) => [member, formatJson(member.visible!)]))
      members.sort((a, b) =>
        texts.get(a)! < texts.get(b)! ? -1 : +(texts.get(a)! > texts.get(b)!),
      )
    }
    const collect = (side: 'own' | 'visible') =>
      new Map(members.flatMap((member, i) => (member[side] ? [[steps[i]!, member[side]]] : [])))
    return [
      { ...node, children: collect('own') },
      { ...masked, children: collect('visible') },
    ]
  }
  const general = masks.map(({ pattern, type }) => ({ pattern: generalize(pattern), type }))
  return applyMasks(records, general).map((masked, i) => sort(records[i]!, masked, [])[0])
}
