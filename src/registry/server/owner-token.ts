import { timingSafeEqual } from 'node:crypto'

/** Compares in constant time. A registry without a token has no owner. */
export function isOwnerToken(given: string | null, expected: string | null): boolean {
  if (given === null || expected === null) return false
  const [one, other] = [Buffer.from(given), Buffer.from(expected)]
  return one.length === other.length && timingSafeEqual(one, other)
}
