import { groupBy } from '../../base/group-by.ts'
import { javaHashCode } from '../../protocol/names.ts'

const smallMax = 4
const bits = 5

/**
 * The iteration order of an immutable Scala set. Up to four elements keep their order. More are in
 * a hash trie with five bits of the hash at each level, where single elements come before subtries.
 */
export function scalaSetOrder(items: Iterable<string>): string[] {
  const once = [...new Set(items)]
  return once.length <= smallMax ? once : inTrie(once, 0)
}

function inTrie(items: readonly string[], shift: number): string[] {
  const placeOf = (item: string) => (improved(javaHashCode(item)) >>> shift) % (1 << bits)
  const places = groupBy(items, placeOf)
  const inOrder = [...places].sort(([a], [b]) => a - b).map(([, here]) => here)
  const alone = inOrder.filter((here) => here.length === 1).flat()
  // After the last level, elements with the same hash keep their order.
  const isLast = shift + bits >= 32
  const shared = inOrder.filter((here) => here.length > 1)
  return [...alone, ...shared.flatMap((here) => (isLast ? here : inTrie(here, shift + bits)))]
}

/** Scala mixes the bits of a hash code before it uses them. */
function improved(hash: number): number {
  let mixed = (hash + ~(hash << 9)) | 0
  mixed ^= mixed >>> 14
  mixed = (mixed + (mixed << 4)) | 0
  return mixed ^ (mixed >>> 10)
}
