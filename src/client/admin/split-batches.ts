import type { Result, Results } from '../result.ts'

const isTooLarge = (result: Result<unknown>): boolean =>
  !result.ok &&
  result.error.error === 'POLICY_VIOLATION' &&
  /excessively large/i.test(result.error.message)

/**
 * A controller rejects a whole request that needs more than 10,000 metadata records, and changes
 * nothing. Only it knows that number, which depends on its defaults, so such a request is halved
 * until its parts fit.
 */
export async function splitIfTooLarge<T, K, V>(
  items: readonly T[],
  request: (items: readonly T[]) => Promise<Results<K, V>>,
): Promise<Results<K, V>> {
  if (items.length === 0) return new Map()
  const results = await request(items)
  if (items.length === 1 || ![...results.values()].every(isTooLarge)) return results
  const middle = Math.ceil(items.length / 2)
  return new Map([
    ...(await splitIfTooLarge(items.slice(0, middle), request)),
    ...(await splitIfTooLarge(items.slice(middle), request)),
  ])
}
