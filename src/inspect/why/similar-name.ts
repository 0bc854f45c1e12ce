import { nearest } from '../../base/nearest.ts'

/**
 * Related topics and groups often differ only in a prefix, as `eu-orders` and `us-orders` do. So of
 * equally similar names, the one that begins most alike is the likely typo.
 */
export function findSimilarName(name: string, known: readonly string[]): string | null {
  const measurePrefix = (other: string): number => {
    let length = 0
    while (length < name.length && name[length] === other[length]) length++
    return length
  }
  return nearest(
    name,
    known.toSorted((a, b) => measurePrefix(b) - measurePrefix(a)),
  )
}
