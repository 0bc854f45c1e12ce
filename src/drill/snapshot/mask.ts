/** Hides the fields that vary between runs, and those that the user ignores. */
import type { Pattern, Step } from '../field-path.ts'
import type { Node } from '../record-tree.ts'

/**
 * With a type, only the content is hidden, so a field that disappears or changes its type still
 * shows. `any` hides the field altogether.
 */
export interface Mask {
  readonly pattern: Pattern
  readonly type: Node['type'] | 'any'
}

export const placeholder = '{varies}'

interface Branch {
  readonly types: Set<Mask['type']>
  readonly next: Map<Step | null, Branch>
}

/** Masking a record again changes nothing, so a snapshot can be masked like fresh output. */
export function applyMasks(records: readonly Node[], masks: readonly Mask[]): readonly Node[] {
  if (masks.length === 0) return records
  const root: Branch = { types: new Set(), next: new Map() }
  for (const { pattern, type } of masks) {
    let branch = root
    for (const step of pattern) {
      if (!branch.next.has(step)) branch.next.set(step, { types: new Set(), next: new Map() })
      branch = branch.next.get(step)!
    }
    branch.types.add(type)
  }
  return records.map((record) => maskChildren(record, [root]))
}

function maskChildren(node: Node, branches: readonly Branch[]): Node {
  if (node.children === undefined || branches.length === 0) return node
  const children = new Map<Step, Node>()
  const hidden: Node = { type: node.type === 'text' ? 'text' : 'string', text: placeholder }
  for (const [step, child] of node.children) {
    const below = branches.flatMap(({ next }) =>
      [next.get(step) ?? [], next.get(null) ?? []].flat(),
    )
    const has = (type: Mask['type']) => below.some(({ types }) => types.has(type))
    // An element stays as a placeholder, or the later ones would move.
    if (has('any') && node.type === 'object') continue
    children.set(step, has('any') || has(child.type) ? hidden : maskChildren(child, below))
  }
  return { ...node, children }
}
